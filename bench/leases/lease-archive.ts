// A snapshot of a cluster, with many copies of one of its leases in it: a million of them are there in a minute or two, where asking
// for each would take a quarter of an hour.
import { createWriteStream } from "node:fs";
import { pipeline } from "node:stream/promises";
import { KEYRING_KEY, Keyring } from "#core/barrier/keyring.ts";
import { openRecord, type RecordKey, sealRecord } from "#core/barrier/sealed-record.ts";
import { indexKeys, type LeaseEntry, leaseKey, leaseRecord } from "#core/leases/lease-entry.ts";
import { markRecord } from "#core/model/external-work.ts";
import { ROOT_KEY_KEY } from "#core/sealing/seal-records.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import { nodeKeySources } from "#seals/static-key.ts";
import { openStaticSeal } from "#seals/static-seal.ts";
import { sealSums } from "#storage/snapshot/archive-sums.ts";
import { ContentReader } from "#storage/snapshot/content-reader.ts";
import { readArchive } from "#storage/snapshot/read-archive.ts";
import { writeArchive } from "#storage/snapshot/write-archive.ts";
import type { RawRecord } from "#storage/state/applied-state.ts";
import { STORED_HEADER_BYTES } from "#storage/state/stored-value.ts";

const NAMESPACE = "root";

/** Leases that are written together. */
const PAGE = 500;
const DAY_MS = 24 * 3_600_000;

export interface LeaseArchive {
  readonly snapshot: Uint8Array;
  /** Of the static seal. */
  readonly seal: { readonly keyId: string; readonly keyFile: string };
  /** Id of the lease that is copied: a one-time password of the ssh engine. */
  readonly lease: string;
  readonly copies: number;
  readonly file: string;
}

export async function writeLeaseArchive({
  snapshot,
  seal,
  lease,
  copies,
  file,
}: LeaseArchive): Promise<void> {
  const content = new ContentReader();
  const records = new Map<string, Uint8Array>();
  const take = (chunk: Uint8Array): void => {
    for (const { key, value } of content.take(chunk)) records.set(key, value.slice());
  };
  await readArchive(chunksOf(snapshot), { state: take });
  const { rootKey, dataKey } = await keysOf(records, seal);
  const original = new LeaseCopier(records, dataKey, lease);
  const { logTimeMs } = content;
  const before = [...records].map(([key, value]) => [key, stored(value)] as const);
  // The sizes come first, and are those of one copy.
  let isSized = false;
  const state = {
    ...{ id: "coffer-1-1", index: 1, term: 1, logTimeMs },
    async *pages(): AsyncGenerator<readonly RawRecord[]> {
      const [sample, isSizing] = [original.copy(logTimeMs), !isSized];
      isSized = true;
      yield before;
      for (let from = 0; from < copies; from += PAGE) {
        yield Array.from({ length: Math.min(PAGE, copies - from) }, (_, at) => {
          // They end within three weeks, one by one.
          const expiresAtMs = logTimeMs + DAY_MS + (((from + at) * 7919) % (20 * DAY_MS));
          return isSizing ? sample : original.copy(expiresAtMs);
        }).flat();
      }
    },
    [Symbol.asyncDispose]: async () => {},
  };
  const archive = writeArchive({ state, createdMs: Date.now(), seal: (sums) => sealSums(rootKey, sums) });
  await pipeline(archive, createWriteStream(file));
}

class LeaseCopier {
  readonly #key: RecordKey;
  readonly #entry: LeaseEntry;
  /** The ids' common prefix. */
  readonly #folder: string;
  readonly #passwordKey: string;
  readonly #password: Uint8Array;

  constructor(records: ReadonlyMap<string, Uint8Array>, key: RecordKey, lease: string) {
    this.#key = key;
    this.#folder = lease.slice(0, lease.lastIndexOf("/") + 1);
    this.#entry = leaseRecord.decode(opened(records, key.key, leaseKey(NAMESPACE, lease)));
    const name = String(this.#entry.internal.record);
    this.#passwordKey = [...records.keys()].find((each) => each.endsWith(`/${name}`)) ?? "";
    this.#password = opened(records, key.key, this.#passwordKey);
  }

  copy(expiresAtMs: number): RawRecord[] {
    const before = String(this.#entry.internal.record);
    // As long as the hash that it stands for.
    const record = before.slice(0, before.lastIndexOf("/") + 1) + randomBase62(64);
    const entry = { ...this.#entry, expiresAtMs, internal: { record } };
    const id = this.#folder + randomBase62(24);
    const mark = markRecord.encode({});
    const plain: (readonly [string, Uint8Array])[] = [
      [leaseKey(NAMESPACE, id), leaseRecord.encode(entry)],
      [this.#passwordKey.slice(0, -before.length) + record, this.#password],
      ...indexKeys(NAMESPACE, id, entry).map((key) => [key, mark] as const),
    ];
    return plain.map(([key, value]) => [key, stored(sealRecord(this.#key, key, value))]);
  }
}

async function keysOf(
  records: ReadonlyMap<string, Uint8Array>,
  { keyId, keyFile }: LeaseArchive["seal"],
): Promise<{ rootKey: Uint8Array; dataKey: RecordKey }> {
  const seal = openStaticSeal(
    { currentKeyId: keyId, currentKey: `file://${keyFile}` },
    { sources: nodeKeySources({}), onWarning: () => {} },
  );
  const outcome = await seal.unwrap(records.get(ROOT_KEY_KEY) ?? new Uint8Array(), "root-key");
  if (outcome.kind !== "unwrapped") throw new Error(`the root key cannot be read: ${outcome.kind}`);
  const rootKey = outcome.secret.reveal();
  return { rootKey, dataKey: Keyring.decode(opened(records, rootKey, KEYRING_KEY)).active };
}

function opened(records: ReadonlyMap<string, Uint8Array>, key: Uint8Array, path: string): Uint8Array {
  const plain = openRecord(key, path, records.get(path) ?? new Uint8Array());
  if (!plain) throw new Error(`the snapshot has no readable ${path}`);
  return plain;
}

/** Archives leave out what stands before a value. */
function stored(value: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(STORED_HEADER_BYTES + value.length);
  bytes.set(value, STORED_HEADER_BYTES);
  return bytes;
}

async function* chunksOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes;
}
