// Serves a request as the leader. A read must see all earlier commits, which takes a round of heartbeats to
// prove (Ongaro, "Consensus: Bridging Theory and Practice", section 6.4). A committed write is a proof
// itself. So an engine's write is served first, and leadership is proved afterwards only if nothing was
// written.
import { andThen, type MaybePromise, orElse } from "#lib/base/maybe-promise.ts";
import { type ErrorCode, VaultError } from "#lib/base/vault-error.ts";
import type { Operation } from "#sdk/logical/operation.ts";
import type { Request } from "#sdk/logical/request.ts";
import { RequestProgress } from "#sdk/logical/request-progress.ts";
import type { CoreResponse } from "../model/core-response.ts";
import { isEnginePath } from "../state/mount-entry.ts";
import type { CoreResources } from "./core-resources.ts";

/** This node's knowledge of its own leadership. */
export interface Leadership {
  /** The term in which this node leads, once it has applied all earlier commits; `undefined`: it does not. */
  readonly openTerm: () => number | undefined;
  readonly readGate: () => MaybePromise<boolean>;
}

export function leadershipOf({ status, consensus }: Pick<CoreResources, "status" | "consensus">): Leadership {
  return { openTerm: () => status.openLeaderTerm, readGate: () => consensus.readGate() };
}

const WRITES: ReadonlySet<Operation> = new Set(["create", "update", "patch", "delete"]);
/** Errors of the commit. They do not depend on what was read, so they need no proof. */
const OF_COMMITTING: ReadonlySet<ErrorCode> = new Set([
  "not_executed",
  "standby",
  "outcome_unknown",
  "sealed",
]);

/** @throws VaultError no_leader when this node cannot know what was committed, and what `serve` throws */
export function serveWithProofOfLeadership(
  leadership: Leadership,
  request: Request,
  serve: (request: Request, progress: RequestProgress) => MaybePromise<CoreResponse>,
): MaybePromise<CoreResponse> {
  const progress = new RequestProgress();
  return isWriteOfAnEngine(request)
    ? serveThenProve(leadership, progress, () => serve(request, progress))
    : andThen(leadership.readGate(), (isOpen) => {
        requireLeading(isOpen);
        return serve(request, progress);
      });
}

/** For work that waits after the proof. The result throws VaultError no_leader once the term has changed. */
export function inSameTerm<T>(leadership: Leadership, work: () => T): () => T {
  const term = leadership.openTerm();
  return () => {
    requireLeading(term !== undefined && leadership.openTerm() === term);
    return work();
  };
}

/** Logins and `sys/` paths have effects other than their writes, which a deposed leader must not cause. */
function isWriteOfAnEngine({ operation, path }: Request): boolean {
  return WRITES.has(operation) && isEnginePath(path);
}

function serveThenProve(
  leadership: Leadership,
  progress: RequestProgress,
  serve: () => MaybePromise<CoreResponse>,
): MaybePromise<CoreResponse> {
  const term = leadership.openTerm();
  requireLeading(term !== undefined);
  const prove = (): MaybePromise<void> =>
    andThen(leadership.readGate(), (isOpen) => {
      if (!isOpen || leadership.openTerm() !== term) throw progress.failure(noLeader());
    });
  const served = orElse(serve, (error) => {
    if (error instanceof VaultError && OF_COMMITTING.has(error.code)) throw error;
    return andThen(prove(), () => {
      throw error;
    });
  });
  return andThen(served, (result) => (progress.provesLeadership ? result : andThen(prove(), () => result)));
}

function requireLeading(isLeading: boolean): void {
  if (!isLeading) throw noLeader();
}

function noLeader(): VaultError {
  return new VaultError("no_leader", "local node not active but active cluster node not found");
}
