// Statements that wait for a table lock in a real PostgreSQL, while the core's clock advances.
import assert from "node:assert/strict";
import { after, before, describe, type TestContext, test } from "node:test";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { coreWithPostgresql, READER, ROLE, stopped } from "#test/databases/postgresql-core.ts";
import { until } from "#test/until.ts";

const SLOW = "SELECT * FROM gate";
const GRANTING = `${READER}; GRANT SELECT ON orders TO "{{name}}"`;

describe("slow statements", { skip: postgresqlMissing() }, () => {
  let server: Postgresql;
  before(async () => {
    server = await Postgresql.start({ max_prepared_transactions: "1" });
    await server.query("CREATE TABLE gate (); CREATE TABLE orders ()");
  });
  after(() => server[Symbol.asyncDispose]());

  const open = () => server.query("ROLLBACK PREPARED 'gate'");

  async function withClosedGate(t: TestContext, role: object, config = {}): Promise<TestCore> {
    const core = await coreWithPostgresql(server, config);
    await core.post("database/roles/slow", { ...ROLE, ...role });
    await server.query("BEGIN; LOCK gate; PREPARE TRANSACTION 'gate'");
    core.startLeaderTasks();
    t.after(async () => {
      await open().catch(() => {});
      await stopped(core);
    });
    return core;
  }

  async function blockedFor(core: TestCore, seconds: number): Promise<void> {
    const isBlocked = async () => (await server.query("SELECT FROM pg_locks WHERE NOT granted")).length > 0;
    await core.node.turns.during(until("a statement waits", isBlocked));
    for (let passed = 0; passed < seconds; passed += 5) {
      core.clock.advanceSeconds(5);
      await core.post("database/roles/reader", {});
    }
  }

  test("a creation finishes, and so do the requests that wait for its connection", async (t) => {
    const core = await withClosedGate(
      t,
      { creation_statements: [READER, SLOW] },
      { max_open_connections: 1 },
    );
    const { lease_id } = (await core.get("database/creds/reader")).body;
    const slow = core.get("database/creds/slow");
    await blockedFor(core, 0);
    const waiting = [core.get("database/creds/reader"), core.post("sys/leases/renew", { lease_id })];
    await blockedFor(core, 50);
    await open();
    for (const { errors } of await Promise.all([slow, ...waiting])) assert.deepEqual(errors, []);
    const { data, lease_duration } = (await slow).body;
    await server.query("SELECT 1", data);
    assert.ok(lease_duration <= 3550, `${lease_duration} s are more than the lease has left`);
  });

  test("a revocation locks the account first, and finishes in one attempt", async (t) => {
    const core = await withClosedGate(t, { revocation_statements: [SLOW, 'DROP ROLE "{{name}}"'] });
    const { lease_id, data } = (await core.get("database/creds/slow")).body;
    await core.post("sys/leases/revoke", { lease_id, sync: false });
    await blockedFor(core, 120);
    await assert.rejects(server.query("SELECT 1", data), /not permitted to log in/);
    await open();
    assert.deepEqual((await core.post("sys/leases/revoke", { lease_id })).errors, []);
    assert.doesNotMatch(JSON.stringify(core.logger.lines), /not responding/);
  });

  test("accounts are locked while their revocations wait for a turn", async (t) => {
    const core = await withClosedGate(t, { revocation_statements: [SLOW, 'DROP ROLE "{{name}}"'] });
    const names: string[] = [];
    while (names.length < 12) names.push((await core.get("database/creds/slow")).data.username);
    await core.post("sys/leases/revoke-prefix/database/creds/slow", { sync: false });
    await blockedFor(core, 5);
    const unlocked = `SELECT FROM pg_roles WHERE rolcanlogin AND rolname IN ('${names.join("','")}')`;
    await core.node.turns.during(
      until("all are locked", async () => (await server.query(unlocked)).length === 0),
    );
  });

  test("a stop does not wait for a revocation", async (t) => {
    const core = await withClosedGate(t, { revocation_statements: [SLOW, 'DROP ROLE "{{name}}"'] });
    const { lease_id } = (await core.get("database/creds/slow")).body;
    await core.post("sys/leases/revoke", { lease_id, sync: false });
    await blockedFor(core, 0);
    const beforeMs = core.clock.monotonicMs();
    await core.node.turns.during(core.stopLeaderTasks());
    assert.ok(core.clock.monotonicMs() - beforeMs < 30_000);
  });

  test("the backlog of one role holds up no other role, even with the advisory lock", async (t) => {
    const revocation_statements = ['DROP OWNED BY "{{name}}"', SLOW, 'DROP ROLE "{{name}}"'];
    const core = await withClosedGate(t, { revocation_statements });
    await core.post("database/roles/reader", { creation_statements: GRANTING });
    for (let count = 0; count < 20; count++) await core.get("database/creds/slow");
    await core.post("sys/leases/revoke-prefix/database/creds/slow", { sync: false });
    await blockedFor(core, 5);
    const { lease_id, data } = (await core.get("database/creds/reader")).body;
    assert.deepEqual((await core.post("sys/leases/revoke", { lease_id })).errors, []);
    assert.ok(!(await server.users()).includes(data.username));
  });

  test("a database without advisory locks issues and revokes", async (t) => {
    const core = await withClosedGate(t, { creation_statements: GRANTING });
    await server.query("ALTER FUNCTION pg_advisory_xact_lock(bigint) RENAME TO absent");
    const { errors, body } = await core.get("database/creds/slow");
    assert.deepEqual(errors, []);
    assert.deepEqual((await core.post("sys/leases/revoke", { lease_id: body.lease_id })).errors, []);
  });
});
