// Rules of effects on other servers, left out one at a time, to see whether the simulation notices.
import type { PlantedBug } from "#test/mutants/planted-bug.ts";

const EFFECTS = "src/core/effects";
const LEASES = "src/core/leases";

export const EFFECT_BUGS: readonly PlantedBug[] = [
  {
    name: "a lease is not due while its account is made",
    story: "what a crash leaves behind is found by nobody",
    patches: [
      {
        file: `${LEASES}/lease-entry.ts`,
        find: 'if (state !== "live" || entry.dueAtMs !== undefined) keys.push(workKey(work));',
        replace: 'if (state !== "live" && state !== "making") keys.push(workKey(work));',
      },
    ],
  },
  {
    name: "an account is looked for once",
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
    name: "an account that exists already is taken back",
    story: "it is somebody else's",
    patches: [
      {
        file: `${EFFECTS}/new-secret.ts`,
        find: 'if (isRejected && error.rejection === "half done")',
        replace: "if (isRejected)",
      },
    ],
  },
  {
    name: "an account that was refused in its middle is not taken back",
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
    name: "an account is taken back after an unknown outcome",
    story: "its lease may live",
    patches: [
      {
        file: `${EFFECTS}/new-secret.ts`,
        find: 'const isUnknown = error instanceof VaultError && error.code === "outcome_unknown";',
        replace: "const isUnknown = false;",
      },
    ],
  },
  {
    name: "a revoked lease is settled",
    story: "the token was revoked while the account was made",
    patches: [
      {
        file: `${LEASES}/lease-issuer.ts`,
        find: 'if (entry?.state !== "making") {',
        replace: "if (!entry) {",
      },
      // Else it would end by time at once.
      {
        file: `${LEASES}/lease-revoker.ts`,
        find: "expiresAtMs: Math.min(entry.expiresAtMs, transaction.nowMs),",
        replace: "",
      },
    ],
  },
  {
    name: "not executed, said after the commit",
    story: "clients send the request again, and get two accounts",
    patches: [
      {
        file: `${EFFECTS}/external-call-failure.ts`,
        find: "  const reason = reasonOf(error);\n",
        replace: "  if (error instanceof VaultError) return error;\n  const reason = reasonOf(error);\n",
      },
    ],
  },
  {
    name: "a second change begins while one is under way",
    story: "the first value may come last",
    patches: [
      {
        file: `${EFFECTS}/mount-credentials.ts`,
        find: "if (before?.next !== undefined) {",
        replace: "if (before === null) {",
      },
    ],
  },
  {
    name: "a change begins at once after a doubtful one",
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
    name: "restored passwords are believed",
    story: "the servers know later ones",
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
    story: "a statement of the time before the restore comes later",
    patches: [
      {
        file: `${EFFECTS}/rotation.ts`,
        find: "if (repeatAtMs > nowMs)",
        replace: "if (repeatAtMs < 0)",
      },
    ],
  },
  {
    name: "a copy in another cluster acts",
    story: "a staging copy drops the accounts of production",
    patches: [
      {
        file: `${EFFECTS}/effects-owner.ts`,
        find: "return this.copyReason() ?? (owner || this.#options.wasMigrated() ? ACCOUNTS_REASON : undefined);",
        replace: "return undefined;",
      },
    ],
  },
  {
    name: "a renewal that meets another does not act again",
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
    name: "the end of an account is said once after doubtful renewals",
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
    name: "names of accounts are not reserved",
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
    name: "silence counts as a refusal",
    story: "after an hour without its server every lease is given up",
    patches: [
      {
        file: "src/core/model/external-work.ts",
        find: "if (error instanceof VaultError || error instanceof EgressError) throw error;",
        replace: "if (error instanceof VaultError) throw error;",
      },
    ],
  },
];
