// Role sets, static and impersonated accounts, with a fake that verifies signatures and rejects policies that are out of date.
import assert from "node:assert/strict";
import { test } from "node:test";
import { KNOWN_AFTER_MS } from "#sdk/logical/effects/leased-secret.ts";
import { EgressError, type EgressExchangeRequest } from "#sdk/logical/egress.ts";
import { asTimePasses, whileTimePasses } from "#test/core-harness/as-time-passes.ts";
import { restoredEngineCore } from "#test/core-harness/engine-core.ts";
import { standIn } from "#test/core-harness/stand-in.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { stopped } from "#test/databases/postgresql-core.ts";
import { COFFER, ORIGINS, ROBOT } from "#test/gcp/fake-iam.ts";
import { configured, iam, PLACE, PUBLISHER, SCOPE, slowly, TOPIC } from "#test/gcp/gcp-core.ts";

test("a role set has an account with its roles, gives tokens of it, and leaves nothing", async () => {
  const core = await configured();
  core.startLeaderTasks();
  const { status, errors } = await slowly(core, "gcp/roleset/web", {
    project: "web",
    bindings: PUBLISHER,
    token_scopes: SCOPE,
  });
  assert.equal(status, 204, errors.join());
  const first = (await core.get("gcp/roleset/web")).body.data;
  assert.deepEqual(first.bindings, { [TOPIC]: ["roles/pubsub.publisher"] });
  assert.deepEqual(iam.rolesOf(first.service_account_email), { [PLACE]: ["roles/pubsub.publisher"] });
  const { data } = (await core.get("gcp/roleset/web/token")).body;
  assert.equal(data.token, `token of ${first.service_account_email}`);
  assert.ok(data.token_ttl > 3500 && data.expires_at_seconds > 0);

  const viewer = PUBLISHER.replace("publisher", "viewer");
  assert.equal((await slowly(core, "gcp/roleset/web", { bindings: viewer })).status, 204);
  const second = (await core.get("gcp/roleset/web")).body.data;
  assert.notEqual(second.service_account_email, first.service_account_email);
  // The account is deleted before its roles are removed.
  await asTimePasses(core, 1, () => Object.keys(iam.rolesOf(first.service_account_email)).length === 0);
  assert.equal(iam.accounts.has(first.service_account_email), false);

  // While the old account ends, another change is rejected with 503, which clients send again.
  await asTimePasses(core, 0, async () => (await core.delete("gcp/roleset/web")).status === 204);
  assert.deepEqual([...iam.accounts], [COFFER, ROBOT]);
  assert.equal((await core.get("gcp/roleset/web")).status, 404);
  await stopped(core);
});

async function restoredFrom(core: TestCore, store: TestCore["store"]): Promise<TestCore> {
  const restored = await restoredEngineCore(core, store);
  restored.startLeaderTasks();
  return restored;
}

test("a restore grants the roles of a roleset that was deleted since", async () => {
  const original = await configured();
  original.startLeaderTasks();
  await slowly(original, "gcp/roleset/web", { project: "web", bindings: PUBLISHER, token_scopes: SCOPE });
  const { service_account_email: email } = (await original.get("gcp/roleset/web")).body.data;
  const store = original.store.restored();
  await original.delete("gcp/roleset/web");
  const core = await restoredFrom(original, store);
  await asTimePasses(core, 1, () => Object.keys(iam.rolesOf(email)).length > 0);
  assert.deepEqual(iam.rolesOf(email), { [PLACE]: ["roles/pubsub.publisher"] });
  await asTimePasses(core, 20, async () => (await core.delete("gcp/roleset/web")).status === 204);
  await stopped(core);
});

test("after a restore, a static account can be deleted although its service account is gone", async (t) => {
  const original = await configured();
  original.startLeaderTasks();
  const path = "gcp/static-account/robot";
  await slowly(original, path, { service_account_email: ROBOT, token_scopes: SCOPE });
  original.clock.advanceMs(KNOWN_AFTER_MS);
  const store = original.store.restored();
  await original.delete(path);
  iam.accounts.delete(ROBOT);
  t.after(() => iam.accounts.add(ROBOT));
  const core = await restoredFrom(original, store);
  await core.node.turns.during(core.clock.pause(1500));
  await asTimePasses(core, 1, async () => (await core.delete(path)).status === 204);
  await stopped(core);
});

test("empty bindings remove the roles of a static account", async () => {
  const core = await configured();
  core.startLeaderTasks();
  const account = { service_account_email: ROBOT, secret_type: "service_account_key", bindings: PUBLISHER };
  await core.post("gcp/static-account/robot", account);
  await core.post("gcp/static-account/robot", { bindings: "" });
  assert.equal((await core.get("gcp/static-account/robot")).body.data.bindings, undefined);
  await asTimePasses(core, 1, () => Object.keys(iam.rolesOf(ROBOT)).length === 0);
  await stopped(core);
});

