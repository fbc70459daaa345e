// Calls from the consensus thread. Calls to it are in cluster/membership/consensus-methods.ts.
import type { ClusterView } from "#cluster/membership/cluster-view.ts";
import type { NodeRecord } from "#cluster/membership/node-file.ts";
import type { PulledState, SnapshotRequest } from "#cluster/state-transfer/state-pulls.ts";
import type { RestoreEntry } from "#storage/replicated/state/state-port.ts";

/** Handled by every thread that reads the state. */
type StateReaderMethods = {
  clusterChanged(view: ClusterView): void;
  /** Another state has replaced the old one. Settles when the thread reads the new one. */
  replaceState(argument: { directory: string }): Promise<void>;
};

/** Handled by request threads. */
export type PeerMethods = StateReaderMethods & {
  pullState(request: SnapshotRequest): Promise<PulledState | undefined>;
  cancelPull(): void;
  /** A record of a restore has changed. */
  prepareRestore(): void;
  /** Creates the state after a switch. @returns its directory; `undefined`: this node lacks the archive */
  restoreState(entry: RestoreEntry): Promise<string | undefined>;
};

/** The fields of the node's record that change with the cluster epoch. */
export type LineageRecord = Pick<NodeRecord, "cluster" | "halt" | "leadsFrom">;

/** Handled by the main thread. */
export type NodeMethods = StateReaderMethods & {
  /** Every thread reads the new state. */
  stateReplaced(): void;
  /** Settles when it is durable. */
  recordLineage(record: LineageRecord): void;
  /** This node was removed from its cluster. */
  removed(): void;
  /** Another process runs with a copy of this node's data directory, so this one must exit. */
  duplicate(argument: { reason: string }): void;
};
