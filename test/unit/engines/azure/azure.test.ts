// Service principals and passwords of applications, at a tenant that knows new things a little late.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { leasePaths } from "#core/leases/lease-paths.ts";
import { azureEngine } from "#engines/azure/azure-engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { FakeDirectory, READER } from "#test/azure/fake-directory.ts";
import { APPLICATION, FakeTenant, ORIGINS, TENANT } from "#test/azure/fake-tenant.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { asTimePasses, whileTimePasses } from "#test/core-harness/as-time-passes.ts";
import { standIn } from "#test/core-harness/stand-in.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { stopped } from "#test/databases/postgresql-core.ts";

const tenant = await FakeTenant.start();
after(() => tenant[Symbol.asyncDispose]());

async function configured(
  config: object = APPLICATION,
): Promise<{ core: TestCore; directory: FakeDirectory }> {
  const paths: AnyPath<unknown>[] = [];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const core = await aCore({
    engines: [system, azureEngine],
    mounts: [
      { path: "sys/", type: "system" },
      { path: "azure/", type: "azure" },
    ],
    egress: () => standIn(ORIGINS, tenant.address),
    ownIdentity: { azureToken: async () => ({ value: "token-of-the-application", endsAtMs: undefined }) },
    identityToken: async ({ audience, ttlSeconds }) => ({ token: `a token for ${audience}`, ttlSeconds }),
  });
  const { tokens, effectServices } = core.thread;
  paths.push(...leasePaths([effectServices.leases, tokens.leases]));
  // A turn is a millisecond of the core's clock, and the tenant needs real ones.
  core.node.turns.onTurn(() => setTimeout(1));
  core.clock.advanceMs(Date.now() - core.clock.wallMs());
  const directory = new FakeDirectory(tenant);
  const place = { tenant_id: TENANT, subscription_id: "sub" };
  const { status, errors } = await core.post("azure/config", { ...place, ...config });
  assert.equal(status, 204, errors.join());
  return { core, directory };
}

const ROLE = {
  azure_roles: JSON.stringify([{ role_name: "Reader", scope: "/subscriptions/sub/resourceGroups/web" }]),
  azure_groups: JSON.stringify([{ group_name: "web" }]),
  ttl: "1h",
};

test("an application that trusts the cluster's tokens needs no secret", async () => {
  const { core } = await configured();
  const audience = "api://AzureADTokenExchange";
  const both = await core.post("azure/config", { identity_token_audience: audience, client_secret: "one" });
  assert.match(both.errors.join(), /only one of 'client_secret' or 'identity_token_audience' can be set/);
  assert.equal((await core.post("azure/config", { identity_token_audience: audience })).status, 204);
  assert.equal((await core.get("azure/config")).body.data.identity_token_audience, audience);
  assert.notEqual(
    (await core.post("azure/roles/web", ROLE)).status,
    204,
    "the tenant does not trust them yet",
  );
  tenant.assertions.add(`a token for ${audience}`);
  const { status, errors } = await core.post("azure/roles/web", ROLE);
  assert.equal(status, 204, errors.join());
  assert.equal((await core.post("azure/rotate-root")).status, 400);
  await stopped(core);
});

test("without a secret, the engine works as the server itself", async () => {
  const { core, directory } = await configured({});
  core.startLeaderTasks();
  assert.equal((await core.get("azure/config")).body.data.client_id, "");
  await core.post("azure/roles/app", { application_object_id: "own" });
  const { status, errors } = await core.get("azure/creds/app");
  assert.equal(status, 200, errors.join());
  assert.equal(directory.applications.get("own")?.passwordCredentials.length, 2);
  await stopped(core);
});

test("a configuration that was deleted reads as an empty one, which hvac expects", async () => {
  const { core } = await configured();
  assert.equal((await core.delete("azure/config")).status, 204);
  const { status, body } = await core.get("azure/config");
  assert.deepEqual(
    [status, body.data.tenant_id, body.data.subscription_id, body.data.root_password_ttl],
    [200, "", "", 0],
  );
  await stopped(core);
});

test("a secret stays with its application, and can be given up", async () => {
  const { core } = await configured();
  const other = await core.post("azure/config", { client_id: "another" });
  assert.match(other.errors.join(), /client_secret is required when client_id or tenant_id changes/);
  assert.equal((await core.post("azure/config", { client_secret: "" })).status, 204);
  assert.match((await core.post("azure/rotate-root")).errors.join(), /no credentials yet/);
  await stopped(core);
});

test("a service principal has its roles and groups, and nothing is left of it after its lease", async () => {
  const { core, directory } = await configured();
  core.startLeaderTasks();
  const { status, errors } = await core.post("azure/roles/web", { ...ROLE, permanently_delete: true });
  assert.equal(status, 204, errors.join());
  const { data } = (await core.get("azure/roles/web")).body;
  assert.deepEqual([data.azure_roles[0].role_id, data.azure_groups[0].object_id], [READER, "g1"]);
  const { body } = await whileTimePasses(core, () => core.get("azure/creds/Web"));
  const made = [...directory.applications.values()].find(({ appId }) => appId === body.data.client_id);
  assert.match(body.data.client_secret, /-canary$/);
  assert.deepEqual(
    [made?.passwordCredentials.length, body.lease_duration, directory.members.length],
    [1, 3600, 1],
  );
  assert.deepEqual(
    [...directory.assignments].map(([path, { roleDefinitionId }]) => [
      path.split("/providers/")[0],
      roleDefinitionId,
    ]),
    [["/subscriptions/sub/resourceGroups/web", READER]],
  );
  assert.equal((await core.post("sys/leases/revoke", { lease_id: body.lease_id })).status, 204);
  assert.deepEqual(
    [directory.applications.size, directory.deleted.size, directory.assignments.size],
    [1, 0, 0],
  );
  await stopped(core);
});

