import assert from "node:assert/strict";
import { test } from "node:test";
import { AclWithGrants } from "#core/policies/matching/acl-with-grants.ts";
import {
  aclOf,
  CONTROL_GROUP,
  grantOf,
  may,
  policyText,
  questionOf,
  ruleText,
} from "#test/policies/acl-of.ts";

function withGrants(own: string, ...granted: string[]): AclWithGrants {
  return new AclWithGrants(
    aclOf(own),
    granted.map((text, at) => grantOf(`r${at}`, text)),
  );
}

test("grants add to the user's own capabilities, and only those that allow something are reasons", () => {
  const acl = withGrants(
    policyText({ "kv/a": "update", "own/*": "read" }),
    policyText({ "kv/*": "read" }),
    policyText({ "kv/a": "deny", "db/A": "read" }),
  );
  assert.deepEqual(
    ["kv/a", "kv/b", "x"].map((path) => acl.capabilities(path).join()),
    ["read,update", "read", "deny"],
  );
  assert.deepEqual(
    ["own/a", "kv/a", "x"].map((path) => may(acl, "read", path)),
    [true, true, false],
  );
  assert.deepEqual(
    ["own/", "db/", "x/"].map((path) => acl.mayReachBelow(path)),
    [true, true, false],
  );
  assert.deepEqual(acl.pathPrefixes, ["db/A", "kv/", "own/"]);
  assert.deepEqual(acl.otherCases("db/a"), ["db/A"]);
  assert.deepEqual(acl.reasonsAt("kv/a"), [
    { policy: "access request r0", path: "kv/a", line: 0, capabilities: ["read"] },
  ]);
  assert.deepEqual(acl.grantingPolicies("db/A"), ["access request r1"]);
  assert.equal(acl.isRoot, false);
});

test("a restriction applies if it is the user's own, or in every grant that allows the request", () => {
  const controlled = (...paths: string[]) =>
    paths.map((path) => ruleText(path, "read", CONTROL_GROUP)).join("");
  const acl = withGrants(
    controlled("own"),
    controlled("a", "ab") + policyText({ first: "read", both: "read" }),
    controlled("b", "ab") + policyText({ both: "read" }),
  );
  const using = (path: string) => acl.withGrantDenials((one) => may(one, "read", path));
  const paths = ["own", "a", "b", "ab"];
  for (const [one, expected] of [
    [acl, "own"],
    [using("neither"), "own"],
    [using("first"), "own,a,ab"],
    [using("both"), "own,ab"],
  ] as const) {
    assert.equal(paths.filter((path) => one.denies?.(path)).join(), expected);
    assert.equal(paths.filter((path) => one.lacksApproval?.(questionOf("read", path))).join(), expected);
  }
  assert.deepEqual(
    using("both")
      .perGrant?.()
      .map((one) => one.denies?.("a")),
    [true, false],
  );
  assert.deepEqual(acl.perGrant(), [acl]);
  assert.equal(may(using("neither"), "read", "both"), false);
});

test("a list gets the weakest restriction among the permissions that allow it", () => {
  const filtered = ruleText("kv/*", "list", 'list_scan_response_keys_filter_path = "{{ .path }}{{ .key }}"');
  const question = questionOf("list", "kv/", { query: { limit: "1" } });
  for (const [granted, expected] of [
    [policyText({ "kv/*": "read" }), [0, 1]],
    [ruleText("kv/*", "list", "pagination_limit = 5"), [5, 0]],
    [policyText({ "kv/*": "list" }), undefined],
  ] as const) {
    const rule = withGrants(filtered, granted).listRule(question);
    assert.deepEqual(rule && [rule.limit, rule.filters.length], expected, granted);
  }
});
