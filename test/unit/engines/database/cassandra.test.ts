import { FakeCassandra } from "#test/databases/fake-cassandra.ts";
import { runDatabaseContract } from "../../../conformance/database-contract.ts";

runDatabaseContract("Cassandra", {
  missing: false,
  start: () => FakeCassandra.start(),
  creation: [],
  statements: { failing: "REVOKE NOTHING" },
  cutShort: {
    creation: ["CREATE USER '{{username}}' WITH PASSWORD '{{password}}'; GRANT NOTHING"],
    rollback: [],
  },
  takes: (name) => !name.includes("'"),
  async whoAmI(server, { username, password }) {
    if ((server as FakeCassandra).people.get(username) !== password) throw new Error("wrong password");
    return username;
  },
});
