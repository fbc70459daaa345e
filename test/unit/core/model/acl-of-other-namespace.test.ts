import assert from "node:assert/strict";
import { test } from "node:test";
import { aclIn } from "#core/model/acl-of-other-namespace.ts";
import { ROOT_ACL } from "#core/policies/matching/compiled-acl.ts";
import { aclOf, CONTROL_GROUP, may, policyText, questionOf, ruleText } from "#test/policies/acl-of.ts";

/** Of a token in `team/`. */
const ACL = aclOf(
  policyText({
    "app/kv/*": "read",
    "app/kv/hidden*": "deny",
    "app/kv/hidden-not": "read",
    "other/*": "read",
  }),
  ruleText("app/held", "read", CONTROL_GROUP),
  ruleText("app/strict", "update", 'required_parameters = ["a"]'),
  ruleText("app/paged/*", "list", "pagination_limit = 5"),
  ruleText("app/events", "subscribe list", 'subscribe_event_types = ["*"]'),
);

/** @param prefix leads from the request's namespace to `app/` */
function responsesIn(namespace: string, prefix: string) {
  const acl = aclIn(ACL, "team/", namespace);
  return {
    allows: [may(acl, "read", `${prefix}kv/a`), may(acl, "read", `${prefix}kv/hidden`)],
    capabilities: acl.capabilities(`${prefix}kv/a`),
    subscribes: acl.maySubscribe(`${prefix}events`, "a"),
    denies: [
      acl.denies?.(`${prefix}kv/hidden`),
      acl.denies?.(`${prefix}kv/a`),
      acl.denies?.(`${prefix}kv/hidden`, `${prefix}kv/hidden-not`),
    ],
    breaks: ["strict", "kv/a"].map((path) => acl.breaksConstraint?.(questionOf("update", prefix + path))),
    waits: ["held", "kv/a"].map((path) => acl.lacksApproval?.(questionOf("read", prefix + path))),
    limit: acl.listRule?.(questionOf("list", `${prefix}paged/`))?.limit,
    reaches: [acl.mayReachBelow(`${prefix}kv/`), acl.mayReachBelow(`${prefix}none/`)],
  };
}

test("every question has the same answer from a parent or child of the token's namespace", () => {
  const expected = {
    allows: [true, false],
    capabilities: ["read"],
    subscribes: true,
    denies: [true, false, false],
    breaks: [true, false],
    waits: [true, false],
    limit: 5,
    reaches: [true, false],
  };
  for (const [namespace, prefix] of Object.entries({ "team/": "app/", "team/app/": "", "": "team/app/" }))
    assert.deepEqual(responsesIn(namespace, prefix), expected, namespace);
});

test("no rule applies in a sibling namespace, even with a name of the same length", () => {
  assert.deepEqual(responsesIn("crew/", "app/"), {
    allows: [false, false],
    capabilities: ["deny"],
    subscribes: false,
    denies: [false, false, false],
    breaks: [false, false],
    waits: [false, false],
    limit: undefined,
    reaches: [false, false],
  });
  assert.deepEqual(aclIn(ACL, "team/", "crew/").grantingPolicies?.("app/kv/a"), []);
});

test("a root ACL is root only in its namespace and below", () => {
  const isRootIn = (namespace: string) => aclIn(ROOT_ACL, "team/", namespace).isRoot;
  assert.deepEqual(["team/app/", "", "crew/"].map(isRootIn), [true, false, false]);
  assert.equal(aclIn(ACL, "team/", "team/app/").isRoot, false);
});

test("path prefixes are relative to the request's namespace", () => {
  const acl = aclOf(policyText({ "app/kv/*": "read" }));
  const prefixesIn = (namespace: string) => aclIn(acl, "team/", namespace).pathPrefixes;
  assert.deepEqual(["", "team/app/", "team/app/kv/sub/", "crew/"].map(prefixesIn), [
    ["team/app/kv/"],
    ["kv/"],
    [""],
    [],
  ]);
  assert.deepEqual(
    [acl, aclOf()].map((one) => aclIn(one, "team/sub/", "").mayReachBelow("team/")),
    [true, false],
  );
});
