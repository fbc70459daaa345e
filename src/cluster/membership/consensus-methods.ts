// The methods of the consensus thread that membership calls. Only that thread runs Raft and knows each
// member's progress.
import type { MethodCaller } from "#lib/base/method-caller.ts";
import type { Membership } from "#raft/core/confchange/membership.ts";
import type { KnownMembers, Observation } from "#raft/grpc/peer-protocol.ts";
import type { Outcome } from "#storage/consensus.ts";
import type { LogDamage } from "#storage/log/log-errors.ts";
import type { LogEnd } from "#storage/raft/recovery/other-lineage.ts";
import type { MembershipRequest } from "#storage/replicated/membership-service.ts";
import type { JoinRequest } from "#storage/shared-log/join-requests.ts";
import type { StateMark } from "#storage/state/state-marks.ts";
import type { ClusterStatus, ClusterView } from "./cluster-view.ts";
import type { MemberAddress } from "./network/member-table.ts";
import type { ClusterIds, Halt } from "./node-file.ts";

export type ConsensusMethods = {
  clusterView(): ClusterView;
  clusterStatus(): ClusterStatus;
  /** Reports to the members what this node observes. */
  announce(observation: Observation): void;
  changeMembership(change: MembershipRequest): Promise<Outcome>;
  /** @returns whether a transfer of leadership was begun */
  transferLeadership(argument: { to: number | undefined }): boolean;
  /** The membership after entry `index`; `undefined` before it is applied, and when it is too old. */
  membershipAt(argument: { index: number }): Membership | undefined;
  /** Hashes of this node's state, latest first. */
  stateMarks(): readonly StateMark[];
  /** Another thread has found damage in the state in use. */
  stateDamaged(argument: { reason: string }): void;
  /** Verifies the Raft log on disk. @returns the last damage that this process has found there */
  checkLog(): Promise<LogDamage | undefined>;
  /** The last entry on this node's disk. */
  logEnd(): LogEnd;
  /** Stops replicating; the halt is already recorded. Resolves when the log is durable. */
  pledge(halt: Halt): Promise<void>;
  /** Resumes replicating. */
  withdraw(): Promise<void>;
  /** Makes the node the only voter of a new lineage, already recorded. @param changes as in `Halt` */
  lead(argument: { ids: ClusterIds; changes: string }): Promise<void>;
  /** A member is being sent a snapshot. */
  snapshotActivity(argument: { peer: number }): void;
  /** Creates a cluster that consists of this node alone. */
  begin(ids: ClusterIds): Promise<void>;
  /** Accepts connections from the members of the cluster that admitted this node. */
  introduce(argument: { ids: ClusterIds; members: KnownMembers }): void;
  /** Dials members at these addresses too. @returns how many of the addresses are those of members */
  tryAddresses(argument: { addresses: readonly MemberAddress[] }): number;
  /** The node's credentials are read again, and members are told to accept any of `pins`. */
  credentialsChanged(argument: { pins: readonly string[] }): Promise<void>;
  /** With a shared store: asks the leader to admit this node. */
  applyToJoin(applicant: JoinRequest): Promise<void>;
  applicants(): Promise<readonly JoinRequest[]>;
  applicantResponded(argument: { id: number }): Promise<void>;
  /** Names of the members that would not accept the certificate yet. */
  membersWithout(argument: { pin: string }): readonly string[];
};

export type ConsensusCaller = MethodCaller<ConsensusMethods>;
