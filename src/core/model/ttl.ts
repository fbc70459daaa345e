// How long a token or lease may live, by Vault's rules and with its warnings.
import { formatDurationShort } from "#lib/base/duration.ts";
import type { MountLimits } from "#sdk/logical/mount-context.ts";

export interface TtlInput {
  nowMs: number;
  issuedAtMs: number;
  /** The mount's limits. */
  limits: MountLimits;
  /** Requested by the client; 0: none. */
  requestedSeconds?: number;
  /** The role's or engine's TTL; 0: none. */
  ownTtlSeconds?: number;
  ownMaxSeconds?: number;
  /** More than 0: each renewal grants the whole period again, without an overall maximum. */
  periodSeconds?: number;
  /** Maximum lifetime since the issue, which renewals cannot exceed; 0: none. */
  explicitMaxSeconds?: number;
}

type Ttl =
  | { kind: "granted"; seconds: number; warnings: string[] }
  /** The maximum has passed: no renewal is possible. */
  | { kind: "past-max" };

/** Whole seconds, never more than any maximum that applies. */
export function decideTtl(input: TtlInput): Ttl {
  const { limits, periodSeconds = 0 } = input;
  const max = maxTtlOf(input);
  if (periodSeconds > 0) return periodic(input, periodSeconds, max);
  const requested = input.requestedSeconds || input.ownTtlSeconds || limits.defaultTtlSeconds;
  const left = secondsLeft(input, max);
  if (left <= 0) return { kind: "past-max" };
  if (requested <= left) return { kind: "granted", seconds: requested, warnings: [] };
  const warning = `TTL of ${quoted(requested)} exceeded the effective max_ttl of ${quoted(left)}; TTL value is capped accordingly`;
  return { kind: "granted", seconds: left, warnings: [warning] };
}

export function maxTtlOf(terms: Pick<TtlInput, "limits" | "ownMaxSeconds" | "explicitMaxSeconds">): number {
  return smallestOf(terms.limits.maxTtlSeconds, terms.ownMaxSeconds ?? 0, terms.explicitMaxSeconds ?? 0);
}

function periodic(input: TtlInput, periodSeconds: number, max: number): Ttl {
  const { explicitMaxSeconds = 0 } = input;
  const left = explicitMaxSeconds > 0 ? secondsLeft(input, explicitMaxSeconds) : max;
  if (left <= 0) return { kind: "past-max" };
  const cap = Math.min(max, left);
  if (periodSeconds <= cap) return { kind: "granted", seconds: periodSeconds, warnings: [] };
  const warning = `period of ${quoted(periodSeconds)} exceeded the effective max_ttl of ${quoted(cap)}; period value is capped accordingly`;
  return { kind: "granted", seconds: cap, warnings: [warning] };
}

/** Ignores zeros. */
function smallestOf(...seconds: readonly number[]): number {
  return Math.min(...seconds.filter((value) => value > 0));
}

function secondsLeft(input: TtlInput, maxSeconds: number): number {
  return Math.floor((input.issuedAtMs + maxSeconds * 1000 - input.nowMs) / 1000);
}

function quoted(seconds: number): string {
  return `"${formatDurationShort(seconds * 1000)}"`;
}
