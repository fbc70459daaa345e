import type { Barrier } from "#core/barrier/barrier.ts";
import type { StateCache } from "#core/state/state-cache.ts";
import type { Clock, Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { ProposalId } from "#storage/consensus.ts";
import type { KvStore } from "#storage/kv-store.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import type { ClusterMembers } from "./cluster-view.ts";
import type { ConsensusCaller } from "./consensus-methods.ts";

export interface MembershipDependencies {
  readonly store: KvStore;
  readonly barrier: Barrier;
  readonly cache: StateCache;
  readonly status: NodeStatus;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly pause: Pause;
  readonly nextId: () => ProposalId;
  readonly logTimeMs: () => number;
}

export interface ClusterDependencies {
  readonly consensus: ConsensusCaller;
  readonly members: ClusterMembers;
}
