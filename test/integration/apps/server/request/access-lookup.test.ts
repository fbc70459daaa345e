// Who may do what: also those whose policies come from the settings of their login method.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const server = await UnsealedServer.start();
const { root } = server;
after(() => server[Symbol.asyncDispose]());

const put = async (path: string, data: object) => (await root.put(`/v1/${path}`, data)).expect(200, 204);

/** Of an entity that is known by this name at the mount. */
async function policiesOf(type: string, name: string): Promise<readonly string[]> {
  const { accessor } = (await root.get("/v1/sys/auth")).expect(200).json.data[`${type}/`];
  const alias = { name, mount_accessor: accessor };
  const { canonical_id: id } = (await root.put("/v1/identity/entity-alias", alias)).expect(200).json.data;
  const { data } = (await root.get(`/v1/sys/internal/ui/rules?entity_id=${id}`)).expect(200).json;
  return data.policies.sort();
}

const CONFIGS = {
  ldap: { url: "ldap://127.0.0.1:1" },
  okta: { org_name: "org", base_url: "http://127.0.0.1:1" },
  github: { organization: "org", organization_id: 1, base_url: "http://127.0.0.1:1" },
  radius: { host: "127.0.0.1", secret: "s", unregistered_user_policies: "guest" },
};

test("an entity has the policies that its login method gives to everybody", async () => {
  for (const [type, config] of Object.entries(CONFIGS)) {
    await put(`sys/auth/${type}`, { type });
    await put(`auth/${type}/config`, { ...config, token_policies: `all-of-${type}` });
  }
  await put("auth/github/map/users/default", { value: "members" });
  await put("auth/github/map/teams/default", { value: "teams" });
  await put("auth/radius/users/ann", { policies: "dev" });
  assert.deepEqual(await policiesOf("ldap", "ann"), ["all-of-ldap", "default"]);
  assert.deepEqual(await policiesOf("okta", "ann"), ["all-of-okta", "default"]);
  assert.deepEqual(await policiesOf("github", "ann"), ["all-of-github", "default", "members", "teams"]);
  assert.deepEqual(await policiesOf("radius", "ann"), ["all-of-radius", "default", "dev"]);
  assert.deepEqual(await policiesOf("radius", "bob"), ["all-of-radius", "default", "guest"]);
});

test("everybody who logs in at a mount is among those who may read a path", async () => {
  await put("sys/policies/acl/all-of-ldap", { policy: 'path "board/*" { capabilities = ["read"] }' });
  await put("auth/ldap/groups/ops", { policies: "ops" });
  const { holders } = (await root.get("/v1/sys/internal/ui/holders?path=board/a")).expect(200).json.data;
  const paths = holders.map(({ name, path }: Record<string, string>) => `${name} ${path}`);
  assert.ok(paths.includes("* auth/ldap/config"), paths.join());
  assert.ok(paths.includes("ops auth/ldap/groups/ops"), paths.join());
});

async function readersOf(path: string): Promise<readonly string[]> {
  const { holders } = (await root.get(`/v1/sys/internal/ui/holders?path=${path}`)).expect(200).json.data;
  return holders.map(({ kind, name }: Record<string, string>) => `${kind} ${name}`);
}

test("a directory group with a user's name is still a holder", async () => {
  await put("sys/policies/acl/wiki", { policy: 'path "wiki/*" { capabilities = ["read"] }' });
  await put("auth/ldap/groups/ann", { policies: "wiki" });
  assert.deepEqual(await readersOf("wiki/a"), ["login ann"]);
});

