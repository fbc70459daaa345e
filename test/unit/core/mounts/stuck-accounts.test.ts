// Engines and namespaces whose accounts cannot be removed from another server: nothing waits forever, and the responses name the way out.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { accountsCore } from "#test/effects/accounts-core.ts";

const REJECTION = "permission denied to change accounts";

const isThere = ({ store }: TestCore, path: string) => store.allKeys(`mount/root/${path}/`).length === 1;

async function moveEnds(core: TestCore, from: string, to: string) {
  const { data } = await core.post("sys/remount", { from, to });
  const jobs = () => core.store.allKeys("job/").length;
  for (let waits = 0; jobs() > 0 && waits < 30; waits++) {
    core.clock.advanceSeconds(5);
    await core.node.turns.during(core.clock.pause(100));
  }
  return (await core.get(`sys/remount/status/${data.migration_id}`)).data.migration_info;
}

for (const [mood, reason] of [
  ["refuses", REJECTION],
  ["unreachable", "the external system is not responding"],
] as const) {
  test(`an engine whose server is asked to drop an account and ${mood} is not moved, and goes on where it was`, async () => {
    const { core, server } = await accountsCore();
    const { lease_id } = (await core.get("app/creds/any")).body;
    core.startLeaderTasks();
    server.mood = mood;
    const { status, error } = await moveEnds(core, "app", "new");
    assert.equal(status, "failure");
    assert.ok(error.includes(`${lease_id} cannot be revoked: ${reason}`), error);
    assert.match(error, /sys\/leases\/revoke-force/);
    server.mood = "well";
    assert.equal((await core.get("app/creds/any")).status, 200);
    await core.post("sys/leases/tidy");
    assert.equal((await moveEnds(core, "app", "new")).status, "success");
    assert.deepEqual([isThere(core, "app"), isThere(core, "new"), server.accounts.size], [false, true, 0]);
    assert.equal((await core.get("new/creds/any")).status, 200);
    await core.node.turns.during(core.stopLeaderTasks());
  });
}

/** `shop/` is being deleted, but an account that was made in it cannot be removed. */
async function stuckNamespace() {
  const { core, server } = await accountsCore();
  await core.post("sys/namespaces/shop");
  await core.post("shop/sys/mounts/app", { type: "accounts" });
  const { lease_id } = (await core.get("shop/app/creds/any")).body;
  core.startLeaderTasks();
  server.mood = "refuses";
  await core.delete("sys/namespaces/shop");
  const waits = () => core.store.allKeys("lease-index/").some((key) => key.includes("/irrevocable/"));
  await core.until(waits, "the server has refused");
  return { core, lease_id };
}

async function isGone(core: TestCore): Promise<void> {
  await core.until(() => core.store.allKeys("namespace/").length === 0, "the namespace is gone");
  assert.equal((await core.post("sys/namespaces/shop")).status, 200);
  await core.node.turns.during(core.stopLeaderTasks());
}

test("a namespace that waits for an account says so, and its deletion can be forced from above", async () => {
  const { core, lease_id } = await stuckNamespace();
  for (const response of [await core.get("sys/namespaces/shop"), await core.delete("sys/namespaces/shop")]) {
    const [warning = ""] = response.warnings;
    assert.ok(warning.includes(`${lease_id}: ${REJECTION}`), warning);
    assert.match(warning, /vault delete sys\/namespaces\/shop force=true$/);
  }
  await core.request({ method: "DELETE", path: "sys/namespaces/shop", body: { force: true } });
  await isGone(core);
});

test("the first response of a deletion already names what a server has rejected before", async () => {
  const { core, server } = await accountsCore();
  for (const name of ["shop", "bank"]) {
    await core.post(`sys/namespaces/${name}`);
    await core.post(`${name}/sys/mounts/app`, { type: "accounts" });
  }
  const { lease_id } = (await core.get("shop/app/creds/any")).body;
  assert.equal((await core.get("bank/app/creds/any")).status, 200);
  core.startLeaderTasks();
  server.mood = "refuses";
  await core.post("shop/sys/leases/revoke", { lease_id });
  assert.deepEqual((await core.get("sys/namespaces/shop")).warnings, []);
  const [warning = ""] = (await core.delete("sys/namespaces/shop")).warnings;
  assert.ok(warning.includes(`${lease_id}: ${REJECTION}`), warning);
  assert.deepEqual((await core.delete("sys/namespaces/bank")).warnings, []);
  await core.node.turns.during(core.stopLeaderTasks());
});

test("a request from an ancestor for a namespace's leases is told where they are", async () => {
  const { core } = await accountsCore();
  for (const name of ["shop", "shop/tills"]) await core.post(`sys/namespaces/${name}`);
  await core.post("shop/tills/sys/mounts/app", { type: "accounts" });
  const { lease_id } = (await core.get("shop/tills/app/creds/any")).body;
  const place = `shop/tills/${lease_id}`;
  for (const [path, body] of [
    ["revoke-force/shop/tills/app"],
    ["revoke-prefix/shop/tills/app"],
    ["revoke", { lease_id: place }],
    ["renew", { lease_id: place }],
    ["lookup", { lease_id: place }],
  ] as const) {
    const { status, errors } = await core.post(`sys/leases/${path}`, { ...body });
    assert.equal(status, 400, path);
    assert.match(errors.join(), /request "app\/.*" with -namespace=shop\/tills$/);
  }
  const inShop = await core.post("shop/sys/leases/revoke-force/tills/app");
  assert.match(inShop.errors.join(), /-namespace=shop\/tills$/);
});

test("a namespace that is being deleted still shows and forces its leases, and nothing else", async () => {
  const { core, lease_id } = await stuckNamespace();
  const namespace = "shop";
  const list = { method: "GET", path: "sys/leases", namespace, body: { type: "irrevocable" } } as const;
  assert.equal((await core.request(list)).data.leases[0].lease_id, lease_id);
  for (const path of ["sys/mounts", "app/creds/any", "sys/leasesx"])
    assert.equal((await core.request({ method: "GET", path, namespace })).status, 404, path);
  const path = "sys/leases/revoke-force/app";
  assert.equal((await core.request({ method: "POST", path, namespace })).status, 204);
  await isGone(core);
});
