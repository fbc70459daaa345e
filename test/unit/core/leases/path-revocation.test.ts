// `token revoke -mode=path` and `lease revoke -prefix`: revoke all tokens of a path, as after a break-in.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { childOf } from "../tokens/stage/child-of.ts";
import { isGood } from "../tokens/stage/revoke-core.ts";
import { leaseCore } from "./lease-core.ts";

const goodOnes = async (core: TestCore, tokens: readonly string[]) => {
  return Promise.all(tokens.map((token) => isGood(core, token)));
};

test("all tokens from below a path end with their children, and no others: neither a longer name's nor root", async () => {
  const { core, login } = await leaseCore();
  const [ada, ben, other] = [
    await login("staff", "ada"),
    await login("staff", "ben"),
    await login("staff2", "ada"),
  ];
  const child = await childOf(core, {}, ada);
  core.startLeaderTasks();
  assert.equal((await core.post("sys/leases/revoke-prefix/auth/staff")).status, 204);
  assert.deepEqual(await goodOnes(core, [ada, ben, other]), [false, false, true]);
  await core.until(() => core.store.allKeys("job/").length === 0, "the children are gone");
  assert.equal(await isGood(core, child), false);
  assert.equal((await core.post("sys/leases/revoke-force/auth/token")).status, 204);
  assert.equal(await isGood(core, core.rootToken), true, "a token without end has no lease");
  await core.stopLeaderTasks();
});

test("revoking a login path ignores the case of the name, but not of the mount", async () => {
  const { core, login } = await leaseCore();
  const tokens = [await login("staff", "ada"), await login("staff", "ben")];
  await core.post("sys/leases/revoke-prefix/auth/Staff/login/ben", { sync: false });
  await core.post("sys/leases/revoke-prefix/auth/staff/login/ADA", { sync: false });
  assert.deepEqual(await goodOnes(core, tokens), [false, true]);
  const stored = core.store.allKeys("token/").length;
  core.startLeaderTasks();
  await core.until(() => core.store.allKeys("job/").length === 0, "the jobs are done");
  assert.equal(core.store.allKeys("token/").length, stored - 1);
  await core.stopLeaderTasks();
});

test("without sync it returns immediately; it survives a kill, and spares later tokens", async () => {
  const { core, login } = await leaseCore();
  const tokens = await Promise.all(Array.from({ length: 250 }, () => login("staff", "ada")));
  const { status, body } = await core.post("sys/revoke-prefix/auth/staff/login", { sync: false });
  assert.deepEqual([status, body], [202, undefined]);
  core.clock.advanceMs(1000);
  const later = await login("staff", "ada");
  core.startLeaderTasks();
  let steps = 0;
  core.consensus.intercept(() => {
    if (++steps > 1) core.consensus.kill();
    return undefined;
  });
  await core.node.turns.halted;
  const next = await core.restarted();
  next.startLeaderTasks();
  await next.until(() => next.store.allKeys("job/").length === 0, "the job is done");
  assert.equal((await goodOnes(next, tokens)).includes(true), false);
  assert.equal(await isGood(next, later), true);
  await next.stopLeaderTasks();
});
