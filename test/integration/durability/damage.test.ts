// Bytes flipped, cut and moved below a node.

import assert from "node:assert/strict";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { StoppedNode } from "#apps/maintenance/recovery/stopped-node.ts";
import { DamageLog } from "#test/durability/damage/damage-log.ts";
import { DamageState } from "#test/durability/damage/damage-state.ts";
import { DamagedNode, damageKey, type Verdict } from "#test/durability/damage/damaged-node.ts";

let node: DamagedNode;
before(async () => {
  node = await DamagedNode.prepare();
});
after(() => node[Symbol.dispose]());

const victim = damageKey(17);

function changeRecord(change: (bytes: Uint8Array) => Uint8Array | undefined) {
  return async (dataDirectory: string): Promise<void> => {
    await using state = await DamageState.open(dataDirectory);
    const key = await state.find(victim);
    await state.put(key, change(state.raw(key)));
  };
}

const flipLast = changeRecord((bytes) => bytes.with(-1, (bytes.at(-1) ?? 0) ^ 1));
const cut = changeRecord((bytes) => bytes.subarray(0, -5));

async function move(dataDirectory: string): Promise<void> {
  await using state = await DamageState.open(dataDirectory);
  await state.put(await state.find(victim), state.raw(await state.find(damageKey(18))));
}

/** Puts the record back as it was before: LevelDB returns such a record after some damage. */
async function putBackEarlier(dataDirectory: string): Promise<void> {
  await using early = await DamageState.open(node.folder("early"));
  await using state = await DamageState.open(dataDirectory);
  const key = await state.find(victim);
  await state.put(key, early.raw(key));
}

function flipInTable(dataDirectory: string): void {
  const folder = join(dataDirectory, "state");
  const table = readdirSync(folder).find((name) => name.endsWith(".ldb"));
  assert.ok(table !== undefined, "a checkpoint has made a table");
  const bytes = readFileSync(join(folder, table));
  writeFileSync(join(folder, table), bytes.with(20, (bytes[20] ?? 0) ^ 0x10));
}

/** Removes the edit that lists the newest table. */
function truncateManifest(dataDirectory: string): void {
  const folder = join(dataDirectory, "state");
  const path = join(folder, readFileSync(join(folder, "CURRENT"), "utf8").trim());
  writeFileSync(path, readFileSync(path).subarray(0, -3));
}

function assertRejected({ kind, output }: Verdict, why: RegExp): void {
  assert.equal(kind, "refused");
  assert.match(output, why);
}

test("nothing damaged: everything is there, after a clean stop and after a kill", async () => {
  for (const state of ["clean", "killed"] as const) {
    assert.equal((await node.evaluate(state, () => {})).kind, "harmless");
  }
});

const recordDamage: [string, (dataDirectory: string) => Promise<void>][] = [
  ["with a flipped bit", flipLast],
  ["cut", cut],
  ["moved from another key", move],
];
for (const [what, damage] of recordDamage) {
  test(`S13, S14: a stored record ${what} is an error that names it, and nothing else is`, async () => {
    assert.equal((await node.evaluate("clean", damage)).kind, "named");
  });
}

const scanned: [string, (dataDirectory: string) => Promise<void>][] = [
  ...recordDamage,
  ["gone", changeRecord(() => undefined)],
  ["as it was before", putBackEarlier],
];
for (const [what, damage] of scanned) {
  test(`after an unclean stop the scan finds a record ${what}`, async () => {
    assertRejected(await node.evaluate("killed", damage), /the state store is damaged: /);
  });
}

test("after an unclean stop a flipped bit in a table of the state is found, and names file and offset", async () => {
  const verdict = await node.evaluate("killed", flipInTable);
  assertRejected(
    verdict,
    /the state store is damaged: \S+\.ldb at offset \d+: .*; first copy this node's data/,
  );
});

const salvaged: [string, (dataDirectory: string) => unknown][] = [
  ["a changed record", flipLast],
  ["a lost CURRENT file", (dataDirectory) => rmSync(join(dataDirectory, "state/CURRENT"))],
  ["a truncated MANIFEST", truncateManifest],
  ["a flipped bit in a table", flipInTable],
];
for (const [what, damage] of salvaged)
  test(`a sole voter with ${what} is salvaged without a loss`, async () => {
    const verdict = await node.evaluate("killed", async (dataDirectory) => {
      await damage(dataDirectory);
      await using stopped = await StoppedNode.open(dataDirectory, { allowsDamage: true });
      assert.equal((await stopped.salvage()).isComplete, true);
    });
    assert.equal(verdict.kind, "harmless");
  });

const appliedDamage: [string, (log: DamageLog) => void][] = [
  ["a flipped bit in an acknowledged record", (log) => log.flip(log.firstGroupAt + 60)],
  ["two pages that changed places", (log) => log.swapPages(5, 6)],
  ["a blank page among the acknowledged ones", (log) => log.blank(5 * 4096, 4096)],
];
for (const [what, damage] of appliedDamage) {
  test(`${what}, before the checkpoint: the node starts, and names file and offset`, async () => {
    const verdict = await node.evaluate("killed", (dataDirectory) => damage(new DamageLog(dataDirectory)));
    assert.equal(verdict.kind, "harmless");
    assert.match(verdict.output, /the Raft log was damaged: .*\.log at offset \d+/);
  });
}

const segmentDamage: [string, (log: DamageLog) => void][] = [
  ["a flipped bit in the header", (log) => log.flip(20)],
  ["a cut in the middle of what was acknowledged", (log) => log.cut(log.usedBytes >> 1)],
  ["a segment that is gone", (log) => log.remove()],
];
for (const [what, damage] of segmentDamage) {
  test(`${what}: the node does not start, and names file and offset`, async () => {
    const verdict = await node.evaluate("killed", (dataDirectory) => damage(new DamageLog(dataDirectory)));
    assertRejected(
      verdict,
      /the Raft log is damaged: \S+ at offset \d+: .*; first copy this node's data|the state store is damaged: /,
    );
  });
}