test("a key of an account that exists lives as long as its lease", async () => {
  const core = await configured();
  core.startLeaderTasks();
  const account = { service_account_email: ROBOT, secret_type: "service_account_key", bindings: PUBLISHER };
  assert.equal((await core.post("gcp/static-account/robot", account)).status, 204);
  const { body } = await core.post("gcp/static-account/robot/key", { ttl: "30m" });
  const file = JSON.parse(Buffer.from(body.data.private_key_data, "base64").toString());
  assert.deepEqual(
    [file.client_email, body.lease_duration, iam.keys.has(file.private_key_id)],
    [ROBOT, 1800, true],
  );
  await core.post("gcp/config", { max_ttl: "10m" });
  const brief = (await core.post("gcp/static-account/robot/key", { ttl: "30m" })).body;
  assert.ok(brief.lease_duration <= 600, String(brief.lease_duration));
  assert.equal((await core.post("sys/leases/revoke", { lease_id: brief.lease_id })).status, 204);
  assert.equal((await core.post("sys/leases/revoke", { lease_id: body.lease_id })).status, 204);
  assert.equal(iam.keys.has(file.private_key_id), false);
  assert.equal((await core.delete("gcp/static-account/robot")).status, 204);
  assert.deepEqual([iam.rolesOf(ROBOT), iam.accounts.has(ROBOT)], [{}, true]);
  await stopped(core);
});

test("the lease of a key has the TTL of the engine's configuration (CVE-2020-12757)", async () => {
  const core = await configured();
  await core.post("gcp/config", { ttl: "7m" });
  await core.post("gcp/static-account/robot", {
    service_account_email: ROBOT,
    secret_type: "service_account_key",
  });
  const { body } = await core.get("gcp/static-account/robot/key");
  assert.equal(body.lease_duration, 420);
  await core.post("sys/leases/revoke", { lease_id: body.lease_id, sync: true });
});

test("a key revoked before Google Cloud has propagated it is deleted afterward", async () => {
  const core = await configured();
  core.startLeaderTasks();
  const account = { service_account_email: ROBOT, secret_type: "service_account_key" };
  assert.equal((await core.post("gcp/static-account/robot", account)).status, 204);
  const { body } = await core.post("gcp/static-account/robot/key");
  const { private_key_id: id } = JSON.parse(Buffer.from(body.data.private_key_data, "base64").toString());
  iam.isLate = true;
  await whileTimePasses(core, () => core.post("sys/leases/revoke", { lease_id: body.lease_id }));
  assert.ok(iam.keys.has(id));
  iam.isLate = false;
  await asTimePasses(core, 10, () => !iam.keys.has(id));
  await core.delete("gcp/static-account/robot");
  await stopped(core);
});

test("a role set whose account was deleted manually can be deleted too", async () => {
  const core = await configured();
  const roleset = { project: "web", bindings: PUBLISHER, secret_type: "service_account_key" };
  assert.equal((await slowly(core, "gcp/roleset/web", roleset)).status, 204);
  core.clock.advanceMs(KNOWN_AFTER_MS);
  iam.accounts.delete((await core.get("gcp/roleset/web")).body.data.service_account_email);
  const { status, errors } = await core.delete("gcp/roleset/web");
  assert.equal(status, 204, errors.join());
});

test("a role set whose creation an outage interrupted is completed afterward", async () => {
  const way = standIn(ORIGINS, iam.address);
  let isAway = false;
  const exchange = async (request: EgressExchangeRequest) => {
    if (isAway) throw new EgressError("unreachable", "Google Cloud cannot be reached");
    const response = await way.exchange(request);
    isAway = response.status === 200 && request.method === "POST" && request.url.endsWith("/serviceAccounts");
    return response;
  };
  const core = await configured({ egress: () => ({ ...way, exchange }) });
  core.startLeaderTasks();
  const known = iam.accounts.size;
  const roleset = { project: "web", bindings: PUBLISHER, secret_type: "service_account_key" };
  assert.equal((await slowly(core, "gcp/roleset/web", roleset)).status, 409);
  isAway = false;
  await asTimePasses(core, 10, async () => {
    const { data } = (await core.get("gcp/roleset/web")).body;
    return Object.keys(iam.rolesOf(data?.service_account_email)).length > 0;
  });
  assert.equal(iam.accounts.size, known + 1);
  // A minute later no call of the broken attempt can arrive any more.
  await asTimePasses(core, 10, async () => (await core.delete("gcp/roleset/web")).status === 204);
  await stopped(core);
});

test("a scope that there is none of is rejected at once", async () => {
  const core = await configured();
  const account = { service_account_email: ROBOT, token_scopes: "nonsense" };
  assert.equal((await core.post("gcp/static-account/robot", account)).status, 204);
  const { errors } = await core.get("gcp/static-account/robot/token");
  assert.match(errors.join(), /invalid_scope/);
  assert.equal(iam.rejectedStatements, 1);
  await core.delete("gcp/static-account/robot");
});

