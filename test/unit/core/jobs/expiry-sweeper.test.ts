import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { expiryKey } from "#core/state/expiry.ts";
import { utf8 } from "#lib/base/bytes.ts";
import type { Proposal } from "#storage/consensus.ts";
import type { KeyRange } from "#storage/kv-store.ts";
import type { StatusCell } from "#storage/shared/node-status.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { childOf } from "../tokens/stage/child-of.ts";

const withPolicies = async (): Promise<TestCore> => {
  const core = await aCore({ policies: { tok: { "auth/token/*": ["create", "read", "update"] } } });
  await core.post("auth/token/revoke", { token: await childOf(core) });
  return core;
};
const expiring = (core: TestCore) => core.store.allKeys("expiry/").length;
const tokens = (core: TestCore) => core.store.allKeys("token/").length;

test("CL-0.10.2a: tokens that expired during a full outage are rejected immediately and deleted soon", async () => {
  const core = await withPolicies();
  const records = core.store.allKeys("token").length;
  const token = await childOf(core, { policies: ["tok"], ttl: "5s" });
  const child = await childOf(core, { ttl: "1h" }, token);
  core.clock.advanceSeconds(10);
  const later = await core.restarted();
  assert.equal((await later.get("auth/token/lookup-self", token)).status, 403);
  later.startLeaderTasks();
  await later.until(() => expiring(later) === 0, "nothing is due any more");
  assert.equal((await later.get("auth/token/lookup-self", child)).status, 403, "its child went with it");
  assert.equal(later.store.allKeys("token").length, records);
  await later.stopLeaderTasks();
});

test("a token is revoked when it expires, not before", async () => {
  const core = await withPolicies();
  core.startLeaderTasks();
  await childOf(core, { policies: ["tok"], ttl: "60s" });
  await childOf(core, { policies: ["tok"], ttl: "30d" });
  const held = tokens(core);
  core.clock.advanceMs(59_900);
  await core.node.turns.during(core.clock.pause(3000));
  assert.equal(tokens(core), held);
  core.clock.advanceMs(100);
  await core.until(() => tokens(core) === held - 1, "one is gone");
  core.clock.advanceSeconds(30 * 86_400);
  await core.until(() => tokens(core) === held - 2, "both are gone");
  await core.stopLeaderTasks();
});

test("a renewed token is left alone at its old time", async () => {
  const core = await withPolicies();
  core.startLeaderTasks();
  const token = await childOf(core, { policies: ["tok"], ttl: "60s" });
  core.clock.advanceSeconds(50);
  await core.post("auth/token/renew-self", { increment: "60s" }, token);
  assert.equal(expiring(core), 1);
  core.clock.advanceSeconds(59);
  await core.node.turns.during(core.clock.pause(3000));
  assert.equal((await core.get("auth/token/lookup-self", token)).status, 200);
  await core.stopLeaderTasks();
});

test("a thousand that end together go in few proposals", async () => {
  const core = await withPolicies();
  const records = core.store.allKeys("token").length;
  await Promise.all(Array.from({ length: 1000 }, () => childOf(core, { policies: ["tok"], ttl: "10s" })));
  let proposals = 0;
  core.consensus.intercept(() => {
    proposals++;
    return undefined;
  });
  core.clock.advanceSeconds(10);
  core.startLeaderTasks();
  await core.until(() => expiring(core) === 0, "all are gone");
  assert.ok(proposals <= 60, `${proposals} proposals`);
  assert.equal(core.store.allKeys("token").length, records);
  await core.stopLeaderTasks();
});

test("tokens without children or a cubbyhole are removed without a listing for each", async (t) => {
  const core = await withPolicies();
  await Promise.all(Array.from({ length: 20 }, () => childOf(core, { policies: ["tok"], ttl: "10s" })));
  const keys = t.mock.method(core.store, "keys");
  core.clock.advanceSeconds(10);
  core.startLeaderTasks();
  await core.until(() => expiring(core) === 0, "all are gone");
  const prefixes = keys.mock.calls.map((call) => (call.arguments[0] as KeyRange).prefix);
  assert.deepEqual(
    prefixes.filter((prefix) => /^(token|logical)/.test(prefix)),
    [],
  );
  await core.stopLeaderTasks();
});

/** The time to remove 1,000 tokens if a write takes 50 ms. Clients add `addedShare` as many meanwhile. */
async function sweepMs(
  t: TestContext,
  { lateSeconds, addedShare }: { lateSeconds: number; addedShare: number },
) {
  const core = await withPolicies();
  await Promise.all(Array.from({ length: 1000 }, () => childOf(core, { policies: ["tok"], ttl: "10s" })));
  const propose = core.consensus.propose.bind(core.consensus);
  t.mock.method(core.consensus, "propose", (proposal: Proposal) =>
    core.clock.pause(50).then(() => propose(proposal)),
  );
  const { status } = core.node;
  const set = status.set.bind(status);
  t.mock.method(status, "set", (cell: StatusCell, value: number) =>
    set(cell, cell === "expiring" ? value + Math.round(addedShare * (1000 - value)) : value),
  );
  core.clock.advanceSeconds(10 + lateSeconds);
  const startedMs = core.clock.monotonicMs();
  core.startLeaderTasks();
  await core.until(() => expiring(core) === 0, "all are gone");
  const tookMs = core.clock.monotonicMs() - startedMs;
  await core.node.turns.during(core.stopLeaderTasks());
  return tookMs;
}

