// What does not become a loaded snapshot, and which copies a node finds and deletes when it starts.
import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, type TestContext, test } from "node:test";
import { locks } from "node:worker_threads";
import { buildCopy } from "#backup/loaded/build-copy.ts";
import { copyDirectory } from "#backup/loaded/loaded-record.ts";
import { LoadedSnapshots } from "#backup/loaded/loaded-snapshots.ts";
import { KEY_MEMORY_BYTES } from "#core/barrier/key-memory.ts";
import { KEYRING_KEY, Keyring } from "#core/barrier/keyring.ts";
import { sealRecord } from "#core/barrier/sealed-record.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import type { CoreServices } from "#core/pipeline/core-services.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { removeOtherStates } from "#storage/disk/state-directory.ts";
import { NODE_STATUS_BYTES } from "#storage/shared/node-status.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { archiveOf, contentOf, filesAround, inChunks, storedRecord } from "#test/snapshot-archive.ts";
import { until } from "#test/until.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-copies-"));
after(() => rmSync(folder, { recursive: true }));
const KEY = "logical/root/a";

test("a snapshot of another cluster, a cut one and one without room are not loaded, and leave nothing", async () => {
  const { barrier } = (await aCore()).thread;
  const { barrier: ofOthers } = (await aCore()).thread;
  const archiveBy = ({ encrypt }: { encrypt(key: string, value: Uint8Array): Uint8Array }) =>
    archiveOf(filesAround(contentOf([storedRecord(KEY, encrypt(KEY, utf8("value")))])));
  const [own, foreign] = [barrier, ofOthers].map((one) => archiveBy({ encrypt: one.encrypt.bind(one) }));
  const directory = join(folder, "copy");
  const build = (archive: Uint8Array = new Uint8Array(), freeBytes = 1e9) =>
    buildCopy(inChunks(archive), { directory, freeBytes, barrier });
  await assert.rejects(build(foreign), /keys that this cluster does not have/);
  await assert.rejects(build(own?.subarray(0, -100)), /gzip|truncated|no end/);
  await assert.rejects(build(own, 1e8), /95 MiB left, of which 128 stay free/);
  assert.equal(existsSync(directory), false);
  await build(own);
  assert.equal(existsSync(directory), true);
});

test("a snapshot that the cluster cannot record any more leaves no copy on the disk", async () => {
  const { thread, clock, store } = await aCore();
  const data = join(folder, "deposed");
  mkdirSync(data);
  const run = () => Promise.reject(new VaultError("standby", "another node leads"));
  const loaded = new LoadedSnapshots({
    thread: { ...thread, clock, store, transactor: { run } } as unknown as CoreResources,
    assemble: () => assert.fail("nothing is read"),
    requireFreePorts: () => assert.fail("nothing is recovered"),
    live: () => assert.fail("nothing is recovered"),
    dataDirectory: data,
    record: { nodeId: "one" },
    index: 0,
  });
  after(() => loaded.close());
  const archive = archiveOf(
    filesAround(contentOf([storedRecord(KEY, thread.barrier.encrypt(KEY, utf8("v")))])),
  );
  await assert.rejects(loaded.load(inChunks(archive)), /another node leads/);
  assert.deepEqual(readdirSync(data), []);
});

test("only one of several simultaneous loads on different threads succeeds", async (t) => {
  const { thread, clock, store } = await aCore();
  const data = join(folder, "threads");
  mkdirSync(data);
  const archive = archiveOf(
    filesAround(contentOf([storedRecord(KEY, thread.barrier.encrypt(KEY, utf8("v")))])),
  );
  let committing = 0;
  // Delays the first commit until every other load is committing too, or waits for its turn.
  let allArrived: Promise<unknown> | undefined;
  const run: typeof thread.transactor.run = async (work) => {
    committing++;
    allArrived ??= until("all loads have arrived", async () => {
      const { pending } = await locks.query();
      return committing + pending.length >= 3 || undefined;
    });
    await allArrived;
    return thread.transactor.run(work);
  };
  const loads = [0, 1, 2].map((index) => {
    const loaded = new LoadedSnapshots({
      thread: { ...thread, clock, store, transactor: { run } } as unknown as CoreResources,
      assemble: () => assert.fail("nothing is read"),
      requireFreePorts: () => assert.fail("nothing is recovered"),
      live: () => assert.fail("nothing is recovered"),
      dataDirectory: data,
      record: { nodeId: "one" },
      index,
    });
    t.after(() => loaded.close());
    return loaded.load(inChunks(archive));
  });
  const rejected = (await Promise.allSettled(loads)).filter((one) => one.status === "rejected");
  assert.equal(rejected.length, 2);
  for (const { reason } of rejected) assert.match(String(reason), /already loaded/);
  assert.equal(readdirSync(data).length, 1);
});

