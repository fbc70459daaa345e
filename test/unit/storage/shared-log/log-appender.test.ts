import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { EMPTY_BYTES, utf8 } from "#lib/base/bytes.ts";
import { LogAppender } from "#storage/shared-log/log-appender.ts";
import { groupKey } from "#storage/shared-log/shared-store.ts";
import { LogParts } from "#test/shared-store/log-parts.ts";

const ENTRY = { kind: "data", data: utf8("value") } as const;

async function aLeader() {
  const node = await new LogParts().acquire();
  const appender = new LogAppender({ ...node, lost: (reason) => node.losses.push(reason) });
  const write = (): Promise<void> => {
    appender.write();
    return setImmediate();
  };
  return { node, appender, write };
}

test("entries that arrive during a write form the next group", async () => {
  const { node, appender, write } = await aLeader();
  appender.add(6, [ENTRY]);
  appender.write();
  const { firstIndex, lastIndex } = appender.add(6, [ENTRY, ENTRY]);
  assert.deepEqual([firstIndex, lastIndex], [12, 13]);
  await write();
  assert.deepEqual([node.entries.committed, appender.isIdle, appender.pendingBytes > 0], [11, false, true]);
  await write();
  assert.deepEqual([node.entries.committed, appender.isIdle, appender.pendingBytes], [13, true, 0]);
  assert.deepEqual(
    [10, 11, 12, 13].filter((index) => node.entries.isGroupEnd(index)),
    [10, 11, 13],
  );
});

test("an entry is not committed unless the store confirms it during the lease", async () => {
  const faults: Record<string, (node: LogParts) => unknown> = {
    "the store does not accept writes": ({ store }) => Object.assign(store, { isCutOff: true }),
    "the store has lost entries": ({ records }) => records.delete(groupKey(11)),
    "another node is the leader": ({ records }) => records.set(groupKey(12), utf8("theirs")),
    "the store responded too late": (node) => Object.assign(node, { nowMs: 1000 }),
  };
  for (const [reason, inject] of Object.entries(faults)) {
    const { node, appender, write } = await aLeader();
    appender.add(6, [ENTRY]);
    await write();
    inject(node);
    appender.add(6, [ENTRY]);
    await write();
    assert.deepEqual([node.entries.committed, node.losses], [11, [reason]]);
  }
});

test("a node that stops leading drops its queue, and ignores the write in progress", async () => {
  const { node, appender } = await aLeader();
  appender.add(6, [ENTRY]);
  appender.write();
  appender.add(6, [ENTRY]);
  node.holder.end();
  appender.clear();
  await setImmediate();
  assert.deepEqual([appender.lastIndex, appender.pendingBytes, node.losses], [10, 0, []]);
});

test("several members are removed in one entry, but never the last voter", async () => {
  const { node, appender, write } = await aLeader();
  for (const [ids, isAccepted] of [
    [[2, 3], true],
    [[1], false],
  ] as const) {
    const steps = ids.map((nodeId) => ({ action: "remove" as const, nodeId }));
    const outcome = appender.addMembershipChange(6, { transition: "auto", steps, context: EMPTY_BYTES });
    assert.equal(outcome.kind === "appended", isAccepted);
    await write();
    const { voters, votersOutgoing } = node.entries.membership;
    assert.deepEqual([voters, votersOutgoing], [[1], []]);
  }
});