for (const [lateSeconds, limitMs] of [
  [0, 2000],
  [60, 800],
] as const)
  test(`tokens that are ${lateSeconds} s late go within ${limitMs} ms while clients add almost as many`, async (t) => {
    const tookMs = await sweepMs(t, { lateSeconds, addedShare: 0.8 });
    assert.ok(tookMs <= limitMs, `${tookMs} ms`);
  });

test("a late backlog that shrinks is removed with full pauses for requests", async (t) => {
  const tookMs = await sweepMs(t, { lateSeconds: 60, addedShare: 0.2 });
  // The second page alone takes five writes in turn, and four pauses of their length.
  assert.ok(tookMs >= 5 * 50 + 4 * 50, `${tookMs} ms`);
});

test("an expired token is removed with its cubbyhole", async () => {
  const core = await withPolicies();
  const records = core.store.allKeys("logical/").length;
  await core.post("cubbyhole/kept", { a: "b" }, await childOf(core, { ttl: "10s" }));
  await childOf(core, { ttl: "10s" });
  core.clock.advanceSeconds(10);
  core.startLeaderTasks();
  await core.until(() => expiring(core) === 0, "both are gone");
  assert.equal(core.store.allKeys("logical/").length, records);
  await core.stopLeaderTasks();
});

test("an index key is removed if its token is gone or expires at another time, whatever the index holds", async () => {
  const core = await withPolicies();
  const token = await childOf(core, { policies: ["tok"], ttl: "1h" });
  const name = core.thread.idHasher.nameOf(utf8(token));
  const dueMs = core.clock.logTimeMs() - 1000;
  await core.node.turns.during(
    core.thread.transactor.run((transaction) => {
      const mark = utf8("token-index/1\n{}");
      transaction.put(expiryKey(dueMs, "token", "root", "nobody"), mark);
      transaction.put(expiryKey(dueMs, "token", "root", name), mark);
      transaction.put(`expiry/${String(dueMs).padStart(14, "0")}/strange/root/x`, mark);
    }),
  );
  core.startLeaderTasks();
  await core.until(() => expiring(core) === 2, "two are taken away");
  assert.equal((await core.get("auth/token/lookup-self", token)).status, 200);
  await core.stopLeaderTasks();
});

test("a record that cannot be read does not keep others alive", async () => {
  const core = await withPolicies();
  const [damaged, ...others] = await Promise.all(
    Array.from({ length: 12 }, () => childOf(core, { policies: ["tok"], ttl: "10s" })),
  );
  const key = `token/root/${core.thread.idHasher.nameOf(utf8(damaged as string))}`;
  const stored = core.store.getRaw(key)?.slice() as Uint8Array;
  stored[stored.length - 1] = (stored.at(-1) ?? 0) ^ 1;
  await core.store.write([{ key, value: stored }]);
  core.clock.advanceSeconds(10);
  const before = tokens(core);
  core.startLeaderTasks();
  await core.until(() => tokens(core) === before - others.length, "the others are gone");
  assert.ok(
    core.logger.messages("warn").includes("the removal of an expired token or lease failed; will retry"),
  );
  await core.stopLeaderTasks();
});

test("revoking a large expired tree becomes a job", async () => {
  const core = await withPolicies();
  const records = core.store.allKeys("token").length;
  const root = await childOf(core, { policies: ["tok"], ttl: "10s" });
  await Promise.all(Array.from({ length: 240 }, () => childOf(core, { ttl: "1h" }, root)));
  core.clock.advanceSeconds(10);
  core.startLeaderTasks();
  await core.until(() => expiring(core) === 0 && core.store.allKeys("job/").length === 0, "all are gone");
  assert.equal(core.store.allKeys("token").length, records);
  await core.stopLeaderTasks();
});

test("a deposed leader's sweeper revokes nothing, and resumes when it leads again", async () => {
  const core = await withPolicies();
  await childOf(core, { policies: ["tok"], ttl: "10s" });
  core.clock.advanceSeconds(10);
  core.consensus.stepDown();
  core.startLeaderTasks();
  await core.node.turns.during(core.clock.pause(5000));
  assert.equal(expiring(core), 1);
  core.node.status.setRole("leader");
  await core.until(() => expiring(core) === 0, "it is gone");
  await core.stopLeaderTasks();
});
