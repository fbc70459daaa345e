// The log and the network as `LineageChanges` uses them, in a server and in the simulator.
import type { MemberTracker } from "#cluster/membership/member-tracker.ts";
import type { LogPlace } from "#raft/core/entry.ts";
import type { LogEnd } from "#storage/raft/recovery/other-lineage.ts";

/** The log of a halted node. */
export interface LineageLog {
  readonly end: LogEnd;
  readonly committed: LogPlace;
  readonly waitingBytes: number;
  leadsFrom: number;
  becomeSoleVoter(writes: Uint8Array): Promise<void>;
  dropUncommitted(): Promise<void>;
  renewLog(): Promise<void>;
}

/** The node's epoch, and its connections to the members. */
export interface LineageCluster
  extends Pick<MemberTracker, "lineage" | "belongTo" | "snapshotRequest" | "nameOf"> {
  readonly network: {
    readonly table: { readonly knowsSuccessors: boolean; readonly peers: readonly number[] };
    view(peer: number): { readonly isConnected: boolean } | undefined;
    setSuperseded(isSuperseded: boolean): void;
    restart(): void;
  };
}
