// The accounts contract for Azure and Google Cloud: a revocation ends the access first and cleans up
// afterward, it succeeds only if the account can no longer log in, and waits match the vendor.
import assert from "node:assert/strict";
import { test } from "node:test";
import { azureEngine } from "#engines/azure/azure-engine.ts";
import { gcpEngine } from "#engines/gcp/gcp-engine.ts";
import type { AccountsWorld } from "#test/accounts/accounts-world.ts";
import { cloudWorld } from "#test/accounts/cloud-world.ts";
import type { Question } from "#test/accounts/over-http.ts";
import { AZURE_CONFIG, AzureModel, EXISTING, readerOf } from "#test/clouds/models/azure-model.ts";
import { GoogleModel, ROBOT, rolesetOf, viewerOf } from "#test/clouds/models/google-model.ts";

const MINUTE_MS = 60_000;
/** Google documents a minute or more, and Vault waits for 80 s. */
const LAG_MS = 75_000;

function azure() {
  const setup = {
    config: AZURE_CONFIG,
    "roles/main": readerOf("web", "shop"),
    "roles/app": { application_object_id: EXISTING },
  };
  return cloudWorld({ engine: azureEngine, setup }, (clock) => new AzureModel(clock));
}

function google() {
  const account = { service_account_email: ROBOT, secret_type: "service_account_key" };
  const setup = {
    config: {},
    "roleset/main": rolesetOf("web", "shop"),
    "static-account/main": account,
    "static-account/tokens": {
      service_account_email: ROBOT,
      token_scopes: "all",
      bindings: viewerOf("logs"),
    },
  };
  return cloudWorld({ engine: gcpEngine, setup }, (clock) => new GoogleModel(clock));
}

const issue = async (world: AccountsWorld, path: string) =>
  (await world.must(world.core.get(`m/${path}`))).body;
const revoke = (world: AccountsWorld, { lease_id }: { lease_id: string }) =>
  world.during(world.core.post("sys/leases/revoke", { lease_id, sync: true }));
const times = <T>(count: number, make: (at: number) => Promise<T>) =>
  Promise.all(Array.from({ length: count }, (_, at) => make(at)));
const isDeletion = ({ method }: Question) => method === "DELETE";
const isManager = ({ host }: Question) => /^(management|cloudresourcemanager)\./.test(host);
const isPolicyWrite = (project: string) => (question: Question) =>
  question.path.endsWith(`${project}:setIamPolicy`);

test("azure: a delete lock keeps only its own role assignment, until the lock is removed", async () => {
  await using made = await azure();
  const { world, cloud } = made;
  cloud.lockedGroup = "web";
  const lease = await issue(world, "creds/main");
  const { errors } = await revoke(world, lease);
  assert.ok(!cloud.logsIn(lease.data), "the password still logs in");
  assert.match(errors.join(), /application was deleted, but its cleanup failed.*ScopeLocked/);
  await world.pass(30 * MINUTE_MS);
  assert.deepEqual([cloud.assignments.size, world.leases().length], [1, 1]);
  cloud.lockedGroup = undefined;
  assert.equal((await revoke(world, lease)).status, 204);
  assert.deepEqual([cloud.assignments.size, world.leases()], [0, []]);
});

test("azure: an outage of Resource Manager keeps no service principal alive", async () => {
  await using made = await azure();
  const { world, cloud } = made;
  const leases = await times(20, () => issue(world, "creds/main"));
  made.silence(isManager);
  await world.during(world.core.post("sys/leases/revoke-prefix/m/creds", { sync: false }));
  await world.pass(MINUTE_MS);
  assert.equal(leases.filter(({ data }) => cloud.logsIn(data)).length, 0);
  made.silence(() => false);
  await world.pass(30 * MINUTE_MS, () => world.leases().length === 0);
  assert.equal(cloud.assignments.size, 0);
});

test("azure: a renamed application is deleted, and one that has taken its name is not", async () => {
  await using made = await azure();
  const { world, cloud } = made;
  const lease = await issue(world, "creds/main");
  const own = [...cloud.applications.values()].at(-1) ?? assert.fail();
  const other = cloud.add(own.displayName);
  own.displayName = "renamed";
  assert.equal((await revoke(world, lease)).status, 204);
  assert.deepEqual([...cloud.applications.keys()], [EXISTING, other.id]);
});