test("an application that exists gets a password for each lease", async () => {
  const { core, directory } = await configured();
  core.startLeaderTasks();
  const own = directory.applications.get("own");
  await core.post("azure/roles/app", { application_object_id: "own" });
  const { body } = await core.get("azure/creds/app");
  assert.deepEqual([body.data.client_id, own?.passwordCredentials.length], [APPLICATION.client_id, 2]);
  await core.post("sys/leases/revoke", { lease_id: body.lease_id });
  assert.deepEqual(
    own?.passwordCredentials.map(({ keyId }) => keyId),
    ["first"],
  );
  await stopped(core);
});

test("an authority that is out of order has made nothing", async () => {
  const { core } = await configured({});
  await core.post("azure/roles/app", { application_object_id: "own" });
  await core.post("azure/config", APPLICATION);
  tenant.isOutOfOrder = true;
  const { status, errors } = await whileTimePasses(core, () => core.get("azure/creds/app"));
  tenant.isOutOfOrder = false;
  assert.equal(status, 502, errors.join());
  assert.match(errors.join(), /the authority at login.microsoftonline.com returned 503/);
  await stopped(core);
});

test("no credentials live longer than their role and Azure allow", async () => {
  const { core, directory } = await configured();
  core.startLeaderTasks();
  const role = { application_object_id: "own", ttl: "1h" };
  const wrong = await core.post("azure/roles/app", { ...role, explicit_max_ttl: "30m" });
  assert.deepEqual(wrong.errors, ["ttl cannot be greater than explicit_max_ttl"]);
  assert.equal((await core.post("azure/roles/app", { ...role, explicit_max_ttl: "2h" })).status, 204);
  assert.equal((await core.get("azure/roles/app")).body.data.explicit_max_ttl, 7200);
  const { body } = await core.get("azure/creds/app");
  const made = directory.applications.get("own")?.passwordCredentials.at(-1);
  const seconds = (Date.parse(made?.endDateTime ?? "") - core.clock.wallMs()) / 1000;
  assert.ok(seconds > 7100 && seconds <= 7200, String(seconds));
  await core.post("azure/roles/brief", { ...role, max_ttl: "90m" });
  const { lease_id } = (await core.get("azure/creds/brief")).body;
  const longer = await core.post("sys/leases/renew", { lease_id, increment: "9h" });
  assert.ok(longer.body.lease_duration <= 5400, longer.errors.join());
  // The password ends when it was to, whatever the role says later.
  await core.post("azure/roles/app", { explicit_max_ttl: 0, ttl: "5h" });
  const renewed = await core.post("sys/leases/renew", { lease_id: body.lease_id, increment: "5h" });
  assert.ok(renewed.body.lease_duration > 7000 && renewed.body.lease_duration <= 7200, renewed.errors.join());
  await stopped(core);
});

test("a credential revoked before Azure has propagated it is deleted afterward", async () => {
  const { core, directory } = await configured();
  core.startLeaderTasks();
  await core.post("azure/roles/app", { application_object_id: "own" });
  await core.post("azure/roles/web", ROLE);
  const given = [
    await core.get("azure/creds/app"),
    await whileTimePasses(core, () => core.get("azure/creds/web")),
  ];
  directory.isLate = true;
  for (const { body } of given) {
    const sent = { lease_id: body.lease_id };
    await whileTimePasses(core, () => core.post("sys/leases/revoke", sent));
  }
  const own = directory.applications.get("own");
  assert.deepEqual([own?.passwordCredentials.length, directory.applications.size], [2, 2]);
  directory.isLate = false;
  await asTimePasses(
    core,
    10,
    () => own?.passwordCredentials.length === 1 && directory.applications.size === 1,
  );
  await stopped(core);
});

test("a role that names an unknown Azure object is rejected", async () => {
  const { core } = await configured();
  const rejections: Record<string, Record<string, unknown>> = {
    "no role found": { azure_roles: [{ role_name: "None", scope: "/subscriptions/sub" }] },
    "needs a scope": { azure_roles: [{ role_name: "Reader" }] },
    "returned 404": { azure_groups: [{ group_name: "none" }] },
    "must be provided": {},
    "application: ": { application_object_id: "none" },
  };
  for (const [reason, role] of Object.entries(rejections)) {
    const { status, errors } = await core.post("azure/roles/wrong", role);
    assert.equal(status, 400, reason);
    assert.ok(errors[0]?.includes(reason), errors.join());
  }
  assert.equal((await core.get("azure/creds/wrong")).status, 400);
});

test("the engine's secret is rotated, and the original is deleted", async () => {
  const { core, directory } = await configured();
  const own = directory.applications.get("own");
  core.startLeaderTasks();
  const { status, errors } = await core.post("azure/rotate-root", {});
  assert.equal(status, 204, errors.join());
  await asTimePasses(core, 10, () => own?.passwordCredentials.length === 1);
  assert.match(own?.passwordCredentials[0]?.displayName ?? "", /^coffer-/);
  tenant.secrets.delete(APPLICATION.client_secret);
  assert.equal((await core.post("azure/roles/app", { application_object_id: "own" })).status, 204);
  tenant.secrets.add(APPLICATION.client_secret);
  await stopped(core);
});
