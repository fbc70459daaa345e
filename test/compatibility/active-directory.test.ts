// The LDAP auth method and secrets engine against Samba as Active Directory.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { ldapEngine } from "#auth/ldap/ldap-engine.ts";
import { ldapSecretsEngine } from "#engines/ldap/ldap-secrets-engine.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { engineCore } from "#test/core-harness/engine-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { DOMAIN, PASSWORD, Samba, sambaMissing, USERS } from "#test/ldap/samba.ts";

const ACCOUNTS = ["ann", "bob", "robot", "search", "manager", "rotated"];
const ROLE = {
  creation_ldif: `dn: CN={{.Username}},${USERS}
objectClass: user
sAMAccountName: {{.Username}}
unicodePwd:: {{ printf "%q" .Password | utf16le | base64 }}
userAccountControl: 512
`,
  deletion_ldif: `dn: CN={{.Username}},${USERS}\nchangetype: delete\n-\n`,
  username_template: "v_{{random 10}}",
};

function succeeded(response: TestResponse): TestResponse {
  assert.ok(response.status < 300, `${response.status}: ${response.errors.join()}`);
  return response;
}

describe("Active Directory", { skip: sambaMissing() }, () => {
  let samba: Samba;
  before(async () => {
    samba = await Samba.start([
      "domain passwordsettings set --min-pwd-age=0",
      ...ACCOUNTS.map((name) => `user create ${name} ${PASSWORD}`),
      "group add ops",
      "group add staff",
      "group addmembers ops ann",
      "group addmembers staff ops",
      "group addmembers Administrators manager,rotated",
    ]);
  });
  after(() => samba[Symbol.asyncDispose]());

  async function mounted(engine: AnyEngine, path: string, config: object): Promise<TestCore> {
    const mounts = [{ path: `${path}/`, type: "ldap" }];
    const core =
      engine.kind === "auth"
        ? await aCore({ engines: [engine], mounts, egress: () => connectOnlyTo([samba.url]) })
        : await engineCore(engine, samba.url);
    const place = { url: samba.url, certificate: samba.caPem, userdn: USERS, upndomain: DOMAIN };
    succeeded(await core.post(`${path}/config`, { ...place, schema: "ad", ...config }));
    return core;
  }
  const withLogins = (config: object) => mounted(ldapEngine, "auth/ldap", config);
  const withSecrets = (config: object = {}, engine: AnyEngine = ldapSecretsEngine) =>
    mounted(engine, "ldap", { binddn: "manager", bindpass: PASSWORD, ...config });
  const login = (core: TestCore, name: string) =>
    core.post(`auth/ldap/login/${name}`, { password: PASSWORD }, null);

  for (const login_compatibility of ["", "vault-2.0.1"])
    for (const name of ["({{.UserAttr}}={{.Username}})", "(sAMAccountName={{.Username}})", ""])
      test(`a userfilter with "${name}" admits only its group, in the mode "${login_compatibility}"`, async () => {
        const core = await withLogins({
          userfilter: `(&${name}(memberOf=CN=ops,${USERS}))`,
          login_compatibility,
        });
        succeeded(await login(core, "ann"));
        assert.deepEqual((await login(core, "bob")).errors, ["invalid credentials"]);
      });

  test("a login gets the policies of nested groups", async () => {
    const core = await withLogins({ groupdn: USERS, use_token_groups: true });
    await core.post("auth/ldap/groups/staff", { policies: "staff" });
    assert.deepEqual(succeeded(await login(core, "ann")).auth.token_policies, ["default", "staff"]);
  });

  test("an ordinary account rotates its own password", async () => {
    const core = await withLogins({ binddn: `CN=search,${USERS}`, bindpass: PASSWORD });
    succeeded(await core.post("auth/ldap/config/rotate-root"));
    assert.equal(await samba.accepts("search", PASSWORD), false);
    succeeded(await login(core, "ann"));
  });

  test("a short binddn binds with upndomain, also after its rotation", async () => {
    const core = await withSecrets({ binddn: "rotated" });
    succeeded(await core.post("ldap/rotate-root"));
    assert.equal(await samba.accepts("rotated", PASSWORD), false);
    succeeded(await core.post("ldap/static-role/robot", { username: "robot", rotation_period: "1h" }));
    assert.ok(await samba.accepts("robot", (await core.get("ldap/static-cred/robot")).data.password));
  });

  test("a rejected bind is no unknown outcome, and leaves no role", async () => {
    const core = await withSecrets({ bindpass: "wrong" });
    const role = { username: "robot", dn: `CN=robot,${USERS}`, rotation_period: "1h" };
    assert.equal((await core.post("ldap/static-role/robot", role)).status, 502);
    assert.equal((await core.get("ldap/static-role/robot")).status, 404);
  });

  /** Its leases store LDIF that Coffer cannot parse, as an imported one may. */
  const withUnreadableLeases = {
    ...ldapSecretsEngine,
    secrets: ldapSecretsEngine.secrets?.map((kind) => ({
      ...kind,
      revoke: (mount: never, facts: object, call: never) =>
        (kind.revoke as (...given: unknown[]) => unknown)(mount, { ...facts, deletion: "nonsense" }, call),
    })),
  } as unknown as AnyEngine;

  for (const [ldif, engine] of [
    ["its own", ldapSecretsEngine],
    ["unreadable", withUnreadableLeases],
  ] as const)
    test(`a dynamic account logs in until its lease, with ${ldif} LDIF, is revoked`, async () => {
      const core = await withSecrets({}, engine);
      core.startLeaderTasks();
      succeeded(await core.post("ldap/role/app", ROLE));
      const { lease_id, data } = succeeded(await core.get("ldap/creds/app")).body;
      assert.ok(await samba.accepts(data.username, data.password));
      succeeded(await core.post("sys/leases/revoke", { lease_id }));
      assert.equal(await samba.accepts(data.username, data.password), false);
    });
});
