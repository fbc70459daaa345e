import assert from "node:assert/strict";
import { test } from "node:test";
import { replacePolicy } from "#core/policies/paths/policy-change.ts";
import { policyPaths } from "#core/policies/paths/policy-paths.ts";
import { createdByUpdate } from "#sdk/vault-format/created-by-update.ts";
import { ENGINES } from "#test/all-engines.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { aclOf, may, policyText } from "#test/policies/acl-of.ts";

const ROLE = "auth/approle/role/";
const MOUNTS = [
  { path: "sys/", type: "system" },
  { path: "kv/", type: "kv", options: { version: "2" } },
  { path: "kubernetes/", type: "kubernetes" },
  { path: "pki/", type: "pki" },
  ...["approle", "github", "radius"].map((type) => ({ path: `auth/${type}/`, type })),
];

async function callerWith(...texts: string[]) {
  const paths = policyPaths({ current: () => ({}) } as never, { tokens: {} as never });
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const policyTexts = Object.fromEntries(texts.map((text, at) => [`p${at}`, text]));
  const core = await aCore({ engines: [system, ...ENGINES], mounts: MOUNTS, policyTexts });
  const token = (await core.post("auth/token/create", { policies: Object.keys(policyTexts) })).auth
    .client_token;
  const writes = async (path: string, body = {}) => {
    const { status } = await core.request({ method: "POST", path, body, token });
    assert.ok(status < 300 || status === 403, `${path}: ${status}`);
    return status !== 403;
  };
  return { core, writes, list: (path: string) => core.request({ method: "LIST", path, token }) };
}

test("a policy keeps allowing slashes in template values until a write turns that off", async () => {
  const policy = policyText({ "kv/{{identity.entity.name}}": "read" });
  const stored = {
    name: "p",
    text: policy,
    version: 1,
    casRequired: false,
    modifiedAtMs: 0,
    allowsSlashes: true,
  };
  const after = async (sent: object) =>
    (await replacePolicy({ name: "p", stored, sent: { policy, ...sent }, nowMs: 0 })).record.allowsSlashes;
  assert.equal(await after({}), true);
  assert.equal(await after({ allow_slashes_in_identity_templates: false }), undefined);
});

const SPELLINGS: readonly [rules: Record<string, string>, name: string, isAllowed: boolean][] = [
  [{ MyApp: "create" }, "MyApp", true],
  [{ "My*": "create" }, "MyApp", true],
  [{ MyApp: "create", "*": "read" }, "MyApp", true],
  [{ MyApp: "create" }, "myapp", false],
  [{ MyApp: "create", myapp: "deny" }, "MyApp", false],
  [{ MyApp: "create", myapp: "read" }, "MyApp", false],
  [{ MyApp: "create", "my*": "deny" }, "MyApp", false],
  [{ MyApp: "create", "MY*": "deny" }, "MyApp", false],
  [{ "*": "create", admin: "read" }, "ADMIN", false],
  [{ "My*": "create", "my*": "read" }, "MyApp", false],
  [{ "My*": "create", MyAdmin: "deny" }, "MyADMIN", false],
  [{ "My*": "create", "MyAd*": "read" }, "MyADMIN", false],
  [{ "My*": "create", "MyAd{{identity.entity.name}}": "deny" }, "MyADMIN", false],
];

for (const [rules, name, isAllowed] of SPELLINGS)
  test(`${JSON.stringify(rules)} ${isAllowed ? "allows" : "denies"} the role ${name}`, async () => {
    const full = Object.entries(rules).map(([path, words]) => [ROLE + path, words]);
    const { writes } = await callerWith(policyText(Object.fromEntries(full)));
    assert.equal(await writes(ROLE + name), isAllowed);
  });

test("a rule with capitals suffices for a policy's name", async () => {
  const { writes } = await callerWith(
    policyText({ "sys/policies/acl/My*": "update", "sys/policies/acl/myadmin": "deny" }),
  );
  assert.equal(await writes("sys/policies/acl/MyApp", { policy: "# empty" }), true);
  assert.equal(await writes("sys/policies/acl/MyAdmin", { policy: "# empty" }), false);
});

for (const capability of ["create", "update"])
  test(`${capability} allows the first write of a PKI role`, async () => {
    const { writes } = await callerWith(policyText({ "*": capability }));
    assert.equal(await writes("pki/roles/a"), true);
    assert.equal(await writes("pki/roles/a"), capability === "update");
  });

test("only create allows a new AppRole, GitHub mapping or RADIUS user", async () => {
  for (const capability of ["create", "update"]) {
    const { writes } = await callerWith(policyText({ "*": capability }));
    for (const path of ["approle/role", "github/map/teams", "github/map/users", "radius/users"])
      assert.equal(await writes(`auth/${path}/a`), capability === "create", path);
  }
});

