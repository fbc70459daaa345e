// Generating RSA keys dominates the tests that need them. All cores therefore get the same keys in the same
// order, from a cache that test processes share, and no core gets a key twice.
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { generateRsaOnPool, type RsaGenerator } from "#lib/crypto/rsa-generation.ts";

const CACHE = join(import.meta.dirname, "../../../.cache/test-keys");

const keys = new Map<string, Promise<Uint8Array>>();
const counts = new WeakMap<object, Map<number, number>>();

/** @param owner the core's disk, so that a restarted core continues its sequence */
export function rsaKeysFor(owner: object): RsaGenerator {
  const taken = counts.get(owner) ?? new Map<number, number>();
  counts.set(owner, taken);
  return async (bits) => {
    const index = taken.get(bits) ?? 0;
    taken.set(bits, index + 1);
    const file = join(CACHE, `rsa-${bits}-${index}.der`);
    const key = keys.get(file) ?? readOrGenerate(file, bits);
    keys.set(file, key);
    // The caller may zero its copy.
    return Uint8Array.from(await key);
  };
}

async function readOrGenerate(file: string, bits: number): Promise<Uint8Array> {
  if (existsSync(file)) return readFileSync(file);
  const key = await generateRsaOnPool(bits);
  const partial = `${file}.${randomUUID()}`;
  mkdirSync(CACHE, { recursive: true });
  writeFileSync(partial, key);
  renameSync(partial, file);
  return key;
}
