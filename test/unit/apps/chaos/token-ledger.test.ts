import assert from "node:assert/strict";
import { test } from "node:test";
import { Findings } from "#apps/chaos/history/findings.ts";
import { TokenLedger } from "#apps/chaos/load/token-ledger.ts";

function violations(...found: [accessor: string, request: string][]): string[] {
  const ledger = new TokenLedger();
  for (const request of ["1", "2", "3"]) ledger.created(request, `a${request}`);
  ledger.revoked("a2");
  ledger.maybeGone("a3");
  ledger.maybeCreated("4");
  const findings = new Findings();
  ledger.compare(
    found.map(([accessor, request]) => ({ accessor, request })),
    findings,
  );
  return findings.results.flatMap((check) => check.violations);
}

test("a token exists exactly once until it is revoked", () => {
  assert.deepEqual(violations(["a1", "1"]), []);
  assert.deepEqual(violations(["a1", "1"], ["a3", "3"], ["a4", "4"]), []);
  assert.deepEqual(violations(), ["token-1 is lost"]);
  assert.deepEqual(violations(["a1", "1"], ["a2", "2"]), ["token-2 exists after its revocation"]);
  assert.deepEqual(violations(["a1", "1"], ["a4", "4"], ["a5", "4"]), [
    "token-4 was created twice, or by a rejected request",
  ]);
});
