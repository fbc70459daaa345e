// Moving mounts: tokens of the old path are revoked before the new path issues any.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { mountsCore } from "./stage/mounts-core.ts";

const PASSWORD = { password: "correct horse" };

function logIn(core: TestCore, mount: string): Promise<TestResponse> {
  return core.post(`auth/${mount}/login/ann`, PASSWORD, null);
}

async function isGood(core: TestCore, token: string): Promise<boolean> {
  return (await core.post("auth/token/lookup", { token })).status === 200;
}

async function move(core: TestCore, from: string, to: string): Promise<string> {
  const { status, data } = await core.post("sys/remount", { from, to });
  assert.equal(status, 200);
  return data.migration_id;
}

async function statusOf(core: TestCore, id: string): Promise<string> {
  return (await core.get(`sys/remount/status/${id}`)).data.migration_info.status;
}

test("an auth mount that moves leaves the tokens of its logins behind, and its users come along", async () => {
  const { core, finishJobs } = await mountsCore();
  await core.post("auth/people/users/ann", PASSWORD);
  const old = (await logIn(core, "people")).auth.client_token;
  const id = await move(core, "auth/people", "auth/folk");
  assert.equal(await statusOf(core, id), "in-progress");
  await finishJobs();
  assert.equal(await statusOf(core, id), "success");
  assert.equal(await isGood(core, old), false);
  assert.equal((await logIn(core, "people")).status, 403);
  assert.equal(await isGood(core, (await logIn(core, "folk")).auth.client_token), true);
});

test("nobody logs in while the old tokens end", async () => {
  const { core, finishJobs } = await mountsCore();
  await core.post("auth/people/users/ann", PASSWORD);
  await move(core, "auth/people", "auth/folk");
  assert.equal((await logIn(core, "folk")).status, 403);
  await finishJobs();
  assert.equal((await logIn(core, "folk")).status, 200);
});

test("a login that races the move is rejected, or its token is revoked with the others", async () => {
  const { core, finishJobs } = await mountsCore();
  await core.post("auth/people/users/ann", PASSWORD);
  const logins = Array.from({ length: 20 }, () => logIn(core, "people"));
  await move(core, "auth/people", "auth/folk");
  const responses = await Promise.all(logins);
  await finishJobs();
  for (const { status, auth } of responses) {
    if (status === 200) assert.equal(await isGood(core, auth.client_token), false);
    else assert.equal(status, 403);
  }
});

test("an auth mount that is disabled on its way takes its tokens along", async () => {
  const { core, finishJobs } = await mountsCore();
  await core.post("auth/people/users/ann", PASSWORD);
  const old = (await logIn(core, "people")).auth.client_token;
  await move(core, "auth/people", "auth/folk");
  const disabled = core.delete("sys/auth/folk");
  await core.until(() => core.store.allKeys("job/").length === 2, "the removal is recorded");
  await finishJobs();
  assert.equal((await disabled).status, 204);
  assert.equal(await isGood(core, old), false);
  assert.equal(core.store.allKeys("mount/root/auth/folk/").length, 0);
});

test("an auth mount that moves again before it has arrived opens where it went last", async () => {
  const { core, finishJobs } = await mountsCore();
  await core.post("auth/people/users/ann", PASSWORD);
  const old = (await logIn(core, "people")).auth.client_token;
  await move(core, "auth/people", "auth/folk");
  await move(core, "auth/folk", "auth/crowd");
  await finishJobs();
  assert.equal(await isGood(core, old), false);
  assert.equal((await logIn(core, "crowd")).status, 200);
});

test("a secrets engine has moved when the response comes", async () => {
  const { core } = await mountsCore();
  await core.post("kv/a", { x: 1 });
  assert.equal(await statusOf(core, await move(core, "kv", "moved")), "success");
  assert.deepEqual((await core.get("moved/a")).data, { x: 1 });
});

test("a move's status is readable for a day, or for as long as it runs", async () => {
  const { core, finishJobs } = await mountsCore();
  const done = await move(core, "kv", "moved");
  const slow = await move(core, "auth/people", "auth/folk");
  core.clock.advanceSeconds(23 * 3600);
  const recent = await move(core, "moved", "kv");
  assert.equal(await statusOf(core, done), "success");
  core.clock.advanceSeconds(2 * 3600);
  await move(core, "kv", "moved");
  assert.equal((await core.get(`sys/remount/status/${done}`)).status, 404);
  assert.equal(await statusOf(core, recent), "success");
  assert.equal(await statusOf(core, slow), "in-progress");
  await finishJobs();
  await move(core, "moved", "kv");
  assert.equal((await core.get(`sys/remount/status/${slow}`)).status, 404);
});

for (const to of ["kv", "kv/below", "auth/people", "auth/people/below"]) {
  test(`a mount does not move to ${to}, where it is already`, async () => {
    const { core } = await mountsCore();
    const { status, errors } = await core.post("sys/remount", { from: to.replace("/below", ""), to });
    assert.equal(status, 400);
    assert.match(errors[0] ?? "", /in use at (kv|people)\/$/);
  });
}

test("a mount does not move up to where its neighbor lies below", async () => {
  const { core } = await mountsCore();
  await core.post("sys/mounts/team/a", { type: "kv" });
  await core.post("sys/mounts/team/b", { type: "kv" });
  assert.equal((await core.post("sys/remount", { from: "team/a", to: "team" })).status, 400);
});

/** Commits another request while the next move checks that its target is free. */
function duringMove(t: TestContext, core: TestCore, other: () => Promise<unknown>): void {
  const { mounts } = core.thread;
  const { mock } = t.mock.method(mounts, "requireFree");
  mock.mockImplementationOnce(async (...target) => {
    await other();
    core.thread.cache.refresh();
    await mounts.requireFree(...target);
  });
}

for (const [from, to, table] of [
  ["kv", "moved", "sys/mounts"],
  ["auth/people", "auth/moved", "sys"],
] as const) {
  test(`a move of ${from} fails if another move commits first`, async (t) => {
    const { core } = await mountsCore();
    duringMove(t, core, () => move(core, from, `${to}-first`));
    const { errors } = await core.post("sys/remount", { from, to });
    assert.deepEqual(errors, [`no matching mount at "${from}/"`]);
  });

  test(`a move of ${from} keeps a concurrent tune`, async (t) => {
    const { core } = await mountsCore();
    duringMove(t, core, () => core.post(`${table}/${from}/tune`, { max_lease_ttl: 60 }));
    await move(core, from, to);
    assert.equal((await core.get(`${table}/${to}/tune`)).data.max_lease_ttl, 60);
  });

  test(`a move of ${from} does not undo a concurrent disable`, async (t) => {
    const { core } = await mountsCore();
    const { mounts, transactor } = core.thread;
    const entry = mounts.at(ROOT_NAMESPACE, `${from}/`) ?? assert.fail("not mounted");
    duringMove(t, core, () =>
      transactor.run((transaction) => mounts.remove(transaction, ROOT_NAMESPACE, entry)),
    );
    const { errors } = await core.post("sys/remount", { from, to });
    assert.deepEqual(errors, [`no matching mount at "${from}/"`]);
  });
}
