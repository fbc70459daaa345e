// Reads an import's request body: a length, the keys as JSON, and the still encrypted data.
import { concatBytes, decodeBase64, decodeHex, EMPTY_BYTES, uint32At } from "#lib/base/bytes.ts";
import { pastedKey } from "#lib/base/pasted-key.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { ShamirError } from "#lib/crypto/shamir/share-counts.ts";
import { KEYRING, VaultBarrier } from "#sdk/vault-format/vault-barrier.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { readArchive } from "#storage/snapshot/read-archive.ts";
import {
  type ReadEntry,
  rootKeyOfShares,
  sealConfigOf,
  wrappedRootKeys,
} from "#vault-import/reader/root-key.ts";
import { EntryReader } from "#vault-import/reader/snapshot-entries.ts";
import { StoredVault } from "#vault-import/reader/stored-vault.ts";
import { type ImportChoice, readChoice } from "../import-choice.ts";
import type { ImportProgress } from "../import-progress.ts";
import { type ImportKeys, NO_KEYS, readImportKeys } from "./import-keys.ts";
import { type OpenSeal, rootKeyOfSeal } from "./old-seal.ts";

const MAX_KEYS_BYTES = 64 * 1024;
/** Keeps the memory for millions of entries small. */
export const IMPORT_STORE = { cacheBytes: 8 << 20, blockBytes: 16 << 10 } as const;

export interface ReceivedVault extends AsyncDisposable {
  readonly vault: StoredVault;
  readonly choice: ImportChoice;
  /** The Raft index of the data, if it has one. */
  readonly index: number | undefined;
}

export interface ImportRequest {
  readonly keys: ImportKeys;
  /** The rest of the body. */
  readonly data: AsyncIterable<Uint8Array>;
}

export async function readImportRequest(body: AsyncIterable<Uint8Array>): Promise<ImportRequest> {
  const parts = body[Symbol.asyncIterator]();
  const { keys, rest } = await readKeys(parts);
  return { keys, data: following(rest, parts) };
}

interface Place {
  /** Receives the entries. */
  readonly directory: string;
  /** The directory with the last import's entries, if this node has it. */
  readonly before: string | undefined;
  readonly openSeal: OpenSeal;
  readonly progress: ImportProgress;
}

/** @throws VaultError, ArchiveError */
export async function receiveVault(
  { keys, data }: ImportRequest,
  { directory, before: beforeDirectory, openSeal, progress }: Place,
): Promise<ReceivedVault> {
  await using opened = new AsyncDisposableStack();
  const store = opened.use(await LevelStore.open({ directory, ...IMPORT_STORE, mustExist: false }));
  const before =
    beforeDirectory === undefined
      ? undefined
      : opened.use(await LevelStore.open({ directory: beforeDirectory, ...IMPORT_STORE, mustExist: true }));
  const meta = await storeEntries(store, { data, format: keys.format, progress });
  // A later import compares with these entries, and would miss deletions if a power failure had lost some.
  await store.flush();
  const index = indexOf(meta, keys);
  progress.begin("converting", progress.done);
  const barrier = await unlock(store, keys, openSeal);
  const onRead = (count: number): void => progress.advance(count);
  const vault = new StoredVault(store, barrier, { onRead, before, isAllChanged: !keys.since });
  const kept = opened.move();
  kept.defer(() => barrier.wipe());
  return { vault, choice: readChoice(keys), index, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

async function readKeys(parts: AsyncIterator<Uint8Array>): Promise<{ keys: ImportKeys; rest: Uint8Array }> {
  let read: Uint8Array = EMPTY_BYTES;
  for (;;) {
    const size = read.length < 4 ? undefined : uint32At(read, 0);
    if (size !== undefined && size > MAX_KEYS_BYTES) throwInvalid(NO_KEYS);
    if (size !== undefined && read.length >= 4 + size)
      return { keys: readImportKeys(read.subarray(4, 4 + size)), rest: read.subarray(4 + size) };
    const { value, done } = await parts.next();
    if (done) throwInvalid("the request is incomplete: it ends before the data");
    read = concatBytes(read, value);
  }
}

async function* following(first: Uint8Array, others: AsyncIterator<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield first;
  for (let next = await others.next(); !next.done; next = await others.next()) yield next.value;
}

interface Sent extends Pick<ImportRequest, "data"> {
  readonly format: ImportKeys["format"];
  readonly progress: ImportProgress;
}

/** @returns the meta.json of a snapshot */
async function storeEntries(
  store: LevelStore,
  { data, format = "snapshot", progress }: Sent,
): Promise<string | undefined> {
  const reader = new EntryReader();
  const state = async (part: Uint8Array): Promise<void> => {
    const entries = reader.take(part);
    if (entries.length > 0) await store.write(entries);
    progress.advance(entries.length);
  };
  let meta: string | undefined;
  if (format === "entries") for await (const part of data) await state(part);
  else ({ meta } = await readArchive(data, { state }));
  reader.end();
  return meta;
}

function indexOf(meta: string | undefined, keys: ImportKeys): number | undefined {
  const index = meta === undefined ? keys.index : Number(/"Index":\s*(\d+)/.exec(meta)?.[1]);
  return Number.isSafeInteger(index) ? index : undefined;
}

async function unlock(
  store: LevelStore,
  { shares = [], seal }: ImportKeys,
  openSeal: OpenSeal,
): Promise<VaultBarrier> {
  const read = (key: string): Uint8Array | undefined => store.getRaw(key);
  const keyring = read(KEYRING);
  const old = sealConfigOf(read);
  if (!keyring || !old) return throwInvalid("this is not Vault data: core/keyring is missing");
  const rootKey =
    old.type === "shamir"
      ? ofShares(shares, old.threshold, read)
      : await rootKeyOfSeal(wrappedRootKeys(read), { type: old.type, text: seal }, openSeal);
  const barrier = rootKey && VaultBarrier.unlock(rootKey, keyring);
  rootKey?.fill(0);
  return (
    barrier ??
    throwInvalid(`the ${old.type === "shamir" ? "unseal keys do" : "seal does"} not belong to this data`)
  );
}

function ofShares(texts: readonly string[], threshold: number, read: ReadEntry): Uint8Array | undefined {
  const shares = texts.map(shareOf);
  if (shares.length < threshold)
    throwInvalid(`${threshold} unseal keys of the old server are needed, ${shares.length} were given`);
  return combined(shares.slice(0, threshold), read);
}

function combined(shares: readonly Uint8Array[], read: ReadEntry) {
  try {
    return rootKeyOfShares(shares, read);
  } catch (error) {
    if (error instanceof ShamirError)
      return throwInvalid(`the unseal keys do not match each other: ${error.message}`);
    throw error;
  }
}

function shareOf(text: string, at: number): Uint8Array {
  const key = pastedKey(text);
  return (
    decodeHex(key) ??
    decodeBase64(key) ??
    throwInvalid(`unseal key ${at + 1} is neither hexadecimal nor base64`)
  );
}
