// The conditions of stored data. Pure. The integrity check applies some of these rules.
import { formatDurationShort } from "#lib/base/duration.ts";
import { quorumRisks } from "../../state/quorum-risks.ts";
import { type Finding, finding, type NamedObject } from "./condition.ts";
import { ofUnrenewed, type Validity } from "./node-rules.ts";

export interface PreviousPasswordUse {
  readonly mount: string;
  readonly kind: string;
  readonly name: string;
  readonly sinceWallMs: number;
  /** No rotation is pending. */
  readonly isRestored?: boolean;
  readonly object?: NamedObject;
}

export interface SnapshotSchedule {
  readonly name: string;
  readonly intervalMs: number;
  /** Age of the newest snapshot; `undefined`: there is none yet. */
  readonly ageMs: number | undefined;
  /** The last attempt's error; "": it succeeded. */
  readonly error: string;
  /** Time since the next run became due. */
  readonly overdueMs: number;
}

export interface LeaseFacts {
  /** Leases that could not be revoked: their accounts may still exist. */
  readonly irrevocableLeases: number;
  /** Why changes on external systems are on hold; `undefined`: they are not. */
  readonly holdReason: string | undefined;
}

export interface ReplacedSealKey {
  readonly seal: string;
  readonly atMs: number;
}

interface TroubledRotation {
  readonly mount: string;
  readonly name: string;
  readonly isRejected: boolean;
  readonly lateMs: number;
  readonly object: NamedObject;
}

export interface StoredFacts extends LeaseFacts {
  readonly nowMs: number;
  readonly hasAudit: boolean;
  /** Time since each of the latest losses of a leader. */
  readonly leaderLossAgesMs: readonly number[];
  readonly replacedSealKeys: readonly ReplacedSealKey[];
  readonly snapshots: readonly SnapshotSchedule[];
  readonly passwordFallbacks: readonly PreviousPasswordUse[];
  readonly rotations: readonly TroubledRotation[];
  /** The revocation that has been due the longest. Tokens have no mount. */
  readonly revocation: { readonly mount: string | undefined; readonly lateMs: number };
  readonly issuers: readonly (Validity & { readonly mount: string; readonly issuer: string })[];
  /** The start of the last integrity check, if it has found damage. */
  readonly failedCheckMs: number | undefined;
}

/** A new schedule has this long to save its first snapshot. */
const FIRST_RUN_MS = 60_000;
/** Longer than an external call and its retry by a new leader. */
export const LATE_MS = 60_000;

/** A restart or a step-down transfers leadership, and is no loss. */
export const UNSTABLE = { losses: 3, withinMs: 600_000 };

function ofLeaderLosses(agesMs: readonly number[]): Finding[] {
  const recent = agesMs.filter((ms) => ms >= 0 && ms < UNSTABLE.withinMs);
  return recent.length >= UNSTABLE.losses ? [finding("leader-unstable")] : [];
}

export function ofPlacement(members: Parameters<typeof quorumRisks>[0]): Finding[] {
  return quorumRisks(members).map(({ kind, name, voters }) =>
    finding("quorum-at-risk", {
      subject: `${kind} ${name}`,
      cause: `losing it would end the quorum, because it holds the voters ${voters.join(", ")}`,
      remedy: `Spread the voters over at least three ${kind}s.`,
    }),
  );
}

export function storedFindings(facts: StoredFacts): Finding[] {
  const { nowMs, failedCheckMs } = facts;
  return [
    ...(facts.hasAudit ? [] : [finding("no-audit")]),
    ...ofLeaderLosses(facts.leaderLossAgesMs),
    ...ofReplacedKeys(facts.replacedSealKeys),
    ...ofLeases(facts),
    // A hold makes all of these late.
    ...(facts.holdReason === undefined ? [...ofSnapshots(facts.snapshots), ...ofLateWork(facts)] : []),
    ...facts.passwordFallbacks.map(ofPreviousPassword),
    ...facts.issuers.flatMap(({ mount, issuer, ...validity }) =>
      ofUnrenewed(`the issuer ${issuer}`, validity, nowMs).map((one) => ({ ...one, mount, subject: issuer })),
    ),
    ...(failedCheckMs === undefined ? [] : [finding("integrity-check-failed", { sinceMs: failedCheckMs })]),
  ];
}

export function ofReplacedKeys(keys: readonly ReplacedSealKey[]): Finding[] {
  return keys.map(({ seal, atMs }) =>
    finding("seal-key-replaced", {
      subject: `seal ${seal}`,
      sinceMs: atMs,
      cause: `its key was replaced at ${new Date(atMs).toISOString()}, so older snapshots may need the earlier key`,
    }),
  );
}

export function ofLeases({ irrevocableLeases, holdReason }: LeaseFacts): Finding[] {
  const cause = `${irrevocableLeases} leases could not be revoked: their accounts may still exist`;
  return [
    ...(irrevocableLeases > 0 ? [finding("leases-irrevocable", { cause })] : []),
    ...(holdReason === undefined ? [] : [finding("on-hold", { cause: holdReason })]),
  ];
}

export function ofSnapshots(schedules: readonly SnapshotSchedule[]): Finding[] {
  if (schedules.length === 0) return [finding("no-snapshots")];
  return schedules.flatMap(({ name: subject, intervalMs, ageMs, error, overdueMs }) => {
    if (error !== "") return [finding("snapshot-failing", { subject, cause: error })];
    if (ageMs === undefined) {
      const details = { subject, severity: "warn", cause: "no snapshot has been saved yet" } as const;
      return overdueMs > FIRST_RUN_MS ? [finding("snapshot-failing", details)] : [];
    }
    if (ageMs <= 2 * intervalMs) return [];
    return [finding("snapshot-failing", { subject, cause: `the newest is ${secondsText(ageMs)} old` })];
  });
}

export function ofPreviousPassword({
  mount,
  kind,
  name,
  sinceWallMs,
  isRestored,
  object,
}: PreviousPasswordUse): Finding {
  const since = new Date(sinceWallMs).toISOString();
  const cause = isRestored
    ? `only a previous ${kind} password has worked since ${since}, and Coffer leaves it unchanged`
    : `the last ${kind} rotation is not in effect: only the previous password has worked since ${since}`;
  return finding("previous-password", { mount, subject: name, sinceMs: sinceWallMs, cause, object });
}

/** One finding for each mount, since an outage affects all of its roles. */
function ofLateWork({ nowMs, rotations, revocation }: StoredFacts): Finding[] {
  const findings = Array.from(
    Map.groupBy(rotations, ({ mount }) => mount),
    ([mount, [first, ...others]]) => {
      const { name, isRejected, lateMs, object } = first as TroubledRotation;
      const state = isRejected ? "was rejected" : `is ${secondsText(lateMs)} late`;
      const more = others.length > 0 ? `, and ${others.length} more are failing` : "";
      return finding("rotation-failing", { mount, object, cause: `the rotation of ${name} ${state}${more}` });
    },
  );
  const { mount, lateMs } = revocation;
  if (lateMs <= LATE_MS) return findings;
  const cause = `a revocation is ${secondsText(lateMs)} late, so expired credentials may still work`;
  return [...findings, finding("revocations-overdue", { mount, cause, sinceMs: nowMs - lateMs })];
}

function secondsText(ms: number): string {
  return formatDurationShort(ms - (ms % 1000));
}
