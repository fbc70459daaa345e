// Applying is idempotent: however entries come in batches, and from wherever a restart replays, the store ends up the
// same, down to the set hash and the table of ids.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ProposalId } from "#storage/consensus.ts";
import { encodePayload, stampLogTime } from "#storage/entry-payload.ts";
import type { Write } from "#storage/kv-store.ts";
import {
  decodeAppliedState,
  encodeAppliedState,
  INITIAL_STATE,
  type RawRecord,
} from "#storage/state/applied-state.ts";
import { restoredIndex, restoredWrite } from "#storage/state/restored-mark.ts";
import { SetHash } from "#storage/state/set-hash.ts";
import { type CommittedEntry, StateMachine } from "#storage/state/state-machine.ts";
import { elementOf } from "#storage/state/stored-value.ts";
import { MemoryStore } from "#test/core-harness/memory-store.ts";
import { seededRandom } from "#test/seeded-random.ts";

const IDS = 16;
const START_MS = 1_800_000_000_000;

type Random = ReturnType<typeof seededRandom>;
interface History {
  entries: CommittedEntry[];
  ids: (ProposalId | undefined)[];
  /** The state after the last entry, by a model that knows nothing of the machine. */
  expected: Map<string, { version: number; value: Uint8Array }>;
}

function history(random: Random, length: number): History {
  const made: History = { entries: [], ids: [], expected: new Map() };
  for (let index = 1; index <= length; index++) {
    const isNoOp = random.below(10) === 0;
    const id = { origin: 7, sequence: index, sentAtMs: START_MS + index * 10 };
    const writes = isNoOp ? [] : drawWrites(random);
    made.entries.push({
      index,
      term: 1 + (index >> 5),
      data: isNoOp ? undefined : payload(id, writes, index),
    });
    made.ids.push(isNoOp ? undefined : id);
    for (const { key, value } of writes) {
      if (value) made.expected.set(key, { version: index, value });
      else made.expected.delete(key);
    }
  }
  return made;
}

function drawWrites(random: Random): Write[] {
  const keys = new Set(
    Array.from(
      { length: 1 + random.below(5) },
      () => `${random.below(2) ? "logical" : "expiry"}/k${random.below(15)}`,
    ),
  );
  return [...keys].map((key) => ({
    key,
    value: random.below(4) === 0 ? undefined : random.bytes(random.below(60)),
  }));
}

function payload(id: ProposalId, writes: readonly Write[], index: number): Uint8Array {
  const bytes = encodePayload(id, writes);
  stampLogTime(bytes, START_MS + index * 10);
  return bytes;
}

async function applyAll(
  machine: StateMachine,
  entries: readonly CommittedEntry[],
  random: Random,
): Promise<void> {
  for (let from = 0; from < entries.length;) {
    const count = 1 + random.below(7);
    await machine.apply(entries.slice(from, from + count));
    from += count;
  }
}

async function rowsOf(store: MemoryStore): Promise<RawRecord[]> {
  return (await Array.fromAsync(store.rawPages(""))).flat();
}

async function dump(store: MemoryStore): Promise<[string, string][]> {
  return (await rowsOf(store)).map(([key, value]) => [key, value.toHex()]);
}

const copyOf = async (store: MemoryStore): Promise<MemoryStore> => {
  return new MemoryStore(new Map(await rowsOf(store)));
};

test("the store holds what a plain map holds, and the set hash is that of its records", async () => {
  for (let seed = 1; seed <= 20; seed++) {
    const random = seededRandom(seed);
    const { entries, expected } = history(random, 200);
    const store = new MemoryStore();
    const machine = await StateMachine.open(store, IDS);
    await applyAll(machine, entries, random);
    const hash = new SetHash();
    for (const [key, { version, value }] of expected) {
      assert.deepEqual(store.get(key), { version, value });
      assert.equal(machine.versionOf(key), version);
      hash.add(elementOf(key, version, value));
    }
    const keys = [...expected.keys()].sort();
    assert.deepEqual([...store.allKeys("expiry/"), ...store.allKeys("logical/")], keys);
    assert.equal(machine.applied.expiring, keys.filter((key) => key.startsWith("expiry/")).length);
    assert.deepEqual(machine.applied.setHash, hash.encode());
    assert.equal(machine.applied.index, 200);
    assert.equal(machine.versionOf("logical/never"), 0);
  }
});

test("a state from before what ends was counted is counted when it is opened", async () => {
  const store = new MemoryStore();
  const { entries } = history(seededRandom(5), 100);
  await (await StateMachine.open(store, IDS)).apply(entries);
  const { expiring } = (await StateMachine.open(store, IDS)).applied;
  assert.ok(expiring > 0);
  const stored = store.getRaw("!state");
  assert.ok(stored);
  const older = stored.slice(0, -4);
  older[0] = 1;
  await store.write([{ key: "!state", value: older }]);
  assert.equal((await StateMachine.open(store, IDS)).applied.expiring, expiring);
});

