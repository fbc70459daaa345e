// A migration that is interrupted goes on with what it has, and its destination holds no cluster before all is there.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { sourceOfStore } from "#apps/maintenance/migration/read-source.ts";
import { WorkDirectory } from "#apps/maintenance/migration/work-directory.ts";
import { intoStore } from "#apps/maintenance/migration/write-destination.ts";
import { findState } from "#cluster/state-transfer/stored-state.ts";
import { sameBytes, utf8 } from "#lib/base/bytes.ts";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { encodePayload, stampLogTime } from "#storage/entry-payload.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { encodeGroup } from "#storage/shared-log/entry-group.ts";
import { encodeLease, firstLease } from "#storage/shared-log/lease-record.ts";
import { groupKey, LEASE_KEY } from "#storage/shared-log/shared-store.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { SimulatedStore } from "#test/shared-store/simulated-store.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-migration-test-"));
after(() => rmSync(folder, { recursive: true }));

/** A store that counts parts of a state, and is cut off after some of them. */
class Counted extends SimulatedStore {
  partsLeft = Number.POSITIVE_INFINITY;
  written = 0;
  read = 0;

  override put(key: string, value: Uint8Array): Promise<void> {
    if (key.startsWith("state/")) {
      if (this.partsLeft-- <= 0) return Promise.reject(new Error("the connection was lost"));
      this.written++;
    }
    return super.put(key, value);
  }

  override get(key: string): Promise<Uint8Array | undefined> {
    if (key.startsWith("state/")) {
      if (this.partsLeft-- <= 0) return Promise.reject(new Error("the connection was lost"));
      this.read++;
    }
    return super.get(key);
  }
}

const emptyStore = (): Counted =>
  new Counted({ records: new Map(), random: new SeededRandom(1), later: (_ms, run) => setImmediate(run) });
const openLevel = (name: string): Promise<LevelStore> =>
  LevelStore.open({ directory: join(folder, name), cacheBytes: 1 << 20, mustExist: false });
const workOf = (path: string): WorkDirectory => {
  const storage = { type: "file", path } as Parameters<typeof WorkDirectory.open>[0];
  return WorkDirectory.open(storage, storage, folder);
};

async function filled(name: string): Promise<{ copy: LevelStore; applied: StateMachine["applied"] }> {
  const copy = await openLevel(name);
  const machine = await StateMachine.open(copy);
  await copy.write(machine.begin(1, 1));
  const writes = Array.from({ length: 20 }, (_, at) => ({
    key: `logical/${at}`,
    value: utf8("x".repeat(300)),
  }));
  const data = encodePayload({ origin: 1, sequence: 1, sentAtMs: 1 }, writes);
  stampLogTime(data, 1);
  await machine.apply([{ index: 2, term: 1, data }]);
  return { copy, applied: machine.applied };
}

test("parts are written once and read once, however often the migration is interrupted", async () => {
  const { copy, applied } = await filled("first");
  const store = emptyStore();
  const work = workOf("there");
  for (const partsLeft of [3, 2]) {
    store.partsLeft = partsLeft;
    await assert.rejects(intoStore(store, { copy, work }, applied), /connection was lost/);
    assert.equal(await findState(store), undefined);
    assert.equal(await store.get(LEASE_KEY), undefined, "it holds no cluster");
  }
  store.partsLeft = Number.POSITIVE_INFINITY;
  await intoStore(store, { copy, work }, applied);
  const parts = (await findState(store))?.state.parts ?? 0;
  assert.ok(parts > 5, `${parts}`);
  assert.equal(store.written, parts);

  const back = workOf("back");
  const source = await sourceOfStore(store, () => {});
  store.partsLeft = 4;
  const broken = await openLevel("broken");
  await assert.rejects(source.copyTo(broken, back), /connection was lost/);
  store.partsLeft = Number.POSITIVE_INFINITY;
  const target = await openLevel("target");
  const machine = await source.copyTo(target, back);
  assert.equal(store.read, parts);
  assert.equal(machine.applied.index, applied.index);
  assert.ok(sameBytes(machine.applied.setHash, applied.setHash));
  for (const level of [copy, broken, target]) await level.close();
});

test("a destination that was emptied meanwhile gets all parts again", async () => {
  const { copy, applied } = await filled("second");
  const work = workOf("emptied");
  const first = emptyStore();
  first.partsLeft = 3;
  await assert.rejects(intoStore(first, { copy, work }, applied), /connection was lost/);
  const second = emptyStore();
  await intoStore(second, { copy, work }, applied);
  assert.equal(second.written, (await findState(second))?.state.parts);
  await copy.close();
});

test("a store that has lost an entry is copied without it, and that is said", async () => {
  const store = emptyStore();
  const lease = firstLease(
    { clusterId: "c", lineageId: "l" },
    { holder: 1, term: 2, logTimeMs: 1, applied: 4 },
  );
  await store.create(LEASE_KEY, encodeLease({ ...lease, isReleased: true }));
  for (const index of [2, 4]) {
    const data = encodePayload({ origin: 1, sequence: index, sentAtMs: 1 }, [
      { key: `logical/${index}`, value: utf8("1") },
    ]);
    stampLogTime(data, 1);
    await store.create(groupKey(index), encodeGroup([{ index, term: 2, kind: "data", data }]));
  }
  const said: string[] = [];
  const target = await openLevel("holed");
  const source = await sourceOfStore(store, (text) => said.push(text));
  const machine = await source.copyTo(target, workOf("holed-work"));
  assert.equal(machine.applied.index, 4);
  assert.deepEqual(await target.keys({ prefix: "logical/", limit: 9 }), ["logical/2", "logical/4"]);
  assert.match(said.join(), /lost the log's entries 3 to 3/);
  await target.close();
});
