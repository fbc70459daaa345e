// After the restore of a snapshot nobody loses an account that is in use, although its lease was renewed after the snapshot.
import assert from "node:assert/strict";
import { test } from "node:test";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { accountsCore } from "#test/effects/accounts-core.ts";

const HOUR = 3600;
const restarts = new WeakMap<TestCore, (core: TestCore) => Promise<TestCore>>();

/** An application has an account for ten minutes, and a token for twenty. Both are renewed after a snapshot, which is restored. */
async function restoredAfter(seconds: number, clusterId?: string, terms = () => undefined) {
  const { core, server, restart } = await accountsCore({ terms });
  const login = { policies: ["default"], ttl: "20m" };
  const { client_token: token } = (await core.post("auth/token/create", login)).auth;
  const { lease_id } = (await core.get("app/creds/any", token)).body;
  const store = core.store.restored();
  core.clock.advanceSeconds(seconds);
  core.node.disk.store = store;
  if (clusterId) core.node.disk.clusterId = clusterId;
  const restored = await restart(core);
  restarts.set(restored, restart);
  restored.startLeaderTasks();
  await passes(restored, 0);
  return { core: restored, server, token, lease_id };
}

/** Restores the present data after a time, and completes the restore, as its request does. */
async function restoredWithoutTasks(core: TestCore, seconds: number): Promise<TestCore> {
  const takenAtMs = core.clock.logTimeMs();
  core.node.disk.store = core.store.restored();
  core.clock.advanceSeconds(seconds);
  const restored = await (restarts.get(core) ?? assert.fail())(core);
  const { transactor, effectServices } = restored.thread;
  await restored.node.turns.during(
    transactor.run((now) => effectServices.effectsOwner.noteRestore(now, takenAtMs)),
  );
  return restored;
}

async function passes(core: TestCore, seconds: number): Promise<void> {
  core.clock.advanceSeconds(seconds);
  await core.node.turns.during(core.clock.pause(3000));
}

test("an account renewed since the snapshot is kept, and can be renewed again", async () => {
  const { core, server, token, lease_id } = await restoredAfter(2000);
  assert.equal(server.accounts.size, 1);
  assert.equal((await core.post("auth/token/renew-self", {}, token)).status, 200);
  assert.equal((await core.post("sys/leases/renew", { lease_id, increment: 600 })).status, 200);
  await passes(core, 500);
  assert.equal(server.accounts.size, 1);
  await passes(core, 200);
  assert.equal(server.accounts.size, 0);
  await core.node.turns.during(core.stopLeaderTasks());
});

test("a lease that is not renewed after the restore expires", async () => {
  const { core, server, token } = await restoredAfter(2000);
  await passes(core, 590);
  assert.equal(server.accounts.size, 1);
  await passes(core, 20);
  assert.equal(server.accounts.size, 0);
  await passes(core, 2 * HOUR);
  assert.equal((await core.post("auth/token/renew-self", {}, token)).status, 403);
  await core.node.turns.during(core.stopLeaderTasks());
});

test("an expired lease whose engine denies its renewal is revoked", async () => {
  const { core, server } = await restoredAfter(2000, undefined, () => throwInvalid("not renewing"));
  assert.equal(server.accounts.size, 0);
  await core.node.turns.during(core.stopLeaderTasks());
});

test("a lease past its maximum TTL cannot have been renewed, and expires", async () => {
  const { core, server } = await restoredAfter(2 * HOUR);
  assert.equal(server.accounts.size, 0);
  await core.node.turns.during(core.stopLeaderTasks());
});

for (const target of ["a prefix", "one lease"])
  test(`on hold, revoke-force of ${target} deletes the lease and keeps the account`, async () => {
    const { core, server, lease_id } = await restoredAfter(0, "new");
    const { status, errors } = await core.post(
      `sys/leases/revoke-force/${target === "a prefix" ? "app" : lease_id}`,
    );
    assert.equal(status, 204, errors.join());
    assert.deepEqual((await core.post("sys/leases/lookup", { lease_id })).errors, ["invalid lease"]);
    await core.post("sys/leases/release");
    await passes(core, 2 * HOUR);
    assert.equal(server.accounts.size, 1);
    await core.node.turns.during(core.stopLeaderTasks());
  });