test("an entity is listed once if any of its logins has access", async () => {
  await put("sys/policies/acl/prod", { policy: 'path "prod/*" { capabilities = ["read"] }' });
  await put("sys/policies/acl/no-prod", { policy: 'path "prod/*" { capabilities = ["deny"] }' });
  const { id: canonical_id } = (await put("identity/entity", { name: "kim" })).json.data;
  for (const [mount, token_policies] of Object.entries({ guests: "no-prod", staff: "prod", ops: "prod" })) {
    await put(`sys/auth/${mount}`, { type: "userpass" });
    await put(`auth/${mount}/users/kim`, { password: "correct-horse", token_policies });
    const { accessor } = (await root.get(`/v1/sys/auth/${mount}`)).expect(200).json.data;
    await put("identity/entity-alias", { name: "kim", mount_accessor: accessor, canonical_id });
  }
  assert.deepEqual(await readersOf("prod/a"), ["entity kim"]);
  await put("identity/entity/name/kim", { disabled: true });
  assert.deepEqual(await readersOf("prod/a"), []);
});

test("summaries of permissions require read on their sources", async () => {
  const summaries = ["sys/capabilities*", "sys/internal/ui/*", "auth/token/accessors/*"];
  const rules = summaries.map(
    (path) => `path "${path}" { capabilities = ["read", "update", "list", "sudo"] }`,
  );
  await put("sys/policies/acl/summaries", { policy: rules.join("\n") });
  const { id } = (await put("identity/entity", { name: "hidden", policies: "all-of-ldap" })).json.data;
  const { client_token: token, accessor } = (await put("auth/token/create", { policies: ["summaries"] })).json
    .auth;
  const narrow = root.with({ token });
  const paths = ["board/a"];
  const statuses = [
    await narrow.put("/v1/sys/capabilities", { paths, policies: "all-of-ldap" }),
    await narrow.put("/v1/sys/capabilities", { paths, entity_id: id }),
    await narrow.put("/v1/sys/capabilities-accessor", { paths, accessor, explain: true }),
    await narrow.get(`/v1/sys/internal/ui/rules?entity_id=${id}`),
    await narrow.get("/v1/auth/token/accessors?list=true&detailed=true"),
  ].map(({ status }) => status);
  assert.deepEqual(statuses, [403, 403, 403, 403, 403]);
  const { data } = (await narrow.get("/v1/sys/internal/ui/holders?path=board/a")).expect(200).json;
  assert.deepEqual(data, { holders: [], is_complete: false });
});

async function clientWith(policies: Record<string, string>) {
  for (const [name, policy] of Object.entries(policies)) await put(`sys/policies/acl/${name}`, { policy });
  const { auth } = (await put("auth/token/create", { policies: Object.keys(policies) })).json;
  return root.with({ token: auth.client_token });
}
const rule = (path: string, words: string) =>
  `path "${path}" { capabilities = ${JSON.stringify(words.split(" "))} }\n`;

test("detailed lists omit the details of denied rows", async () => {
  await put("sys/mounts/listed", { type: "kv", options: { version: "2" } });
  for (const name of ["open", "payroll"]) await put(`listed/data/${name}`, { data: { a: "1" } });
  const denies = rule("listed/metadata/payroll", "deny") + rule("sys/policies/acl/all-of-ldap", "deny");
  const client = await clientWith({ lister: rule("*", "list") + denies });
  const detailsAt = async (path: string) =>
    Object.keys((await client.get(`/v1/${path}?list=true`)).expect(200).json.data.key_info);
  assert.deepEqual(await detailsAt("listed/detailed-metadata/"), ["open"]);
  assert.equal((await detailsAt("sys/policies/detailed/acl")).includes("all-of-ldap"), false);
});

for (const constraint of ["allowed_parameters", "denied_parameters"])
  test(`summaries of tokens honor ${constraint} of lookup-accessor`, async () => {
    const accessorOfRoot = async (): Promise<string> =>
      (await put("auth/token/create", { policies: ["root"] })).json.auth.accessor;
    const [named, other] = [await accessorOfRoot(), await accessorOfRoot()];
    const lookUp = `path "auth/token/lookup-accessor" {
      capabilities = ["update"]
      ${constraint} = { accessor = ["${named}"] }
    }`;
    const summaries = rule("auth/token/accessors/", "list sudo") + rule("sys/internal/ui/*", "read");
    const client = await clientWith({ auditor: summaries + lookUp });
    const listed = (await client.get("/v1/auth/token/accessors?list=true&detailed=true")).expect(200);
    const overview = (await client.get("/v1/sys/internal/ui/credentials")).expect(200);
    const shownIn = (rows: unknown) => [named, other].filter((one) => JSON.stringify(rows).includes(one));
    const allowed = [constraint === "allowed_parameters" ? named : other];
    assert.deepEqual(shownIn(listed.json.data.key_info), allowed);
    assert.deepEqual(shownIn(overview.json.data.credentials), allowed);
  });

