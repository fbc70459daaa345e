// Rules for credentials in external systems, left out one at a time. The simulation must notice each.
import type { ClusterBug } from "../planted-bugs.ts";

const EFFECTS = "src/core/effects";
const LEASES = "src/core/leases";

const PAUSED_PASSWORDS = {
  file: "src/apps/server/request/leader-tasks.ts",
  find: '"uncertain passwords": ["hold"],',
  replace: '"uncertain passwords": ["hold", "pause"],',
};

export const ACCOUNT_BUGS: readonly ClusterBug[] = [
  {
    name: "a restore's grace counts from the end of a pause",
    needs: ["restore", "token"],
    story: "credentials that have expired during the pause work again",
    patches: [
      {
        file: "src/apps/server/request/effect-services.ts",
        find: "prepare: () => applyRestoredPasswords(",
        replace: `prepare: async () =>
          (await shared.transactor.run((now) => effectsOwner.beginGrace(now))) && applyRestoredPasswords(`,
      },
      {
        file: `${EFFECTS}/effects-owner.ts`,
        find: "  holdReason(): string | undefined {",
        replace: `beginGrace(now) {
          const owner = now.read(ownerRecord, OWNER_KEY);
          if (owner?.lateUntilMs && !owner.hasBegun)
            now.write(ownerRecord, OWNER_KEY, { ...owner, lateUntilMs: now.nowMs + LATE_MS, hasBegun: true });
        }
        holdReason() {`,
      },
    ],
  },
  {
    name: "a restore's grace waits for the end of a pause",
    needs: ["restore", "token"],
    story: "renewed tokens are rejected during the pause, and work again after it",
    patches: [
      {
        file: `${EFFECTS}/effects-owner.ts`,
        find: "if (isOwner) this.claim(transaction, true);",
        replace: "",
      },
      PAUSED_PASSWORDS,
      {
        file: `${EFFECTS}/effects-owner.ts`,
        find: "this.isRestored ? nowMs :",
        replace: "this.isRestored ? 0 :",
      },
    ],
  },
  {
    name: "restored passwords wait for the end of a pause",
    needs: ["restore"],
    story: "applications cannot log in until then",
    patches: [PAUSED_PASSWORDS],
  },
  {
    name: "kills make revocations suspects",
    needs: ["blocked-revocations"],
    story: "after two kills, accounts stay open while other revocations wait",
    patches: [
      {
        file: "src/core/jobs/crash-guard.ts",
        find: "isSuspect: (work) =>",
        replace: 'isSuspect: (work) => (task === "external work" && (this.#term ?? 0) > 2) ||',
      },
    ],
  },
  {
    name: "a missed window ends rotations",
    needs: ["rotations"],
    story: "each later window counts as missed too",
    patches: [
      {
        file: "src/sdk/framework/rotation-schedule.ts",
        find: "Math.max(changedAtMs, lastMissedMs)",
        replace: "(nextByCron(schedule, changedAtMs) ?? 0) <= lastMissedMs ? nowMs : changedAtMs",
      },
    ],
  },
  {
    name: "a lease is not due during its creation",
    needs: ["interrupted-creation"],
    story: "nobody finds the account that a crash leaves behind",
    patches: [
      {
        file: `${LEASES}/lease-entry.ts`,
        find: 'if (state !== "live" || entry.dueAtMs !== undefined) keys.push(workKey(work));',
        replace: 'if (state !== "live" && state !== "making") keys.push(workKey(work));',
      },
    ],
  },
  {
    name: "an abandoned lease is only deleted",
    needs: ["abandoned-creation"],
    story: "its account stays",
    patches: [
      {
        file: `${LEASES}/lease-work.ts`,
        find: "const ending: LeaseEntry =",
        replace: "return void removeLease(transaction, lease); const ending =",
      },
    ],
  },
  {
    name: "an account is looked for once",
    needs: ["lost-creation"],
    story: "a paused machine sends its statement after the revocation",
    patches: [
      {
        file: `${LEASES}/lease-work.ts`,
        find: "if (!entry.mayComeLate || entry.reachedAtMs !== undefined) return",
        replace: "if (nowMs > 0) return",
      },
    ],
  },
  {
    name: "an existing account is dropped",
    needs: ["taken-name"],
    story: "it belongs to someone else",
    patches: [
      {
        file: `${EFFECTS}/new-secret.ts`,
        find: 'if (isRejected && error.rejection === "half done")',
        replace: "if (isRejected)",
      },
    ],
  },
  {
    name: "a half-created account stays",
    needs: ["rejected-creation"],
    story: "its first statement was executed",
    patches: [
      {
        file: `${EFFECTS}/new-secret.ts`,
        find: 'if (isRejected && error.rejection === "half done")',
        replace: "if (isRejected === undefined)",
      },
    ],
  },
  {
    name: "a revoked lease becomes live",
    needs: ["mass-revocation"],
    story: "its role's leases were revoked while the account was created",
    patches: [
      {
        file: `${LEASES}/lease-issuer.ts`,
        find: 'if (entry?.state !== "making") {',
        replace: "if (!entry) {",
      },
      // Otherwise it would expire at once.
      {
        file: `${LEASES}/lease-revoker.ts`,
        find: "expiresAtMs: Math.min(entry.expiresAtMs, transaction.nowMs),",
        replace: "",
      },
    ],
  },
  {
    name: "a rotation follows an uncertain one at once",
    needs: ["late-rotation"],
    story: "a late statement brings the old value back",
    patches: [
      {
        file: `${EFFECTS}/rotation.ts`,
        find: "...(entry.isDoubtful && {",
        replace: "...(entry.isDoubtful === null && {",
      },
    ],
  },
  {
    name: "restored passwords are not applied",
    needs: ["restore"],
    story: "the database has later ones",
    patches: [
      {
        file: `${EFFECTS}/restored-passwords.ts`,
        find: "if (!effectsOwner.hasStalePasswords) return;",
        replace: "return;",
      },
    ],
  },
  {
    name: "a restored password is applied once",
    needs: ["restore"],
    story: "a statement from before the restore arrives late",
    patches: [
      {
        file: `${EFFECTS}/rotation.ts`,
        find: "if (repeatAtMs > nowMs)",
        replace: "if (repeatAtMs < 0)",
      },
    ],
  },
  {
    name: "a concurrent renewal is not sent again",
    needs: ["crossing-renewals"],
    story: "the account ends before its lease",
    patches: [
      {
        file: `${LEASES}/lease-renewal.ts`,
        find: "if (now.lease.entry.expiresAtMs === promised.before.expiresAtMs) {",
        replace: "if (now) {",
      },
    ],
  },
  {
    name: "an uncertain expiry is not sent again",
    needs: ["late-renewal"],
    story: "a late statement brings an earlier end back",
    patches: [
      {
        file: `${LEASES}/lease-renewal.ts`,
        find: "if (!entry.isEndDoubtful || renewingUntilMs === undefined) return rest;",
        replace: "if (renewingUntilMs !== 0) return rest;",
      },
    ],
  },
  {
    name: "a renewal shortens the account first",
    needs: ["failed-shortening"],
    story: "if its commit fails, the lease is as long as before",
    patches: [
      {
        file: `${LEASES}/lease-renewal.ts`,
        find: "Math.max(before.expiresAtMs, after.expiresAtMs)",
        replace: "(before.expiresAtMs > 0 ? after.expiresAtMs : 0)",
      },
    ],
  },
  {
    name: "account names are not reserved",
    needs: ["shared-name"],
    story: "the end of one lease ends the account of another",
    patches: [
      {
        file: `${LEASES}/lease-issuer.ts`,
        find: "if (transaction.has(accountKey(",
        replace: "if (name === undefined && transaction.has(accountKey(",
      },
    ],
  },
  {
    name: "a mount is removed before its leases",
    needs: ["mass-revocation"],
    story: "nobody is left who could revoke them",
    patches: [
      {
        file: "src/core/mounts/mount-removal.ts",
        find: "if (hasLeases) {",
        replace: "if (entry.isMoving) {",
      },
    ],
  },
  {
    name: "an outage counts as a rejection",
    needs: ["long-database-outage", "account"],
    story: "leases become irrevocable while their database is down",
    patches: [
      {
        file: "src/core/model/external-work.ts",
        find: "if (error instanceof VaultError || error instanceof EgressError) throw error;",
        replace: "if (error instanceof VaultError) throw error;",
      },
    ],
  },
];
