// Seal keys that were replaced without a rotation, and can still unseal until an operator retires them.
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { type Replacement, replacementOf, withoutReplaced } from "#seals/replaced-copies.ts";
import type { Seal } from "#seals/seal.ts";
import { copiesIn } from "#seals/sealed-copies.ts";
import type { KvReader, StoredValue } from "#storage/kv-store.ts";
import { systemPath, systemReads, systemWrites } from "../model/system-path.ts";
import type { Transaction } from "../state/transaction.ts";
import { ROOT_KEY_KEY } from "./seal-records.ts";
import { openRootKey, SITE_ROOT_KEYS, sitesWithRootKey } from "./site-root-key.ts";

/** @returns why this node's auto-unseal seals cannot decrypt a wrapped root key; `undefined`: they can */
export type SealProbe = (wrappedRootKey: Uint8Array) => Promise<string | undefined>;

type Sites = Iterable<string | undefined>;

function rootKeyRecords(store: Pick<KvReader, "get">, sites: Sites): (StoredValue & { key: string })[] {
  const ofSites = [...new Set(sites)].flatMap((site) => (site === undefined ? [] : SITE_ROOT_KEYS + site));
  return [ROOT_KEY_KEY, ...ofSites].flatMap((key) => {
    const stored = store.get(key);
    return stored ? { key, value: stored.value, version: stored.version } : [];
  });
}

/** The latest replacement of each seal's key, oldest first. */
export function replacedKeys(store: Pick<KvReader, "get">, sites: Sites): Replacement[] {
  const all = rootKeyRecords(store, sites)
    .flatMap(({ value }) => copiesIn(value))
    .flatMap((copy) => replacementOf(copy) ?? [])
    .sort((a, b) => a.atMs - b.atMs);
  return all.filter((one) => one === all.findLast(({ seal }) => seal === one.seal));
}

export async function allReplacedKeys(store: KvReader): Promise<Replacement[]> {
  return replacedKeys(store, await sitesWithRootKey(store));
}

/** A replaced key cannot wrap a new root key, so a rotation would retire it unasked. @throws VaultError */
export async function requireNoReplacedKey(store: KvReader, seal: Seal): Promise<void> {
  const sites = await sitesWithRootKey(store);
  if (replacedKeys(store, sites).length === 0) {
    // The next health check may be a minute away.
    const outcome = await openRootKey(seal, store, rootKeyRecords(store, sites));
    if (outcome.kind === "unwrapped") outcome.secret.wipe();
    if (outcome.kind !== "wrong-key") return;
  }
  throwInvalid(
    `the seal's key was replaced, and the earlier key could not unseal a new root key: retire it first with "vault delete sys/seal-replaced-keys"`,
  );
}

export function replacedKeysPath(store: KvReader, probe: SealProbe): AnyPath<unknown> {
  return systemPath({
    pattern: "seal-replaced-keys",
    access: "sudo",
    summary: "Read which seals had their key replaced, or retire the earlier keys.",
    operations: {
      read: systemReads(async () => {
        const replaced = await allReplacedKeys(store);
        const seals = replaced.map(({ seal, atMs }) => ({ name: seal, replaced_time: formatRfc3339(atMs) }));
        return { data: { seals } };
      }),
      delete: systemWrites(({ transaction }) => retire(transaction, store, probe)),
    },
  });
}

/** Removes the copies under replaced keys. @throws VaultError if none of the others can be decrypted */
export async function retire(
  transaction: Pick<Transaction, "require" | "putPlain">,
  store: KvReader,
  probe: SealProbe,
): Promise<undefined> {
  const sites = await sitesWithRootKey(store);
  if (replacedKeys(store, sites).length === 0) return;
  const records = rootKeyRecords(store, sites).map((one) => ({ ...one, value: withoutReplaced(one.value) }));
  // Right after a restore of the KMS, a replaced key is the only one that works.
  const problems = await Promise.all(records.map(({ value }) => probe(value)));
  if (!problems.includes(undefined)) {
    throwInvalid(
      `not retired: the seal cannot decrypt the copy that would remain (${problems[0]}): try again when sys/seal-backend-status reports fully_wrapped`,
    );
  }
  // All are written, so that an outdated site copy does not become newer than the cluster's.
  for (const { key, version, value } of records) {
    transaction.require(key, version);
    transaction.putPlain(key, value);
  }
}

/** Identifies the seals of a wrapped root key, regardless of their key versions. */
export function sealsOf(wrappedRootKey: Uint8Array): string {
  return JSON.stringify(copiesIn(wrappedRootKey).map(({ name, type }) => [name, type]));
}
