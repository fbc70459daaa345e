import type { Clock } from "#lib/base/clock.ts";
import type { Membership } from "#raft/core/confchange/membership.ts";
import type { LogRole, LogUser, OrderedLog } from "../ordered-log.ts";
import type { ChangeRingWriter } from "../shared/change-ring.ts";
import type { EventRingWriter } from "../shared/event-ring.ts";
import type { NodeStatus } from "../shared/node-status.ts";
import type { StateMachine } from "../state/state-machine.ts";
import type { LogClock } from "./log-clock.ts";
import { type CheckpointLimits, DEFAULT_CHECKPOINT_LIMITS } from "./state/checkpoints.ts";
import type { StatePort } from "./state/state-port.ts";

export interface ReplicatedNodeOptions<L extends OrderedLog> {
  readonly id: number;
  readonly clock: Clock;
  /** Outlives the node, so that a repair or a DR failover does not interrupt it. */
  readonly logClock: LogClock;
  /** Called once. The log may read the user immediately, but calls it only after `start`. */
  readonly openLog: (user: LogUser) => L;
  readonly state: StatePort;
  readonly status: NodeStatus;
  readonly changes: ChangeRingWriter;
  readonly events: EventRingWriter;
  readonly receipts: EventRingWriter;
  readonly limits: NodeLimits;
  readonly meter?: NodeMeter;
  readonly start: NodeStart;
  readonly onRole: (role: LogRole) => void;
  /** Called after an unclean stop once the state's checksums match, so that this node may lead. */
  readonly onSound?: () => void;
  readonly onVerified: (records: number) => void;
  /** The membership or a member's record changed with entry `index`. */
  readonly onMembers?: (index: number, membership: Membership) => void;
}

export interface NodeStart {
  /** If a replay is due, it is positioned at the start of the replay. */
  readonly machine: StateMachine;
  readonly membership: Membership;
  /** The state stopped cleanly, or has just begun: it needs no check. */
  readonly isVerified: boolean;
}

/** Every queue of a node has a limit; past it, proposals are rejected as `busy`. */
export interface NodeLimits {
  readonly checkpoints: CheckpointLimits;
  /** Proposals accepted and still without an outcome. */
  readonly maxPending: number;
  /** Entries committed and not applied. */
  readonly maxUnapplied: number;
  /** Bytes on their way to the disk. */
  readonly maxUnwrittenBytes: number;
  /** How long a caller waits for a certain outcome after leadership was lost. */
  readonly doubtMs: number;
}

const MIB = 1024 * 1024;

export const DEFAULT_NODE_LIMITS: NodeLimits = {
  checkpoints: DEFAULT_CHECKPOINT_LIMITS,
  maxPending: 32_768,
  maxUnapplied: 16_384,
  maxUnwrittenBytes: 32 * MIB,
  doubtMs: 2000,
};

/** Measurements. Called in the middle of a turn: must be quick, and not call back into the node. */
export interface NodeMeter {
  /** As the leader it appended `count` entries, the last of them at `lastIndex`. */
  appended(lastIndex: number, count: number): void;
  committed(index: number): void;
  /** Readers see the effects of `count` more entries. */
  applied(count: number): void;
  /** Role, term or leader changed. */
  roleChanged(role: LogRole): void;
}
