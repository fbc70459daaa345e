// Node-local requests, such as sys/loggers, are never forwarded. The node still checks their tokens, so it
// must first confirm that it has applied every acknowledged revocation.
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { confirmCurrentState } from "#core/state/current-state.ts";
import { STALLED_WRITE_MS } from "#core/verification/conditions/node-rules.ts";
import { andThen, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import { concernsSnapshot } from "#sdk/logical/snapshot-requests.ts";
import type { Consensus } from "#storage/consensus.ts";
import { diskSpaceOf } from "#storage/disk/disk-space.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import type { ConfirmedState } from "./confirmed-state.ts";
import { asStale } from "./standby-reads.ts";

interface LocalNode {
  readonly thread: {
    readonly status: Pick<NodeStatus, "get" | "openLeaderTerm">;
    readonly consensus: Pick<Consensus, "readGate" | "followerGate">;
  };
  readonly confirmed: Pick<ConfirmedState, "withoutLeader">;
}

/** @returns the request to serve @throws VaultError no_leader if its token cannot be checked */
export function admitLocally(
  { thread, confirmed }: LocalNode,
  request: Request,
  path: AnyPath<unknown>,
): MaybePromise<Request> {
  const isOpen = (path.access === "none" || request.isFromNode === true) && !concernsSnapshot(request);
  if (isOpen || !(request.token || path.callerToken)) return request;
  // Such a node cannot catch up, and these paths tell the operator why.
  const isStuck = path.withoutLeader === "after-contact" && cannotStore(thread.status);
  return andThen(!isStuck && confirmCurrentState(thread), (isCurrent) => {
    if (isCurrent || path.withoutLeader === "always") return request;
    if (path.withoutLeader === "after-contact" && thread.status.get("hasKnownLeader") === 1) return request;
    const stale = path.withoutLeader === "with-stale-reads" && confirmed.withoutLeader;
    if (stale) return asStale(request, stale.ageMs);
    throw new VaultError("no_leader", "local node not active but active cluster node not found");
  });
}

function cannotStore(status: LocalNode["thread"]["status"]): boolean {
  return status.get("logWaitMs") >= STALLED_WRITE_MS || diskSpaceOf(status.get("diskRoom")) === "none";
}

/** A standby that cannot reach the leader uses what it has: the request itself is checked later. */
const WAIT_MS = 1000;

/**
 * Waits until this standby has applied every acknowledged write, for settings that it applies itself, such as
 * CORS. `undefined`: no wait is needed.
 */
export function catchUpWithLeader({
  status,
  barrier,
  consensus,
  pause,
}: Pick<CoreResources, "status" | "barrier" | "consensus" | "pause">): Promise<unknown> | undefined {
  if (status.isOpenLeader || barrier.isSealed) return undefined;
  const gate = consensus.followerGate();
  if (!(gate instanceof Promise)) return undefined;
  const done = new AbortController();
  return Promise.race([gate.catch(() => false), pause(WAIT_MS, done.signal)]).finally(() => done.abort());
}