async function aLoadedSnapshot(t: TestContext, isCurrent = true) {
  const { thread, clock, store, node } = await aCore();
  const memory = {
    status: new SharedArrayBuffer(NODE_STATUS_BYTES),
    keys: new SharedArrayBuffer(KEY_MEMORY_BYTES),
  };
  const consensus = { readGate: () => isCurrent, followerGate: () => isCurrent };
  const dataDirectory = mkdtempSync(join(folder, "loaded-"));
  const loaded = new LoadedSnapshots({
    thread: { ...thread, clock, store, memory, consensus, status: node.status } as unknown as CoreResources,
    assemble: () => ({}) as CoreServices,
    requireFreePorts: () => assert.fail("nothing is recovered"),
    live: () => assert.fail("nothing is recovered"),
    dataDirectory,
    record: { nodeId: "one" },
    index: 0,
  });
  t.after(() => loaded.close());
  const archive = archiveOf(
    filesAround(contentOf([storedRecord(KEY, thread.barrier.encrypt(KEY, utf8("v")))])),
  );
  const load = async () => (await loaded.load(inChunks(archive))).id;
  return { loaded, node, load, dataDirectory, id: await load() };
}

for (const isCurrent of [true, false])
  test(`a copy without a record is ${isCurrent ? "deleted" : "kept while the state may be outdated"}`, async (t) => {
    const { loaded, dataDirectory, id } = await aLoadedSnapshot(t, isCurrent);
    await loaded.unload(id);
    assert.equal(readdirSync(dataDirectory).length, isCurrent ? 0 : 1);
  });

test("a late request to unload a snapshot leaves its successor loaded", async (t) => {
  const { loaded, load, id } = await aLoadedSnapshot(t);
  await loaded.unload(id);
  const next = await load();
  await loaded.unload(id);
  assert.equal(loaded.present?.id, next);
});

test("a read of a snapshot that was unloaded meanwhile is an invalid request", async (t) => {
  const { loaded, id } = await aLoadedSnapshot(t);
  const reading = (await loaded.open(id, { namespace: "root" })).transaction();
  await loaded.unload(id);
  assert.throws(() => reading.get(KEY), { code: "invalid_request" });
  await assert.rejects(reading.keys("logical/", 1), { code: "invalid_request" });
});

test("a read of a snapshot reports that the node was sealed meanwhile", async (t) => {
  const { loaded, node, id } = await aLoadedSnapshot(t);
  const reader = await loaded.open(id, { namespace: "root" });
  const reading = reader.transaction();
  node.status.set("sealEpoch", node.status.get("sealEpoch") + 2);
  await reader[Symbol.asyncDispose]();
  await assert.rejects(reading.keys("logical/", 1), { code: "sealed" });
});

test("a restart keeps a loaded snapshot whose life goes on, and deletes others and unfinished ones", () => {
  const data = join(folder, "data");
  const copies = [0, Date.now() - 1000, Date.now() + 60_000].map((expiresMs, at) =>
    copyDirectory(data, { id: `0000000${at}-0000-0000-0000-000000000000`, expiresMs }),
  );
  for (const copy of copies) mkdirSync(copy, { recursive: true });
  removeOtherStates(data);
  assert.deepEqual(
    readdirSync(data).map((name) => join(data, name)),
    copies.slice(2),
  );
});

test("a snapshot with an unknown key is loaded through its keyring, or rejected with the reason", async () => {
  const { barrier } = (await aCore()).thread;
  const [lost, other] = [1, 2].map((byte) => new Uint8Array(32).fill(byte)) as [Uint8Array, Uint8Array];
  const keyring = new Keyring([{ term: 2, installedAtMs: 0, key: lost }]).encode();
  const directory = join(folder, "rotated");
  const build = (storedKeyring: Uint8Array, key: Uint8Array) => {
    const records = [
      storedRecord("audit/root/a", sealRecord({ term: 2, key }, "audit/root/a", utf8("v"))),
      storedRecord(KEYRING_KEY, storedKeyring),
      storedRecord(KEY, barrier.encrypt(KEY, utf8("v"))),
    ];
    const archive = inChunks(archiveOf(filesAround(contentOf(records))));
    return buildCopy(archive, { directory, freeBytes: 1e9, barrier });
  };
  const own = barrier.encryptUnderRootKey(KEYRING_KEY, keyring);
  const rekeyed = sealRecord({ term: 0, key: other }, KEYRING_KEY, keyring);
  await assert.rejects(build(rekeyed, lost), /undid a key rotation.*different root key/);
  await assert.rejects(build(own, other), /it is damaged/);
  assert.equal(existsSync(directory), false);
  await build(own, lost);
});
