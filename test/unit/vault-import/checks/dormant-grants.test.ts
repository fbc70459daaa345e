import assert from "node:assert/strict";
import { test } from "node:test";
import { dormantCreate, dormantNumbers } from "#vault-import/checks/dormant-grants.ts";
import { rulesOf } from "#vault-import/checks/policy-index.ts";

const rule = (path: string, ...capabilities: string[]) =>
  `path "${path}" { capabilities = ${JSON.stringify(capabilities)} }\n`;

for (const [title, policy, found] of [
  ["the whole mount", rule("pki/*", "create", "read"), "pki/roles/NAME"],
  ["any mount", rule("+/roles/+", "create"), "pki/roles/NAME"],
  ["one role", rule("pki/roles/web", "create"), "pki/roles/web"],
  ["a prefix of names", rule("pki/roles/web-*", "create"), "pki/roles/web-NAME"],
  ["a templated name", rule("pki/roles/{{identity.entity.name}}", "create"), "pki/roles/NAME"],
  [
    "one role among updatable ones",
    rule("pki/*", "update") + rule("pki/roles/web", "create"),
    "pki/roles/web",
  ],
  ["a path that also has update", rule("pki/*", "create", "update"), undefined],
  ["a path that another rule lets update", rule("pki/*", "create") + rule("pki/*", "update"), undefined],
  ["a mount whose roles are denied", rule("pki/*", "create") + rule("pki/roles/*", "deny"), undefined],
  ["other paths", rule("pki/issue/*", "create") + rule("secret/*", "create"), undefined],
] as const)
  test(`create on ${title} ${found ? "is" : "is not"} dormant`, () => {
    assert.equal(dormantCreate(rulesOf(policy), "pki/roles/"), found);
  });

test("create on a configuration is dormant, unlike create below it", () => {
  const found = (path: string) => dormantCreate(rulesOf(rule(path, "create")), "k8s/config");
  assert.deepEqual(["k8s/config", "k8s/conf*", "k8s/config/x"].map(found), [
    "k8s/config",
    "k8s/config",
    undefined,
  ]);
});

test("an allowed number is dormant unless its string or a wildcard is allowed too", () => {
  const rules = rulesOf(`path "kv/*" {
    capabilities = ["update"]
    allowed_parameters = { ttl = [60], both = [5, "5"], any = [5, "*"], text = ["5"], flag = [true], list = [[1]], map = [{ a = 1 }] }
    denied_parameters = { size = [1] }
  }`);
  assert.deepEqual(dormantNumbers(rules), ["ttl", "list", "map"]);
});
