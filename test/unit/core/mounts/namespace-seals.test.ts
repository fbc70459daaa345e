// OpenBao's seal endpoints look like the paths of nested namespaces.
import assert from "node:assert/strict";
import { test } from "node:test";
import { accountsCore } from "#test/effects/accounts-core.ts";

async function withTeam(...children: string[]) {
  const { core } = await accountsCore();
  await core.post("sys/namespaces/team");
  for (const name of children) assert.equal((await core.post(`team/sys/namespaces/${name}`)).status, 200);
  return core;
}

for (const [method, name] of [
  ["POST", "seal"],
  ["POST", "seal/"],
  ["POST", "unseal"],
  ["GET", "seal-status"],
  ["DELETE", "delete-sealed"],
] as const)
  test(`${method} sys/namespaces/team/${name} is rejected, and points to the lock`, async () => {
    const core = await withTeam();
    const { status, errors } = await core.request({ method, path: `sys/namespaces/team/${name}` });
    assert.equal(status, 400);
    assert.match(`${errors}`, /is not supported: .*vault namespace lock/);
    assert.equal((await core.list("team/sys/namespaces")).status, 404);
  });

test("a namespace named seal does not make sealing its parent succeed", async () => {
  const core = await withTeam("seal");
  assert.equal((await core.post("sys/namespaces/team/seal")).status, 400);
});

for (const name of ["seal", "unseal", "seal-status", "delete-sealed"])
  test(`a namespace named ${name} can be managed from above its parent`, async () => {
    const core = await withTeam(name);
    const path = `sys/namespaces/team/${name}`;
    await core.post(path, { custom_metadata: { a: "1" } });
    assert.deepEqual((await core.get(path)).data.custom_metadata, { a: "1" });
    assert.equal((await core.delete(path)).data.status, "in-progress");
  });
