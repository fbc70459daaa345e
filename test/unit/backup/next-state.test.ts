import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { NextState } from "#backup/next-state.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { encodePayload } from "#storage/entry-payload.ts";
import type { Write } from "#storage/kv-store.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { NEXT_STATE, NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";
import { appendToCopy, removeOutdatedCopies } from "#storage/snapshot/archive-copy.ts";
import {
  CLAIM_KEY,
  copyName,
  HASH_KEY,
  PLAN_KEY,
  pieceKey,
  planWrite,
  switchWrite,
} from "#storage/snapshot/restore-progress.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { contentOf, storedRecord } from "#test/snapshot-archive.ts";
import { until } from "#test/until.ts";

const CONTENT = contentOf(["a", "b", "c"].map((name) => storedRecord(`logical/root/${name}`, utf8(name))));
const [FIRST, SECOND] = ["a".repeat(16), "b".repeat(16)];
const FILE = copyName(1, FIRST);
const HASH = { key: HASH_KEY, value: utf8(sha256(CONTENT).toHex()) };
const claimed = (claim: string, isCopied = false): Write[] => [
  { key: CLAIM_KEY, value: utf8(claim) },
  planWrite({ claim, others: "replaced", version: 1000, isCopied }),
];
const piecesOf = (claim: string): Write[] => [
  { key: pieceKey(claim, 0), value: CONTENT.subarray(0, 50) },
  { key: pieceKey(claim, 1), value: CONTENT.subarray(50) },
];

/** A node that has the whole content of the first claim, and has built its next state from it. */
async function aNode(t: TestContext, isCopied = false) {
  const dataDirectory = mkdtempSync(join(tmpdir(), "coffer-next-state-"));
  const open = (directory: string) => LevelStore.open({ directory, cacheBytes: 1 << 20, mustExist: false });
  const store = await open(join(dataDirectory, "state"));
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  const start = () => new NextState({ dataDirectory, store: () => store, status, pause: () => nextTurn() });
  const next = start();
  t.after(async () => {
    await next.cancel();
    await store.close();
    rmSync(dataDirectory, { recursive: true });
  });
  const machine = await StateMachine.open(store);
  const entryOf = (writes: readonly Write[]) => {
    const index = machine.position + 1;
    return { index, term: 1, data: encodePayload({ origin: 1, sequence: index, sentAtMs: 5 }, writes) };
  };
  const apply = async (writes: readonly Write[]) => {
    await machine.apply([entryOf(writes)]);
    next.prepare();
  };
  const reaches = (state: number) => until("the next state", () => status.get("nextState") === state);
  const complete = (claim: string, builder = next) => builder.complete(entryOf([switchWrite(claim), HASH]));
  const recordsAfter = async (claim: string, builder = next) => {
    await using restored = await open((await complete(claim, builder)) ?? assert.fail("no state"));
    return (await Array.fromAsync(restored.rawPages(""))).flat();
  };
  const directories = () => readdirSync(dataDirectory).toSorted();
  await apply(claimed(FIRST, isCopied));
  if (isCopied) await appendToCopy(dataDirectory, { file: FILE, offset: 0, data: CONTENT });
  else for (const piece of piecesOf(FIRST)) await apply([piece]);
  await reaches(NEXT_STATE.built);
  return { dataDirectory, store, status, next, start, apply, reaches, complete, recordsAfter, directories };
}

test("the switch reads no piece that the node has already added", async (t) => {
  const { store, recordsAfter } = await aNode(t);
  await store.write(piecesOf(FIRST).map(({ key }) => ({ key, value: undefined })));
  assert.ok((await recordsAfter(FIRST)).some(([key]) => key === "logical/root/c"));
});

const BEFORE_THE_SWITCH: Record<string, [claim: string, writes: Write[]]> = {
  "a member has joined": [FIRST, [{ key: "member/root/2", value: utf8("new") }]],
  "the plan was withdrawn": [FIRST, [{ key: PLAN_KEY, value: undefined }]],
  "another restore has begun": [SECOND, [...claimed(SECOND), ...piecesOf(SECOND)]],
};

for (const [name, [claim, writes]] of Object.entries(BEFORE_THE_SWITCH))
  test(`a node with a head start gets the same state as one that has restarted, after ${name}`, async (t) => {
    const { apply, start, recordsAfter } = await aNode(t);
    await apply(writes);
    assert.deepEqual(await recordsAfter(claim), await recordsAfter(claim, start()));
  });

test("the state of an abandoned restore is deleted", async (t) => {
  const { apply, reaches, directories } = await aNode(t);
  await apply([{ key: CLAIM_KEY, value: undefined }]);
  await reaches(NEXT_STATE.none);
  assert.deepEqual(directories(), ["state"]);
});

test("a node whose disk runs short deletes its next state, and builds it again at the switch", async (t) => {
  const { status, reaches, directories, recordsAfter } = await aNode(t);
  status.set("diskRoom", 1);
  await reaches(NEXT_STATE.none);
  assert.deepEqual(directories(), ["state"]);
  assert.ok((await recordsAfter(FIRST)).some(([key]) => key === "logical/root/c"));
});

test("a node that stops deletes its next state", async (t) => {
  const { next, directories } = await aNode(t);
  await next.cancel();
  assert.deepEqual(directories(), ["state"]);
});

test("a node that has restarted builds the same state from its copy", async (t) => {
  const { start, recordsAfter } = await aNode(t, true);
  assert.deepEqual(await recordsAfter(FIRST), await recordsAfter(FIRST, start()));
});

for (const [name, spoil] of Object.entries({
  missing: (path: string) => rmSync(path),
  truncated: (path: string) => writeFileSync(path, CONTENT.subarray(0, -1)),
  changed: (path: string) =>
    writeFileSync(path, Buffer.from(CONTENT).toString("latin1").replace("/c", "/d"), "latin1"),
}))
  test(`a node whose copy is ${name} builds no state`, async (t) => {
    const { dataDirectory, start, complete } = await aNode(t, true);
    spoil(join(dataDirectory, FILE));
    assert.equal(await complete(FIRST, start()), undefined);
  });

test("a head start is discarded if its content is not that of the switch", async (t) => {
  const { next, directories } = await aNode(t, true);
  const writes = [switchWrite(FIRST), { key: HASH_KEY, value: utf8("another") }];
  const data = encodePayload({ origin: 1, sequence: 2, sentAtMs: 5 }, writes);
  assert.equal(await next.complete({ index: 2, term: 1, data }), undefined);
  assert.deepEqual(directories(), [FILE, "state"]);
});

test("a copy is deleted once the node has passed its plan, and not before", async (t) => {
  const { dataDirectory, store, apply, directories } = await aNode(t, true);
  const ahead = copyName(3, SECOND);
  await appendToCopy(dataDirectory, { file: ahead, offset: 0, data: CONTENT });
  const copiesLeft = async () => {
    await removeOutdatedCopies(dataDirectory, store);
    return directories().filter((name) => name.startsWith("restore-"));
  };
  assert.deepEqual(await copiesLeft(), [FILE, ahead]);
  await apply([{ key: PLAN_KEY, value: undefined }]);
  assert.deepEqual(await copiesLeft(), [ahead]);
});
