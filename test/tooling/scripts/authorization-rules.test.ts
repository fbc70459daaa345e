import assert from "node:assert/strict";
import { test } from "node:test";
import { AUTHORIZATION_RULES, authorizationProblems } from "../../../scripts/build/authorization-rules.ts";

const WITHOUT_EXEMPTIONS = AUTHORIZATION_RULES.map((rule) => ({ ...rule, allowed: {} }));
const problemsIn = (code: string) =>
  authorizationProblems(new Map([["core/new.ts", code]]), WITHOUT_EXEMPTIONS);

for (const [code, problem] of [
  ["tokens.issueRoot(transaction);", /creates a root token/],
  ["const who = { ...other, kind } as Principal;", /creates or chooses a principal/],
  ["serve({ ...request, isFromNode: true });", /creates or chooses a principal/],
  ["systemReads(({ acl: rights }) => rights.allows(question));", /queries an ACL/],
  ["viewsOfMount(transaction, entry).storage.get(name);", /accesses a mount's storage directly/],
  ['transaction.get(storageKey("logical", namespace, key));', /accesses a mount's storage directly/],
] as const)
  test(`the check rejects ${code}`, () => assert.match(problemsIn(code).join("\n"), problem));

test("comments and API paths are not queries", () => {
  assert.deepEqual(problemsIn('// the acl\nconst path = "sys/policies/acl/x";'), []);
});

test("an exemption that no file needs is reported", () => {
  const rules = [{ name: "queries an ACL", pattern: /\bacl\b/, allowed: { "core/old.ts": "a reason" } }];
  assert.match(authorizationProblems(new Map(), rules).join("\n"), /old\.ts no longer queries an ACL/);
});