test("a config writer cannot shed their deny rules, or inherit what they cannot read", async () => {
  await put("sys/mounts/config", { type: "config" });
  await put("config/apps/shop", {});
  await put("config/namespaces/shop/private", {});
  const client = await clientWith({
    wide: rule("config/*", "create update read"),
    barred: rule("config/data/shop/+/private", "deny"),
  });
  (await client.put("/v1/config/apps/shop", { anonymous_policies: "wide" })).expect(403);
  (await client.put("/v1/config/apps/shop", { anonymous_policies: "wide,barred" })).expect(200, 204);
  (await client.put("/v1/config/namespaces/shop/mine", { inherits: "private" })).expect(403);
});

for (const [at, revoked] of ["bob", "BOB", "Bob"].entries()) {
  test(`revoking the login path of ${revoked} covers a login as BOB`, async () => {
    const mount = `users-${at}`;
    await put(`sys/auth/${mount}`, { type: "userpass" });
    await put(`auth/${mount}/users/bob`, { password: "correct-horse" });
    const { auth } = (await put(`auth/${mount}/login/BOB`, { password: "correct-horse" })).json;
    await put(`sys/leases/revoke-prefix/auth/${mount}/login/${revoked}`, {});
    (await root.with({ token: auth.client_token }).get("/v1/auth/token/lookup-self")).expect(403);
  });
}

test("a rule on a mount's tune path allows managed keys that the rule for all mounts denies", async () => {
  await put("sys/mounts/excepted", { type: "pki" });
  const client = await clientWith({
    excepted: `path "sys/mounts/*" {
      capabilities = ["update"]
      denied_parameters = { allowed_managed_keys = [] }
    }
    ${rule("sys/mounts/excepted/tune", "update")}`,
  });
  (await client.put("/v1/sys/mounts/excepted/tune", { allowed_managed_keys: "ca" })).expect(200, 204);
});

test("a denied managed key cannot be tuned in another case through a path below the mount", async () => {
  await put("sys/mounts/guarded", { type: "pki" });
  const client = await clientWith({
    guarded: `${rule("sys/mounts/*", "update")}
    path "sys/mounts/guarded/tune" {
      capabilities = ["update"]
      denied_parameters = { allowed_managed_keys = ["ca"] }
    }`,
  });
  (await client.put("/v1/sys/mounts/guarded/x/tune", { allowed_managed_keys: ["CA"] })).expect(403);
});

test("a deny rule on an auth method also applies at sys/mounts/auth", async () => {
  await put("sys/auth/corp", { type: "userpass" });
  const client = await clientWith({
    mounts: `path "sys/*" { capabilities = ["read", "update"] }\n${rule("sys/auth/corp*", "deny")}`,
  });
  (await client.put("/v1/sys/mounts/auth/corp/tune", { max_lease_ttl: "1h" })).expect(403);
  (await client.get("/v1/sys/mounts/auth/corp")).expect(403);
});

test("holders omits a user whose policies come from a group that the caller cannot read", async () => {
  await put("sys/policies/acl/finance", { policy: rule("payroll/*", "read") });
  await put("auth/ldap/groups/hidden", { policies: "finance" });
  await put("auth/ldap/users/eve", { groups: "hidden" });
  const client = await clientWith({ auditor: rule("*", "read list") + rule("auth/ldap/groups/*", "deny") });
  const { data } = (await client.get("/v1/sys/internal/ui/holders?path=payroll/a")).expect(200).json;
  assert.deepEqual(data, { holders: [], is_complete: false });
});

