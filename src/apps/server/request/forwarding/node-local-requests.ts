// Requests about this node itself, such as sys/loggers, are never forwarded. The node still checks their
// tokens, so it must first confirm that it has applied every acknowledged revocation.
import { andThen, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import { concernsSnapshot } from "#sdk/logical/snapshot-requests.ts";
import type { Consensus } from "#storage/consensus.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";

interface NodeState {
  readonly status: Pick<NodeStatus, "get" | "openLeaderTerm">;
  readonly consensus: Pick<Consensus, "readGate" | "followerGate">;
}

/** @throws VaultError no_leader if the token cannot be checked against current state */
export function requireCurrentState(
  { status, consensus }: NodeState,
  request: Request,
  path: AnyPath<unknown>,
): MaybePromise<void> {
  const isOpen = (path.access === "none" || request.isFromNode === true) && !concernsSnapshot(request);
  if (isOpen || !(request.token || path.callerToken)) return;
  const gate = status.openLeaderTerm === undefined ? consensus.followerGate() : consensus.readGate();
  return andThen(gate, (isCurrent) => {
    if (isCurrent || path.withoutLeader === "always") return;
    if (path.withoutLeader === "after-contact" && status.get("hasKnownLeader") === 1) return;
    throw new VaultError("no_leader", "local node not active but active cluster node not found");
  });
}
