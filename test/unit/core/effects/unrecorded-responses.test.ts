// Audit devices see the ids of leases. A lease is revoked if none of them has recorded its response.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { AuditLog, AuditOutcome } from "#core/model/audit-log.ts";
import { LeaseFailure } from "#core/model/lease.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { AccountServer } from "#test/effects/account-server.ts";
import { leaseKeys } from "#test/effects/accounts-core.ts";
import { accountsEngine } from "#test/effects/accounts-engine.ts";

async function withAudit(response: (outcome: AuditOutcome) => void) {
  const server = new AccountServer();
  const audit: AuditLog = {
    isEnabled: true,
    request: () => {},
    response: (_subject, outcome) => response(outcome),
  };
  const core = await aCore({
    engines: [accountsEngine({ connect: () => server })],
    mounts: [{ path: "app/", type: "accounts" }],
    audit,
  });
  return { core, server };
}

test("a secret whose response cannot be recorded is revoked", async () => {
  const { core, server } = await withAudit(() => {
    throw new VaultError("audit_failed", "no device works");
  });
  core.startLeaderTasks();
  assert.equal((await core.get("app/creds/any")).status, 500);
  await core.until(() => server.statements.length >= 2, "the account is dropped");
  await core.until(() => leaseKeys(core).length === 0, "the lease is gone");
  assert.equal(server.accounts.size, 0);
  await core.node.turns.during(core.stopLeaderTasks());
});

test("a failure is recorded with the id of its lease", async () => {
  const outcomes: AuditOutcome[] = [];
  const { core, server } = await withAudit((outcome) => outcomes.push(outcome));
  server.mood = "refuses";
  assert.equal((await core.get("app/creds/any")).status, 502);
  const [{ error } = {}] = outcomes;
  assert.ok(error instanceof LeaseFailure);
  assert.match(error.leaseId, /^app\/creds\/any\//);
});
