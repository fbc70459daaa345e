// Identities of Azure log in with their tokens, at a tenant that signs them and knows its machines.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { azureLoginEngine } from "#auth/azure/azure-login-engine.ts";
import type { WantedAzureToken } from "#sdk/logical/own-cloud-identity.ts";
import { FakeDirectory } from "#test/azure/fake-directory.ts";
import { APPLICATION, FakeTenant, ORIGINS, RESOURCE, TENANT } from "#test/azure/fake-tenant.ts";
import { aCore, type CoreOptions } from "#test/core-harness/a-core.ts";
import { standIn } from "#test/core-harness/stand-in.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const tenant = await FakeTenant.start();
after(() => tenant[Symbol.asyncDispose]());

async function configured(options: CoreOptions = {}): Promise<TestCore> {
  const core = await aCore({
    engines: [azureLoginEngine],
    mounts: [{ path: "auth/azure/", type: "azure" }],
    policies: { default: { "auth/token/*": ["read", "update"] } },
    egress: () => standIn(ORIGINS, tenant.address),
    ...options,
  });
  core.clock.advanceMs(Date.now() - core.clock.wallMs());
  const config = { tenant_id: TENANT, resource: RESOURCE, ...APPLICATION };
  assert.equal((await core.post("auth/azure/config", config)).status, 204);
  return core;
}

const login = (core: TestCore, sent: object) => core.post("auth/azure/login", { role: "web", ...sent }, null);

test("an identity gets what its role says, by its object id or a group", async () => {
  const core = await configured();
  await core.post("auth/azure/role/web", { bound_service_principal_ids: "ann", token_policies: "readers" });
  const { auth } = await login(core, { jwt: await tenant.tokenOf("ann", { appid: "an-app" }) });
  assert.deepEqual(auth.policies, ["default", "readers"]);
  assert.equal(auth.metadata.app_id, "an-app");
  await core.post("auth/azure/role/ops", { bound_group_ids: "admins" });
  const member = await login(core, {
    role: "ops",
    jwt: await tenant.tokenOf("bob", { groups: ["all", "admins"] }),
  });
  assert.equal(member.status, 200);
  const stranger = await tenant.tokenOf("bob", { groups: ["all"] });
  assert.equal((await login(core, { role: "ops", jwt: stranger })).status, 400);
  assert.equal((await core.post("auth/token/renew-self", {}, auth.client_token)).status, 200);
  await core.delete("auth/azure/role/web");
  assert.equal((await core.post("auth/token/renew-self", {}, auth.client_token)).status, 400);
});

test("tokens of others, for others, or of another time are refused", async () => {
  const core = await configured();
  await core.post("auth/azure/role/web", { bound_service_principal_ids: "ann" });
  const stranger = await FakeTenant.start();
  const tokens = {
    "of another signer": await stranger.tokenOf("ann"),
    "of another issuer": await tenant.tokenOf("ann", { iss: "https://sts.windows.net/other/" }),
    "for another audience": await tenant.tokenOf("ann", { aud: "https://management.azure.com" }),
    expired: await tenant.tokenOf("ann", {}, -600),
    "of another identity": await tenant.tokenOf("bob"),
    "no token": "a.b.c",
  };
  await stranger[Symbol.asyncDispose]();
  for (const [what, jwt] of Object.entries(tokens)) {
    const { status } = await login(core, { jwt });
    assert.ok(status === 400 || status === 403, `${what}: ${status}`);
  }
});

const MACHINE = "subscriptions/sub/resourcegroups/web/providers/microsoft.compute/virtualmachines/vm1";
const ON_MACHINE = { xms_az_rid: `/${MACHINE}` };
const PLACE = { subscription_id: "sub", resource_group_name: "web", vm_name: "vm1" };

test("a token is renewed while its role admits the place of its machine", async () => {
  tenant.resources.set(MACHINE, { location: "westeurope", identity: { principalId: "ann" } });
  for (const bound of ["subscription_ids", "resource_groups", "locations", "scale_sets"]) {
    const core = await configured();
    await core.post("auth/azure/role/web", { bound_resource_groups: "web" });
    const { auth } = await login(core, { jwt: await tenant.tokenOf("ann", ON_MACHINE), ...PLACE });
    const renew = () => core.post("auth/token/renew-self", {}, auth.client_token);
    assert.equal((await renew()).status, 200);
    await core.post("auth/azure/role/web", { [`bound_${bound}`]: "other" });
    assert.match((await renew()).errors.join(), /not authorized/, bound);
  }
});

