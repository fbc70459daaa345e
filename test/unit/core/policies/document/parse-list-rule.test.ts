import assert from "node:assert/strict";
import { test } from "node:test";
import { aclOf, may, questionOf, ruleText } from "#test/policies/acl-of.ts";

const aclWith = (settings: string) => aclOf(ruleText("a/*", "list", settings));

function pathOf(template: string, key = "k"): string | undefined {
  const acl = aclWith(`list_scan_response_keys_filter_path = ${JSON.stringify(template)}`);
  return acl.listRule(questionOf("list", "a/"))?.filters[0]?.pathOf("a/", key);
}

test("pagination_limit is inclusive, and cannot be negative", () => {
  const acl = aclWith("pagination_limit = 2");
  assert.deepEqual(
    ["2", "3"].map((limit) => may(acl, "list", "a/", { query: { limit } })),
    [true, false],
  );
  assert.throws(() => aclWith("pagination_limit = -1"), /pagination_limit is negative/);
});

test("a filter has at most 1,024 characters and 16 actions", () => {
  assert.equal(pathOf("{{.key}}".padEnd(1024, "x")), "k".padEnd(1017, "x"));
  assert.throws(() => pathOf("{{.key}}".padEnd(1025, "x")), /longer than 1024 characters/);
  assert.equal(pathOf("{{.key}}".repeat(16)), "k".repeat(16));
  assert.throws(() => pathOf("{{.key}}".repeat(17)), /more than 16 actions/);
});

test("replacing the empty string inserts around every character, as in Go", () => {
  assert.equal(pathOf('{{ .key | replace "" "-" }}', "ab"), "-a-b-");
});

test("a replacement that exceeds the path limit yields no path, not a partial one", () => {
  const template = '{{ .path }}{{ .key | replace "k" "kk" | uppercase }}';
  assert.equal(pathOf(template, "k".repeat(16_384)), `a/${"K".repeat(32_768)}`);
  assert.equal(pathOf(template, "k".repeat(16_385)), undefined);
});

test("only a function accepts arguments or piped input", () => {
  for (const template of ['{{ .key "a" }}', "{{ .path | .key }}", '{{ .path | .key "a" }}'])
    assert.throws(() => pathOf(template), /cannot call ".key"/, template);
});
