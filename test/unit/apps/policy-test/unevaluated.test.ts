import assert from "node:assert/strict";
import { mkdirSync, mkdtempDisposableSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { policyText } from "#test/policies/acl-of.ts";
import { type Files, runPolicyTest } from "#test/policies/policy-directory.ts";
import { runCommand } from "#test/run-command.ts";

function expecting(words: string, more = ""): string {
  const [expect, operation, path] = words.split(" ");
  return `test "t" {\npolicies = ["app"]\noperation = "${operation}"\npath = "${path}"\nexpect = "${expect}"\n${more}\n}`;
}

const KV = { "mounts.test.hcl": 'mount "secret" { type = "kv-v2" }' };
const ALL = policyText({ "secret/data/*": "read", "secret/metadata/*": "list" });
const V1 = policyText({ "secret/a": "read" });
const JSON_POLICY = '{"path": {"secret/a": {"capabilities": ["read"]}}}';
const TRANSIT = { "mounts.test.hcl": 'mount "transit" { type = "transit" }' };
const SOME = policyText({ "sys/mounts": "read", "transit/export/encryption-key/a": "read" });
const ACLS = policyText({ "sys/policies/acl/*": "read" });
const DENIAL = expecting("deny read secret/data/a");
const testing = (policy: string, words: string, mounts: Files = KV): Files => ({
  ...mounts,
  "app.hcl": policy,
  "app.test.hcl": expecting(words),
});

const CASES: readonly [name: string, files: Files, code: number, output: RegExp][] = [
  ["a denied CLI path", testing(ALL, "deny read secret/a"), 2, /use the path "secret\/data\/a"/],
  ["an allowed CLI path", testing(V1, "allow read secret/a"), 2, /got unsupported/],
  ["a CLI path below config", testing(ALL, "deny read secret/config/a"), 2, /data\/config\/a/],
  ["a list of data", testing(ALL, "deny list secret/data/a"), 2, /metadata\/a\//],
  ["a list of the mount", testing(ALL, "deny list secret"), 2, /metadata\//],
  ["a CLI path without a mount", testing(ALL, "deny read secret/a", {}), 2, /or declare secret\//],
  ["a CLI path whose secret is denied", testing("", "deny read secret/a"), 0, /warning: test "t"/],
  ["KV v1 without a mount", testing(V1, "allow read secret/a", {}), 0, /1 of 1/],
  [
    "a misspelled route",
    testing(policyText({ "sys/mounts": "read" }), "deny read sys/monts"),
    2,
    /lacks this route/,
  ],
  ["a missing route in a denied mount", testing(ALL, "deny read sys/none"), 0, /warning: test "t"/],
  ["a route that only Vault has", testing(SOME, "deny read sys/raw/core"), 0, /warning: test "t"/],
  ["a wildcard for denied routes", testing(SOME, "deny update transit/keys/*", TRANSIT), 0, /warning/],
  ["a wildcard for granted routes", testing(SOME, "deny read sys/*"), 2, /lacks this route/],
  ["an incomplete granted route", testing(SOME, "deny read transit/export/a", TRANSIT), 2, /lacks this/],
  ["a name without its route", testing(SOME, "deny read transit/a", TRANSIT), 2, /lacks this route/],
  ["a system route without its start", testing(ACLS, "deny read sys/acl/a"), 2, /lacks this route/],
  ["a system route in uppercase", testing(SOME, "deny read sys/MOUNTS"), 2, /lacks this route/],
  ["a repeated sys/", testing(SOME, "deny read sys/sys/mounts"), 2, /lacks this route/],
  ["a query", testing("", "deny read secret/data/a?version=1"), 2, /move the query/],
  ["an empty segment", testing(ALL, "deny read secret//data/a"), 2, /empty or relative/],
  [
    "two policies of one name",
    { "app.hcl": "", "team/app.hcl": ALL, "team/a.test.hcl": DENIAL },
    2,
    /allow in team\/, but deny/,
  ],
  [
    "a named namespace",
    {
      "app.hcl": "",
      "team/app.hcl": ALL,
      "team/a.test.hcl": expecting("deny read secret/data/a", 'namespace = "root"'),
    },
    0,
    /1 of 1/,
  ],
  ["a policy beside its test", { "team/app.hcl": ALL, "team/a.test.hcl": DENIAL }, 2, /got allow/],
  ["a directory of tests", { "app.hcl": "", "tests/a.test.hcl": DENIAL }, 0, /^Success/],
  [
    "a JSON default policy",
    { ...testing("", "deny read secret/a", {}), "default.json": JSON_POLICY },
    2,
    /got allow/,
  ],
  ["an invalid JSON policy", { "a.json": JSON_POLICY.replace("path", "paths") }, 1, /a\.json: error/],
  ["broken JSON", { "a.json": '{"pa' }, 1, /a\.json: error/],
  ["JSON with single quotes", { "a.json": JSON_POLICY.replaceAll('"', "'") }, 1, /a\.json: error/],
  ["another tool's JSON with a comment", { "a.hcl": "", "b.json": '{"a": 1 // b\n}' }, 0, /^Success/],
  ["another tool's JSON with a placeholder", { "a.hcl": "", "b.json": '{"ttl": $TTL}' }, 0, /^Success/],
  ["another tool's list of paths", { "a.hcl": "", "b.json": '{"path": ["src"]}' }, 0, /^Success/],
  ["a disabled policy", { "a.hcl": "", "b.hcl.disabled": ALL }, 0, /b\.hcl\.disabled: warning: .* disabled/],
  ["a template", { "a.hcl": "", "b.hcl.tftpl": ALL }, 0, /b\.hcl\.tftpl: warning: .* template/],
  ["a template with a directive", { "a.hcl": "", "t/b.hcl.j2": `{% if b %}\n${ALL}` }, 0, /j2: warning/],
  ["a test of a template", { "app.hcl.j2": ALL, "app.test.hcl": DENIAL }, 2, /got undecidable/],
  ["a template of the default policy", { "a.hcl": "", "default.hcl.j2": ALL }, 1, /j2: .*not evaluated/],
  ["that template with a directive", { "a.hcl": "", "default.j2": `{% if b %}\n${ALL}` }, 1, /not evaluated/],
  ["an example of the default policy", { "a.hcl": "", "default.hcl.example": ALL }, 0, /example: warning/],
  ["another tool's defaults", { "a.hcl": "", "config/default.json": '{"port": $PORT}' }, 0, /^Success/],
  ["a test saved as text", { "app.hcl": ALL, "app.test.hcl.txt": DENIAL }, 1, /txt: .*not evaluated/],
  ["equal HCL and JSON", { "a.hcl": `\n${V1}`, "a.json": JSON_POLICY }, 0, /Valid policies: 1/],
  ["different HCL and JSON", { "a.hcl": ALL, "a.json": JSON_POLICY }, 1, /a\.json: error: another file/],
  ["an emptied test file", { "a.hcl": "", "a.test.hcl": "# none" }, 0, /warning: contains no tests/],
  ["another extension", { "a.hcl": "", "b.policy": `# b\n${ALL}` }, 1, /b\.policy: .*not evaluated/],
  [
    "a request body",
    { "a.hcl": "", "b.json": JSON.stringify({ policy: ALL }) },
    1,
    /b\.json: .*not evaluated/,
  ],
  [
    "an accepted file",
    { "b.tpl": ALL, "a.test.hcl": 'accept "rendered" { file = "b.tpl" }' },
    0,
    /accepted 1: rendered/,
  ],
  [
    "an acceptance without a path",
    { "a.test.hcl": 'accept "all" { finding = "now_denied" }' },
    1,
    /path is required/,
  ],
  [
    "unrelated files",
    {
      "a.hcl": ALL,
      "a.hcl.bak": V1,
      README: `Example:\n${ALL}`,
      "package.json": '{"name": "a"}',
      "report.json": "",
    },
    0,
    /^Success! Valid policies: 1/,
  ],
];

for (const [name, files, code, output] of CASES)
  test(`${name} exits with ${code}`, async () => {
    const run = await runPolicyTest(files);
    assert.match(run.stdout, output);
    assert.equal(run.code, code);
  });

test("with -flat, directories are not namespaces", async () => {
  const { stdout } = await runPolicyTest({ "apps/app.hcl": "", "tests/a.test.hcl": DENIAL }, "-flat");
  assert.match(stdout, /^Success!.* 1 of 1/);
});

test("links to directories are followed, except in a cycle", async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-policy-test-"));
  const at = (name: string): string => join(directory.path, name);
  for (const name of ["policies", "shared"]) mkdirSync(at(name));
  writeFileSync(at("shared/app.hcl"), ALL);
  symlinkSync("../shared", at("policies/team"));
  symlinkSync("..", at("policies/up"));
  assert.match(
    (await runCommand(["policy", "test", at("policies")])).stdout,
    /^Success! Valid policies: 1\./,
  );
});