test("a role that is bound to a place admits the identities of machines there", async () => {
  const core = await configured();
  tenant.resources.set(MACHINE, {
    location: "westeurope",
    identity: { principalId: "ann", userAssignedIdentities: { "/one": { principalId: "bob" } } },
  });
  await core.post("auth/azure/role/web", { bound_resource_groups: "Web", bound_locations: "westeurope" });
  const statusOf = async (oid: string, place: object) =>
    (await login(core, { jwt: await tenant.tokenOf(oid, ON_MACHINE), ...place })).status;
  assert.deepEqual(
    [
      await statusOf("ann", PLACE),
      await statusOf("bob", PLACE),
      await statusOf("eve", PLACE),
      await statusOf("ann", {}),
      await statusOf("ann", { ...PLACE, vm_name: "vm1/../vm2" }),
    ],
    [200, 200, 400, 400, 400],
  );
  for (const elsewhere of [{ bound_subscription_ids: "other" }, { bound_scale_sets: "front" }]) {
    await core.post("auth/azure/role/other", { bound_resource_groups: "web", ...elsewhere });
    const jwt = await tenant.tokenOf("ann", ON_MACHINE);
    assert.equal(
      (await login(core, { role: "other", jwt, ...PLACE })).status,
      400,
      JSON.stringify(elsewhere),
    );
    await core.delete("auth/azure/role/other");
  }
  await core.post("auth/azure/role/web", { bound_locations: "eastus" });
  assert.match(
    (await login(core, { jwt: await tenant.tokenOf("ann", ON_MACHINE), ...PLACE })).errors[0] ?? "",
    /location not/,
  );
});

test("machines are looked up as the server itself, or as an application that trusts identity tokens", async () => {
  const asked: WantedAzureToken[] = [];
  const core = await configured({
    ownIdentity: {
      async azureToken(wanted) {
        asked.push(wanted);
        return { value: "token-of-the-application", endsAtMs: undefined };
      },
    },
    identityToken: async ({ audience, ttlSeconds }) => ({ token: `a token for ${audience}`, ttlSeconds }),
  });
  tenant.resources.set(MACHINE, { location: "westeurope", identity: { principalId: "ann" } });
  await core.post("auth/azure/role/web", { bound_resource_groups: "web" });
  const logIn = async () =>
    (await login(core, { jwt: await tenant.tokenOf("ann", ON_MACHINE), ...PLACE })).status;
  await core.post("auth/azure/config", { client_id: "", client_secret: "" });
  assert.equal(await logIn(), 200);
  const manager = "https://management.azure.com";
  assert.deepEqual(
    asked.map(({ resource, tenantId, clientId }) => [resource, tenantId, clientId]),
    [[manager, TENANT, ""]],
  );

  const identity = {
    identity_token_audience: "api://AzureADTokenExchange",
    client_id: APPLICATION.client_id,
  };
  assert.equal((await core.post("auth/azure/config", identity)).status, 204);
  assert.notEqual(await logIn(), 200, "the tenant does not trust them yet");
  tenant.assertions.add("a token for api://AzureADTokenExchange");
  assert.equal(await logIn(), 200);
  const both = await core.post("auth/azure/config", { client_secret: "one" });
  assert.match(both.errors.join(), /only one of 'client_secret' or 'identity_token_audience' can be set/);
});