test("in another cluster leases cannot be renewed before the release, and none runs out until then", async () => {
  const { core, server, lease_id } = await restoredAfter(700, "new");
  await passes(core, 700);
  assert.equal((await core.post("sys/leases/release")).status, 204);
  await passes(core, 1);
  assert.equal(server.accounts.size, 1);
  assert.equal((await core.post("sys/leases/renew", { lease_id, increment: 600 })).status, 200);
  await core.node.turns.during(core.stopLeaderTasks());
});

for (const cluster of [undefined, "new"])
  test(`repeated releases keep the extra TTL in ${cluster ? "another" : "the same"} cluster`, async () => {
    const { core, server } = await restoredAfter(300, cluster);
    for (let time = 0; time < 2; time++) assert.equal((await core.post("sys/leases/release")).status, 204);
    await passes(core, 350);
    assert.equal(server.accounts.size, 1);
    await core.node.turns.during(core.stopLeaderTasks());
  });

test("the extra TTL of an unexpired lease and token counts from the restore", async () => {
  const { core, server, token } = await restoredAfter(300);
  await passes(core, 310);
  await passes(core, 270);
  assert.equal(server.accounts.size, 1);
  await passes(core, 30);
  assert.equal(server.accounts.size, 0);
  await passes(core, 300);
  await passes(core, 260);
  assert.equal((await core.post("auth/token/lookup", { token })).status, 200);
  await passes(core, 70);
  assert.equal((await core.post("auth/token/lookup", { token })).status, 403);
  await core.node.turns.during(core.stopLeaderTasks());
});

test("on hold, a token that was created after the restore expires", async () => {
  const { core, token: restored } = await restoredAfter(0, "new");
  const login = { policies: ["default"], ttl: "20m" };
  const { client_token: token } = (await core.post("auth/token/create", login)).auth;
  await passes(core, 1300);
  assert.equal((await core.post("auth/token/lookup", { token })).status, 403);
  assert.equal((await core.post("auth/token/lookup", { token: restored })).status, 200);
  await core.node.turns.during(core.stopLeaderTasks());
});

test("a lease and a token get their extra TTL without a sweep", async () => {
  const { core, token, lease_id } = await restoredAfter(2000);
  await core.node.turns.during(core.stopLeaderTasks());
  const again = await restoredWithoutTasks(core, 1300);
  assert.equal((await again.post("auth/token/renew-self", {}, token)).status, 200);
  assert.equal((await again.post("sys/leases/renew", { lease_id, increment: 600 })).status, 200);
});

test("a late sweep does not revive what has expired after the restore", async () => {
  const { core, server, token } = await restoredAfter(300);
  await core.node.turns.during(core.stopLeaderTasks());
  await passes(core, 1500);
  assert.equal((await core.post("auth/token/lookup", { token })).status, 403);
  core.startLeaderTasks();
  await passes(core, 0);
  assert.equal((await core.post("auth/token/lookup", { token })).status, 403);
  assert.equal(server.accounts.size, 0);
  await core.node.turns.during(core.stopLeaderTasks());
});

test("a token that spends a use in its extra TTL is still removed when that ends", async () => {
  const { core } = await restoredAfter(0);
  await core.node.turns.during(core.stopLeaderTasks());
  const { auth } = await core.post("auth/token/create", { policies: ["default"], ttl: "20m", num_uses: 5 });
  const again = await restoredWithoutTasks(core, 1300);
  assert.equal((await again.post("auth/token/lookup-self", {}, auth.client_token)).status, 200);
  again.startLeaderTasks();
  await passes(again, 0);
  await passes(again, 1300);
  assert.deepEqual(again.store.allKeys("token/").length, 1, "only the root token is left");
  await again.node.turns.during(again.stopLeaderTasks());
});

test("a child token works in the extra TTL of its parent, without a sweep", async () => {
  const { core, token } = await restoredAfter(0);
  await core.node.turns.during(core.stopLeaderTasks());
  const { auth } = await core.post("auth/token/create", { ttl: "1h" }, token);
  const again = await restoredWithoutTasks(core, 1300);
  assert.equal((await again.post("auth/token/lookup-self", {}, auth.client_token)).status, 200);
});

test("what had expired before the snapshot stays expired", async () => {
  const { core, token, lease_id } = await restoredAfter(0);
  await core.node.turns.during(core.stopLeaderTasks());
  core.clock.advanceSeconds(1300);
  const again = await restoredWithoutTasks(core, 1);
  assert.equal((await again.post("auth/token/lookup-self", {}, token)).status, 403);
  assert.deepEqual((await again.post("sys/leases/renew", { lease_id })).errors, ["lease expired"]);
});