for (const path of ["creds/main", "creds/app"])
  test(`azure: a denied revocation of ${path} fails`, async () => {
    await using made = await azure();
    const { world, cloud } = made;
    const lease = await issue(world, path);
    cloud.denies = (question) => !isManager(question) && question.method !== "GET";
    assert.equal((await revoke(world, lease)).status, 502);
    assert.equal(world.leases().length, 1);
  });

test("azure: concurrent clients of one application all get a password, and lose it", async () => {
  await using made = await azure();
  const { world, cloud } = made;
  cloud.writeMs = 300;
  const leases = await world.during(times(40, () => world.core.get("m/creds/app")));
  assert.deepEqual(
    leases.flatMap(({ errors }) => errors),
    [],
  );
  const revoked = await world.during(
    Promise.all(
      leases.map(({ body: { lease_id } }) => world.core.post("sys/leases/revoke", { lease_id, sync: true })),
    ),
  );
  assert.deepEqual(
    revoked.flatMap(({ errors }) => errors),
    [],
  );
  assert.deepEqual(cloud.applications.get(EXISTING)?.passwordCredentials, []);
});

test("azure: a password waits for another program's write of the application", async () => {
  await using made = await azure();
  const { world, cloud } = made;
  cloud.writeMs = 300;
  const path = `/v1.0/applications/${EXISTING}/addPassword`;
  const given = new URLSearchParams();
  void cloud.respond({
    method: "POST",
    host: "graph.microsoft.com",
    path,
    authorization: "",
    given,
    sent: {},
  });
  assert.ok(cloud.logsIn((await issue(world, "creds/app")).data));
});

test("azure: a new application may need over a minute to replicate", async () => {
  await using made = await azure();
  const { world, cloud } = made;
  cloud.lagMs = LAG_MS;
  for (const { data } of await world.during(times(6, () => world.core.get("m/creds/main"))))
    assert.ok(data && cloud.logsIn(data));
});

test("azure: a scope that does not exist is reported before a client's timeout", async () => {
  await using made = await azure();
  const { world, cloud } = made;
  await world.must(world.core.post("m/roles/typo", readerOf("missing")));
  const startMs = world.core.clock.monotonicMs();
  assert.match((await world.during(world.core.get("m/creds/typo"))).errors.join(), /ResourceGroupNotFound/);
  assert.ok(world.core.clock.monotonicMs() - startMs < MINUTE_MS);
  assert.equal(cloud.applications.size, 1);
});

for (const [name, change] of Object.entries({
  deleted: ({ core }: AccountsWorld) => core.delete("m/roleset/main"),
  rotated: ({ core }: AccountsWorld) => core.post("m/roleset/main/rotate"),
}))
  test(`gcp: the account of a ${name} roleset ends, although a policy cannot be changed`, async () => {
    await using made = await google();
    const { world, cloud } = made;
    const { data } = await issue(world, "roleset/main/key");
    const [old = ""] = cloud.made;
    cloud.denies = (question) =>
      isPolicyWrite("web")(question) && !JSON.stringify(question.sent).includes(old);
    await world.must(change(world));
    await world.pass(MINUTE_MS);
    assert.ok(!cloud.logsIn(data), "the key still logs in");
    assert.deepEqual(
      cloud.membersOf("shop"),
      cloud.made.map((email) => `serviceAccount:${email}`),
    );
  });

test("gcp: an outage of policies keeps neither a deleted roleset's account nor other keys", async () => {
  await using made = await google();
  const { world, cloud } = made;
  const lease = await issue(world, "static-account/main/key");
  made.silence(isManager);
  await world.during(world.core.delete("m/roleset/main"));
  assert.deepEqual(cloud.made, []);
  await world.pass(10 * MINUTE_MS);
  assert.equal((await revoke(world, lease)).status, 204);
  made.silence(() => false);
  await world.pass(30 * MINUTE_MS);
  assert.deepEqual([cloud.membersOf("web"), cloud.membersOf("shop")], [[], []]);
});

