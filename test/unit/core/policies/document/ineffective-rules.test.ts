import assert from "node:assert/strict";
import { test } from "node:test";
import { problemsOf } from "#core/policies/document/ineffective-rules.ts";
import { parsePolicy } from "#core/policies/document/parse-policy.ts";
import { CONTROL_GROUP, policyText, ruleText } from "#test/policies/acl-of.ts";

function verdictOn(...texts: string[]): string {
  const problems = problemsOf(parsePolicy(texts.join("\n")).rules);
  return problems.map(({ restrictsLess }) => (restrictsLess ? "error" : "warning")).join();
}

const BROAD = ruleText("a/*", "read update");

for (const path of ["a/*/b", "a/b*/*", "a/team-+/b", "a//b", "a/../b", "a/b\\t", "a/{{identity.name}}"])
  test(`${path} is an error in a rule that restricts, and a warning in one that only grants`, () => {
    const rule = (body: string) => `path "${path}" { ${body} }`;
    const reading = 'capabilities = ["read"]';
    assert.equal(verdictOn(rule('capabilities = ["deny"]')), "error");
    assert.equal(verdictOn(rule("capabilities = []")), "error");
    assert.equal(verdictOn(rule(`${reading}\n${CONTROL_GROUP}`)), "error");
    assert.equal(verdictOn(rule(`${reading}\nrequired_parameters = ["x"]`)), "error");
    assert.equal(verdictOn(BROAD, rule(reading)), "error");
    assert.equal(verdictOn(rule(reading)), "warning");
  });

test("literal signs and dots in names are no mistake", () => {
  for (const path of ["a/c++", "a/ann+x@example.com", "a/+15550100", "a/.*", "a/.env", "/a/+/b*"])
    assert.equal(verdictOn(policyText({ [path]: "deny" })), "", path);
});

test("a restriction that a broader rule hides is an error, except for a deny rule, which applies", () => {
  assert.equal(verdictOn(BROAD, ruleText("a/+/prod/*", "read")), "error");
  assert.equal(verdictOn(BROAD, ruleText("a/+/prod/*", "read update", CONTROL_GROUP)), "error");
  assert.equal(verdictOn(BROAD, ruleText("a/+/prod/*", "read list")), "error");
  assert.equal(verdictOn(BROAD, ruleText("a/+/prod/*", "list")), "");
  assert.equal(verdictOn(BROAD, ruleText("a/+/prod/*", "read update list")), "");
  assert.equal(verdictOn(BROAD, ruleText("a/+/prod/*", "deny")), "");
  assert.equal(verdictOn(BROAD, ruleText("a/+/prod/*", "read update")), "");
  assert.equal(verdictOn(BROAD, ruleText("a/+/prod", "read")), "");
});

test("a lone * is an error among denied values, and a warning among allowed ones", () => {
  assert.equal(verdictOn(ruleText("a", "update", 'denied_parameters = { x = ["*"] }')), "error");
  assert.equal(verdictOn(ruleText("a", "update", 'allowed_parameters = { x = ["*"] }')), "warning");
});

test("several denied methods in one value are an error", () => {
  assert.equal(
    verdictOn(ruleText("a", "update", 'denied_parameters = { method = ["POST,DELETE"] }')),
    "error",
  );
});

test("a problem names its rule as written", () => {
  for (const template of [
    "entity.name",
    "entity.metadata.a",
    "entity.aliases.x.custom_metadata.a",
    "groups.ids.x.name",
    "groups.names.x.metadata.a",
  ]) {
    const path = `*/{{identity.${template}}}/*`;
    const [problem] = problemsOf(parsePolicy(policyText({ [path]: "deny" })).rules);
    assert.equal(problem?.message.split(": ")[0], `path "${path}"`);
  }
});

test("a denied path with unsupported syntax is an error", () => {
  const supported = ["/a/*/b*", "*/b", "/a/{id}", "POST /a", "POST */b", "* /a"];
  const unsupported = [
    "/a/[0-9]+",
    "/a/**/b",
    "/a*/b",
    "/a/*.json",
    "*/{id}/b",
    "GET,PUT /a",
    "GET PUT /a",
    "/a,/b",
    "/a /b",
    "POST /a, POST /b",
    "/a/{proxy+}",
    "/a/<path:rest>",
    "/a/{rest:path}",
    "/a/:name.:ext",
    "/a(.:format)",
    "/a{?query}",
    "https://example.com/a",
  ];
  const isError = (path: string): boolean =>
    verdictOn(ruleText("a", "update", `denied_parameters = { path = ["${path}"] }`)) === "error";
  assert.deepEqual([...supported, ...unsupported].filter(isError), unsupported);
});
