// Connects the repair of the state and the DR failover to this node's disk, threads and peers. A node with a
// shared store needs neither.
import { rm } from "node:fs/promises";
import type { MemberTracker } from "#cluster/membership/member-tracker.ts";
import { LineageChanges } from "#cluster/repair/lineage-changes.ts";
import type { NodeLifecycle } from "#cluster/repair/node-lifecycle.ts";
import type { NodeRunner } from "#cluster/repair/node-runner.ts";
import { StateRepair } from "#cluster/repair/state-repair.ts";
import { Barrier } from "#core/barrier/barrier.ts";
import { KeyMemory } from "#core/barrier/key-memory.ts";
import type { Logger } from "#lib/base/logger.ts";
import { damagedStateDirectory } from "#storage/disk/state-directory.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import type { ConsensusThreadData } from "../main/thread-data.ts";
import type { ConsensusTelemetry } from "../observability/threads/consensus-telemetry.ts";
import { pause, systemClock } from "../system-clock.ts";
import type { ClusterRpc } from "./cluster-rpc.ts";
import type { RaftSource } from "./raft-source.ts";
import { StoredPeers } from "./repair-peers.ts";
import { keepReplacedData } from "./replaced-data.ts";
import type { StateHolder } from "./state-holder.ts";

export interface RaftRecoveryOptions {
  readonly data: ConsensusThreadData;
  readonly status: NodeStatus;
  readonly lifecycle: NodeLifecycle;
  readonly runner: NodeRunner;
  readonly source: RaftSource;
  readonly state: StateHolder;
  readonly cluster: MemberTracker;
  readonly threads: ClusterRpc;
  readonly telemetry: ConsensusTelemetry;
  readonly fail: (error: unknown) => void;
  readonly logger: Logger;
}

export interface RaftRecovery {
  readonly peers: StoredPeers;
  readonly repair: StateRepair;
  readonly lineages: LineageChanges;
}

export function makeRaftRecovery(options: RaftRecoveryOptions): RaftRecovery {
  const peers = new StoredPeers({ ...options.data, ...options });
  return { peers, repair: makeRepair(options, peers), lineages: makeLineages(options) };
}

function makeRepair(options: RaftRecoveryOptions, peers: StoredPeers): StateRepair {
  const { data, source, telemetry, logger } = options;
  const repaired = (): void => {
    telemetry.meters.stateRepaired();
    const copy = damagedStateDirectory(data.dataDirectory);
    logger.warn("repaired the state: check this node's disk", { copy });
  };
  return new StateRepair({ ...options, peers, log: source, repaired, clock: systemClock, pause });
}

function makeLineages(options: RaftRecoveryOptions): LineageChanges {
  const { data, status, state } = options;
  const keys = new KeyMemory(data.memory.keys);
  const barrier = new Barrier({ keys, status, store: { get: (key) => state.store.get(key) } });
  const { dataDirectory } = data;
  const parts = { ...options, dataDirectory, barrier, logger: options.logger.named("cluster") };
  return new LineageChanges({
    ...parts,
    keepReplacedData: (end) => keepReplacedData(parts, end),
    discardState: (directory) => rm(directory, { recursive: true, force: true }),
    clock: systemClock,
    pause,
  });
}