test("gcp: the key of a deleted static account ends, although its roles cannot be removed", async () => {
  await using made = await google();
  const { world, cloud } = made;
  cloud.denies = isPolicyWrite("logs");
  const { errors } = await world.during(world.core.delete("m/static-account/tokens"));
  assert.equal(cloud.accounts.get(ROBOT)?.keys.size, 0);
  assert.match(errors.join(), /removing roles/);
});

test("gcp: a replaced account that cannot be deleted does not keep its successor", async () => {
  await using made = await google();
  const { world, cloud } = made;
  const [old = ""] = cloud.made;
  cloud.denies = (question) => isDeletion(question) && question.path.includes(old);
  await world.must(world.core.post("m/roleset/main/rotate"));
  await world.pass(5 * MINUTE_MS);
  assert.notEqual((await world.during(world.core.delete("m/roleset/main"))).status, 204);
  assert.deepEqual(cloud.made, [old]);
});

for (const [owner, change] of Object.entries({
  "roleset/main": ({ core }: AccountsWorld) => core.post("m/roleset/main/rotate"),
  "static-account/main": ({ core }: AccountsWorld) => core.delete("m/static-account/main"),
}))
  test(`gcp: a denied revocation fails after ${owner} has left its account`, async () => {
    await using made = await google();
    const { world, cloud } = made;
    const lease = await issue(world, `${owner}/key`);
    cloud.denies = isDeletion;
    await world.must(change(world));
    await world.pass(5 * MINUTE_MS);
    assert.deepEqual([(await revoke(world, lease)).status, cloud.logsIn(lease.data)], [502, true]);
  });

test("gcp: a new account may need over a minute to replicate, and gets one key", async () => {
  await using made = await google();
  const { world, cloud } = made;
  await world.pass(2 * MINUTE_MS);
  cloud.lagMs = LAG_MS;
  await world.must(
    world.core.post("m/roleset/new", { project: "web", bindings: viewerOf("new"), token_scopes: "all" }),
  );
  await world.pass(5 * MINUTE_MS);
  assert.equal(cloud.accounts.get(cloud.made.at(-1) ?? "")?.keys.size, 1);
});

test("gcp: a key waits for a new account that has its roles already", async () => {
  await using made = await google();
  const { world, cloud } = made;
  cloud.lagMs = LAG_MS;
  assert.ok(cloud.logsIn((await issue(world, "roleset/main/key")).data));
});

test("gcp: a rejected roleset leaves no account that had not replicated", async () => {
  await using made = await google();
  const { world, cloud } = made;
  cloud.lagMs = LAG_MS;
  cloud.denies = isPolicyWrite("new");
  assert.equal((await world.during(world.core.post("m/roleset/new", rolesetOf("new")))).status, 400);
  assert.equal(cloud.made.length, 1);
});

test("gcp: an account that outlasts the wait for its replication is completed", async () => {
  await using made = await google();
  const { world, cloud } = made;
  cloud.lagMs = 3 * MINUTE_MS;
  assert.equal((await world.during(world.core.post("m/roleset/new", rolesetOf("new")))).status, 409);
  await world.pass(10 * MINUTE_MS);
  assert.deepEqual([(await issue(world, "roleset/new")).data.service_account_email], cloud.made.slice(1));
});

test("gcp: an account that is deleted before it has replicated does not stay", async () => {
  await using made = await google();
  const { world, cloud } = made;
  cloud.lagMs = LAG_MS;
  await world.during(world.core.delete("m/roleset/main"));
  await world.pass(10 * MINUTE_MS);
  assert.deepEqual(cloud.made, []);
});

test("gcp: concurrent rolesets all get their roles in one policy", async () => {
  await using made = await google();
  const { world, cloud } = made;
  cloud.writeMs = 100;
  const written = await world.during(
    times(30, (at) => world.core.post(`m/roleset/r${at}`, rolesetOf("new"))),
  );
  assert.deepEqual([written.flatMap(({ errors }) => errors), cloud.membersOf("new").length], [[], 30]);
});