test("a service that is no machine is looked up by its resource id, in a version that its kind has", async () => {
  const core = await configured();
  const path = "/subscriptions/sub/resourceGroups/web/providers/Microsoft.Web/sites/shop";
  const flexible =
    "/subscriptions/sub/resourcegroups/web/providers/microsoft.managedidentity/userassignedidentities/two";
  tenant.resources.set(path.slice(1).toLowerCase(), {
    location: "westeurope",
    identity: { principalId: "ann", userAssignedIdentities: { [flexible]: {} } },
  });
  tenant.resources.set(flexible.slice(1), { properties: { principalId: "bob" } });
  tenant.resources.set("subscriptions/sub/providers/microsoft.web", {
    resourceTypes: [{ resourceType: "sites", apiVersions: ["2023-12-01", "2024-04-01"] }],
  });
  await core.post("auth/azure/role/web", { bound_resource_groups: "web" });
  const place = { subscription_id: "sub", resource_group_name: "web", resource_id: path };
  const statusOf = async (oid: string, more: object = {}) =>
    (await login(core, { jwt: await tenant.tokenOf(oid), ...place, ...more })).status;
  assert.deepEqual([await statusOf("ann"), await statusOf("bob"), await statusOf("eve")], [200, 200, 400]);
  assert.equal(await statusOf("ann", { resource_group_name: "ops" }), 400);
  assert.equal(await statusOf("ann", { resource_id: `${path}/../other` }), 400);
});

test("the application's secret is replaced by one that nobody has seen", async () => {
  const core = await configured();
  const own = new FakeDirectory(tenant).applications.get("own");
  const { status, errors } = await core.post("auth/azure/rotate-root", {});
  assert.equal(status, 204, errors.join());
  assert.match(own?.passwordCredentials.at(-1)?.displayName ?? "", /^coffer-/);
  tenant.secrets.delete(APPLICATION.client_secret);
  await core.post("auth/azure/role/web", { bound_resource_groups: "Web" });
  tenant.resources.set(MACHINE, { location: "westeurope", identity: { principalId: "ann" } });
  const response = await login(core, { jwt: await tenant.tokenOf("ann", ON_MACHINE), ...PLACE });
  assert.equal(response.status, 200, response.errors.join());
  // Written again without the secret, which nobody can read.
  await core.post("auth/azure/config", { client_id: APPLICATION.client_id, root_password_ttl: "24h" });
  const again = await login(core, { jwt: await tenant.tokenOf("ann", ON_MACHINE), ...PLACE });
  assert.equal(again.status, 200, again.errors.join());
  tenant.secrets.add(APPLICATION.client_secret);
});

test("a shared identity cannot log in as another machine (CVE-2025-3879)", async () => {
  const core = await configured();
  const scaleSet = MACHINE.replace("virtualmachines/vm1", "virtualmachinescalesets/front");
  for (const path of [MACHINE, scaleSet])
    tenant.resources.set(path, { identity: { userAssignedIdentities: { "/one": { principalId: "bob" } } } });
  await core.post("auth/azure/role/web", { bound_resource_groups: "web" });
  const inSet = { ...PLACE, vmss_name: "front" };
  for (const [claims, place, status] of [
    [{ xms_mirid: `/${MACHINE.toUpperCase()}` }, PLACE, 200],
    [{ xms_az_rid: `/${scaleSet}` }, inSet, 200],
    [{ xms_az_rid: `/${MACHINE.replace("vm1", "front_1a2b")}` }, inSet, 200],
    [{ xms_az_rid: `/${MACHINE.replace("/web/", "/lab/")}` }, PLACE, 400],
    [{ xms_az_rid: `/${MACHINE}0` }, PLACE, 400],
    [ON_MACHINE, inSet, 400],
    [{}, PLACE, 400],
  ] as const) {
    const jwt = await tenant.tokenOf("bob", claims);
    assert.equal((await login(core, { jwt, ...place })).status, status, JSON.stringify(claims));
  }
});

test("a renewal does not restore a group that a newer login lacks", async () => {
  const mounts = [
    { path: "auth/azure/", type: "azure" },
    { path: "identity/", type: "identity" },
  ];
  const core = await configured({ mounts });
  await core.post("auth/azure/role/web", { bound_service_principal_ids: "ann" });
  const { id } = (await core.post("identity/group", { type: "external", policies: "admin" })).data;
  const mount_accessor = core.thread.mounts.at("root", "auth/azure/")?.accessor;
  await core.post("identity/group-alias", { name: "admins", canonical_id: id, mount_accessor });
  const old = await login(core, { jwt: await tenant.tokenOf("ann", { groups: ["admins"] }) });
  assert.deepEqual(old.auth.policies, ["admin", "default"]);
  await login(core, { jwt: await tenant.tokenOf("ann", { groups: [] }) });
  const { auth } = await core.post("auth/token/renew", { token: old.auth.client_token });
  assert.deepEqual(auth.policies, ["default"]);
});
