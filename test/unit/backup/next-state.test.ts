import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { NextState } from "#backup/next-state.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { encodePayload } from "#storage/entry-payload.ts";
import type { Write } from "#storage/kv-store.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { NEXT_STATE, NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";
import { CLAIM_KEY, PLAN_KEY, pieceKey, planWrite, switchWrite } from "#storage/snapshot/restore-progress.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { contentOf, storedRecord } from "#test/snapshot-archive.ts";
import { until } from "#test/until.ts";

const CONTENT = contentOf(["a", "b", "c"].map((name) => storedRecord(`logical/root/${name}`, utf8(name))));
const claimed = (claim: string): Write[] => [
  { key: CLAIM_KEY, value: utf8(claim) },
  planWrite({ claim, others: "replaced", version: 1000 }),
];
const piecesOf = (claim: string): Write[] => [
  { key: pieceKey(claim, 0), value: CONTENT.subarray(0, 50) },
  { key: pieceKey(claim, 1), value: CONTENT.subarray(50) },
];

/** A node that has applied all pieces of the claim "c1", and has built its next state from them. */
async function aNode(t: TestContext) {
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
  const recordsAfter = async (claim: string, builder = next) => {
    await using restored = await open(await builder.complete(entryOf([switchWrite(claim)])));
    return (await Array.fromAsync(restored.rawPages(""))).flat();
  };
  const directories = () => readdirSync(dataDirectory).toSorted();
  await apply(claimed("c1"));
  for (const piece of piecesOf("c1")) await apply([piece]);
  await reaches(NEXT_STATE.built);
  return { store, status, next, start, apply, reaches, recordsAfter, directories };
}

test("the switch reads no piece that the node has already added", async (t) => {
  const { store, recordsAfter } = await aNode(t);
  await store.write(piecesOf("c1").map(({ key }) => ({ key, value: undefined })));
  assert.ok((await recordsAfter("c1")).some(([key]) => key === "logical/root/c"));
});

const BEFORE_THE_SWITCH: Record<string, [claim: string, writes: Write[]]> = {
  "a member has joined": ["c1", [{ key: "member/root/2", value: utf8("new") }]],
  "the plan was withdrawn": ["c1", [{ key: PLAN_KEY, value: undefined }]],
  "another restore has begun": ["c2", [...claimed("c2"), ...piecesOf("c2")]],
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
  assert.ok((await recordsAfter("c1")).some(([key]) => key === "logical/root/c"));
});

test("a node that stops deletes its next state", async (t) => {
  const { next, directories } = await aNode(t);
  await next.cancel();
  assert.deepEqual(directories(), ["state"]);
});
