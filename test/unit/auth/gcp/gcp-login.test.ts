// Accounts and machines of Google Cloud log in with their tokens, at a Google that signs them and knows both.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { gcpLoginEngine } from "#auth/gcp/gcp-login-engine.ts";
import { CredentialError } from "#sdk/framework/secret-location.ts";
import { aCore, type CoreOptions } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { standIn } from "#test/core-harness/stand-in.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { ACCOUNT, FakeGoogle, MACHINE, ORIGINS, COFFER as OWN } from "#test/gcp/fake-google.ts";
import { COFFER, FakeIam, ORIGINS as IAM_ORIGINS } from "#test/gcp/fake-iam.ts";

const google = await FakeGoogle.start();
after(() => google[Symbol.asyncDispose]());

async function configured(options: CoreOptions = {}): Promise<TestCore> {
  const core = await aCore({
    engines: [gcpLoginEngine],
    mounts: [
      { path: "auth/gcp/", type: "gcp" },
      { path: "identity/", type: "identity" },
    ],
    policies: { default: { "auth/token/*": ["read", "update"] } },
    egress: () => standIn(ORIGINS, google.address),
    ...options,
  });
  core.clock.advanceMs(Date.now() - core.clock.wallMs());
  const { status, errors } = await core.post("auth/gcp/config", { credentials: google.keyFile });
  assert.equal(status, 204, errors.join());
  return core;
}

const login = (core: TestCore, jwt: string) => core.post("auth/gcp/login", { role: "web", jwt }, null);

test("an account logs in with a token that it has signed", async () => {
  const core = await configured();
  const role = { type: "iam", bound_service_accounts: ACCOUNT.email, token_policies: "readers" };
  assert.equal((await core.post("auth/gcp/role/web", role)).status, 204);
  const { auth, errors } = await login(core, await google.signedByRobot());
  assert.deepEqual(auth?.policies, ["default", "readers"], errors.join());
  assert.deepEqual(auth.metadata, {
    project_id: "web",
    role: "web",
    service_account_email: ACCOUNT.email,
    service_account_id: ACCOUNT.uniqueId,
  });
  assert.equal((await core.post("auth/token/renew-self", {}, auth.client_token)).status, 200);
  await core.post("auth/gcp/role/web/service-accounts", { add: "other", remove: ACCOUNT.email });
  assert.equal((await core.post("auth/token/renew-self", {}, auth.client_token)).status, 400);
});

test("a role says for how long an account may sign a token", async () => {
  const core = await configured();
  const role = { type: "iam", bound_service_accounts: "*" };
  for (const [max_jwt_exp, status] of [
    ["1h", 200],
    ["10m", 400],
  ] as const) {
    await core.post("auth/gcp/role/web", { ...role, max_jwt_exp });
    assert.equal((await login(core, await google.signedByRobot({}, 1800))).status, status, max_jwt_exp);
  }
});

test("tokens that are not for this role, too long or signed by others are refused", async () => {
  const core = await configured();
  await core.post("auth/gcp/role/web", { type: "iam", bound_service_accounts: "*" });
  const stranger = await FakeGoogle.start();
  const tokens = {
    "valid for too long": await google.signedByRobot({}, 1800),
    expired: await google.signedByRobot({}, -600),
    "for another role": await google.signedByRobot({ aud: "vault/ops" }),
    "for two audiences": await google.signedByRobot({ aud: ["vault/web", "other"] }),
    "in another's name": await google.signedByRobot({ sub: "boss@web.iam.gserviceaccount.com" }),
    "of another signer": await stranger.signedByRobot(),
    "of another issuer": await google.signedForMachine({ iss: "https://elsewhere.example" }),
  };
  await stranger[Symbol.asyncDispose]();
  for (const [what, jwt] of Object.entries(tokens)) {
    const { status } = await login(core, jwt);
    assert.ok(status === 400 || status === 502, `${what}: ${status}`);
  }
});

test("CVE-2020-16251: what an account says of a machine in its own token counts for nothing", async () => {
  const core = await configured();
  const groupsOf = (project: string) =>
    google.things.set(`cloudresourcemanager.googleapis.com/v1/projects/${project}:getAncestry`, {
      ancestor: [{ resourceId: { type: "project", id: project } }],
    });
  for (const project of ["web", "bank"]) groupsOf(project);
  const role = {
    type: "iam",
    bound_service_accounts: "*",
    add_group_aliases: true,
    allow_gce_inference: true,
  };
  await core.post("auth/gcp/role/web", role);
  const group = await core.post("identity/group", { name: "bankers", type: "external", policies: "bankers" });
  const alias = {
    name: "project-bank",
    mount_accessor: core.thread.mounts.at("root", "auth/gcp/")?.accessor,
  };
  await core.post("identity/group-alias", { ...alias, canonical_id: group.data.id });
  const forged = { google: { compute_engine: { ...MACHINE, project_id: "bank" } } };
  const { auth, errors } = await login(core, await google.signedByRobot(forged));
  assert.equal(auth?.metadata.project_id, "web", errors.join());
  assert.deepEqual(auth.policies, ["default"]);
  assert.match((await login(core, await google.signedByRobot(forged, 1800))).errors.join(), /expire within/);
});

