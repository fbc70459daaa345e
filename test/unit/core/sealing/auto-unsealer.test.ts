import assert from "node:assert/strict";
import { test } from "node:test";
import { AutoUnsealer } from "#core/sealing/auto-unsealer.ts";
import { GuardedNode } from "#test/core-harness/guarded-node.ts";

function begin(guarded: GuardedNode) {
  const sealManager = guarded.sealManager();
  const unsealer = new AutoUnsealer({ ...guarded.dependencies, sealManager });
  return { sealManager, first: unsealer.start(), [Symbol.asyncDispose]: () => unsealer.stop() };
}

test("with its peer at hand a node is unsealed at the first attempt, without a word more", async () => {
  const guarded = await GuardedNode.initialised();
  await using unsealing = begin(guarded);
  await guarded.node.turns.during(unsealing.first);
  assert.equal(unsealing.sealManager.isSealed, false);
  assert.deepEqual(guarded.node.logger.messages("info"), ["vault is unsealed"]);
});

test("a peer that is away is waited for: told when it begins and once a minute, noticed within five seconds", async () => {
  const guarded = await GuardedNode.initialised();
  guarded.peer.isDown = true;
  await using unsealing = begin(guarded);
  const { clock } = guarded.node;
  await guarded.pass(180_000);
  const waiting = guarded.said(/cannot unseal automatically; will retry/);
  assert.ok(waiting >= 3 && waiting <= 5, `${waiting} lines in three minutes`);
  const backMs = clock.monotonicMs();
  guarded.peer.isDown = false;
  await guarded.until("it is unsealed", () => !unsealing.sealManager.isSealed);
  assert.ok(clock.monotonicMs() - backMs <= 5100);
  assert.equal(guarded.said(/the node was unsealed automatically/), 1);
});

test("a node that has nothing to unseal waits in silence, until it is initialized or has joined", async () => {
  const guarded = await GuardedNode.fresh();
  await using unsealing = begin(guarded);
  await guarded.node.turns.during(unsealing.first);
  await guarded.initialise();
  await guarded.until("it is unsealed", () => !unsealing.sealManager.isSealed);
  assert.deepEqual(guarded.node.logger.messages("warn"), []);
});

test("sealed manually afterwards, it stays sealed", async () => {
  const guarded = await GuardedNode.initialised();
  await using unsealing = begin(guarded);
  await guarded.until("it is unsealed", () => !unsealing.sealManager.isSealed);
  await unsealing.sealManager.seal();
  await guarded.pass(20_000);
  assert.equal(unsealing.sealManager.isSealed, true);
});

test("a node that is unsealed otherwise while awaiting its peer, then sealed manually, stays sealed", async () => {
  const guarded = await GuardedNode.initialised();
  guarded.peer.isDown = true;
  await using unsealing = begin(guarded);
  await guarded.pass(1000);
  guarded.peer.isDown = false;
  assert.equal(await unsealing.sealManager.unsealItself(), undefined);
  await unsealing.sealManager.seal();
  await guarded.pass(20_000);
  assert.equal(unsealing.sealManager.isSealed, true);
});