test("how entries come in batches makes no difference", async () => {
  const { entries } = history(seededRandom(3), 150);
  const dumps = await Promise.all(
    [1, 2, 3].map(async (seed) => {
      const store = new MemoryStore();
      await applyAll(await StateMachine.open(store, IDS), entries, seededRandom(seed));
      return dump(store);
    }),
  );
  assert.deepEqual(dumps[1], dumps[0]);
  assert.deepEqual(dumps[2], dumps[0]);
});

test("a replay from any earlier checkpoint ends as straight application does", async () => {
  for (let seed = 1; seed <= 40; seed++) {
    const random = seededRandom(seed);
    const { entries } = history(random, 160);
    const straight = new MemoryStore();
    await applyAll(await StateMachine.open(straight, IDS), entries, random);

    // The process stops when `stored` entries are in the store; only those up to `checkpoint` are certain.
    const stored = 1 + random.below(160);
    const checkpoint = random.below(stored + 1);
    const store = new MemoryStore();
    await applyAll(await StateMachine.open(store, IDS), entries.slice(0, stored), random);
    const machine = await StateMachine.open(await copyOf(store), IDS);
    assert.equal(machine.applied.index, stored);
    const again = await copyOf(store);
    const replayed = await StateMachine.open(again, IDS);
    replayed.replayFrom(checkpoint);
    await applyAll(replayed, entries.slice(checkpoint), random);
    assert.deepEqual(await dump(again), await dump(straight), `seed ${seed}: ${checkpoint} of ${stored}`);
    assert.deepEqual(replayed.applied, (await StateMachine.open(straight, IDS)).applied);
  }
});

test("entries out of order, with a gap, or for the machine's own records stop it", async () => {
  const { entries } = history(seededRandom(1), 20);
  const open = async () => StateMachine.open(new MemoryStore(), IDS);
  await assert.rejects(async () => (await open()).apply(entries.slice(1)), /in order without a gap/);
  await assert.rejects(
    async () => (await open()).apply([...entries.slice(0, 2), ...entries.slice(3)]),
    /gap/,
  );
  const own = payload(
    { origin: 1, sequence: 1, sentAtMs: 1 },
    [{ key: "!state", value: new Uint8Array(1) }],
    1,
  );
  await assert.rejects(async () => (await open()).apply([{ index: 1, term: 1, data: own }]), /own records/);
});

test("a proposal is remembered as long as the table is, and after a restart; then nobody can say", async () => {
  const random = seededRandom(4);
  const { entries, ids } = history(random, 100);
  const store = new MemoryStore();
  const before = await StateMachine.open(store, IDS);
  await applyAll(before, entries, random);
  for (const machine of [before, await StateMachine.open(store, IDS)]) {
    ids.forEach((id, at) => {
      if (!id) return;
      const recall = machine.recall(id);
      // Entries without a proposal take no place: what they would have pushed out stays.
      if (at >= 100 - IDS) assert.deepEqual(recall, { kind: "executed", index: at + 1 });
      else if (recall.kind === "executed") assert.equal(recall.index, at + 1);
      else assert.equal(recall.kind, "forgotten");
    });
    const later = { origin: 8, sequence: 1, sentAtMs: START_MS + 100 * 10 };
    assert.equal(machine.recall(later).kind, "new");
    const early = { origin: 8, sequence: 2, sentAtMs: START_MS };
    assert.equal(machine.recall(early).kind, "forgotten", "it may have been executed and pushed out");
  }
});

test("an id is never called new once it was executed, whatever came after", async () => {
  for (let seed = 1; seed <= 20; seed++) {
    const random = seededRandom(seed);
    const { entries, ids } = history(random, 120);
    const machine = await StateMachine.open(new MemoryStore(), IDS);
    for (const [at, entry] of entries.entries()) {
      await machine.apply([entry]);
      for (const id of ids.slice(0, at + 1)) if (id) assert.notEqual(machine.recall(id).kind, "new");
    }
  }
});

test("log time never goes back, whatever entries say", async () => {
  const machine = await StateMachine.open(new MemoryStore(), IDS);
  const times = [5000, 3000, 6000];
  for (const [at, logTimeMs] of times.entries()) {
    const data = encodePayload({ origin: 1, sequence: at, sentAtMs: 1 }, []);
    stampLogTime(data, logTimeMs);
    await machine.apply([{ index: at + 1, term: 1, data }]);
  }
  assert.equal(machine.applied.logTimeMs, 6000);
});

test("a replay skips the writes of entries up to and including a restore", async () => {
  const store = new MemoryStore();
  await store.write([restoredWrite(2)]);
  const machine = await StateMachine.open(store);
  const entries = [1, 2, 3].map((index) => {
    const id = { origin: 7, sequence: index, sentAtMs: START_MS };
    return {
      index,
      term: 1,
      data: payload(id, [{ key: `logical/${index}`, value: Uint8Array.of(1) }], index),
    };
  });
  assert.deepEqual(await machine.apply(entries), ["logical/3"]);
});

test("the machine's own records in a later format ask for an upgrade", () => {
  const applied = encodeAppliedState(INITIAL_STATE).with(0, 99);
  assert.throws(() => decodeAppliedState(applied), /format version 99.*upgrade this node/);
  assert.throws(
    () => restoredIndex(restoredWrite(2).value?.with(0, 99)),
    /format version 99.*upgrade this node/,
  );
});
