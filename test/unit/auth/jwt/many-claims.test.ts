import assert from "node:assert/strict";
import { test } from "node:test";
import { unmetClaim } from "#auth/jwt/claims.ts";

const range = (make: (at: number) => string): string[] => Array.from({ length: 10_000 }, (_, at) => make(at));
const claims = { groups: range((at) => `group-${at}`) };

test("bound claims without a wildcard are looked up, whatever their number", () => {
  const groups = [...range((at) => `other-${at}`), "group-9999"];
  assert.equal(
    unmetClaim(() => claims.groups, { groups }, true),
    undefined,
  );
});

test("many globs against many values stop at the step limit", () => {
  const groups = range((at) => `other-${at}*`);
  assert.throws(
    () => unmetClaim(() => claims.groups, { groups }, true),
    /bound_claims exceeds the limit of 30000000 steps/,
  );
});
