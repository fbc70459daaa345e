// Accounts on another server, from the request to their end.
import assert from "node:assert/strict";
import { test } from "node:test";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { accountsCore, leaseKeys } from "#test/effects/accounts-core.ts";

const stopped = (core: TestCore) => core.node.turns.during(core.stopLeaderTasks());

test("an account is made once, works while its lease lives, and is dropped when it is revoked", async () => {
  const { core, server } = await accountsCore();
  const { body } = await core.get("app/creds/any");
  const { username, password } = body.data;
  assert.deepEqual([...server.accounts], [[username, password]]);
  assert.deepEqual([body.lease_duration, body.renewable], [600, true]);
  const { lease_id } = body;
  assert.equal((await core.post("sys/leases/renew", { lease_id, increment: 900 })).body.lease_duration, 900);
  core.startLeaderTasks();
  assert.equal((await core.post("sys/leases/revoke", { lease_id })).status, 204);
  const statements = ["create", "extend", "look", "drop"].map((what) => `${what} ${username}`);
  assert.deepEqual(server.statements, statements);
  assert.deepEqual([server.accounts.size, leaseKeys(core)], [0, []]);
  await stopped(core);
});

test("a new account that its server does not know yet is revoked once it does", async () => {
  const { core, server } = await accountsCore();
  const { lease_id, data } = (await core.get("app/creds/any")).body;
  // Another server with the same address answers now.
  server.accounts.delete(data.username);
  core.startLeaderTasks();
  const { status, errors } = await core.post("sys/leases/revoke", { lease_id });
  assert.equal(status, 502);
  assert.match(
    errors[0] ?? "",
    /^failed to revoke the lease; will retry: the server does not have the newly created account/,
  );
  server.accounts.set(data.username, data.password);
  core.clock.advanceSeconds(11);
  await core.until(() => server.accounts.size === 0, "the account that has come is dropped");
  await core.until(() => leaseKeys(core).length === 0, "its lease ends with it");
  await stopped(core);
});

test("an account that its server has not known for long is gone", async () => {
  const { core, server } = await accountsCore();
  const { lease_id, data } = (await core.get("app/creds/any")).body;
  server.accounts.delete(data.username);
  core.clock.advanceSeconds(91);
  core.startLeaderTasks();
  assert.equal((await core.post("sys/leases/revoke", { lease_id })).status, 204);
  await stopped(core);
});

test("a server that says no is quoted, and leaves no lease", async () => {
  const { core, server } = await accountsCore();
  server.mood = "refuses";
  const { status, errors } = await core.get("app/creds/any");
  assert.deepEqual([status, errors], [502, ["permission denied to change accounts"]]);
  assert.deepEqual(leaseKeys(core), []);
});

test("an account of the same name that is not the lease's own stays", async () => {
  const { core, server } = await accountsCore();
  server.accounts.set("fixed", "of somebody else");
  await core.post("app/roles/r", { account: "fixed" });
  const { status, errors } = await core.get("app/creds/r");
  assert.deepEqual([status, errors], [502, ['account "fixed" already exists']]);
  assert.deepEqual([server.accounts.get("fixed"), leaseKeys(core)], ["of somebody else", []]);
  server.accounts.clear();
  assert.equal((await core.get("app/creds/r")).status, 200);
  assert.match(
    (await core.get("app/creds/r")).errors[0] ?? "",
    /another lease already has an account with this name/,
  );
});

test("a server that cannot be reached costs no second try, and leaves nothing", async () => {
  const { core, server } = await accountsCore();
  server.mood = "unreachable";
  const { status, errors } = await core.get("app/creds/any");
  assert.deepEqual([status, errors], [502, ["the server cannot be reached"]]);
  assert.deepEqual(leaseKeys(core), []);
});

test("revocations wait for a server that is away, and those that it rejects are counted", async () => {
  const { core, server } = await accountsCore();
  const { lease_id } = (await core.get("app/creds/any")).body;
  core.startLeaderTasks();
  server.mood = "unreachable";
  assert.equal((await core.post("sys/leases/revoke", { lease_id, sync: false })).status, 202);
  const waited = await core.node.turns.during(core.post("sys/leases/revoke", { lease_id }));
  const reason = "failed to revoke the lease; will retry: the server cannot be reached";
  assert.deepEqual([waited.status, waited.errors], [502, [reason]]);
  const ended = (await core.post("sys/leases/lookup", { lease_id })).data;
  assert.deepEqual([ended.ttl, ended.renewable], [0, false]);
  core.clock.advanceSeconds(3600);
  server.mood = "refuses";
  const count = async () => {
    const body = { type: "irrevocable" };
    return (await core.request({ method: "GET", path: "sys/leases/count", body })).data.lease_count;
  };
  for (let tries = 1; tries <= 6; tries++) {
    assert.equal(await count(), tries > 1 ? 1 : 0);
    const before = server.statements.length;
    core.clock.advanceSeconds(400);
    await core.until(() => server.statements.length > before, "it is tried again");
    await core.node.turns.during(core.clock.pause(200));
  }
  assert.equal(await count(), 1);
  const { data } = await core.post("sys/leases/lookup", { lease_id });
  assert.equal(data.revoke_error, "permission denied to change accounts");
  assert.equal((await core.post("sys/leases/revoke-force/app/creds")).status, 204);
  assert.deepEqual(leaseKeys(core), []);
  assert.equal(
    core.logger.lines.some(({ message }) => message.startsWith("a lease was removed by force")),
    true,
  );
  await stopped(core);
});

