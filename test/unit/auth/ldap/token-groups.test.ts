// Active Directory's list of all groups of a user. No such server runs on Linux, so the answers are those that its documentation
// describes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ldapEngine } from "#auth/ldap/ldap-engine.ts";
import { sidText } from "#sdk/framework/directory/names.ts";
import { type Directory, type Egress, EgressError } from "#sdk/logical/egress.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";

const USER = "CN=ann,OU=people,DC=example,DC=org";
/** S-1-5-32-544 and S-1-5-21-1-2-4294967295-1105, and one of another domain. */
const ADMINS = "01020000000000052000000020020000";
const OPS = "0105000000000005150000000100000002000000ffffffff51040000";
const ELSEWHERE = "01020000000000052000000021020000";

const directory: Directory = {
  bind: async () => true,
  changePassword: async () => {},
  change: async () => "done",
  async search(base, { scope, binary }) {
    assert.equal(scope, "entry");
    if (base === USER) {
      assert.deepEqual(binary, ["tokenGroups"]);
      return [{ dn: USER, attributes: new Map([["tokengroups", [ADMINS, OPS, ELSEWHERE]]]) }];
    }
    const groups = new Map([
      ["<SID=S-1-5-32-544>", "CN=Administrators,CN=Builtin,DC=example,DC=org"],
      ["<SID=S-1-5-21-1-2-4294967295-1105>", "CN=Ops,DC=example,DC=org"],
    ]);
    const dn = groups.get(base);
    if (dn === undefined) throw new EgressError("unusable answer", "no such object");
    return [{ dn, attributes: new Map() }];
  },
};

test("use_token_groups gives the groups that Active Directory has computed", async () => {
  const egress: Egress = { ...connectOnlyTo([]), withDirectory: (_server, work) => work(directory) };
  const mounts = [{ path: "auth/ldap/", type: "ldap" }];
  const core = await aCore({ engines: [ldapEngine], mounts, egress: () => egress });
  const config = { url: "ldap://127.0.0.1:1", userdn: "OU=people,DC=example,DC=org", use_token_groups: true };
  assert.equal((await core.post("auth/ldap/config", { ...config, userattr: "CN" })).status, 204);
  await core.post("auth/ldap/groups/ops", { policies: "ops" });
  await core.post("auth/ldap/groups/administrators", { policies: "admins" });
  const { auth } = await core.post("auth/ldap/login/ann", { password: "any" }, null);
  assert.deepEqual(auth.token_policies, ["admins", "default", "ops"]);
});

test("security identifiers are read as Windows writes them", () => {
  assert.equal(sidText(ADMINS), "S-1-5-32-544");
  for (const damaged of ["", "0102", ADMINS.slice(2), `${ADMINS}00`])
    assert.equal(sidText(damaged), undefined);
});
