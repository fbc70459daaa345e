import assert from "node:assert/strict";
import { ldapEngine } from "#auth/ldap/ldap-engine.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

/** A directory in which every password is right; nothing leaves the process. */
const egress: Egress = {
  request: async () => assert.fail("ldap speaks no HTTP"),
  exchange: async () => assert.fail("ldap speaks no HTTP"),
  withDirectory: (_server, work) =>
    work({
      bind: async () => true,
      changePassword: async () => {},
      change: async () => "done",
      search: async () => [],
    }),
  exchangeDatagrams: async () => assert.fail("there are no datagrams"),
  openSocket: () => assert.fail("there is no driver"),
  readProof: async () => assert.fail("ldap proves no names"),
  readPodCa: async () => undefined,
  ownClusterAccess: async () => undefined,
  close: () => {},
};

runEngineContract({
  name: "ldap",
  engine: ldapEngine,
  mount: { path: "auth/ldap/", type: "ldap" },
  egress: () => egress,
  samples: { name: "ann", username: "ann", password: "pw", url: "ldap://127.0.0.1:1", policies: "a" },
  async prepare(core) {
    await core.post("auth/ldap/config", { url: "ldap://127.0.0.1:1" });
    await core.post("auth/ldap/groups/ann", { policies: "a" });
    await core.post("auth/ldap/users/ann", { policies: "a" });
  },
});
