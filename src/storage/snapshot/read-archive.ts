// Reads a snapshot archive from end to end: a gzipped tar of meta.json, state.bin, their sums, and a seal
// over the sums. Everything but the state is small and kept in memory; the state is streamed.
import { encodeHex } from "#lib/base/bytes.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { sha256Stream } from "#lib/crypto/sha256.ts";
import { ArchiveError } from "../storage-errors.ts";
import { decodeSums } from "./archive-sums.ts";
import { type TarFile, tarFiles } from "./tar.ts";
import { unpacked } from "./unpack.ts";

export const META = "meta.json";
export const STATE = "state.bin";
export const SUMS = "SHA256SUMS";
export const SEALED_SUMS = "SHA256SUMS.sealed";

export type ReadArchive = Readonly<Awaited<ReturnType<typeof readArchive>>>;

export interface ArchiveVisitor {
  /** Called before anything else is read. May throw to reject the archive. */
  readonly meta?: (text: string) => void;
  /** Called before the state is read, with its declared size. May throw to reject the archive. */
  readonly size?: ((stateBytes: number) => MaybePromise<void>) | undefined;
  /** The next part of the state, not verified yet. */
  readonly state?: (chunk: Uint8Array) => MaybePromise<void>;
}

const NAMES = new Set([META, STATE, SUMS, SEALED_SUMS]);
const MAX_SMALL_BYTES = 1024 * 1024;
const MAX_SHOWN = 100;

/** @throws ArchiveError that names the defect of the archive, and errors of the visitor */
export async function readArchive(compressed: AsyncIterable<Uint8Array>, visitor: ArchiveVisitor = {}) {
  const hashes = new Map<string, string>();
  const texts = new Map<string, string>();
  let stateBytes = 0;
  for await (const entry of tarFiles(unpacked(compressed))) {
    requireExpectedEntry(entry, hashes);
    if (entry.name === STATE) await visitor.size?.(entry.size);
    const take = entry.name === STATE ? visitor.state : undefined;
    const { hash, text } = await readEntry(entry, take);
    hashes.set(entry.name, hash);
    if (entry.name === STATE) stateBytes = entry.size;
    else texts.set(entry.name, text);
    if (entry.name === META) visitor.meta?.(text);
  }
  const sums = requireSums(hashes, texts.get(SUMS));
  return { meta: texts.get(META) ?? "", stateBytes, sums, sealedSums: texts.get(SEALED_SUMS) };
}

/** `readArchive` leaves a rejected archive open, so that an upload can still receive its error response. */
export async function closeAfter<T>(
  archive: AsyncIterable<Uint8Array>,
  read: (archive: AsyncIterable<Uint8Array>) => Promise<T>,
): Promise<T> {
  const parts = archive[Symbol.asyncIterator]();
  try {
    return await read({ [Symbol.asyncIterator]: () => parts });
  } finally {
    // Not awaited, because a pending read may be stalled.
    parts.return?.().catch(() => undefined);
  }
}

function requireExpectedEntry({ name, size }: TarFile, found: ReadonlyMap<string, string>): void {
  if (!NAMES.has(name)) {
    throw new ArchiveError(`unexpected file ${JSON.stringify(name.slice(0, MAX_SHOWN))} in snapshot`);
  }
  if (found.has(name)) throw new ArchiveError(`the archive contains ${name} twice`);
  if (name === STATE && !found.has(META)) throw new ArchiveError(`the archive does not start with ${META}`);
  if (name !== STATE && size > MAX_SMALL_BYTES) {
    throw new ArchiveError(`${name} is larger than ${MAX_SMALL_BYTES} bytes`, { isTooLarge: true });
  }
}

async function readEntry(
  { name, content }: TarFile,
  take: ArchiveVisitor["state"],
): Promise<{ hash: string; text: string }> {
  const hash = sha256Stream();
  const parts: Uint8Array[] = [];
  for await (const part of content) {
    hash.update(part);
    if (name !== STATE) parts.push(part);
    else if (take) await take(part);
  }
  return { hash: encodeHex(hash.digest()), text: Buffer.concat(parts).toString("utf8") };
}

function requireSums(hashes: ReadonlyMap<string, string>, text: string | undefined): string {
  for (const name of [META, STATE, SUMS]) {
    if (!hashes.has(name))
      throw new ArchiveError(`the archive contains no ${name}: it is not a complete snapshot`);
  }
  const listed = decodeSums(text ?? "");
  for (const name of [META, STATE]) {
    if (hashes.get(name) !== listed.get(name)) throw new ArchiveError(`hash check failed for ${name}`);
  }
  return text ?? "";
}
