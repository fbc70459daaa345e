// An import never widens access: a restriction is carried over, or stays behind together with what it
// restricts, or stops the import.
import assert from "node:assert/strict";
import { after, before, describe, type TestContext, test } from "node:test";
import { concatBytes } from "#lib/base/bytes.ts";
import { ARCHIVES, bringEntries, NEWEST, OldVault, withLength, writtenTo } from "#test/old-vault.ts";
import { runCommand } from "#test/run-command.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { encodeEntry } from "#vault-import/reader/write-entry.ts";

const IN_AN_HOUR = new Date(Date.now() + 3_600_000).toISOString();
const READER = 'path "kv/*" { capabilities = ["read"] }';

function addToken(vault: OldVault, id: string, more: object): void {
  const token = { id, accessor: `of-${id}`, policies: ["default"], path: "auth/token/create", ttl: 3.6e12 };
  vault.put(`sys/token/id/h-${id}`, { ...token, ...more });
  vault.put(`sys/expire/id/auth/token/create/h-${id}`, { expire_time: IN_AN_HOUR, auth: {} });
}

describe("restrictions of the old server", () => {
  let server: UnsealedServer;
  before(async () => {
    server = await UnsealedServer.start({ tls: false });
  });
  after(() => server[Symbol.asyncDispose]());

  async function planOf(vault: OldVault, choice = {}) {
    const keys = withLength({ shares: writtenTo(NEWEST).init.keys_base64, format: "entries", ...choice });
    const body = concatBytes(keys, ...vault.entries.map(encodeEntry));
    return (await server.root.send({ method: "POST", path: "/v1/sys/import", body })).expect(200).data;
  }

  async function obstaclesOf(vault: OldVault, choice = {}): Promise<string> {
    const data = await planOf(vault, choice);
    assert.equal(data.id, undefined, "the plan cannot be applied");
    return data.obstacles.join("\n");
  }

  test("unknown records and fields stop the import, unless the operator skips them", async () => {
    const vault = await OldVault.open();
    vault.mount("core/auth", "radius", {
      config: { host: "127.0.0.1", secret: "s", denied_users: ["bob"], unused: "", debug: false },
      "user/ada": { Policies: ["default"], locked: true },
      "denylist/bob": {},
    });
    vault.mount(
      "core/mounts",
      "ssh",
      { "roles/ops": { key_type: "ca", allow_user_certificates: true, hours: "9-17" } },
      "hosts",
    );
    vault.changeMount("core/auth", "radius/", { config: { quiet_hours: "22-6" } });
    vault.put("sys/freeze", {});
    vault.put("sys/policy/reader", { Raw: READER, Active: false });
    addToken(vault, "s.held", { suspended: true });
    const unknown = [
      "the field Active in sys/policy/",
      "the field denied_users in auth/radius/",
      "the field hours in hosts/",
      "the field locked in auth/radius/",
      "the field suspended in sys/token/id/",
      "the setting quiet_hours of auth/radius/",
      "the stored data auth/radius/denylist/",
      "the stored data sys/freeze",
    ];
    const obstacles = (await obstaclesOf(vault)).split("\n");
    assert.deepEqual(obstacles.map((one) => one.split(" is unknown")[0]).sort(), unknown);
    const plan = await planOf(vault, { skip_unknown: true });
    assert.deepEqual(plan.obstacles, []);
    const skipped: { what: string; reason: string }[] = plan.left_behind;
    const accepted = skipped.filter(({ reason }) => reason.includes("-skip-unknown"));
    assert.deepEqual(accepted.map(({ what }) => what).sort(), unknown);
    (await server.root.send({ method: "DELETE", path: `/v1/sys/import/${plan.id}` })).expect(204);
  });

  test("each one that cannot be imported stops the import by name", async () => {
    const vault = await OldVault.open();
    vault.put("sys/policy/limits", { Raw: 'path "kv/{{stage/db" { capabilities = ["read"] }' });
    vault.put("sys/policy-egp/office-hours", {});
    vault.put("sys/quotas/lease-count/few", { max_leases: 5, per_entity: true });
    vault.put("sys/quotas/rate-limit/odd", { rate: 5, group_by: "moon-phase" });
    vault.mount("core/auth", "radius", {
      "user/ada": { Policies: ["default"], bound_networks: ["10.0.0.0/8"] },
    });
    vault.mount("core/mounts", "nomad", { "config/lease": { ttl: 7.2e12, max_ttl: -1e9 } });
    vault.mount("core/mounts", "pki", { "revoked/01": { certificate_bytes: "AAAA" } }, "other-ca");
    const obstacles = await obstaclesOf(vault);
    for (const expected of [
      /the policy limits cannot be imported/,
      /the Sentinel policy office-hours/,
      /the field per_entity in sys\/quotas\/lease-count/,
      /the rate limit odd/,
      /auth\/radius\/user\/ada .*does not import bound_networks/,
      /nomad\/config\/lease cannot be imported/,
      /the revoked certificate 01/,
    ])
      assert.match(obstacles, expected);
  });

  test("a rename stops the import while a policy names only the old path", async () => {
    const vault = await OldVault.open();
    vault.put("sys/policy/no-payroll", { Raw: 'path "secret/data/payroll" { capabilities = ["deny"] }' });
    assert.match(
      await obstaclesOf(vault, { rename: ["secret/=team/"] }),
      /policy no-payroll has rules for secret\//,
    );
  });

  test("a rename stops the import if it would drop a wildcard deny rule", async () => {
    const vault = await OldVault.open();
    vault.put("sys/policy/no-kv", { Raw: '# "team/\npath "kv1*" { capabilities = ["deny"] }' });
    assert.match(await obstaclesOf(vault, { rename: ["kv1/=team/"] }), /policy no-kv has rules for kv1\//);
  });

  test("a policy that would grant access to this cluster's own mount stops the import", async (t) => {
    (await server.root.put("/v1/sys/mounts/apps", { type: "kv" })).expect(204);
    t.after(() => server.root.send({ method: "DELETE", path: "/v1/sys/mounts/apps" }));
    const vault = await OldVault.open();
    vault.put("sys/policy/named", { Raw: 'path "apps/*" { capabilities = ["read"] }' });
    vault.put("sys/policy/broad", { Raw: 'path "*" { capabilities = ["read"] }' });
    const stopping = async (choice = {}) =>
      (await obstaclesOf(vault, choice)).match(
        /\w+(?= would grant access to this cluster's own mount apps)/g,
      );
    assert.deepEqual(await stopping(), ["named"]);
    vault.mount("core/mounts", "kv", {}, "apps");
    assert.deepEqual(await stopping(), ["broad", "named"]);
    assert.deepEqual(await stopping({ rename: ["apps/=old-apps/"] }), ["broad", "named"]);
  });

  test("a mount is skipped if it would hide this cluster's mount below its path", async (t) => {
    (await server.root.put("/v1/sys/mounts/apps/inner", { type: "kv" })).expect(204);
    t.after(() => server.root.send({ method: "DELETE", path: "/v1/sys/mounts/apps/inner" }));
    const vault = await OldVault.open();
    const skipped = /another mount is at apps\/inner\//;
    assert.match(JSON.stringify(await planOf(vault, { only: ["kv1/"], rename: ["kv1/=apps/"] })), skipped);
    vault.mount("core/mounts", "kv", {}, "apps");
    assert.match(JSON.stringify(await planOf(vault)), skipped);
  });

  describe("-only with a renamed mount", () => {
    const rule = (path: string, capability: string) =>
      `path "${path}" { capabilities = ["${capability}"] }\n`;
    const RULES = rule("+/*", "read") + rule("hr/payroll", "deny");
    const WIDENS = /policy staff of imported logins has rules for hr\/ that differ from those for people\//;
    const MOUNT = { only: ["hr/"], rename: ["hr/=people/"] };
    const BOTH = { ...MOUNT, only: ["hr/", "auth/staff/"] };

    async function aVaultWith(t: TestContext, policy: string): Promise<OldVault> {
      (await server.root.put("/v1/sys/policies/acl/staff", { policy })).expect(204);
      t.after(async () => {
        for (const path of ["policies/acl/staff", "mounts/people", "auth/staff"])
          await server.root.send({ method: "DELETE", path: `/v1/sys/${path}` });
      });
      const vault = await OldVault.open();
      vault.put("sys/policy/staff", { Raw: policy });
      vault.mount("core/mounts", "kv", {}, "hr");
      vault.mount("core/auth", "radius", { "user/ada": { Policies: ["staff"] } }, "staff");
      return vault;
    }

    test("stops if a deny rule of imported logins would no longer apply", async (t) => {
      assert.match(await obstaclesOf(await aVaultWith(t, RULES), BOTH), WIDENS);
    });

    test("continues if both paths have the same rules, or no rule grants the new path", async (t) => {
      for (const policy of [RULES + rule("people/payroll", "deny"), rule("hr/*", "read")])
        assert.deepEqual((await planOf(await aVaultWith(t, policy), BOTH)).obstacles, []);
    });

    test("stops a later import of the auth method", async (t) => {
      const vault = await aVaultWith(t, RULES);
      await bringEntries(server, vault.entries, MOUNT);
      assert.match(await obstaclesOf(vault, { only: ["auth/staff/"] }), WIDENS);
    });

    test("stops after an earlier import of the auth method", async (t) => {
      const vault = await aVaultWith(t, RULES);
      await bringEntries(server, vault.entries, { only: ["auth/staff/"] });
      assert.match(await obstaclesOf(vault, MOUNT), WIDENS);
    });
  });

  test("-only needs -allow-rotation for a mount whose credentials both servers would rotate", async () => {
    const shares = writtenTo(NEWEST).init.keys_base64.map((key) => `-share=${key}`);
    const environment = { VAULT_ADDR: server.process.address, VAULT_TOKEN: server.rootToken };
    const words = [
      "import",
      "-plan",
      "-only=database/",
      "-only=kv1/",
      ...shares,
      `${ARCHIVES}/${NEWEST}.snap`,
    ];
    const { code, stderr } = await runCommand(words, { environment });
    assert.deepEqual([code, stderr.match(/(?<=the credentials of )\S+\//g)], [0, ["database/"]]);

    const vault = await OldVault.open();
    const account = {
      username: "app",
      password: "p",
      rotation_period: 3.6e12,
      last_vault_rotation: IN_AN_HOUR,
    };
    const connection = {
      plugin_name: "postgresql-database-plugin",
      allowed_roles: ["*"],
      connection_details: { connection_url: "postgresql://127.0.0.1:1/db" },
    };
    vault.mount(
      "core/mounts",
      "database",
      { "config/pg": connection, "static-role/app": { db_name: "pg", static_account: account } },
      "static",
    );
    assert.match(
      await obstaclesOf(vault, { only: ["static/"] }),
      /rotates the credentials of static\/ .*-allow-rotation$/,
    );
    const plan = await planOf(vault, { only: ["static/"], allow_rotation: true });
    assert.deepEqual(plan.obstacles, []);
  });

  test("a policy that this cluster has with other rules stops the first import", async (t) => {
    const path = "/v1/sys/policies/acl/ops";
    (await server.root.put(path, { policy: READER })).expect(204);
    t.after(() => server.root.send({ method: "DELETE", path }));
    const vault = await OldVault.open();
    vault.put("sys/policy/ops", { Raw: 'path "*" { capabilities = ["read"] }' });
    assert.match(await obstaclesOf(vault), /the policy ops differs/);
    vault.put("sys/policy/ops", { Raw: READER });
    assert.deepEqual((await planOf(vault, { allow_merge: true })).obstacles, []);
  });

  test("a quota whose path names no mount stops the import", async () => {
    const vault = await OldVault.open();
    vault.put("sys/quotas/rate-limit/stale", { rate: 5, mount_path: "moved-away/" });
    assert.match(await obstaclesOf(vault), /the rate limit stale .*moved-away\/ names no mount/);
  });

  test("a plan is rejected once a mount is created at its path", async (t) => {
    const { id } = await planOf(await OldVault.open(), { only: ["kv1/"] });
    (await server.root.put("/v1/sys/mounts/kv1", { type: "kv" })).expect(204);
    t.after(() => server.root.send({ method: "DELETE", path: "/v1/sys/mounts/kv1" }));
    assert.match((await server.root.put(`/v1/sys/import/${id}`, {})).expect(400).text, /import again/);
  });

  for (const change of ["created", "changed", "deleted"])
    test(`an -only plan is rejected once a policy of its users is ${change}`, async (t) => {
      const path = "/v1/sys/policies/acl/of-ada";
      const write = async (policy: string) => (await server.root.put(path, { policy })).expect(204);
      const remove = () => server.root.send({ method: "DELETE", path });
      t.after(remove);
      const vault = await OldVault.open();
      vault.put("sys/policy/of-ada", { Raw: READER });
      vault.mount("core/auth", "radius", { "user/ada": { Policies: ["of-ada"] } }, "staff");
      if (change !== "created") await write(READER);
      const { id, obstacles } = await planOf(vault, { only: ["auth/staff/"] });
      assert.deepEqual(obstacles, []);
      await (change === "deleted" ? remove() : write('path "*" { capabilities = ["read"] }'));
      const { text } = (await server.root.put(`/v1/sys/import/${id}`, {})).expect(400);
      assert.match(text, /\(policy records\) has changed/);
    });

  test("-only works under traffic, and a second one replaces the mount only on request", async () => {
    const vault = await OldVault.open();
    vault.mount("core/mounts", "kv", { kept: { a: "1" }, gone: { a: "1" } }, "phased");
    await bringEntries(server, vault.entries, { only: ["phased/"] });
    vault.delete("logical/made-logical-kv/gone");
    assert.match(await obstaclesOf(vault, { only: ["phased/"] }), /imported before.*-replace=phased\//);
    (await server.root.put("/v1/phased/lost", { a: "1" })).expect(204);
    const { id, overwritten } = await planOf(vault, { only: ["phased/"], replace: ["phased"] });
    assert.deepEqual(overwritten, ["all data in phased/", "phased/lost"]);
    (await server.root.put("/v1/phased/own", { a: "1" })).expect(204);
    (await server.root.put("/v1/auth/token/create", {})).expect(200);
    (await server.root.put(`/v1/sys/import/${id}`, {})).expect(204);
    assert.deepEqual((await server.root.get("/v1/phased?list=true")).data.keys, ["kept", "own"]);
    (await server.root.send({ method: "DELETE", path: "/v1/sys/mounts/phased" })).expect(204);
  });

  test("the others are in force afterward", async () => {
    const vault = await OldVault.open();
    vault.put("sys/policy/for-now", { Raw: READER, Expiration: IN_AN_HOUR });
    vault.put("sys/policy/expired", { Raw: READER, Expiration: "2020-01-01T00:00:00Z" });
    const role = { role_id: "r", bind_secret_id: true, hmac_key: "k" };
    const roles = {
      "role/a-unknown": { ...role, role_id: "a", token_allowed_hours: [9] },
      "role/strict": { ...role, token_strictly_bind_ip: true, bound_cidr_list_list: ["10.0.0.0/8"] },
    };
    vault.mount("core/auth", "approle", roles, "robots");
    vault.mount("core/auth", "cert", { "crls/uploaded": { serials: { 4711: {} } } }, "devices");
    vault.put("core/login/lockedUsers/root/auth_approle/r", Math.floor(Date.now() / 1000));
    addToken(vault, "parent", { inline_policy: READER });
    addToken(vault, "child", { parent: "parent" });
    addToken(vault, "grandchild", { parent: "child" });
    addToken(vault, "unrelated", {});
    vault.mount("core/auth", "radius", {}, "before");
    addToken(vault, "renamed", { path: "auth/before/login/bob" });
    vault.put("sys/expire/id/auth/before/login/bob/h-renamed", { expire_time: IN_AN_HOUR, auth: {} });
    vault.put("sys/quotas/lease-count/logins", { mount_path: "auth/before/", max_leases: 5 });
    await bringEntries(server, vault.entries, { rename: ["auth/before/=auth/after/"] });
    const quota = "/v1/sys/quotas/lease-count/logins";
    const { path, max_leases } = (await server.root.get(quota)).data;
    // A write waits for the recount.
    (await server.root.put(quota, { path, max_leases })).expect(204);
    assert.deepEqual([path, max_leases, (await server.root.get(quota)).data.counter], ["auth/after/", 5, 1]);
    const renamed = await server.root.put("/v1/auth/token/lookup", { token: "renamed" });
    assert.equal(renamed.expect(200).data.path, "auth/after/login/bob");
    const get = (path: string) => server.root.get(`/v1/${path}`);
    assert.equal(Date.parse((await get("sys/policies/acl/for-now")).data.expiration), Date.parse(IN_AN_HOUR));
    (await get("sys/policies/acl/expired")).expect(404);
    (await get("auth/robots/role/a-unknown")).expect(404);
    const { data: strict } = await get("auth/robots/role/strict");
    assert.deepEqual([strict.token_strictly_bind_ip, strict.secret_id_bound_cidrs], [true, ["10.0.0.0/8"]]);
    assert.deepEqual((await get("auth/devices/crls/uploaded")).data.serials, { 4711: {} });
    assert.equal((await get("sys/locked-users")).data.total, 1);
    const statusOf = async (token: string) =>
      (await server.root.put("/v1/auth/token/lookup", { token })).status;
    assert.deepEqual(await Promise.all(["child", "grandchild", "unrelated"].map(statusOf)), [403, 403, 200]);
  });

  test("a damaged entry is named", async () => {
    const entries = (await OldVault.open()).entries.map(({ key, value }) => ({
      key,
      value: key === "sys/policy/default" ? value.slice(0, -1) : value,
    }));
    const keys = withLength({ shares: writtenTo(NEWEST).init.keys_base64, format: "entries" });
    const body = concatBytes(keys, ...entries.map(encodeEntry));
    const { json } = (await server.root.send({ method: "POST", path: "/v1/sys/import", body })).expect(400);
    assert.match(JSON.stringify(json), /sys\/policy\/default cannot be decrypted/);
  });

  test("OpenBao's settings are imported or listed", async (t) => {
    const vault = await OldVault.open();
    const cel_program = { expression: "false" };
    vault.put("core/namespaces/u", { id: "Sealed", uuid: "u", path: "sealed/" });
    vault.put("namespaces/u/core/keyring", {});
    vault.put("workflows/deploy", {});
    vault.put("sys/policy/guarded", { Raw: READER, CASRequired: true });
    vault.put("sys/token/roles/loose", { token_strictly_bind_ip: false });
    vault.put("sys/token/roles/strict", { token_strictly_bind_ip: true });
    const ssh = {
      key_type: "ca",
      allow_host_certificates: true,
      allow_wildcards_in_identity_templates: false,
    };
    const sshRoles = { "roles/templated": { ...ssh, allowed_domains_template: true } };
    vault.mount("core/mounts", "ssh", sshRoles, "hosts");
    const pkiRoles = {
      "role/net": { allowed_ip_sans_cidr: [{ IP: "10.16.0.0", Mask: "//AAAA==" }] },
      "cel/role/c": { validation_program: cel_program },
    };
    vault.mount("core/mounts", "pki", pkiRoles, "ca");
    vault.mount("core/auth", "jwt", { "cel/role/c": { cel_program } }, "ci");
    const identity = vault.json("core/mounts").entries.find(({ type = "" }) => type === "identity");
    const client = { client_id: "id", key: "default", authorization_code: false, client_credentials: true };
    vault.put(`logical/${identity.uuid}/oidc_provider/client/machine`, client);
    const wrapping = { policies: ["response-wrapping"], num_uses: 1 };
    addToken(vault, "s.wrapped.Suffix", wrapping);
    const skipped = JSON.stringify((await bringEntries(server, vault.entries)).left_behind);
    const get = (path: string) => server.root.get(`/v1/${path}`);

    await t.test("a namespace with its own seal is skipped", () => {
      assert.match(skipped, /the namespace sealed\/.*its own seal/);
    });
    await t.test("a workflow is listed", () => assert.match(skipped, /the workflow deploy/));
    await t.test("an OIDC client without the authorization code flow is skipped", async () => {
      assert.match(skipped, /the OIDC client machine/);
      (await get("identity/oidc/client/machine")).expect(404);
    });
    await t.test("a role is skipped only if it depends on an unsupported restriction", async () => {
      for (const path of ["auth/token/roles/loose", "hosts/roles/templated"]) (await get(path)).expect(200);
      (await get("auth/token/roles/strict")).expect(404);
    });
    await t.test("a PKI role keeps its networks", async () => {
      assert.deepEqual((await get("ca/roles/net")).data.allowed_ip_sans_cidr, ["10.16.0.0/12"]);
    });
    await t.test("CEL roles are listed", () => assert.equal(skipped.match(/the CEL role c in/g)?.length, 2));
    await t.test("a wrapping token with a namespace suffix is not taken for a JWT", async () => {
      (await server.root.put("/v1/sys/wrapping/lookup", { token: "s.wrapped.Suffix" })).expect(200);
    });
    await t.test("a policy keeps cas_required, which does not block a later import", async () => {
      vault.put("sys/policy/guarded", { Raw: `# Changed.\n${READER}`, CASRequired: true });
      await bringEntries(server, vault.entries, { since: true });
      const { data } = await get("sys/policies/acl/guarded");
      assert.deepEqual([data.cas_required, data.policy], [true, `# Changed.\n${READER}`]);
    });
  });
});
