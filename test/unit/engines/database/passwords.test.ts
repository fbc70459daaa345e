// Passwords that change on a real PostgreSQL: of the account with which the engine works, and of static roles.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { credentialKey, credentialRecord } from "#core/effects/credential-entry.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { coreWithPostgresql, ROLE, stopped } from "#test/databases/postgresql-core.ts";
import { skippingPauses } from "#test/databases/skipping-pauses.ts";
import { until } from "#test/until.ts";

describe("passwords of PostgreSQL", { skip: postgresqlMissing() }, () => {
  let server: Postgresql;
  before(async () => {
    server = await Postgresql.start();
  });
  after(() => server[Symbol.asyncDispose]());

  const withDatabase = (config: object = {}) => coreWithPostgresql(server, config);

  test("a rotated root password works, and nobody can read it", async () => {
    const core = await withDatabase({ disable_automated_rotation: true });
    assert.equal((await core.get("database/config/pg")).data.disable_automated_rotation, true);
    await core.post("database/config/pg", { disable_automated_rotation: false });
    await server.query("CREATE ROLE keeper SUPERUSER LOGIN PASSWORD 'first'");
    const login = { username: "keeper", password: "first" };
    assert.equal((await core.post("database/config/pg", login)).status, 204);
    assert.equal((await core.post("database/rotate-root/pg")).status, 204);
    await assert.rejects(server.query("SELECT 1", login), /password authentication failed/);
    assert.equal((await core.get("database/creds/reader")).status, 200);
    assert.equal((await core.post("database/reset/pg")).status, 204);
    const { data } = await core.get("database/creds/reader");
    const shown = await core.get("database/config/pg");
    assert.deepEqual(shown.data.connection_details, {
      connection_url: server.config.connection_url,
      username: "keeper",
    });
    const login2 = { username: "keeper", password: "by hand" };
    await server.query("ALTER ROLE keeper PASSWORD 'by hand'");
    assert.equal((await core.post("database/config/pg", { ...login2, rotation_period: "1h" })).status, 204);
    core.startLeaderTasks();
    core.clock.advanceSeconds(3700);
    const isRejected = () =>
      server.query("SELECT 1", login2).then(
        () => undefined,
        () => true,
      );
    await core.node.turns.during(until("the password has changed automatically", isRejected));
    await stopped(core);
    assert.deepEqual((await core.post("database/reload/postgresql-database-plugin")).data, {
      connections: ["pg"],
      count: 1,
    });
    for (const name of await server.users()) await server.query(`DROP ROLE "${name}"`);
    assert.ok(data.username);
  });

  test("a change of the root password that the server refuses changes nothing", async () => {
    const core = await withDatabase();
    await server.query("CREATE ROLE modest LOGIN CREATEROLE PASSWORD 'first'");
    const login = { username: "modest", password: "first" };
    const statement = `ALTER ROLE "{{username}}" SUPERUSER PASSWORD '{{password}}'`;
    await core.post("database/config/pg", { ...login, root_rotation_statements: statement });
    const { status, errors } = await core.post("database/rotate-root/pg");
    assert.equal(status, 502);
    assert.match(errors[0] ?? "", /^rotation_statements: the database reports: must be superuser/);
    await server.query("SELECT 1", login);
    await core.post("database/config/pg", { root_rotation_statements: "" });
    assert.equal((await core.post("database/rotate-root/pg")).status, 204);
    await assert.rejects(server.query("SELECT 1", login), /password authentication failed/);
    await server.query("DROP ROLE modest");
  });

  test("the root password of an account that is limited to one connection rotates", async () => {
    await server.query("CREATE ROLE lonely LOGIN CONNECTION LIMIT 1 PASSWORD 'first'");
    const core = await withDatabase({ username: "lonely", password: "first", verify_connection: false });
    assert.equal((await skippingPauses(core, core.post("database/rotate-root/pg"))).status, 204);
    await server.query("DROP ROLE lonely");
  });

  test("a root password is kept if the statements commit it and then fail", async () => {
    await server.query("CREATE ROLE hasty LOGIN PASSWORD 'first'");
    const root_rotation_statements = `ALTER ROLE "{{username}}" PASSWORD '{{password}}'; COMMIT; SELECT 1/0`;
    const core = await withDatabase({ username: "hasty", password: "first", root_rotation_statements });
    assert.equal((await core.post("database/rotate-root/pg")).status, 409);
    assert.deepEqual((await core.post("database/config/pg", { root_rotation_statements: "" })).errors, []);
    await server.query("DROP ROLE hasty");
  });

  for (const [username, isSelfManaged, isReplaced] of [
    ["managed", false, true],
    ["connected", false, false],
    ["independent", true, false],
  ] as const)
    test(`a rejected pending password of the ${username} account is ${isReplaced ? "replaced" : "kept"}`, async () => {
      const core = await withDatabase();
      await server.query(`CREATE ROLE ${username} SUPERUSER LOGIN PASSWORD 'known'`);
      await server.query(`CREATE TABLE sent_${username} (password text)`);
      const { username: _, password: __, ...address } = server.config;
      const login = username === "connected" ? { username, password: "known" } : server.config;
      const config = { ...address, allowed_roles: "*", ...(isSelfManaged ? { self_managed: true } : login) };
      assert.equal((await core.post("database/config/history", config)).status, 204);
      const created = await core.post("database/static-roles/app", {
        db_name: "history",
        username,
        password: "known",
        skip_import_rotation: true,
        rotation_period: "1h",
        rotation_statements: [`INSERT INTO sent_${username} VALUES ('{{password}}'); COMMIT; SELECT 1/0`],
      });
      assert.equal(created.status, 204, created.errors.join());
      const accessor = core.thread.mounts.at("root", "database/")?.accessor ?? "";
      const key = credentialKey({ namespace: "root", accessor, kind: "static", name: "app" });
      await core.node.turns.during(
        core.thread.transactor.run((now) => {
          const entry = now.read(credentialRecord, key) ?? assert.fail("no credential");
          now.write(credentialRecord, key, { ...entry, next: "pending", isDoubtful: true });
        }),
      );
      for (let attempt = 0; attempt < 2; attempt++)
        assert.equal((await core.post("database/rotate-role/app")).status, 409);
      const sent = await server.query(`SELECT DISTINCT password FROM sent_${username}`);
      assert.equal(sent.length, isReplaced ? 2 : 1);
      await server.query(`DROP ROLE ${username}`);
    });

  test("a static role can log in as its own account, without another one", async () => {
    const core = await withDatabase();
    await server.query("CREATE ROLE hermit LOGIN PASSWORD 'known'");
    const { username: _, password: __, ...address } = server.config;
    const config = { ...address, allowed_roles: "*", self_managed: true };
    assert.equal((await core.post("database/config/own", config)).status, 204);
    const role = { db_name: "own", username: "hermit", rotation_period: "1h" };
    const rejected = async (changes: object) => {
      const { errors } = await core.post("database/static-roles/hermit", { ...role, ...changes });
      assert.equal((await core.get("database/static-roles/hermit")).status, 404);
      return errors[0] ?? "";
    };
    assert.equal(await rejected({}), "password: the current password of the account is missing");
    assert.match(
      await rejected({ password: "guessed" }),
      /^username, password: the server rejected the login/,
    );
    const made = await core.post("database/static-roles/hermit", { ...role, self_managed_password: "known" });
    assert.equal(made.status, 204, made.errors.join());
    const passwords = new Set(["known"]);
    for (let turn = 0; turn < 2; turn++) {
      const { password } = (await core.get("database/static-creds/hermit")).data;
      await server.query("SELECT 1", { username: "hermit", password });
      passwords.add(password);
      assert.equal((await core.post("database/rotate-role/hermit")).status, 204);
    }
    assert.equal(passwords.size, 3);
    await core.post("database/roles/reader", { db_name: "own" });
    assert.match((await core.get("database/creds/reader")).errors[0] ?? "", /only supports static roles$/);
    await server.query("DROP ROLE hermit");
  });

  test("a clock that steps back does not lengthen the TTL of a static role's password", async () => {
    const core = await withDatabase();
    await server.query("CREATE ROLE stepped LOGIN");
    await core.post("database/static-roles/stepped", {
      db_name: "pg",
      username: "stepped",
      rotation_period: "1h",
    });
    core.clock.jumpWallSeconds(-7200);
    assert.equal((await core.get("database/static-creds/stepped")).data.ttl, 3600);
    await server.query("DROP ROLE stepped");
  });

  test("the password of a static role changes when it is made, on request, and when its time has come", async () => {
    const core = await withDatabase();
    await server.query("CREATE ROLE robot LOGIN PASSWORD 'by hand'");
    const role = {
      db_name: "pg",
      username: "robot",
      rotation_period: "1h",
    };
    assert.deepEqual((await core.post("database/static-roles/robot", role)).errors, []);
    const read = async () => {
      const { data } = await core.get("database/static-creds/robot");
      await server.query("SELECT 1", data);
      return data;
    };
    const first = await read();
    assert.deepEqual([first.username, first.rotation_period, first.ttl], ["robot", 3600, 3600]);
    assert.equal((await core.post("database/static-roles/robot", { rotation_period: "2h" })).status, 204);
    assert.deepEqual(await read(), { ...first, rotation_period: 7200, ttl: 7200 });
    assert.equal((await core.post("database/rotate-role/robot")).status, 204);
    const second = await read();
    assert.notEqual(second.password, first.password);
    core.startLeaderTasks();
    core.clock.advanceSeconds(7300);
    const changed = async () => (await read()).password !== second.password || undefined;
    await core.node.turns.during(until("it has changed automatically", changed));
    await stopped(core);
    assert.equal((await core.request({ method: "DELETE", path: "database/static-roles/robot" })).status, 204);
    assert.deepEqual(await server.users(), ["robot"]);
    await server.query("DROP ROLE robot");
  });

  test("an account can keep its password until a change is due", async () => {
    const core = await withDatabase();
    await server.query("CREATE ROLE veteran LOGIN PASSWORD 'in use'");
    const role = { db_name: "pg", username: "veteran", rotation_period: "1h", skip_import_rotation: true };
    assert.equal(
      (await core.post("database/static-roles/veteran", { ...role, password: "in use" })).status,
      204,
    );
    const { password, ttl } = (await core.get("database/static-creds/veteran")).data;
    assert.deepEqual([password, ttl], ["in use", 3600]);
    await server.query("SELECT 1", { username: "veteran", password });
    assert.equal((await core.post("database/rotate-role/veteran")).status, 204);
    await assert.rejects(
      server.query("SELECT 1", { username: "veteran", password }),
      /authentication failed/,
    );
    await server.query("DROP ROLE veteran");
  });

  test("a password that nobody has told Coffer stays after a restore", async () => {
    await server.query("CREATE ROLE kept WITH LOGIN PASSWORD 'kept-pw'");
    const core = await withDatabase();
    const role = { db_name: "pg", username: "kept", rotation_period: "1d", skip_import_rotation: true };
    assert.equal((await core.post("database/static-roles/kept", role)).status, 204);
    assert.equal((await core.get("database/creds/reader")).status, 200);
    core.consensus.stepDown();
    const restored = await core.succeeded({ ...core.node.disk, store: core.store.restored() });
    restored.startLeaderTasks();
    const isSaid = () => restored.logger.lines.some(({ message }) => /reapplying passwords/.test(message));
    await restored.until(isSaid, "passwords are set again");
    await restored.node.turns.during(restored.clock.pause(2000));
    await server.query("SELECT 1", { username: "kept", password: "kept-pw" });
    await stopped(restored);
  });

  test("a role that has moved to another database does not wait for the former one", async () => {
    const core = await withDatabase();
    const former = await core.post("database/config/former", { ...server.config, allowed_roles: "*" });
    assert.equal(former.status, 204);
    await core.post("database/roles/guest", { ...ROLE, db_name: "former" });
    const { username: guest } = (await core.get("database/creds/guest")).data;
    await server.query("CREATE ROLE mover LOGIN PASSWORD 'in use'");
    const role = { db_name: "former", username: "mover", rotation_period: "2h" };
    await core.post("database/static-roles/mover", {
      ...role,
      skip_import_rotation: true,
      password: "in use",
    });
    const url = server.config.connection_url?.replace(/:\d+\//, ":1/") ?? "";
    const gone = { connection_url: url, verify_connection: false };
    assert.equal((await core.post("database/config/former", gone)).status, 204);
    assert.equal((await core.post("database/static-roles/mover", { db_name: "pg" })).status, 204);
    core.startLeaderTasks();
    core.clock.advanceSeconds(3700);
    const isWaiting = () =>
      core.logger.messages("warn").some((one) => one.startsWith("an external system is not responding")) ||
      undefined;
    await core.node.turns.during(until("the account of the former database waits", isWaiting));
    core.clock.advanceSeconds(3700);
    const hasChanged = async () =>
      (await core.get("database/static-creds/mover")).data.password !== "in use" || undefined;
    await core.node.turns.during(until("the password has changed", hasChanged));
    await stopped(core);
    for (const name of ["mover", guest]) await server.query(`DROP ROLE "${name}"`);
  });

  test("a static role changes passwords only where its connection allows it, however it got there", async () => {
    const core = await withDatabase({ allowed_roles: "dev-*" });
    await core.post("database/config/prod", { ...server.config, allowed_roles: "prod-*" });
    await server.query("CREATE ROLE chief LOGIN PASSWORD 'of prod'");
    const role = { db_name: "pg", username: "chief", rotation_period: "1h", skip_import_rotation: true };
    assert.equal((await core.post("database/static-roles/dev-x", role)).status, 204);
    const rejection = ['"dev-x" is not an allowed role'];
    assert.deepEqual((await core.post("database/static-roles/dev-x", { db_name: "prod" })).errors, rejection);
    assert.equal((await core.get("database/static-roles/dev-x")).data.db_name, "pg");
    await core.post("database/config/pg", { allowed_roles: "other" });
    assert.deepEqual((await core.post("database/rotate-role/dev-x")).errors, rejection);
    core.startLeaderTasks();
    core.clock.advanceSeconds(3700);
    const isRejected = () =>
      core.logger.messages("warn").some((one) => one.startsWith("could not change a password")) || undefined;
    await core.node.turns.during(until("the change that was due is refused", isRejected));
    await server.query("SELECT 1", { username: "chief", password: "of prod" });
    await stopped(core);
    await server.query("DROP ROLE chief");
  });

  test("who may change an address does not get the stored password sent there", async () => {
    const core = await withDatabase();
    const url = server.config.connection_url ?? "";
    const elsewhere = url.replace("127.0.0.1", "127.0.0.2");
    assert.notEqual(elsewhere, url);
    for (const connection_url of [elsewhere, `${url}${url.includes("?") ? "&" : "?"}host=127.0.0.2`]) {
      const sent = { connection_url, verify_connection: false };
      const { status, errors } = await core.post("database/config/pg", sent);
      assert.equal(status, 400);
      assert.match(errors[0] ?? "", /^password is missing: a new server address was added/);
    }
    const { password } = server.config;
    const known = { connection_url: elsewhere, password, verify_connection: false };
    assert.equal((await core.post("database/config/pg", known)).status, 204);
    const self = { ...server.config, self_managed: true, allowed_roles: "*" };
    assert.equal((await core.post("database/config/self", self)).status, 204);
    assert.equal((await core.post("database/config/self", known)).status, 400);
  });

  test("the password of a static role goes to no server that it was not given for", async () => {
    const core = await withDatabase();
    await server.query("CREATE ROLE recluse LOGIN PASSWORD 'known'");
    const role = { db_name: "pg", username: "recluse", rotation_period: "1h" };
    assert.equal((await core.post("database/static-roles/recluse", role)).status, 204);
    const { password } = (await core.get("database/static-creds/recluse")).data;
    const self = { ...server.config, self_managed: true, allowed_roles: "*" };
    await core.post("database/config/self", self);
    const moved = await core.post("database/static-roles/recluse", { db_name: "self" });
    assert.deepEqual(moved.errors, ["password: the current password of the account is missing"]);
    assert.equal((await core.post("database/config/pg", self)).status, 204);
    const rejected = await core.post("database/rotate-role/recluse");
    assert.match(rejected.errors[0] ?? "", /^password is missing: a new server address was added/);
    assert.equal((await core.post("database/static-roles/recluse", { password })).status, 204);
    assert.equal((await core.post("database/rotate-role/recluse")).status, 204);
    await server.query("DROP ROLE recluse");
  });

  test("a connection says whether new static roles keep their passwords, unless the role does", async () => {
    const core = await withDatabase({ skip_static_role_import_rotation: true });
    assert.equal((await core.get("database/config/pg")).data.skip_static_role_import_rotation, true);
    await server.query("CREATE ROLE heir LOGIN PASSWORD 'in use'");
    const login = { username: "heir", password: "in use" };
    const role = { db_name: "pg", username: "heir", rotation_period: "1h" };
    assert.equal((await core.post("database/static-roles/kept", role)).status, 204);
    assert.equal((await core.get("database/static-roles/kept")).data.skip_import_rotation, true);
    await server.query("SELECT 1", login);
    const { status, errors } = await core.get("database/static-creds/kept");
    assert.equal(status, 404);
    assert.match(
      errors[0] ?? "",
      /^the password of this role is unknown until the next rotation; .* rotate-role\/kept$/,
    );
    assert.equal((await core.post("database/rotate-role/kept")).status, 204);
    await server.query("SELECT 1", (await core.get("database/static-creds/kept")).data);
    const changed = { ...role, skip_import_rotation: false };
    assert.equal((await core.post("database/static-roles/changed", changed)).status, 204);
    assert.equal((await core.get("database/static-roles/changed")).data.skip_import_rotation, false);
    await server.query("SELECT 1", (await core.get("database/static-creds/changed")).data);
    await assert.rejects(server.query("SELECT 1", login), /authentication failed/);
    await server.query("DROP ROLE heir");
  });

  test("a static role without its account is refused, and not there afterwards", async () => {
    const core = await withDatabase();
    const role = { db_name: "pg", username: "nobody-there", rotation_period: 3600 };
    const { status, errors } = await core.post("database/static-roles/x", role);
    assert.equal(status, 502);
    assert.match(
      errors[0] ?? "",
      /^rotation_statements: the database reports: role "nobody-there" does not exist/,
    );
    const keyed = await core.post("database/static-roles/x", { ...role, credential_type: "rsa_private_key" });
    assert.match(
      keyed.errors[0] ?? "",
      /^rotation_statements: a statement with \{\{public_key\}\} is required/,
    );
    assert.equal((await core.get("database/static-roles/x")).status, 404);
  });
});
