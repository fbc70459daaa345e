// Whether the leader may risk its own node, for work that may have stopped an earlier leader. Pure.
import { observedMembers } from "./autopilot/autopilot-plan.ts";
import type { ClusterStatus, MemberView } from "./cluster-view.ts";

/** Several heartbeats, also on a busy machine. */
const SILENT_MS = 5000;
/** With external storage, a restarted node is a new member, so the absent one may never return. */
const SHARED_STORE_WAIT_MS = 60_000;

/** The other voters that are unsealed and in contact with this leader. */
export function presentVoters(
  status: ClusterStatus,
  members: readonly MemberView[],
  sharesStore: boolean,
): MemberView[] {
  const silentMs = sharesStore ? Number.POSITIVE_INFINITY : Math.min(SILENT_MS, status.leadingMs);
  const observed = observedMembers(status, members);
  return members.filter((_, at) => {
    const one = observed[at];
    return (
      one?.isVoter && !one.isLeader && !one.isSealed && one.connectedForMs > 0 && one.heardMsAgo < silentMs
    );
  });
}

/**
 * True if a majority would remain, or if no voter is absent, as on a single node.
 * @param serving the number of other voters that can serve
 */
export function canSpareLeader(status: ClusterStatus, serving: number, sharesStore: boolean): boolean {
  if (sharesStore && status.leadingMs > SHARED_STORE_WAIT_MS) return true;
  const voters = status.membership.voters.length;
  return serving > voters / 2 || serving >= voters - 1;
}
