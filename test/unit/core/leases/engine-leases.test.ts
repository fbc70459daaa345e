// Leases of secrets that lie in the store, through the API.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { accountsCore } from "#test/effects/accounts-core.ts";

const withLeases = async (): Promise<TestCore> => (await accountsCore()).core;
const notesOf = (core: TestCore) => core.store.allKeys("logical/").filter((key) => key.includes("/note/"));
const indexesOf = (core: TestCore) =>
  ["lease/", "lease-index/", "expiry/"].flatMap((area) =>
    core.store.allKeys(area).filter((key) => key.includes("app/")),
  );

test("a secret's lease can be looked up, listed and renewed up to the maximum, and revokes the secret", async () => {
  const core = await withLeases();
  await core.post("app/roles/r", { ttl: 100, max_ttl: 300 });
  const { body } = await core.get("app/notes/r");
  assert.match(body.lease_id, /^app\/notes\/r\/[0-9A-Za-z]{24}$/);
  assert.deepEqual([body.lease_duration, body.renewable], [100, true]);
  const { lease_id } = body;
  const found = await core.post("sys/leases/lookup", { lease_id });
  assert.deepEqual([found.data.id, found.data.ttl, found.data.last_renewal], [lease_id, 100, null]);
  assert.deepEqual((await core.list("sys/leases/lookup/app/notes")).data.keys, ["r/"]);
  const renewed = await core.post("sys/leases/renew", { lease_id, increment: "1000s" });
  assert.deepEqual([renewed.body.lease_id, renewed.body.lease_duration], [lease_id, 300]);
  assert.match(renewed.warnings[0] ?? "", /exceeded the effective max_ttl/);
  core.clock.advanceSeconds(299);
  assert.deepEqual((await core.post("sys/leases/renew", { lease_id, increment: 50 })).body.lease_duration, 1);
  assert.equal((await core.post("sys/leases/revoke", { lease_id })).status, 204);
  assert.deepEqual([notesOf(core), indexesOf(core)], [[], []]);
  assert.deepEqual((await core.post("sys/leases/renew", { lease_id })).errors, ["lease not found"]);
});

test("secrets end by time, and with the token that asked for them, or its parent", async () => {
  const core = await withLeases();
  const parent = (await core.post("auth/token/create", { policies: ["default"] })).auth.client_token;
  const child = (await core.post("auth/token/create", { ttl: "1h" }, parent)).auth.client_token;
  const batch = await core.post("auth/token/create", { type: "batch", ttl: "200s" }, parent);
  const asked = [parent, child, batch.auth.client_token, core.rootToken];
  const ttls = [];
  for (const token of asked) ttls.push((await core.get("app/notes/any", token)).body.lease_duration);
  assert.deepEqual(ttls, [600, 600, 200, 600]);
  assert.equal(notesOf(core).length, 4);
  core.startLeaderTasks();
  await core.post("auth/token/revoke", { token: parent });
  await core.until(() => notesOf(core).length === 1, "the secrets of the tree are gone");
  core.clock.advanceSeconds(601);
  await core.until(() => notesOf(core).length === 0, "the last one has ended by time");
  assert.deepEqual(indexesOf(core), []);
  await core.node.turns.during(core.stopLeaderTasks());
});

test("a lease ends with its batch token, and cannot be renewed past it (CVE-2020-25816)", async () => {
  const core = await withLeases();
  const { auth } = await core.post("auth/token/create", {
    type: "batch",
    ttl: "200s",
    policies: ["default"],
  });
  const { lease_id } = (await core.get("app/notes/any", auth.client_token)).body;
  const renewed = await core.post("sys/leases/renew", { lease_id, increment: "1h" });
  assert.ok(renewed.body.lease_duration <= 200, JSON.stringify(renewed.body));
  core.startLeaderTasks();
  core.clock.advanceSeconds(201);
  const endedAtMs = core.clock.logTimeMs();
  await core.until(() => notesOf(core).length === 0, "the secret is revoked");
  assert.ok(core.clock.logTimeMs() - endedAtMs < 60_000);
  await core.node.turns.during(core.stopLeaderTasks());
});

test("leases with dots in their IDs are revoked by ID, by prefix and with their token (CL-0.11.3)", async () => {
  const core = await withLeases();
  core.startLeaderTasks();
  await core.post("sys/mounts/app.v2", { type: "accounts" });
  const { auth } = await core.post("auth/token/create");
  const { lease_id } = (await core.get("app.v2/notes/a.b")).body;
  await core.get("app.v2/notes/c.d");
  await core.get("app.v2/notes/e.f", auth.client_token);
  assert.equal(notesOf(core).length, 3);
  await core.post("sys/leases/revoke", { lease_id });
  assert.equal(notesOf(core).length, 2);
  await core.post("sys/leases/revoke-prefix/app.v2/notes/c.d");
  assert.equal(notesOf(core).length, 1);
  await core.post("auth/token/revoke", { token: auth.client_token });
  await core.until(() => notesOf(core).length === 0, "the token's secret is revoked");
  await core.node.turns.during(core.stopLeaderTasks());
});

test("a token on its last use gets no lease", async () => {
  const core = await withLeases();
  const { auth } = await core.post("auth/token/create", { num_uses: 1 });
  const { status, errors } = await core.get("app/notes/any", auth.client_token);
  assert.equal(status, 400);
  assert.match(errors[0] ?? "", /^Secret cannot be returned; token had one use left/);
  assert.deepEqual(notesOf(core), []);
});

test("a prefix revokes whole segments, and what is given later stays", async () => {
  const core = await withLeases();
  core.startLeaderTasks();
  for (const role of ["a", "a", "ab"]) await core.get(`app/notes/${role}`);
  assert.equal((await core.post("sys/leases/revoke-prefix/app/notes/a")).status, 204);
  assert.equal(notesOf(core).length, 1);
  assert.deepEqual((await core.list("sys/leases/lookup/app/notes")).data.keys, ["ab/"]);
  await core.node.turns.during(core.stopLeaderTasks());
});

test("counts and lists of leases that cannot be revoked are empty where there are none", async () => {
  const core = await withLeases();
  const { data } = await core.request({
    method: "GET",
    path: "sys/leases/count",
    body: { type: "irrevocable" },
  });
  assert.deepEqual(data, { lease_count: 0, counts: {} });
  assert.equal((await core.get("sys/leases")).status, 404);
});
