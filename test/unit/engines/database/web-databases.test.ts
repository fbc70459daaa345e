// Databases with an HTTP API: a real InfluxDB, and an Elasticsearch that is made up by its documentation.
import assert from "node:assert/strict";
import { test } from "node:test";
import { databaseCore } from "#test/databases/database-core.ts";
import { FakeElasticsearch } from "#test/databases/fake-elasticsearch.ts";
import { Influxdb, influxdbMissing } from "#test/databases/influxdb.ts";
import { stopped } from "#test/databases/postgresql-core.ts";
import { runDatabaseContract } from "../../../conformance/database-contract.ts";

runDatabaseContract("InfluxDB", {
  missing: influxdbMissing(),
  start: () => Influxdb.start(),
  creation: [],
  statements: { failing: "REVOKE NOTHING" },
  cutShort: {
    creation: [`CREATE USER "{{username}}" WITH PASSWORD '{{password}}'; GRANT NOTHING`],
    rollback: [],
  },
  createManager: (server) =>
    (server as Influxdb).query("CREATE USER manager WITH PASSWORD 'root-pw' WITH ALL PRIVILEGES"),
  async whoAmI(server, login) {
    await (server as Influxdb).query("SHOW DATABASES", login);
    return login.username;
  },
});

runDatabaseContract(
  "Elasticsearch",
  {
    missing: false,
    start: () => FakeElasticsearch.start(),
    creation: ['{"elasticsearch_roles": ["viewer"]}'],
    takes: (name) => /^[ -~]+$/.test(name),
    whoAmI: async (server, login) => (server as FakeElasticsearch).whoAmI(login),
  },
  (started) => {
    const server = () => started() as FakeElasticsearch;

    test("a role of its own comes and goes with the user", async () => {
      const core = await databaseCore(server().origin);
      const config = { ...server().config, allowed_roles: "*" };
      assert.equal((await core.post("database/config/search", config)).status, 204);
      const definition = { indices: [{ names: ["logs-*"], privileges: ["read"] }] };
      const statement = JSON.stringify({ elasticsearch_role_definition: definition });
      await core.post("database/roles/logs", { db_name: "search", creation_statements: statement });
      core.startLeaderTasks();
      const { lease_id, data } = (await core.get("database/creds/logs")).body;
      assert.match(data.username, /^v-root-logs-[0-9A-Za-z]{20}-\d{10}$/);
      assert.deepEqual(server().people.get(data.username)?.roles, [data.username]);
      assert.deepEqual(server().roles.get(data.username), definition);
      assert.equal((await core.post("sys/leases/revoke", { lease_id })).status, 204);
      assert.deepEqual([await server().users(), [...server().roles.keys()]], [[], ["viewer"]]);
      assert.equal((await core.post("database/rotate-root/search")).status, 204);
      assert.equal((await core.get("database/creds/logs")).status, 200);
      await stopped(core);
    });

    test("wrong settings are refused by name", async () => {
      const core = await databaseCore(server().origin);
      const rejection = async (changes: object) => {
        const { errors } = await core.post("database/config/other", { ...server().config, ...changes });
        return errors[0] ?? "";
      };
      assert.equal(await rejection({ url: "" }), '"url" must be provided');
      assert.match(await rejection({ ca_cert: "/etc/ca.pem" }), /^ca_cert: expected certificates as PEM/);
      assert.match(await rejection({ ca_path: "/etc/certs" }), /^ca_path is not supported: /);
      assert.match(await rejection({ ca_cert: "" }), /x509: certificate signed by unknown authority/);
    });
  },
);
