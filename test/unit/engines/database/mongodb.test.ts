// Accounts of a real MongoDB.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { databaseCore } from "#test/databases/database-core.ts";
import { withLease } from "#test/databases/database-lease.ts";
import { Mongodb, mongodbMissing } from "#test/databases/mongodb.ts";
import { stopped } from "#test/databases/postgresql-core.ts";
import { type Kind, runDatabaseContract } from "../../../conformance/database-contract.ts";

const MONGODB: Kind = {
  missing: mongodbMissing(),
  start: () => Mongodb.start(),
  creation: ['{"roles": [{"role": "readWrite", "db": "app"}, "read"]}'],
  createManager: (server) =>
    (server as Mongodb).run({ createUser: "manager", pwd: "root-pw", roles: ["userAdminAnyDatabase"] }),
  createRoot: (server, createUser) =>
    (server as Mongodb).run({ createUser, pwd: "root-pw", roles: ["userAdminAnyDatabase"] }),
  async whoAmI(server, login) {
    const { authInfo } = await (server as Mongodb).run({ connectionStatus: 1 }, "admin", login);
    return (authInfo as { authenticatedUsers: { user: string }[] }).authenticatedUsers[0]?.user;
  },
  secure: ({ config }, tls_ca) => ({ connection_url: `${config.connection_url}?tls=true`, tls_ca }),
};

import { skippingPauses } from "#test/databases/skipping-pauses.ts";

const READER = '{"db": "app", "roles": [{"role": "readWrite"}, {"role": "read", "db": "archive"}]}';
const ROLE = { db_name: "mongo", creation_statements: READER, default_ttl: "1h" };

