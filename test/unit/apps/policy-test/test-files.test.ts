import assert from "node:assert/strict";
import { test } from "node:test";
import { policyText } from "#test/policies/acl-of.ts";
import { policyReport, runPolicyTest } from "#test/policies/policy-directory.ts";

const MOUNTS = `mount "secret" { type = "kv-v2" }
mount "pki" { type = "pki" }
mount "auth/approle" { type = "approle" }`;

function aTest(request: string, more = ""): string {
  const [operation, path] = request.split(" ");
  return `test "t" {\npolicies = ["App"]\noperation = "${operation}"\npath = "${path}"\nexpect = "allow"\n${more}\n}\n`;
}

const ROLE = "auth/approle/role/a";
const rule = (more: string): string => `path "${ROLE}" { capabilities = ["update"]\n${more} }`;
const TTL = rule('allowed_parameters = { token_ttl = ["1h"] }');
const HOME = { "kv/{{identity.entity.name}}": "read" };
const GROUP = 'control_group { factor "a" { identity { group_names = ["g"]\napprovals = 1 } } }';

const CASES: readonly [string, string | Record<string, string>, string, string][] = [
  ["a list gets its slash", { "secret/metadata/a/": "list" }, aTest("list secret/metadata/a"), "allow"],
  ["sys needs sudo", { "sys/*": "read" }, aTest("read sys/audit"), "deny"],
  ["an engine needs sudo", { "pki/*": "delete" }, aTest("delete pki/root"), "deny"],
  ["a login needs no rule", {}, aTest("update auth/approle/login"), "allow"],
  ["a new secret needs create", { "secret/*": "update" }, aTest("create secret/data/a"), "deny"],
  ["a new policy needs update", { "sys/*": "update" }, aTest("create sys/policies/acl/a"), "allow"],
  [
    "the stored spelling counts",
    { "auth/*": "read", [ROLE]: "deny" },
    aTest("read auth/approle/role/A"),
    "deny",
  ],
  ["an unknown route never passes", { "pki/*": "read" }, aTest("read pki/nothing"), "unsupported"],
  ["a path with the API prefix never passes", {}, aTest("read /v1/secret/data/a"), "undecidable"],
  [
    "a create may depend on an undeclared mount",
    { "ca/*": "update" },
    aTest("create ca/issue/a"),
    "undecidable",
  ],
  ["create and update cover any mount", { "ca/*": "create update" }, aTest("create ca/issue/a"), "allow"],
  ["default applies", {}, aTest("read auth/token/lookup-self"), "allow"],
  ["default can be omitted", {}, aTest("read auth/token/lookup-self", "no_default_policy = true"), "deny"],
  ["parameters are normalized", TTL, aTest(`update ${ROLE}`, 'parameters = { token_ttl = "60m" }'), "allow"],
  ["parameters are constrained", TTL, aTest(`update ${ROLE}`, "parameters = { token_ttl = 5 }"), "deny"],
  ["wrapping counts", rule('min_wrapping_ttl = "1m"'), aTest(`update ${ROLE}`, 'wrap_ttl = "2m"'), "allow"],
  ["a control group holds", rule(GROUP), aTest(`update ${ROLE}`), "approval"],
  ["a template has its value", HOME, aTest("read kv/a", 'identity = { "entity.name" = "a" }'), "allow"],
  ["a template lacks its value", HOME, aTest("read kv/a"), "deny"],
  [
    "policy options apply",
    HOME,
    `${aTest("read kv/a/b", 'identity = { "entity.name" = "a/b" }')}policy "app" { allow_slashes_in_identity_templates = true }`,
    "allow",
  ],
  [
    "a namespace has its own policies",
    { "*": "read" },
    aTest("read kv/a", 'namespace = "team"'),
    "undecidable",
  ],
];

for (const [name, rules, text, verdict] of CASES)
  test(name, async () => {
    const policy = typeof rules === "string" ? rules : policyText(rules);
    const report = await policyReport({ "app.hcl": policy, "a.test.hcl": text, "mounts.test.hcl": MOUNTS });
    assert.deepEqual(
      [report.errors, report.tests[0]?.actual, report.passed],
      [[], verdict, verdict === "allow"],
    );
  });

test("a failure shows the deciding rule with its file and line", async () => {
  const files = {
    "app.hcl": policyText({ "kv/*": "read", "kv/a*": "list" }),
    "a.test.hcl": aTest("read kv/a"),
  };
  const { code, stdout } = await runPolicyTest(files);
  assert.equal(code, 2);
  assert.equal(
    stdout,
    `a.test.hcl:1: test "t" failed: expected allow, got deny (read is not granted)
  app.hcl:2: path "kv/a*" [list]
Failed. Valid policies: 1. Tests passed: 0 of 1.
`,
  );
});

test("the usual mistakes cause warnings, and correct rules do not", async () => {
  const wrong = {
    "secret/a/*": "read",
    "secret/data/*": "list",
    "v1/a": "read",
    "sys/audit": "read",
    "a/*/b": "read",
  };
  const right = {
    "secret/data/*": "read list",
    "secret/metadata/*": "list",
    "sys/*": "read",
    "kv/a": "read",
  };
  const { passed, warnings } = await policyReport({ "a.hcl": policyText(wrong), "b.hcl": policyText(right) });
  assert.ok(passed);
  assert.deepEqual(
    warnings.map(({ file, line }) => `${file}:${line}`).sort(),
    [1, 2, 3, 4, 5].map((line) => `a.hcl:${line}`),
  );
});

test("a declared KV v1 mount needs no data/", async () => {
  const files = {
    "a.hcl": policyText({ "secret/a": "read" }),
    "a.test.hcl": 'mount "secret" { type = "kv" }',
  };
  assert.deepEqual((await policyReport(files)).warnings, []);
});

test("policy files are read as users save them", async () => {
  const text = policyText({ a: "read" });
  const { passed, policies } = await policyReport({
    "Windows.hcl": `\ufeff# comment\r\n${text}\r\n`,
    "shop.test.hcl": text,
    "team/app.hcl": text,
    "root.hcl": "",
    ".terraform.lock.hcl": 'provider "a" {}',
  });
  assert.deepEqual([passed, policies], [true, 3]);
});

for (const [file, text, message] of [
  ["a.hcl", policyText({ a: "reed" }), /a\.hcl: error: .*reed.* line 1/],
  ["a.test.hcl", aTest("read a", "paramters = {}"), /a\.test\.hcl:6: error: paramters is not a valid key/],
  ["a.test.hcl", aTest("write a"), /:3: error: operation must be one of/],
  ["a.test.hcl", aTest("read a", 'identity = { name = "a" }'), /"name" is not an identity template/],
  ["a.test.hcl", 'mount "a" { type = "kv2" }', /"kv2" is not a built-in secrets engine/],
  ["a.test.hcl", 'policy "b" {}', /b\.hcl is missing/],
  ["a.txt", "", /contains no policy files/],
] as const)
  test(`invalid input: ${message.source}`, async () => {
    const { code, stdout, stderr } = await runPolicyTest({ [file]: text });
    assert.match(stdout + stderr, message);
    assert.equal(code, 1);
  });