test("capabilities of a merged entity's ID require read on the entity that it was merged into", async () => {
  const [old, kept] = [await put("identity/entity", {}), await put("identity/entity", {})].map(
    ({ json }) => json.data.id,
  );
  await put("identity/entity/merge", { to_entity_id: kept, from_entity_ids: [old] });
  const statusWith = async (readable: string) => {
    const client = await clientWith({
      merged: `path "sys/capabilities" { capabilities = ["update"] }
        path "identity/entity/id/${readable}" { capabilities = ["read"] }`,
    });
    return (await client.put("/v1/sys/capabilities", { paths: ["a"], entity_id: old })).status;
  };
  assert.deepEqual([await statusWith(old), await statusWith("*")], [403, 200]);
});

test("deleting an MFA method does not name an unreadable enforcement that uses it", async () => {
  const { method_id: id } = (await put("identity/mfa/method/totp", { issuer: "coffer" })).json.data;
  await put("identity/mfa/login-enforcement/hidden", { mfa_method_ids: [id], auth_method_types: ["ldap"] });
  const client = await clientWith({ methods: 'path "identity/mfa/method/*" { capabilities = ["delete"] }' });
  const { errors } = (await client.delete(`/v1/identity/mfa/method/totp/${id}`)).expect(400).json;
  assert.deepEqual(errors, ["a login enforcement uses this method: change it first"]);
});

test("a token role is a holder if it can give a policy that allows the read", async () => {
  await put("sys/policies/acl/deploy-read", { policy: rule("deploy/*", "read") });
  await put("sys/policies/acl/deploy-deny", { policy: rule("deploy/*", "deny") });
  for (const [name, role] of Object.entries({
    named: { allowed_policies: "deploy-deny,deploy-read" },
    glob: { allowed_policies_glob: "deploy-*" },
    open: { disallowed_policies: "other" },
    disallowed: { allowed_policies: "deploy-read", disallowed_policies_glob: "*-read" },
    unrelated: { allowed_policies: "wiki" },
    inheriting: { orphan: true },
  }))
    await put(`auth/token/roles/${name}`, role);
  assert.deepEqual(await readersOf("deploy/a"), ["login glob", "login named", "login open"]);
  (await root.delete("/v1/auth/token/roles/open")).expect(204);
});

test("anonymous clients and enabled access keys of a config mount are holders", async () => {
  await put("sys/policies/acl/shop", { policy: rule("shop/*", "read") });
  await put("sys/mounts/apollo", { type: "config" });
  await put("apollo/apps/shop", { anonymous_policies: "shop" });
  await put("apollo/access-keys/shop/web", { policies: "shop" });
  await put("apollo/access-keys/shop/old", { policies: "shop", disabled: true });
  assert.deepEqual(await readersOf("shop/a"), ["login shop (anonymous)", "login shop/web"]);
  const rules = ["sys/*", "apollo/apps/*"].map((path) => rule(path, "read"));
  const client = await clientWith({ "without-keys": rules.join("") });
  const { holders } = (await client.get("/v1/sys/internal/ui/holders?path=shop/a")).expect(200).json.data;
  assert.deepEqual(
    holders.map(({ path }: Record<string, string>) => path),
    ["apollo/apps/shop"],
  );
});

test("a group holds the policies of its parent groups", async () => {
  await put("sys/policies/acl/nested", { policy: rule("nested/*", "read") });
  const { id } = (await put("identity/group", { name: "inner", type: "external" })).json.data;
  await put("identity/group", { name: "outer", policies: "nested", member_group_ids: [id] });
  assert.deepEqual((await readersOf("nested/a")).toSorted(), ["group inner", "group outer"]);
});

