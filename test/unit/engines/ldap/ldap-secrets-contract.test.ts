// ldap passes the contract tests of all engines. Answers of two cores are compared, so passwords are not random here.

import { ldapSecretsEngine } from "#engines/ldap/ldap-secrets-engine.ts";
import type { Directory } from "#sdk/logical/egress.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const config = { binddn: "cn=admin,dc=example,dc=org", bindpass: "admin-pw", userdn: "dc=example,dc=org" };
const role = {
  creation_ldif: "dn: cn={{.Username}},dc=example,dc=org\nobjectClass: person\n",
  deletion_ldif: "dn: cn={{.Username}},dc=example,dc=org\nchangetype: delete\n",
  username_template: "{{uuid}}",
};
const robot = { username: "robot", rotation_period: "1h" };
const library = { service_account_names: ["shared"] };

/** Says yes to everything. */
const directory: Directory = {
  bind: async () => true,
  changePassword: async () => {},
  change: async () => "done",
  search: async () => [{ dn: "cn=found,dc=example,dc=org", attributes: new Map() }],
};

const open: typeof ldapSecretsEngine.open = (context) =>
  ldapSecretsEngine.open({ ...context, makePassword: () => "made-pw" });

runEngineContract({
  name: "ldap",
  engine: { ...ldapSecretsEngine, open },
  mount: { path: "ldap/", type: "ldap" },
  egress: () => ({ ...connectOnlyTo([]), withDirectory: (_server, work) => work(directory) }),
  samples: { ...config, ...role, ...robot, ...library, name: "main" },
  variants: [{ dn: "cn=found,dc=example,dc=org" }],
  async prepare(core) {
    await core.post("ldap/config", config);
    await core.post("ldap/role/main", role);
    await core.post("ldap/static-role/main", robot);
    // No library: the status of a loan tells of the borrower's token, which is random.
  },
});
