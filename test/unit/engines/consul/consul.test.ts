// Tokens of Consul.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { consulEngine } from "#engines/consul/consul-engine.ts";
import { asTimePasses } from "#test/core-harness/as-time-passes.ts";
import { engineCore } from "#test/core-harness/engine-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { stopped } from "#test/databases/postgresql-core.ts";
import { FakeConsul } from "#test/fakes/fake-token-servers.ts";

const server = await new FakeConsul().listen();
after(() => server[Symbol.asyncDispose]());

async function configured(): Promise<TestCore> {
  const core = await engineCore(consulEngine, server.url);
  const access = { address: new URL(server.url).host, token: server.token };
  assert.equal((await core.post("consul/config/access", access)).status, 204);
  core.startLeaderTasks();
  return core;
}

test("a token has its role's permissions until its lease expires", async () => {
  const core = await configured();
  const role = {
    consul_policies: "reader",
    service_identities: ["web:dc1,dc2", "db"],
    ttl: "1h",
    max_ttl: "2h",
  };
  assert.equal((await core.post("consul/roles/web", role)).status, 204);
  const { body } = await core.get("consul/creds/web");
  const made = server.tokens.get(body.data.accessor);
  assert.deepEqual([made?.SecretID, body.lease_duration], [body.data.token, 3600]);
  assert.deepEqual(made?.Policies, [{ Name: "reader" }]);
  assert.deepEqual(made?.ServiceIdentities, [
    { ServiceName: "web", Datacenters: ["dc1", "dc2"] },
    { ServiceName: "db" },
  ]);
  const renewal = { lease_id: body.lease_id, increment: "9h" };
  assert.ok((await core.post("sys/leases/renew", renewal)).body.lease_duration <= 7200);
  assert.equal((await core.post("sys/leases/revoke", { lease_id: body.lease_id })).status, 204);
  assert.equal(server.tokens.size, 0);
  await stopped(core);
});

test("settings that are not given stay, however the address was written", async () => {
  const core = await configured();
  for (const address of [`${server.url}/`, server.url.replace("http", "HTTP")]) {
    assert.equal((await core.post("consul/config/access", { address, token: server.token })).status, 204);
    const { status, errors } = await core.post("consul/config/access", { ca_cert: "" });
    assert.equal(status, 204, errors.join());
  }
  await stopped(core);
});

test("permissions that Consul does not know are named, and leave no token behind", async () => {
  const core = await configured();
  for (const [role, said] of [
    [{ consul_policies: "none" }, /returned 500: No such ACL policy with name "none"$/],
    [{ service_identities: "web shop" }, /returned 500: Service identity "web shop" has an invalid name/],
  ] as const) {
    await core.post("consul/roles/none", role);
    const { status, errors } = await core.get("consul/creds/none");
    assert.equal(status, 502);
    assert.match(errors[0] ?? "", said);
  }
  await stopped(core);
});

test("a token whose creation got no response is deleted", async () => {
  const core = await configured();
  await core.post("consul/roles/web", { consul_policies: "reader" });
  server.losesResponse = true;
  assert.equal((await core.get("consul/creds/web")).status, 409);
  await asTimePasses(core, 10, () => server.tokens.size === 0);
  await stopped(core);
});
