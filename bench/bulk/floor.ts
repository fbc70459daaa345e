// The least that the bulk operations can cost with LevelDB in Node.js: one process reads, hashes and writes
// the records of Coffer's snapshot, without a network, a log, encryption or a hash for each record.
import { createHash, randomBytes } from "node:crypto";
import { createReadStream, createWriteStream } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { Level } from "level";
import { ContentReader } from "#storage/snapshot/content-reader.ts";
import { readArchive } from "#storage/snapshot/read-archive.ts";
import { NODES } from "./bulk-cluster.ts";
import type { Figures } from "./timed.ts";

type Store = Level<string, Uint8Array>;
type Entry = readonly [key: string, value: Uint8Array];

const PAGE = { records: 2000, bytes: 2 ** 20 };
/** A lease or token, its key in the expiry index, and one more index key. */
const AREAS = ["record", "expiry", "index"];
const LEASE_BYTES = 200;

export async function floorOf(
  snapshot: string,
  folder: string,
  expiring: number,
): Promise<[string, Figures][]> {
  await using stack = new AsyncDisposableStack();
  const open = async (name: string): Promise<Store> => {
    const options = { valueEncoding: "view", compression: false, writeBufferSize: 8 * 2 ** 20 };
    const store = stack.adopt(new Level<string, Uint8Array>(join(folder, name), options), (one) =>
      one.close(),
    );
    await store.open();
    return store;
  };
  const stores = await Promise.all(NODES.map((node) => open(`floor${node}`)));
  const [first, added] = [stores[0] as Store, await open("floor-added")];
  const onAll = (work: (store: Store) => Promise<unknown>) => Promise.all(stores.map(work));
  const restore = await measure(() => onAll((store) => load(snapshot, store)));
  const save = await measure(() => pipeline(bytesOf(first), createWriteStream(join(folder, "floor.snap"))));
  const replace = await measure(async () => {
    for await (const page of hashedPages(first, "")) await put(added, page);
  });
  for (let count = 0; count < expiring; count += PAGE.records) {
    const page = leasesOf(Math.min(PAGE.records, expiring - count));
    await onAll((store) => put(store, page));
  }
  const leases = await measure(() => onAll(expire));
  return Object.entries({ save, restore, replace, leases });
}

async function measure(work: () => Promise<unknown>): Promise<Figures> {
  const [startedMs, before] = [performance.now(), process.cpuUsage()];
  await work();
  const { user, system } = process.cpuUsage(before);
  return { seconds: (performance.now() - startedMs) / 1000, cpuSeconds: (user + system) / 1e6 };
}

function put(store: Store, entries: readonly Entry[]): Promise<void> {
  const batch = store.batch();
  for (const [key, value] of entries) batch.put(key, value);
  return batch.write();
}

async function load(snapshot: string, store: Store): Promise<void> {
  const content = new ContentReader();
  await readArchive(createReadStream(snapshot, { highWaterMark: PAGE.bytes }), {
    state: (part) =>
      put(
        store,
        content.take(part).map(({ key, value }) => [key, value]),
      ),
  });
}

async function* hashedPages(store: Store, from: string): AsyncGenerator<Entry[]> {
  const hash = createHash("sha256");
  const options = { gte: from, highWaterMarkBytes: PAGE.bytes };
  await using iterator = store.iterator(options);
  for (
    let page = await iterator.nextv(PAGE.records);
    page.length > 0;
    page = await iterator.nextv(PAGE.records)
  ) {
    for (const [, value] of page) hash.update(value);
    yield page;
  }
}

async function* bytesOf(store: Store): AsyncGenerator<Uint8Array> {
  for await (const page of hashedPages(store, "")) yield Buffer.concat(page.map(([, value]) => value));
}

/** Their keys sort after all others. */
function leasesOf(count: number): Entry[] {
  const value = randomBytes(LEASE_BYTES);
  return Array.from({ length: count }, () => randomBytes(24).toString("hex")).flatMap((id) =>
    AREAS.map((area): Entry => [`~${area}/${id}`, value]),
  );
}

async function expire(store: Store): Promise<void> {
  for await (const page of hashedPages(store, "~")) {
    const batch = store.batch();
    for (const [key] of page) batch.del(key);
    await batch.write();
  }
}
