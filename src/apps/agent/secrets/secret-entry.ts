// The state of one secret that templates read.
import type { Logger } from "#lib/base/logger.ts";
import { nameOfDependency, type VaultDependency } from "#lib/templates/vault/dependency.ts";
import type { Backoff } from "../process/backoff.ts";
import { leaseLifeMs } from "./leases.ts";
import type { RefreshPlan } from "./refresh-plan.ts";
import { isFromServer, MISSING, ownLease, type Value } from "./secret-value.ts";

export const NEVER = Number.POSITIVE_INFINITY;

export interface Entry {
  readonly name: string;
  readonly dependency: VaultDependency;
  value: Value;
  /** When the response arrived or was renewed, by the monotonic clock. */
  freshAtMs: number;
  dueAtMs: number;
  action: RefreshPlan["action"];
  /** Whether only a file or process still has the secret. It is then renewed, but never read again. */
  isOnlyHeld: boolean;
  isBusy: boolean;
  /** Whether the secret may have changed since the current response, or the request in progress. */
  isChanged: boolean;
  /** Counts the refreshes. */
  turn: number;
  /** Whether the last request failed. */
  hasFailed: boolean;
  /** The failures since the last success that count toward `retries`. */
  failures: number;
  /** Set while this secret fails although the server is available. */
  backoff: Backoff | undefined;
}

export function newEntry(dependency: VaultDependency): Entry {
  return {
    name: nameOfDependency(dependency),
    dependency,
    value: MISSING,
    freshAtMs: 0,
    dueAtMs: NEVER,
    action: "read again",
    isOnlyHeld: false,
    isBusy: false,
    isChanged: false,
    turn: 0,
    hasFailed: false,
    failures: 0,
    backoff: undefined,
  };
}

/** `kubernetes status` looks for this message. */
export function endFailure(entry: Entry, logger: Logger): void {
  if (entry.hasFailed) logger.info(`${entry.name}: no longer failing`);
  entry.hasFailed = false;
  entry.failures = 0;
  entry.backoff = undefined;
}

/** @returns a time that is not positive unless the secret has a valid lease of the current token */
export function remainingLeaseMs({ value, freshAtMs }: Entry): number {
  const secret = ownLease(value);
  return secret === undefined ? 0 : freshAtMs + leaseLifeMs(secret) - performance.now();
}

export function urgencyOf({ value, isChanged, action, backoff }: Entry): number {
  // Retries have no priority, or secrets that keep failing would starve the others.
  if (backoff !== undefined && !isChanged) return 0;
  if (!isFromServer(value)) return 2;
  return isChanged || action === "renew the lease" ? 1 : 0;
}
