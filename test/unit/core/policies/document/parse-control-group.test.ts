import assert from "node:assert/strict";
import { test } from "node:test";
import { bitsOfWords } from "#core/policies/capability-set.ts";
import { parsePolicy } from "#core/policies/document/parse-policy.ts";
import { ruleText } from "#test/policies/acl-of.ts";

const IDENTITY = 'group_names = ["g"], approvals = 1';
const factor = (identity = IDENTITY, more = "") => `factor "f" {\nidentity { ${identity} }\n${more}\n}\n`;
const approvals = (count: number) => factor(`group_ids = ["g"], approvals = ${count}`);
const groups = (count: number) => factor(`${IDENTITY}, group_ids = [${'"id",'.repeat(count - 1)}]`);
const controlling = (word: string) => factor(IDENTITY, `controlled_capabilities = ["${word}"]`);
const setting = (line: string) => `${line}\n${factor()}`;

function factorsOf(group: string, capabilities = "read update") {
  return parsePolicy(ruleText("a", capabilities, `control_group = {\n${group}}`)).rules[0]?.constraints
    ?.factors;
}

test("a factor has normalized group names, and controls the listed capabilities", () => {
  const identity = 'group_names = [" Ops "], group_ids = ["Id"], approvals = 2';
  assert.deepEqual(factorsOf(factor(identity, 'controlled_capabilities = ["update"]')), [
    {
      name: "f",
      capabilities: bitsOfWords(["update"]),
      groupNames: ["ops"],
      groupIds: ["Id"],
      approvals: 2,
      ttlSeconds: 86_400,
    },
  ]);
  assert.doesNotThrow(() => factorsOf(controlling("update"), "deny"));
});

test("a TTL is rounded up to seconds, and 0 means one day", () => {
  const seconds = ['"2h"', "90", '"1500ms"', "0"].map(
    (ttl) => factorsOf(setting(`ttl = ${ttl}`))?.[0]?.ttlSeconds,
  );
  assert.deepEqual(seconds, [7200, 90, 2, 86_400]);
});

for (const [message, accepted, ...rejected] of [
  [
    "approvals must be 1 to 64",
    approvals(64),
    approvals(65),
    approvals(0),
    approvals(-1),
    factor('group_ids = ["g"]'),
  ],
  ["expected 1 to 64 group_names", groups(64), groups(65), factor("approvals = 1")],
  ["expected 1 to 16 factor blocks", factor().repeat(16), factor().repeat(17), ""],
  ["expected one identity block", factor(), 'factor "f" {}', factor(IDENTITY, `identity { ${IDENTITY} }`)],
  ["must be at most 32 days", setting("ttl = 2764800"), setting("ttl = 2764801")],
  [
    "duration",
    setting('ttl = "1s"'),
    setting("ttl = true"),
    setting("ttl = [1]"),
    setting("ttl = {}"),
    setting('ttl = "soon"'),
  ],
  [
    "self_auth_allowed cannot be true",
    setting("self_auth_allowed = false"),
    setting("self_auth_allowed = true"),
  ],
  ["is not a capability of this rule", controlling("read"), controlling("delete"), controlling("typo")],
  ['invalid key "x"', factor(), setting("x = 1"), factor(IDENTITY, "x = 1"), factor(`${IDENTITY}, x = 1`)],
] as const)
  test(`an invalid control group is rejected: ${message}`, () => {
    assert.ok(factorsOf(accepted)?.length);
    for (const group of rejected) assert.throws(() => factorsOf(group), new RegExp(message), group);
  });