test("an account whose server never responds delays no other", async () => {
  const { core, server } = await accountsCore();
  core.startLeaderTasks();
  const leases = [];
  for (let count = 0; count < 12; count++) leases.push((await core.get("app/creds/any")).body);
  for (const { data } of leases.slice(0, 2)) server.silentAbout.add(data.username);
  for (const { lease_id } of leases) {
    assert.equal((await core.post("sys/leases/revoke", { lease_id, sync: false })).status, 202);
    core.clock.advanceSeconds(1);
  }
  await core.until(() => {
    core.clock.advanceSeconds(1);
    return server.accounts.size === 2;
  }, "all others are dropped");
  server.silentAbout.clear();
  await core.until(() => {
    core.clock.advanceSeconds(1);
    return server.accounts.size === 0;
  }, "they are asked for again");
  await stopped(core);
});

test("an awaited revocation skips the backoff once the server is back", async () => {
  const { core, server } = await accountsCore();
  const { lease_id } = (await core.get("app/creds/any")).body;
  core.startLeaderTasks();
  server.mood = "unreachable";
  await core.post("sys/leases/revoke", { lease_id, sync: false });
  const pauses = () =>
    core.logger.lines.filter(({ message }) => message.startsWith("an external system is not responding"));
  await core.until(() => {
    core.clock.advanceSeconds(1);
    return pauses().length === 6;
  }, "the pause is half a minute long");
  server.mood = "well";
  const startedMs = core.clock.monotonicMs();
  const { status } = await core.node.turns.during(core.post("sys/leases/revoke", { lease_id }));
  assert.deepEqual([status, server.accounts.size], [204, 0]);
  assert.ok(core.clock.monotonicMs() - startedMs < 5000);
  await stopped(core);
});

test("a password is changed, and a change that a crash cut short is brought to its end with the same value", async () => {
  const { core, server, restart } = await accountsCore();
  server.accounts.set("robot", "");
  assert.equal((await core.post("app/static/robot")).status, 204);
  const { password } = (await core.get("app/static/robot")).data;
  assert.equal(server.accounts.get("robot"), password);
  server.mood = "silent";
  void core.post("app/static/robot");
  await core.until(() => server.statements.length === 2, "the next value was sent");
  const later = await restart(core);
  server.mood = "well";
  later.startLeaderTasks();
  assert.equal((await later.get("app/static/robot")).data.password, password);
  later.clock.advanceSeconds(60);
  await later.until(() => server.accounts.get("robot") !== password, "the change goes on");
  await later.node.turns.during(later.clock.pause(200));
  assert.equal((await later.get("app/static/robot")).data.password, server.accounts.get("robot"));
  await stopped(later);
});

test("an account is released with a known password, or with a warning that it may differ", async () => {
  const { core, server, restart } = await accountsCore();
  const letGo = (of: TestCore, name: string) => of.request({ method: "DELETE", path: `app/static/${name}` });
  for (const name of ["ann", "ben"]) {
    server.accounts.set(name, "");
    await core.post(`app/static/${name}`);
  }
  assert.equal((await letGo(core, "ann")).status, 204);
  server.mood = "silent";
  void core.post("app/static/ben");
  await core.until(() => server.statements.length === 3, "the next value was sent");
  const early = await letGo(core, "ben");
  assert.equal(early.status, 503);
  assert.match(early.errors.join(), /password of "ben" is being changed, try again in \d+ s/);
  const later = await restart(core);
  later.clock.advanceSeconds(60);
  const { status, body } = await letGo(later, "ben");
  assert.equal(status, 200);
  assert.match(body.warnings.join(), /or an unknown new one/);
  assert.deepEqual(later.store.allKeys("outside/root/credential"), []);
});

test("a password that was changed while the clock was wrong by years changes again in time", async () => {
  const { core, server } = await accountsCore({ periodMs: 3_600_000 });
  server.accounts.set("robot", "first");
  core.clock.jumpWallSeconds(10 * 365 * 86_400);
  assert.equal((await core.post("app/static/robot")).status, 204);
  const changed = server.accounts.get("robot");
  core.clock.jumpWallSeconds(-10 * 365 * 86_400);
  core.startLeaderTasks();
  core.clock.advanceSeconds(2 * 3600 + 10);
  await core.node.turns.during(core.clock.pause(2000));
  core.clock.advanceSeconds(3600);
  await core.until(() => server.accounts.get("robot") !== changed, "it changes");
  await stopped(core);
});