test("a machine logs in while it exists, by its place, labels and groups", async () => {
  const core = await configured();
  const place = "compute.googleapis.com/compute/v1/projects/web";
  const selfLink = `https://www.googleapis.com/compute/v1/projects/web/zones/${MACHINE.zone}/instances/vm1`;
  const instance = {
    id: MACHINE.instance_id,
    status: "RUNNING",
    labels: { tier: "web" },
    selfLink,
  };
  google.things.set(`${place}/zones/${MACHINE.zone}/instances/vm1`, instance);
  const group = `${place}/regions/europe-west1/instanceGroups/front/listInstances`;
  google.things.set(group, { items: [{ instance: selfLink }] });
  const ancestor = [
    { resourceId: { type: "project", id: "web" } },
    { resourceId: { type: "folder", id: "7" } },
  ];
  google.things.set("cloudresourcemanager.googleapis.com/v1/projects/web:getAncestry", { ancestor });
  const bounds = { bound_regions: "europe-west1", bound_labels: "tier:web", bound_instance_groups: "front" };
  await core.post("auth/gcp/role/web", { type: "gce", ...bounds, add_group_aliases: true });
  const jwt = await google.signedForMachine();
  const { auth, errors } = await login(core, jwt);
  assert.equal(auth?.metadata.instance_id, "77", errors.join());
  for (const wrong of [
    { bound_labels: "tier:db" },
    { bound_regions: "us-east1" },
    { bound_instance_groups: "back" },
    { bound_zones: "europe-west1-c" },
    { bound_projects: "other" },
  ]) {
    await core.post("auth/gcp/role/web", wrong);
    assert.equal((await login(core, jwt)).status, 400, JSON.stringify(wrong));
    await core.post("auth/gcp/role/web", { ...bounds, bound_zones: "", bound_projects: "" });
    assert.equal((await login(core, jwt)).status, 200);
  }
  google.things.set(`${place}/zones/${MACHINE.zone}/instances/vm1`, { ...instance, id: "78" });
  assert.match((await login(core, jwt)).errors[0] ?? "", /no longer exists/);
});

const INSTANCE = `compute.googleapis.com/compute/v1/projects/web/zones/${MACHINE.zone}/instances/vm1`;

test("a stopped instance neither logs in nor renews its token", async () => {
  const core = await configured();
  await core.post("auth/gcp/role/web", { type: "gce", bound_projects: "web" });
  const jwt = await google.signedForMachine();
  google.things.set(INSTANCE, { id: MACHINE.instance_id, status: "RUNNING" });
  const token = (await login(core, jwt)).auth?.client_token ?? assert.fail();
  for (const [status, expected] of Object.entries({
    PROVISIONING: 200,
    STAGING: 200,
    STOPPING: 400,
    SUSPENDED: 400,
    TERMINATED: 400,
    RUNNING: 200,
  })) {
    google.things.set(INSTANCE, { id: MACHINE.instance_id, status });
    const renewal = await core.request({ method: "POST", path: "auth/token/renew-self", token });
    assert.deepEqual([(await login(core, jwt)).status, renewal.status], [expected, expected], status);
  }
});

test("an instance logs in although its token has another creation time", async () => {
  const core = await configured();
  await core.post("auth/gcp/role/web", { type: "gce", bound_projects: "web" });
  const creationTimestamp = new Date((MACHINE.instance_creation_timestamp - 1) * 1000).toISOString();
  google.things.set(INSTANCE, { id: MACHINE.instance_id, status: "RUNNING", creationTimestamp });
  assert.equal((await login(core, await google.signedForMachine())).status, 200);
});

test("the region of a machine is known by its zone, whatever that is called", async () => {
  const core = await configured();
  const machine = { ...MACHINE, zone: "us-south1-ai1b" };
  google.things.set("compute.googleapis.com/compute/v1/projects/web/zones/us-south1-ai1b/instances/vm1", {
    id: machine.instance_id,
    status: "RUNNING",
  });
  await core.post("auth/gcp/role/web", { type: "gce", bound_regions: "us-south1" });
  const jwt = await google.signedForMachine({ google: { compute_engine: machine } });
  const { status, errors } = await login(core, jwt);
  assert.equal(status, 200, errors.join());
});

const ROLE = { type: "iam", bound_service_accounts: ACCOUNT.email };

test("without credentials, accounts are looked up as the server itself", async () => {
  const googleToken = async () => ({ value: "token-of-coffer", endsAtMs: undefined });
  const core = await configured({ ownIdentity: { googleToken } });
  await core.post("auth/gcp/config", { credentials: "" });
  await core.post("auth/gcp/role/web", ROLE);
  const { status, errors } = await login(core, await google.signedByRobot());
  assert.equal(status, 200, errors.join());
});

