import assert from "node:assert/strict";
import { test } from "node:test";
import type { MintedToken } from "#core/model/core-response.ts";
import { CleanupLogins } from "#core/pipeline/cleanup-logins.ts";
import type { Request } from "#sdk/logical/request.ts";

const LOGIN = { namespace: "", path: "auth/approle/login", operation: "update" } as Request;

/** Only the policy `admin` may revoke tokens. */
function aGate() {
  const logins = new CleanupLogins({
    identifyCredential: (credential) => credential as never,
    check: ({ path }, principal) =>
      path.startsWith("sys/leases/revoke-prefix/") && Object(principal).policies.includes("admin"),
  });
  return (token: Partial<MintedToken>, nowMs = 0) =>
    logins.admit(LOGIN, { entityId: "one", policies: ["admin"], ...token } as MintedToken, nowMs);
}

test("only a caller who may revoke tokens logs in, also through MFA", async () => {
  const admit = aGate();
  assert.equal(await admit({}), true);
  assert.equal(await admit({ policies: [], mfaRequirement: {}, pendingPolicies: ["admin"] }), true);
  assert.equal(await admit({ policies: ["app"] }), false);
  assert.equal(await admit({ policies: ["root", "admin"] }), false);
});

test("an administrator's loop gets ten logins an hour, and keeps no other administrator out", async () => {
  const admit = aGate();
  const admitted = await Promise.all(Array.from({ length: 50 }, () => admit({})));
  assert.equal(admitted.filter(Boolean).length, 10);
  assert.equal(await admit({ entityId: "other" }), true);
  assert.equal(await admit({}, 3_600_000), true);
});

test("pending MFA logins of other users leave the allowance to administrators", async () => {
  const admit = aGate();
  const pending = { policies: [], mfaRequirement: {} };
  for (let user = 0; user < 300; user++)
    await admit({ ...pending, entityId: `${user}`, pendingPolicies: ["app"] });
  assert.equal(await admit({}), true);
  assert.equal(await admit({ ...pending, entityId: "other", pendingPolicies: ["admin"] }), true);
});