test("a password that is rejected in its middle is not forgotten, since it may be in force", async () => {
  const { core, server } = await accountsCore();
  server.accounts.set("robot", "old");
  server.mood = "stumbles";
  assert.equal((await core.post("app/static/robot")).status, 409);
  server.mood = "well";
  core.startLeaderTasks();
  core.clock.advanceSeconds(100);
  await core.until(() => server.statements.length > 1, "the change goes on");
  await core.node.turns.during(core.clock.pause(200));
  assert.equal((await core.get("app/static/robot")).data.password, server.accounts.get("robot"));
  await stopped(core);
});

test("a password that is rejected leaves the one before in force", async () => {
  const { core, server } = await accountsCore();
  server.accounts.set("robot", "old");
  await core.post("app/static/robot");
  const { password } = (await core.get("app/static/robot")).data;
  server.mood = "refuses";
  const { status, errors } = await core.post("app/static/robot");
  assert.deepEqual([status, errors], [502, ["permission denied to change accounts"]]);
  server.mood = "well";
  assert.equal((await core.get("app/static/robot")).data.password, password);
  await core.post("app/static/robot");
  assert.notEqual(server.accounts.get("robot"), password);
});

test("a password that is rejected at first is forgotten", async () => {
  const { core } = await accountsCore();
  const { status, errors } = await core.post("app/static/nobody");
  assert.deepEqual([status, errors], [502, ['account "nobody" does not exist']]);
  assert.deepEqual(core.store.allKeys("outside/"), []);
});

test("a server is asked before something is written", async () => {
  const { core, server } = await accountsCore();
  server.accounts.set("ann", "");
  assert.deepEqual((await core.post("app/check/ann")).data, { is_there: true });
  server.mood = "refuses";
  assert.equal((await core.post("app/check/ben")).status, 400);
  assert.equal(core.store.allKeys("logical/").filter((key) => key.includes("checked/")).length, 1);
});

test("data that were restored in another cluster touch no account until an operator says so", async () => {
  const { core, server, restart } = await accountsCore();
  const { lease_id } = (await core.get("app/creds/any")).body;
  core.node.disk.clusterId = "staging";
  const copy = await restart(core);
  copy.startLeaderTasks();
  assert.match((await copy.get("app/creds/any")).errors[0] ?? "", /restored from another cluster/);
  await copy.post("sys/leases/revoke", { lease_id, sync: false });
  await copy.node.turns.during(copy.clock.pause(5000));
  assert.equal(server.accounts.size, 1);
  assert.equal((await copy.get("sys/leases/release")).data.held, true);
  assert.equal((await copy.post("sys/leases/release")).status, 204);
  await copy.until(() => server.accounts.size === 0, "the revocation goes on");
  await stopped(copy);
});

test("passwords that cannot be made now are reported, and keep nobody from revoking accounts", async () => {
  let hasPolicy = true;
  const random = () => (hasPolicy ? randomBase62(12) : throwInvalid("no password policy found"));
  const { core, server } = await accountsCore({ random, periodMs: 60_000 });
  const robots = Array.from({ length: 10 }, (_, at) => `robot${at}`);
  for (const name of robots) {
    server.accounts.set(name, "");
    assert.equal((await core.post(`app/static/${name}`)).status, 204);
  }
  const { lease_id } = (await core.get("app/creds/any")).body;
  hasPolicy = false;
  core.clock.advanceSeconds(100);
  core.startLeaderTasks();
  const { status } = await core.node.turns.during(core.post("sys/leases/revoke", { lease_id }));
  assert.deepEqual([status, [...server.accounts.keys()]], [204, robots]);
  const told = core.logger.lines.filter(({ message }) => message.startsWith("could not change a password"));
  assert.equal(told.length, robots.length);
  hasPolicy = true;
  const { password } = (await core.get("app/static/robot0")).data;
  core.clock.advanceSeconds(60);
  await core.until(() => server.accounts.get("robot0") !== password, "the rotation goes on");
  await stopped(core);
});

test("an account stays while its lease may have been committed", async () => {
  const { core, server } = await accountsCore();
  const stop = core.consensus.intercept(() =>
    server.accounts.size > 0 ? { kind: "unknown", reason: "the leader changed" } : undefined,
  );
  const { status } = await core.get("app/creds/any");
  stop();
  assert.notEqual(status, 200);
  assert.deepEqual([server.accounts.size, leaseKeys(core).length > 0], [1, true]);
});