test("other addresses of Google's services, as private networks have them, are used", async () => {
  const core = await configured({ egress: () => connectOnlyTo([google.address]) });
  const services = { api: "www", iam: "iam", crm: "cloudresourcemanager" };
  const endpoints = Object.entries(services).map(([name, host]) => [
    name,
    `${google.address}/${host}.googleapis.com`,
  ]);
  const custom_endpoint = Object.fromEntries(endpoints);
  assert.match(
    String((await core.post("auth/gcp/config", { custom_endpoint })).errors),
    /credentials is required/,
  );
  assert.equal(
    (await core.post("auth/gcp/config", { custom_endpoint, credentials: google.keyFile })).status,
    204,
  );
  assert.deepEqual((await core.get("auth/gcp/config")).data.custom_endpoint, custom_endpoint);
  await core.post("auth/gcp/role/web", ROLE);
  const { status, errors } = await login(core, await google.signedByRobot());
  assert.equal(status, 200, errors.join());
  const unknown = await core.post("auth/gcp/config", { custom_endpoint: { dns: "dns.example.org" } });
  assert.match(unknown.errors.join(), /invalid custom endpoint type. Available types are: 'api'/);
});

test("a server without an identity says what is missing", async () => {
  const googleToken = () => Promise.reject(new CredentialError("there is no machine"));
  const core = await configured({ ownIdentity: { googleToken } });
  await core.post("auth/gcp/config", { credentials: "" });
  await core.post("auth/gcp/role/web", ROLE);
  const { status, errors } = await login(core, await google.signedByRobot());
  assert.equal(status, 400);
  assert.match(
    errors.join(),
    /^config has no credentials, and the server has no cloud identity: there is no machine$/,
  );
});

test("accounts are looked up as one that trusts identity tokens", async () => {
  const audience = "//iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/a/providers/b";
  const core = await configured({
    identityToken: async (wanted) => ({ token: `for ${wanted.audience}`, ttlSeconds: wanted.ttlSeconds }),
  });
  const identity = { identity_token_audience: `https:${audience}`, identity_token_ttl: "30m" };
  const without = await core.post("auth/gcp/config", identity);
  assert.match(without.errors.join(), /missing required 'service_account_email'/);
  await core.post("auth/gcp/config", { ...identity, service_account_email: OWN });
  const { data } = await core.get("auth/gcp/config");
  assert.deepEqual(
    [data.service_account_email, data.identity_token_ttl, data.client_email],
    [OWN, 1800, undefined],
  );
  await core.post("auth/gcp/role/web", ROLE);
  assert.equal((await login(core, await google.signedByRobot())).status, 400, "it is not trusted yet");
  google.foreignTokens.set(audience, `for https:${audience}`);
  const { status, errors } = await login(core, await google.signedByRobot());
  assert.equal(status, 200, errors.join());
});

test("credentials that would have this server read files or call addresses are refused", async () => {
  const core = await configured();
  const credentials = JSON.stringify({
    type: "external_account",
    credential_source: { file: "/etc/passwd" },
  });
  const { status, errors } = await core.post("auth/gcp/config", { credentials });
  assert.equal(status, 400);
  assert.match(errors[0] ?? "", /expected the key file of a service account/);
});

test("the account's key is replaced by one that nobody has seen", async () => {
  await using iam = await FakeIam.start();
  const core = await aCore({
    engines: [gcpLoginEngine],
    mounts: [{ path: "auth/gcp/", type: "gcp" }],
    egress: () => standIn(IAM_ORIGINS, iam.address),
  });
  core.node.turns.onTurn(() => setTimeout(1));
  core.clock.advanceMs(Date.now() - core.clock.wallMs());
  assert.match((await core.post("auth/gcp/config/rotate-root")).errors[0] ?? "", /no credentials yet/);
  await core.post("auth/gcp/config", { credentials: iam.newKey(COFFER).file });
  const before = (await core.get("auth/gcp/config")).data.private_key_id;
  const { status, data, errors } = await core.post("auth/gcp/config/rotate-root");
  assert.equal(status, 200, errors.join());
  assert.notEqual(data.private_key_id, before);
  assert.ok(iam.keys.has(data.private_key_id));
  assert.equal((await core.get("auth/gcp/config")).data.private_key_id, data.private_key_id);
});

test("a token is not renewed after its role's policies change", async () => {
  const core = await configured();
  await core.post("auth/gcp/role/web", { type: "iam", bound_service_accounts: "*", token_policies: "admin" });
  const { auth } = await login(core, await google.signedByRobot());
  await core.post("auth/gcp/role/web", { token_policies: "readers" });
  const { errors } = await core.post("auth/token/renew-self", {}, auth.client_token);
  assert.match(errors.join(), /policies have changed/);
});