test("a login with token_no_default_policy does not have the default policy", async () => {
  const without = { token_no_default_policy: true };
  for (const [type, config] of Object.entries(CONFIGS)) {
    await put(`sys/auth/bare-${type}`, { type });
    await put(`auth/bare-${type}/config`, { ...config, ...without });
    const users = `auth/bare-${type}/${type === "github" ? "map/users" : "users"}`;
    await put(`${users}/ann`, { [type === "github" ? "value" : "policies"]: "bare" });
    assert.deepEqual(await policiesOf(`bare-${type}`, "ann"), ["bare"], type);
  }
  await put("sys/auth/bare", { type: "userpass" });
  await put("auth/bare/users/ann", { password: "secret", token_policies: "bare", ...without });
  assert.deepEqual(await policiesOf("bare", "ann"), ["bare"]);
  assert.deepEqual(await policiesOf("bare", "deleted"), ["default"]);
  await put("auth/bare-ldap/groups/bare", { policies: "bare" });
  await put("auth/ldap/groups/usual", { policies: "bare" });
  const readers = await readersOf("cubbyhole/a");
  assert.deepEqual([readers.includes("login bare"), readers.includes("login usual")], [false, true]);
});

test("a token role's globs are limited per policy, not per report", async () => {
  const globs = Array.from({ length: 400 }, (_, at) => `*unused-${at}*`);
  await put("auth/token/roles/many", { allowed_policies_glob: [...globs, "bulk-0-*"] });
  const policy = rule("bulk/*", "read");
  await Promise.all(
    Array.from({ length: 200 }, (_, at) => put(`sys/policies/acl/bulk-${at}-${"x".repeat(200)}`, { policy })),
  );
  assert.deepEqual(await readersOf("bulk/a"), ["login many"]);
});

test("an alias in another case than its user's record has that user's policies", async () => {
  await put("sys/policies/acl/cased", { policy: 'path "cased/*" { capabilities = ["read"] }' });
  for (const mount of ["staff", "ldap", "okta", "radius"]) {
    const user = { token_policies: "cased", password: "correct-horse" };
    await put(`auth/${mount}/users/Jo.Lee`, mount === "staff" ? user : { policies: "cased" });
    const { accessor: mount_accessor } = (await root.get(`/v1/sys/auth/${mount}`)).expect(200).json.data;
    const { id } = (await put("identity/entity", { name: `jo-${mount}` })).json.data;
    await put("identity/entity-alias", { name: "Jo.Lee", mount_accessor, canonical_id: id });
    const { data } = (await root.get(`/v1/sys/internal/ui/rules?entity_id=${id}`)).expect(200).json;
    assert.ok(data.policies.includes("cased"), mount);
    assert.deepEqual(await readersOf("cased/a"), [`entity jo-${mount}`]);
    await put(`identity/entity/id/${id}`, { disabled: true });
    assert.deepEqual(await readersOf("cased/a"), [], mount);
  }
});

test("an Okta user has the policies of groups that their record names in another case", async () => {
  await put("auth/okta/groups/Payments", { policies: "payments" });
  await put("auth/okta/users/pat", { groups: "Payments" });
  assert.deepEqual(await policiesOf("okta", "pat"), ["all-of-okta", "default", "payments"]);
});

const reportOf = async (path: string, client = root) =>
  (await client.get(`/v1/sys/internal/ui/holders?path=${path}`)).expect(200).json.data;
const pathsOf = (rows: readonly { path: string }[] = []) => rows.map(({ path }) => path);

async function entityAt(mount: string, name: string): Promise<string> {
  const { accessor: mount_accessor } = (await root.get(`/v1/sys/auth/${mount}`)).expect(200).json.data;
  return (await put("identity/entity-alias", { name, mount_accessor })).json.data.canonical_id;
}
const rulesOf = async (id: string, client = root) =>
  (await client.get(`/v1/sys/internal/ui/rules?entity_id=${id}`)).expect(200).json.data;

test("all users of a directory hold a rule of the default policy", async () => {
  await put("sys/auth/plain-ldap", { type: "ldap" });
  await put("auth/plain-ldap/config", CONFIGS.ldap);
  const paths = pathsOf((await reportOf("cubbyhole/a")).holders);
  assert.ok(paths.includes("auth/plain-ldap/config"));
  assert.ok(!paths.includes("auth/bare-ldap/config"));
});

