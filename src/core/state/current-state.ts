// A node's state is outdated while it replays its log after a restart, or lags behind the leader.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Consensus } from "#storage/consensus.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";

interface GatedNode {
  readonly status: Pick<NodeStatus, "openLeaderTerm">;
  readonly consensus: Pick<Consensus, "readGate" | "followerGate">;
}

/** Whether this node, in any role, has applied every acknowledged write. */
export function confirmCurrentState({ status, consensus }: GatedNode): MaybePromise<boolean> {
  return status.openLeaderTerm === undefined ? consensus.followerGate() : consensus.readGate();
}
