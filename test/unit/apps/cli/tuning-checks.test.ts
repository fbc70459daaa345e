import assert from "node:assert/strict";
import { test } from "node:test";
import { checkAcmeHeaders, checkModifiedSince } from "#apps/cli/commands/pki/tuning-checks.ts";

for (const check of [checkAcmeHeaders, checkModifiedSince]) {
  test(`the command that ${check.name} suggests keeps the mount's other headers`, () => {
    const tuning = { allowed_response_headers: ["X-Kept"] };
    const findings = check({ mount: "pki", tuning, caHeaders: [], nonceHeaders: [] });
    assert.match(JSON.stringify(findings), / -allowed-response-headers=X-Kept /);
  });
}
