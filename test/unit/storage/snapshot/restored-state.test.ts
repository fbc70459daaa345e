// Each node applies the entry that brings an archive's data in.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { encodePayload, stampLogTime } from "#storage/entry-payload.ts";
import type { Write } from "#storage/kv-store.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { NO_OFFSET } from "#storage/replicated/clock-offset.ts";
import {
  CLAIM_KEY,
  pieceKey,
  planWrite,
  REWOUND_TIME_KEY,
  switchWrite,
} from "#storage/snapshot/restore-progress.ts";
import { planOfSwitch, RestoredState } from "#storage/snapshot/restored-state.ts";
import { LAST_OWN_KEY } from "#storage/state/applied-state.ts";
import { encodeRewind } from "#storage/state/rewind-mark.ts";
import { SetHash } from "#storage/state/set-hash.ts";
import { type CommittedEntry, StateMachine } from "#storage/state/state-machine.ts";
import { storedElement } from "#storage/state/stored-value.ts";
import { StateDamageError } from "#storage/storage-errors.ts";
import { contentOf, storedRecord } from "#test/snapshot-archive.ts";

const CLAIM = "c1";
const ARCHIVED = contentOf([
  storedRecord("core/root/keyring", utf8("of then")),
  storedRecord("expiry/1/token/root/a", utf8("")),
  storedRecord("expiry/2/token/root/b", utf8("")),
  storedRecord("logical/root/a", utf8("archived")),
  storedRecord("logical/root/large", new Uint8Array(5000).fill(7)),
]);

async function opened(t: TestContext): Promise<LevelStore> {
  const directory = mkdtempSync(join(tmpdir(), "coffer-restored-"));
  const store = await LevelStore.open({ directory, cacheBytes: 1 << 20, mustExist: false });
  t.after(async () => {
    await store.close();
    rmSync(directory, { recursive: true });
  });
  return store;
}

function entryOf(index: number, writes: readonly Write[]): CommittedEntry & { data: Uint8Array } {
  return { index, term: 2, data: encodePayload({ origin: 1, sequence: index, sentAtMs: 5 }, writes) };
}

/** A state with data, members and the pieces of an archive. */
async function before(
  t: TestContext,
  archived = ARCHIVED,
): Promise<{ store: LevelStore; machine: StateMachine }> {
  const store = await opened(t);
  const machine = await StateMachine.open(store);
  const half = archived.length >> 1;
  const put = (key: string, value: Uint8Array) => ({ key, value });
  await machine.apply([
    entryOf(1, [put("logical/root/a", utf8("newer")), put("logical/root/gone", utf8("x"))]),
    entryOf(2, [put("member/root/1", utf8("me")), put("expiry/3/token/root/gone", utf8(""))]),
    entryOf(3, [put(pieceKey("another", 0), utf8("of a restore that was given up"))]),
    entryOf(4, [put(pieceKey(CLAIM, 0), archived.subarray(0, half))]),
    entryOf(5, [put(pieceKey(CLAIM, 1), archived.subarray(half))]),
  ]);
  return { store, machine };
}

async function restored(t: TestContext, from: LevelStore, entry = entryOf(6, [switchWrite(CLAIM)])) {
  const target = await opened(t);
  const state = new RestoredState(planOfSwitch(from, entry), target);
  while (await state.addPiece(from));
  await using records = from.freeze();
  await state.finish(records, entry);
  return target;
}

async function matchesItsHash(store: LevelStore): Promise<boolean> {
  const hash = new SetHash();
  for await (const page of store.rawPages("", LAST_OWN_KEY))
    for (const [, stored] of page) hash.add(storedElement(stored));
  return hash.equals(SetHash.decode((await StateMachine.open(store)).applied.setHash));
}

const textAt = (store: LevelStore, key: string): string | undefined => {
  const found = store.get(key);
  return found && utf8Text(found.value);
};

test("the archive's data take the place of all data; members stay, and nothing staged does", async (t) => {
  const store = await restored(t, (await before(t)).store);
  assert.equal(textAt(store, "logical/root/a"), "archived");
  assert.equal(textAt(store, "logical/root/gone"), undefined);
  assert.equal(textAt(store, "member/root/1"), "me");
  assert.deepEqual(await store.keys({ prefix: "restore/", limit: 9 }), ["restore/root/switch"]);
  assert.equal(store.get("logical/root/a")?.version, 6, "newer than anything that was read before");
  assert.equal(store.get("member/root/1")?.version, 2);
});

test("the new state is of the entry that restores, is what its hash says, and knows what was executed", async (t) => {
  const store = await restored(t, (await before(t)).store);
  const machine = await StateMachine.open(store);
  assert.equal(machine.position, 6);
  assert.ok(await matchesItsHash(store));
  assert.equal(machine.applied.expiring, 2);
  for (const sequence of [1, 5, 6]) {
    assert.equal(machine.recall({ origin: 1, sequence, sentAtMs: 5 }).kind, "executed");
  }
});

