import assert from "node:assert/strict";
import { test } from "node:test";
import { groupKey } from "#core/identity/group.ts";
import { Transaction } from "#core/state/transaction.ts";
import { accessorOf, identityCore, login } from "./stage/identity-core.ts";

/** Ada has logged in with the groups `dev`, which has an alias, and `ops`, which has none. */
async function afterFirstLogin() {
  const core = await identityCore({ ada: { groups: ["dev", "ops"] } });
  const addGroup = async (name: string, policy: string) => {
    const { id } = (await core.post("identity/group", { type: "external", policies: [policy] })).data;
    const alias = { name, mount_accessor: accessorOf(core), canonical_id: id };
    return { id, aliasId: (await core.post("identity/group-alias", alias)).data.id };
  };
  const dev = await addGroup("dev", "first");
  const other = core.anotherThread();
  const policies = async () => (await login(other, "ada")).auth.identity_policies ?? [];
  assert.deepEqual(await policies(), ["first"]);
  return { core, other, dev, addGroup, policies };
}

test("later logins and renewals decrypt no group and no group alias", async (t) => {
  const { other } = await afterFirstLogin();
  const decrypt = t.mock.method(other.thread.barrier, "decrypt");
  const { auth } = await login(other, "ada");
  assert.equal((await other.post("auth/token/renew", { token: auth.client_token })).status, 200);
  const keys = decrypt.mock.calls.map((call) => call.arguments[0]);
  assert.ok(keys.length > 0);
  assert.deepEqual(
    keys.filter((key) => key.includes("/group")),
    [],
  );
});

test("the next login on another thread sees each change of a group or its alias", async () => {
  const { core, dev, addGroup, policies } = await afterFirstLogin();
  await core.post(`identity/group/id/${dev.id}`, { policies: ["changed"] });
  assert.deepEqual(await policies(), ["changed"]);
  const ops = await addGroup("ops", "new");
  assert.deepEqual(await policies(), ["changed", "new"]);
  await core.delete(`identity/group-alias/id/${dev.aliasId}`);
  await addGroup("dev", "moved");
  assert.deepEqual(await policies(), ["moved", "new"]);
  await core.delete(`identity/group/id/${ops.id}`);
  assert.deepEqual(await policies(), ["moved"]);
});

test("a login checks the versions of cached groups and aliases, including absent ones", async () => {
  const {
    other: { store, thread, clock },
    dev,
  } = await afterFirstLogin();
  const transaction = new Transaction({ store, barrier: thread.barrier, nowMs: clock.logTimeMs() });
  const mount = thread.mounts.at("root", "auth/staff/") ?? assert.fail();
  const groupAliases = ["dev", "ops"];
  thread.identity.logIn(transaction, {
    namespace: "root",
    mount,
    alias: { name: "ada", metadata: {} },
    groupAliases,
  });
  const records = thread.identity.records(transaction, "root");
  for (const key of [
    groupKey("root", dev.id),
    ...groupAliases.map((name) => records.groupAliasKey(mount.uuid, name)),
  ])
    assert.equal(
      transaction.checks.find((check) => check.key === key)?.version,
      store.get(key)?.version ?? 0,
    );
});