runDatabaseContract("MongoDB", MONGODB, (started) => {
  const server = () => started() as Mongodb;

  async function withDatabase(config: object = {}): Promise<TestCore> {
    const core = await databaseCore(...server().origins);
    const settings = { ...server().config, allowed_roles: "*", ...config };
    const made = await core.post("database/config/mongo", settings);
    assert.equal(made.status, 204, made.errors.join());
    assert.equal((await core.post("database/roles/reader", ROLE)).status, 204);
    return core;
  }

  test("an account belongs to the database of its role, and is gone with its lease", async () => {
    const core = await withDatabase({ write_concern: '{"w": 1, "j": true}' });
    core.startLeaderTasks();
    const { lease_id, data } = (await core.get("database/creds/reader")).body;
    assert.match(data.username, /^v-root-reader-[0-9A-Za-z]{20}-\d{10}$/);
    const { users } = await server().run({ usersInfo: data.username }, "app");
    const [{ roles }] = users as [{ roles: { db: string; role: string }[] }];
    assert.deepEqual(roles.map(({ db, role }) => `${db} ${role}`).sort(), ["app readWrite", "archive read"]);
    await server().run({ ping: 1 }, "app", data);
    assert.equal((await core.post("sys/leases/revoke", { lease_id })).status, 204);
    assert.deepEqual(await server().users(), []);
    await stopped(core);
  });

  test("an account is dropped although the revocation statement names another database", async () => {
    const role = { creation_statements: READER, revocation_statements: '{"db": "admin"}' };
    await withLease(server(), { role }, async ({ login, revoke }) => {
      assert.equal(await revoke(), "revoked");
      await assert.rejects(server().run({ ping: 1 }, "app", login));
    });
  });

  test("passwords change: of static roles in any database, and of the engine itself", async () => {
    await server().run({ createUser: "keeper", pwd: "first/50%", roles: ["root"] });
    const core = await withDatabase({ username: "keeper", password: "first/50%" });
    assert.equal((await core.post("database/rotate-root/mongo")).status, 204);
    await assert.rejects(server().run({ ping: 1 }, "admin", { username: "keeper", password: "first/50%" }));
    await server().run({ createUser: "robot", pwd: "by hand", roles: [] }, "app");
    const role = { db_name: "mongo", username: "robot", rotation_period: "1h" };
    assert.equal((await core.post("database/static-roles/robot", role)).status, 204);
    const { password } = (await core.get("database/static-creds/robot")).data;
    await server().run({ ping: 1 }, "app", { username: "robot", password });
    const absent = await core.post("database/static-roles/nobody", { ...role, username: "nobody" });
    assert.equal(absent.errors[0], "username: the database reports: User nobody@admin not found (11)");
    await server().run({ dropUser: "robot" }, "app");
    await server().run({ dropUser: "keeper" });
  });

  test("a static role serves its account's password although Coffer's login reaches a namesake", async () => {
    const { connection_url = "" } = server().config;
    for (const database of ["admin", "app"])
      await server().run({ createUser: "twin", pwd: "known", roles: [] }, database);
    const core = await withDatabase({
      connection_url: connection_url.replace(/\/\w*$/, "/app?authSource=admin"),
    });
    const role = { db_name: "mongo", username: "twin", rotation_period: "1h" };
    await core.post("database/static-roles/twin", { ...role, password: "known", skip_import_rotation: true });
    assert.equal((await skippingPauses(core, core.post("database/rotate-role/twin"))).status, 204);
    await server().run({ ping: 1 }, "app", (await core.get("database/static-creds/twin")).data);
    for (const database of ["admin", "app"]) await server().run({ dropUser: "twin" }, database);
  });

  test("a password is also taken as Vault wants it in an address: with its escapes", async () => {
    await server().run({ createUser: "old", pwd: "p@ss/word", roles: ["root"] });
    await withDatabase({ username: "old", password: "p%40ss%2Fword" });
    await server().run({ dropUser: "old" });
  });

  test("URL options of Vault's driver are accepted", async () => {
    for (const options of [
      "connect=direct&heartbeatIntervalMS=500",
      "uuidRepresentation=standard&ssl_ca_certs=bundle.pem",
      "appName=ann@shop",
      "ssl=true&sslInsecure=true",
    ])
      await withDatabase({ connection_url: `${server().config.connection_url}?${options}` });
  });

  test("with a client certificate, the connection logs in with its password", async () => {
    const tls = { tls_ca: server().caPem, tls_certificate_key: server().pairPem };
    const core = await withDatabase(tls);
    const wrong = await core.post("database/config/other", { ...server().config, ...tls, password: "wrong" });
    assert.match(wrong.errors.join(), /the server rejected the login/);
  });

  test("a member that is no primary names the one that is", async () => {
    const { connection_url = "", ...login } = server().config;
    const other = connection_url.replace(`${server().port}`, `${server().port + 1}`);
    const core = await withDatabase({ ...login, connection_url: other });
    assert.equal((await core.get("database/creds/reader")).status, 200);
    const [username] = await server().users();
    await server().run({ dropUser: username }, "app");
  });

  test("wrong settings and statements are refused in a sentence that says what is expected", async () => {
    const core = await withDatabase();
    const rejection = async (changes: object) => {
      const { status, errors } = await core.post("database/config/other", { ...server().config, ...changes });
      assert.equal(status, 400);
      return errors[0] ?? "";
    };
    const url = server().config.connection_url;
    assert.match(await rejection({ connection_url: "" }), /^connection_url cannot be empty$/);
    assert.match(
      await rejection({ connection_url: "localhost:27017" }),
      /^connection_url: expected mongodb:/,
    );
    assert.match(
      await rejection({ connection_url: `${url}?tlsCAFile=/etc/ca.pem` }),
      /^connection_url: tlsCAFile is not supported: pass the certificates as tls_ca$/,
    );
    assert.match(
      await rejection({ connection_url: `${url}?retries=3` }),
      /connection_url: the option retries is not supported$/,
    );
    assert.match(await rejection({ write_concern: "majority" }), /^write_concern: expected JSON such as/);
    for (const [statement, reason] of Object.entries({
      "CREATE USER": "creation_statements: expected a JSON object",
      '{"db": "app"}': "roles array is required in creation statement",
      '{"roles": [{"db": "app"}]}': 'creation_statements: each role needs a name: {"role": "readWrite"}',
      '{"roles": ["reads"]}':
        "creation_statements: the database reports: Could not find role: reads@admin (31)",
    })) {
      await core.post("database/roles/reader", { creation_statements: statement });
      assert.equal((await core.get("database/creds/reader")).errors[0], reason);
    }
    assert.deepEqual(await server().users(), []);
  });
});