test("policies of others stay as they are, with their conditions (CVE-2023-5077)", async () => {
  const core = await configured();
  const others = { role: "roles/pubsub.publisher", members: ["user:ann"] };
  const limited = {
    role: "roles/pubsub.publisher",
    members: ["user:bob"],
    condition: { expression: "false" },
  };
  iam.policies.set(PLACE, { etag: "5", bindings: [limited, others] });
  const account = { service_account_email: ROBOT, token_scopes: SCOPE, bindings: PUBLISHER };
  await core.post("gcp/static-account/robot", account);
  const joined = { ...others, members: ["user:ann", `serviceAccount:${ROBOT}`] };
  assert.deepEqual(iam.policies.get(PLACE)?.bindings, [limited, joined]);
  await core.delete("gcp/static-account/robot");
  assert.deepEqual(iam.policies.get(PLACE)?.bindings, [limited, others]);
});

test("an account is taken on without a key", async () => {
  const core = await configured();
  const known = iam.keys.size;
  iam.nowMs = () => core.clock.wallMs();
  await core.post("gcp/impersonated-account/robot", {
    service_account_email: ROBOT,
    token_scopes: SCOPE,
    ttl: "10m",
  });
  const { data } = (await core.get("gcp/impersonated-account/robot/token")).body;
  assert.equal(data.token, `token of ${ROBOT}`);
  assert.ok(data.token_ttl > 590 && data.token_ttl <= 600);
  assert.equal(iam.keys.size, known);
});

test("without credentials, the engine works as the server itself", async () => {
  const googleToken = async () => ({ value: `token of ${COFFER}`, endsAtMs: undefined });
  const core = await configured({ ownIdentity: { googleToken } });
  assert.equal((await core.post("gcp/config", { credentials: "" })).status, 204);
  const robot = { service_account_email: ROBOT, token_scopes: SCOPE };
  const { status, errors } = await core.post("gcp/impersonated-account/robot", robot);
  assert.equal(status, 204, errors.join());
  assert.equal((await core.get("gcp/impersonated-account/robot/token")).body.data.token, `token of ${ROBOT}`);
  assert.match((await core.post("gcp/config/rotate-root")).errors.join(), /no credentials yet/);
});

test("identity tokens take the place of the key, and a key that of identity tokens", async () => {
  const core = await configured();
  const identity = { identity_token_audience: "//iam.googleapis.com/a", service_account_email: COFFER };
  assert.equal((await core.post("gcp/config", identity)).status, 204);
  const { data } = (await core.get("gcp/config")).body;
  assert.deepEqual([data.service_account_email, data.identity_token_ttl], [COFFER, 3600]);
  const credentials = iam.newKey(COFFER).file;
  const both = await core.post("gcp/config", { credentials });
  assert.match(both.errors.join(), /only one of 'credentials' or 'identity_token_audience' can be set/);
  assert.equal((await core.post("gcp/config", { credentials, identity_token_audience: "" })).status, 204);
});

test("invalid input is rejected with the reason", async () => {
  const core = await configured();
  const rejections: [path: string, sent: Record<string, unknown>, reason: RegExp][] = [
    ["roleset/a", { project: "web", token_scopes: SCOPE }, /bindings are required/],
    ["roleset/a", { project: "web", bindings: PUBLISHER }, /token_scopes must be provided/],
    [
      "roleset/a",
      { project: "web", bindings: PUBLISHER, secret_type: "service_account_key", token_scopes: SCOPE },
      /token_scopes cannot restrict a key/,
    ],
    ["roleset/a", { bindings: PUBLISHER, token_scopes: SCOPE }, /project argument is required/],
    [
      "roleset/a",
      { project: "web", token_scopes: SCOPE, bindings: 'resource "x" {}' },
      /full name of a resource/,
    ],
    [
      "roleset/a",
      { project: "web", token_scopes: SCOPE, bindings: PUBLISHER.replace("roles/", "") },
      /invalid role/,
    ],
    [
      "static-account/a",
      { service_account_email: "nobody@web", token_scopes: SCOPE },
      /finding the service account/,
    ],
    ["config", { credentials: '{"type":"authorized_user"}' }, /expected the key file/],
  ];
  for (const [path, sent, reason] of rejections) {
    const { status, errors } = await core.post(`gcp/${path}`, sent);
    assert.ok(status >= 400, path);
    assert.match(errors.join(), reason);
  }
  assert.equal((await core.get("gcp/roleset/a")).status, 404);
});

test("the engine's key is rotated and the original deleted, although the account may not look itself up", async () => {
  const core = await configured();
  core.startLeaderTasks();
  const [given] = [...iam.keys].filter(([, { account }]) => account === COFFER).at(-1) ?? [];
  iam.isHidden = true;
  const { data } = (await core.post("gcp/config/rotate-root", {})).body;
  iam.isHidden = false;
  assert.ok(iam.keys.has(data.private_key_id) && data.private_key_id !== given);
  await asTimePasses(core, 10, () => !iam.keys.has(given ?? ""));
  await stopped(core);
});
