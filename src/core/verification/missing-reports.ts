// Members that have not reported on a check: which may still report, and why the others will not.
import type { Check } from "#lib/base/check.ts";
import type { Placement } from "../state/quorum-risks.ts";
import type { Verification } from "./verification-record.ts";

/** As the leader sees it. */
export interface CheckedMember extends Placement {
  readonly isVoter?: boolean;
  /** As last reported, so outdated while it is not connected. */
  readonly isSealed: boolean;
  readonly site?: string | undefined;
  readonly isConnected?: boolean;
  readonly isFailoverPending?: boolean;
}

interface Members {
  readonly members: ReadonlyMap<string, CheckedMember>;
  readonly nowMs: number;
  readonly snapshots?: readonly { readonly checkMs: number }[];
}

/** A node gets about ten times what a check needs at 5% of a thread. */
const BASE_MS = 30_000;
const MS_PER_RECORD = 2;
const BYTES_PER_MS = 500;
/** Until a node has read its records, the size of the data is unknown. */
const UNKNOWN_SIZE_MS = 3_600_000;

/** Names of the members whose report is still to be expected. */
export function awaitedMembers(
  verification: Verification,
  { members, nowMs, snapshots = [] }: Members,
): string[] {
  // One node may have to check all snapshots in turn.
  const snapshotsMs = snapshots.reduce((sum, { checkMs }) => sum + checkMs, 0);
  if (nowMs - verification.startedAtMs > allowedMs(verification) + snapshotsMs) return [];
  const unreported = [...members].filter(([node]) => !Object.hasOwn(verification.reports, node));
  return unreported.filter(([, member]) => obstacleOf(member) === undefined).map(([node]) => node);
}

export function silentMembers(verification: Verification, { members }: Members): readonly Check[] {
  return [...members].flatMap(([name, member]): Check[] => {
    if (Object.hasOwn(verification.reports, name)) return [];
    const [why, advice] = obstacleOf(member) ?? ["it did not report", "Check its log, then verify again."];
    return [{ name, status: "warn", message: `not checked: ${why}`, advice }];
  });
}

function obstacleOf(member: CheckedMember): readonly [why: string, advice: string] | undefined {
  if (member.isConnected === false)
    return ["it is unreachable", "Check that it is running and can reach the leader (operator members)."];
  if (member.isSealed) return ["it is sealed", "Unseal it."];
  if (member.isFailoverPending)
    return ["it is in an interrupted DR failover", "Run operator site failover again, or with -cancel."];
  return undefined;
}

function allowedMs({ reports }: Verification): number {
  const times = Object.values(reports)
    .filter(({ records }) => records > 0)
    .map(({ records, bytes }) => records * MS_PER_RECORD + bytes / BYTES_PER_MS);
  return times.length === 0 ? UNKNOWN_SIZE_MS : BASE_MS + Math.max(...times);
}