test("case-sensitive LDAP names do not get the policies of a lowercase record", async () => {
  await put("sys/auth/exact", { type: "ldap" });
  await put("auth/exact/config", { ...CONFIGS.ldap, case_sensitive_names: true });
  await put("auth/exact/users/ann", { policies: "dev" });
  assert.deepEqual(await policiesOf("exact", "Ann"), ["default"]);
});

test("an AppRole's entity has the policies of its role, if the caller can read that", async () => {
  await put("sys/auth/apps", { type: "approle" });
  await put("auth/apps/role/ci", { role_id: "Ci-1", token_policies: "wiki", token_no_default_policy: true });
  const id = await entityAt("apps", "Ci-1");
  const login = { name: "Ci-1", mount_path: "auth/apps/" };
  assert.deepEqual((await rulesOf(id)).logins, [{ ...login, policies: ["wiki"], is_complete: true }]);
  const { holders } = await reportOf("wiki/a");
  assert.deepEqual(holders.find(({ path }: { path: string }) => path.endsWith(id)).auth_paths, [
    "auth/apps/",
  ]);
  const client = await clientWith({ "no-roles": rule("*", "read") + rule("auth/apps/*", "deny") });
  assert.deepEqual((await rulesOf(id, client)).logins, [
    { ...login, policies: ["default"], is_complete: false },
  ]);
});

test("an entity has the default policy only if a role of its auth method adds it", async () => {
  await put("sys/auth/jobs", { type: "jwt" });
  const role = { role_type: "jwt", user_claim: "sub", bound_subject: "job" };
  await put("auth/jobs/role/bare", { ...role, token_no_default_policy: true });
  const id = await entityAt("jobs", "job");
  const { policies, logins } = await rulesOf(id);
  assert.deepEqual([policies, logins[0].is_complete], [[], false]);
  await put("auth/jobs/role/usual", role);
  assert.deepEqual((await rulesOf(id)).policies, ["default"]);
});

test("a role or user whose templated rule could match is decided at login", async () => {
  await put("sys/policies/acl/home", { policy: rule("home/{{identity.entity.name}}/*", "read") });
  await put("auth/staff/users/new", { password: "correct-horse", token_policies: "home" });
  const report = await reportOf("home/new/a");
  assert.deepEqual([pathsOf(report.decided_at_login), report.is_complete], [["auth/staff/users/new"], false]);
  for (const path of ["home/new", "homes/new/a"])
    assert.deepEqual(await reportOf(path), { holders: [], is_complete: true });
});

test("a deny rule on a stored name also applies to its other spellings", async () => {
  const policy = rule("auth/staff/users/*", "read") + rule("auth/staff/users/op", "deny");
  await put("sys/policies/acl/but-op", { policy });
  await put("auth/apps/role/but-op", { token_policies: "but-op" });
  const path = "auth/staff/users/OP";
  assert.ok(pathsOf((await reportOf("auth/staff/users/KIM")).holders).includes("auth/apps/role/but-op"));
  assert.ok(!pathsOf((await reportOf(path)).holders).includes("auth/apps/role/but-op"));
  const paths = [path, "auth/staff/users/KIM"];
  const explain = async (policies: string) =>
    (await put("sys/capabilities", { paths, policies, explain: true })).json.data;
  const explained = await explain("but-op");
  assert.deepEqual(explained[path], ["deny"]);
  assert.deepEqual(explained.stored_paths, { "auth/staff/users/KIM": "auth/staff/users/kim" });
  assert.equal((await explain("default")).stored_paths, undefined);
});

test("a CEL role is named as decided at login, but only to callers who can read it", async () => {
  await put("auth/jobs/cel/role/ci", { cel_program: { expression: "pb.Auth{policies: ['wiki']}" } });
  const report = await reportOf("unused/a");
  assert.deepEqual(
    [pathsOf(report.decided_at_login), report.is_complete],
    [["auth/jobs/cel/role/ci"], false],
  );
  const client = await clientWith({ "no-cel": rule("*", "read") + rule("auth/jobs/cel/*", "deny") });
  assert.deepEqual(await reportOf("unused/a", client), { holders: [], is_complete: false });
});
