// Whether the leader may risk its own node, for work that has crashed an earlier leader. Pure.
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
 * @param shared for external storage, which needs no majority and forgets absent members
 */
export function canSpareLeader(
  status: ClusterStatus,
  serving: number,
  shared?: { readonly hadPeers: boolean; readonly hasApplicants?: boolean },
): boolean {
  const hasWaited = status.leadingMs > SHARED_STORE_WAIT_MS;
  // A node that waits for admission can lead too, and the admission itself may be the work that is set aside.
  if (shared && serving === 0) return !shared.hadPeers || (hasWaited && shared.hasApplicants === true);
  if (shared && hasWaited) return true;
  const voters = status.membership.voters.length;
  return serving > voters / 2 || serving >= voters - 1;
}

/** A restarted node of external storage is a new member, but keeps its name or its address. */
export function hasPeers(members: readonly MemberView[], self: number): boolean {
  const own = members.find(({ incarnation }) => incarnation === self);
  return members.some(
    ({ nodeId, clusterAddr }) => own && nodeId !== own.nodeId && clusterAddr !== own.clusterAddr,
  );
}
