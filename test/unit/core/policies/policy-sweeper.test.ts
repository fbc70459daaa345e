import assert from "node:assert/strict";
import { test } from "node:test";
import { Policies } from "#core/policies/policies.ts";
import { policyKey } from "#core/policies/policy-record.ts";
import { writePolicy } from "#core/policies/policy-store.ts";
import { PolicySweeper } from "#core/policies/policy-sweeper.ts";
import { aCore } from "#test/core-harness/a-core.ts";

async function aSweeper() {
  const core = await aCore({ namespaces: ["n1/", "n2/", "n3/"] });
  const { thread } = core;
  const logTimeMs = () => core.clock.logTimeMs();
  const policies = new Policies({ ...thread, store: core.store, logger: core.logger, logTimeMs });
  const sweeper = new PolicySweeper({ ...thread, policies, logTimeMs });
  const write = (name: string, ttlMs: number) => {
    const expiresAtMs = logTimeMs() + ttlMs;
    const record = { name, text: "", version: 1, casRequired: false, modifiedAtMs: 0, expiresAtMs };
    return core.node.turns.during(thread.transactor.run((one) => writePolicy(one, "n2", record)));
  };
  return { core, write, sweep: () => core.node.turns.during(sweeper.sweep()) };
}

test("a sweep runs transactions only for namespaces with expired policies", async (t) => {
  const { core, write, sweep } = await aSweeper();
  await write("a/old", -1);
  const run = t.mock.method(core.thread.transactor, "run");
  assert.equal(await sweep(), 1);
  assert.equal(run.mock.callCount(), 2);
  assert.equal(core.store.get(policyKey("n2", "a/old")), undefined);
});

test("a sweep reads nothing until the next policy expires", async (t) => {
  const { core, write, sweep } = await aSweeper();
  await write("temporary", 5000);
  await sweep();
  const run = t.mock.method(core.thread.transactor, "run");
  await sweep();
  assert.equal(run.mock.callCount(), 0);
  core.clock.advanceMs(5000);
  assert.equal(await sweep(), 1);
});

test("a policy that is written after a sweep is deleted when it has expired", async () => {
  const { write, sweep } = await aSweeper();
  await sweep();
  await write("late", -1);
  assert.equal(await sweep(), 1);
});

test("one sweep deletes more than a batch of expired policies, and keeps the others", async () => {
  const { core, write, sweep } = await aSweeper();
  await Promise.all(Array.from({ length: 101 }, (_, at) => write(`old-${at}`, -1)));
  await write("current", 60_000);
  assert.equal(await sweep(), 101);
  assert.deepEqual(core.store.allKeys(policyKey("n2", "")), [policyKey("n2", "current")]);
});