for (const [name, claim, planned, expected] of [
  ["the version of its plan", CLAIM, 1000, 1000],
  ["the version of its entry if the log has passed the planned one", CLAIM, 6, 7],
  ["no version from the plan of another claim", "another", 1000, 7],
] as const)
  test(`a restore takes ${name}, and later writes follow it`, async (t) => {
    const { store, machine } = await before(t);
    const plan = planWrite({ claim, others: "replaced", version: planned, isCopied: false });
    await machine.apply([entryOf(6, [{ key: CLAIM_KEY, value: utf8(CLAIM) }, plan])]);
    const after = await restored(t, store, entryOf(7, [switchWrite(CLAIM)]));
    await (await StateMachine.open(after)).apply([entryOf(8, [{ key: "logical/root/b", value: utf8("b") }])]);
    const keys = ["logical/root/a", "restore/root/switch", "logical/root/b"];
    assert.deepEqual(
      keys.map((key) => after.get(key)?.version),
      [expected, expected, expected + 1],
    );
  });

test("after a restore that sets log time back, the state has no later time", async (t) => {
  const at = (logTimeMs: number, entry: ReturnType<typeof entryOf>) => {
    stampLogTime(entry.data, logTimeMs);
    return entry;
  };
  const { store, machine: old } = await before(t);
  await old.apply([at(90_000, entryOf(6, []))]);
  const time = { logTimeMs: 2000, offset: { ...NO_OFFSET, rewoundMs: 88_000 } };
  const entry = at(
    90_000,
    entryOf(7, [switchWrite(CLAIM), { key: REWOUND_TIME_KEY, value: encodeRewind(time) }]),
  );
  const target = await restored(t, store, entry);
  // With two slots, the next entries push the older IDs out.
  const machine = await StateMachine.open(target, 2);
  await machine.apply([at(2000, entryOf(8, [])), at(2000, entryOf(9, []))]);
  const { kind } = machine.recall({ origin: 2, sequence: 1, sentAtMs: 2000 });
  assert.deepEqual([machine.applied.logTimeMs, machine.rewind, kind], [2000, time, "new"]);
});

test("a restore forgets the proposal whose slot it takes, and does not take it for a new one", async (t) => {
  const { store, machine } = await before(t);
  const pushedOut = entryOf(6, []);
  stampLogTime(pushedOut.data, 9);
  const others = Array.from({ length: 65_535 }, (_, at) => ({ index: 7 + at, term: 2, data: undefined }));
  await machine.apply([pushedOut, ...others]);
  const after = await StateMachine.open(await restored(t, store, entryOf(65_542, [switchWrite(CLAIM)])));
  assert.equal(after.recall({ origin: 1, sequence: 6, sentAtMs: 5 }).kind, "forgotten");
});

test("an archive with two restore tickets restores to an intact state with the last one", async (t) => {
  const key = "core/root/restore-ticket";
  const archived = contentOf(["stale", "valid"].map((ticket) => storedRecord(key, utf8(ticket))));
  const store = await restored(t, (await before(t, archived)).store);
  assert.equal(textAt(store, key), "valid");
  assert.ok(await matchesItsHash(store));
});

test("a replay from before the restore changes nothing of it", async (t) => {
  const { store } = await before(t);
  const after = await restored(t, store);
  const machine = await StateMachine.open(after);
  const { setHash } = machine.applied;
  machine.replayFrom(0);
  await machine.apply([
    entryOf(1, [{ key: "logical/root/a", value: utf8("newer") }]),
    ...[2, 3, 4, 5].map((index) => entryOf(index, [{ key: "logical/root/gone", value: utf8("x") }])),
    entryOf(6, [switchWrite(CLAIM)]),
    entryOf(7, [{ key: "logical/root/next", value: utf8("y") }]),
  ]);
  assert.equal(textAt(after, "logical/root/a"), "archived");
  assert.equal(textAt(after, "logical/root/gone"), undefined);
  assert.equal(textAt(after, "logical/root/next"), "y");
  assert.notDeepEqual(machine.applied.setHash, setHash);
});

test("a piece that the disk altered is found before anything is replaced", async (t) => {
  const { store } = await before(t);
  const key = pieceKey(CLAIM, 1);
  const altered = store.getRaw(key)?.slice() ?? new Uint8Array(0);
  altered[altered.length - 20] = (altered.at(-20) ?? 0) ^ 1;
  await store.write([{ key, value: altered }]);
  await assert.rejects(restored(t, store), StateDamageError);
});

test("an import adds its records, deletes what it names, and keeps all others", async (t) => {
  const { store, machine } = await before(t);
  const imported = contentOf([
    storedRecord("expiry/9/token/root/new", utf8("x")),
    storedRecord("logical/root/a", utf8("imported")),
    storedRecord("logical/root/gone", utf8("")),
    storedRecord("settings/root/new", utf8("y")),
  ]);
  await machine.apply([
    entryOf(6, [{ key: "settings/root/old", value: utf8("kept") }]),
    entryOf(7, [{ key: pieceKey("c2", 0), value: imported }]),
  ]);
  const target = await restored(t, store, entryOf(8, [switchWrite("c2", "kept")]));

  assert.equal(textAt(target, "logical/root/a"), "imported");
  assert.equal(textAt(target, "logical/root/gone"), undefined);
  assert.equal(textAt(target, "settings/root/new"), "y");
  assert.equal(textAt(target, "settings/root/old"), "kept");
  assert.equal(target.get("settings/root/old")?.version, 6);
  assert.deepEqual(await target.keys({ prefix: "restore/", limit: 9 }), ["restore/root/switch"]);
  const after = await StateMachine.open(target);
  assert.ok(await matchesItsHash(target));
  assert.equal(after.applied.expiring, 2, "one that was there, and one that came");
});
