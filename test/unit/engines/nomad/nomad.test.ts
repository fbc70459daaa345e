// Tokens of Nomad.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { nomadEngine } from "#engines/nomad/nomad-engine.ts";
import { asTimePasses } from "#test/core-harness/as-time-passes.ts";
import { engineCore } from "#test/core-harness/engine-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { stopped } from "#test/databases/postgresql-core.ts";
import { FakeNomad } from "#test/fakes/fake-token-servers.ts";

const server = await new FakeNomad().listen();
after(() => server[Symbol.asyncDispose]());

async function configured(): Promise<TestCore> {
  const core = await engineCore(nomadEngine, server.url);
  const access = { address: server.url, token: server.token, max_token_name_length: 64 };
  assert.equal((await core.post("nomad/config/access", access)).status, 204);
  core.startLeaderTasks();
  return core;
}

test("a token has its role's permissions until its lease expires", async () => {
  const core = await configured();
  await core.post("nomad/config/lease", { ttl: "1h", max_ttl: "2h" });
  const name = "a-role-whose-name-is-longer-than-that-of-a-token-may-be-in-old-versions";
  assert.equal((await core.post(`nomad/role/${name}`, { policies: "reader", global: true })).status, 204);
  const { body } = await core.get(`nomad/creds/${name}`);
  const made = server.tokens.get(body.data.accessor_id);
  assert.deepEqual([made?.SecretID, body.lease_duration], [body.data.secret_id, 3600]);
  assert.deepEqual(
    [made?.Type, made?.Policies, made?.Global, String(made?.Name).length],
    ["client", ["reader"], true, 64],
  );
  const renewal = { lease_id: body.lease_id, increment: "9h" };
  assert.ok((await core.post("sys/leases/renew", renewal)).body.lease_duration <= 7200);
  assert.equal((await core.post("sys/leases/revoke", { lease_id: body.lease_id })).status, 204);
  assert.equal(server.tokens.size, 0);
  await stopped(core);
});

test("a truncated token list does not count as empty: the token stays until it is deleted", async () => {
  const core = await configured();
  await core.post("nomad/role/web", { policies: "reader" });
  const { body } = await core.get("nomad/creds/web");
  server.cutsResponses = true;
  const { status, errors } = await core.post("sys/leases/revoke", { lease_id: body.lease_id });
  assert.deepEqual([status, server.tokens.size], [502, 1]);
  assert.match(errors[0] ?? "", /Nomad at 127\.0\.0\.1:\d+ did not return valid JSON/);
  server.cutsResponses = false;
  await asTimePasses(core, 600, () => server.tokens.size === 0);
  await stopped(core);
});

test("a token whose creation got no response is deleted", async () => {
  const core = await configured();
  await core.post("nomad/role/web", { policies: "reader" });
  server.losesResponse = true;
  assert.equal((await core.get("nomad/creds/web")).status, 409);
  await asTimePasses(core, 10, () => server.tokens.size === 0);
  await stopped(core);
});