test("update allows the first write on every path where Vault needs it", () => {
  for (const engine of ENGINES) {
    const declared = engine.paths.filter((path) => path.createsWithUpdate);
    assert.deepEqual(
      declared.map(({ pattern }) => pattern.replace(/:.*/, "")).sort(),
      createdByUpdate(engine),
    );
  }
});

for (const controlled of ["create", "update"])
  test(`a control group on ${controlled} holds a first write that either capability allows`, () => {
    const acl = aclOf(`path "a" {
      capabilities = ["create", "update"]
      control_group { factor "f" {
        controlled_capabilities = ["${controlled}"]
        identity { group_names = ["g"] approvals = 1 }
      } }
    }`);
    const question = {
      operation: "create",
      path: "a",
      createsWithUpdate: true,
      parameters: new Map(),
      wrapTtlSeconds: undefined,
      needsSudo: false,
    } as const;
    assert.equal(acl.allows(question), false);
    assert.equal(acl.allows({ ...question, isApproved: () => true }), true);
  });

test("a + rule grants a list beside a less specific glob, unless that denies it", () => {
  const beside = (rules: Record<string, string>) => aclOf(policyText({ "kv/a/+": "list", ...rules }));
  assert.equal(may(beside({ "kv/*": "read" }), "list", "kv/a/b/"), true);
  assert.equal(may(beside({ "kv/a/*": "update" }), "list", "kv/a/b/"), true);
  assert.equal(may(beside({ "kv/a/*": "deny" }), "list", "kv/a/b/"), false);
  assert.equal(may(beside({ "kv/a/b/*": "read" }), "list", "kv/a/b/"), false);
  assert.deepEqual(beside({ "kv/*": "read" }).capabilities("kv/a/b/"), ["read", "list"]);
});

const constrained = (constraints: string) =>
  `path "${ROLE}a" { capabilities = ["create", "update"]\n${constraints} }`;
const ONLY_APP = 'allowed_parameters = { token_policies = ["app"], "*" = [] }\n';
const NO_OLD_NAME = "denied_parameters = { policies = [] }";

test("a rule can constrain one name of a parameter and deny the other", async () => {
  for (const text of [
    ONLY_APP + NO_OLD_NAME,
    'denied_parameters = { policies = [], token_policies = ["admin"] }',
  ]) {
    const { writes } = await callerWith(constrained(text));
    assert.equal(await writes(`${ROLE}a`, { token_policies: "app" }), true);
    assert.equal(await writes(`${ROLE}a`, { token_policies: "admin" }), false);
    assert.equal(await writes(`${ROLE}a`, { policies: "app" }), false);
  }
});

test("a denied value, and another policy's denied parameter, cover both names", async () => {
  for (const texts of [[ONLY_APP, NO_OLD_NAME], [`${ONLY_APP}denied_parameters = { policies = ["app"] }`]]) {
    const { writes } = await callerWith(...texts.map(constrained));
    assert.equal(await writes(`${ROLE}a`, { token_policies: "app" }), false);
  }
});

test("a glob matches a duration as it was sent", async () => {
  const { writes } = await callerWith(constrained('allowed_parameters = { token_ttl = ["*m"] }'));
  assert.equal(await writes(`${ROLE}a`, { token_ttl: "5m" }), true);
  assert.equal(await writes(`${ROLE}a`, { token_ttl: "5h" }), false);
});

test("an unknown template grants nothing and denies every value", () => {
  const acl = aclOf(policyText({ "a/{{user}}": "read", "b/*": "read", "b/{{user}}/key": "deny" }));
  const readable = ["a/user", "a/{{user}}", "b/x", "b/x/key"].filter((path) => may(acl, "read", path));
  assert.deepEqual(readable, ["b/x"]);
});

test("detailed-metadata hides what the filter of metadata hides, unless a rule names it", async () => {
  const filtered = `path "kv/metadata/*" {
    capabilities = ["read", "list"]
    list_scan_response_keys_filter_path = "{{ .path }}{{ .key }}"
  }`;
  for (const [rule, keys] of [
    ["kv/*", ["open"]],
    ["kv/detailed-metadata/*", ["hidden", "open"]],
  ] as const) {
    const { core, list } = await callerWith(
      filtered,
      policyText({ [rule]: "list", "kv/metadata/a/hidden": "deny" }),
    );
    for (const name of ["hidden", "open"]) await core.post(`kv/data/a/${name}`, { data: {} });
    assert.deepEqual((await list("kv/detailed-metadata/a/")).data.keys, keys);
  }
});

test("a deny rule for a Kubernetes role covers the spellings that find it", async () => {
  const { core, writes } = await callerWith(
    policyText({ "kubernetes/creds/*": "update", "kubernetes/creds/web": "deny" }),
  );
  await core.post("kubernetes/roles/web", { allowed_kubernetes_namespaces: "a", service_account_name: "b" });
  assert.equal(await writes("kubernetes/creds/Web"), false);
});
