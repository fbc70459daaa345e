// Accounts of a real Cassandra.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Cassandra, JAVA_17 } from "#test/databases/cassandra.ts";
import { withLease } from "#test/databases/database-lease.ts";
import { missing } from "#test/databases/database-process.ts";
import { runDatabaseContract } from "../conformance/database-contract.ts";

const CREATE = "CREATE USER '{{username}}' WITH PASSWORD '{{password}}'";

runDatabaseContract(
  "Cassandra 5",
  {
    missing: missing(JAVA_17, "mvn"),
    start: () => Cassandra.start(),
    creation: [],
    statements: { failing: "REVOKE NOTHING" },
    cutShort: { creation: [`${CREATE}; GRANT NOTHING`], rollback: [] },
    takes: (name) => !name.includes("'"),
    async whoAmI(server, { username, password }) {
      await (server as Cassandra).query("SELECT key FROM system.local", { username, password });
      return username;
    },
  },
  (started) => {
    test("a lock does not hide a failure of the role's statements", async () => {
      const server = started() as Cassandra;
      const role = { creation_statements: CREATE, revocation_statements: "DROP NOTHING '{{username}}'" };
      await withLease(server, { role }, async ({ login, revoke }) => {
        assert.notEqual(await revoke(), "revoked");
        await assert.rejects(server.query("SELECT key FROM system.local", login));
        await server.query(`DROP USER '${login.username}'`);
      });
    });
  },
);
