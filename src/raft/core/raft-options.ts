// Options that are set when a node is created. Limits count `entryBytes` or data bytes, as noted.
import { assert } from "#lib/base/assert.ts";
import type { LogStorage } from "./log-storage.ts";

/** Options without a default. */
interface Given {
  /** This node's Raft ID: a safe integer above 0, never used by another node or an earlier incarnation. */
  readonly id: number;
  readonly storage: LogStorage;
  /** A number in [0, bound), for bounds up to 2^48. Spreads election timeouts and starts read contexts. */
  readonly random: (bound: number) => number;
}

const MIB = 1024 * 1024;

const DEFAULTS = {
  /** The last entry the state machine has applied; with 0, all after the snapshot is handed out again. */
  applied: 0,
  /** A follower campaigns after one to two times this many ticks without a message from a leader. */
  electionTicks: 50,
  heartbeatTicks: 5,
  /** `Ready` carries storage work that is acknowledged later, instead of waiting for `advance`. */
  asyncStorageWrites: false,
  /** Votes are requested once the term and the log they rest on are durable (`outbox.ts` explains why). */
  durableCampaigns: true,
  /** Ask before campaigning, so that a node that was cut off does not disturb the others when it returns. */
  preVote: true,
  /** A leader that hears no quorum steps down, and followers that hear a leader reject votes. */
  checkQuorum: true,
  /** Members learn of commits immediately, by an empty append if needed; otherwise with the next message. */
  promptCommits: true,
  /**
   * While a member is probed, its entries are resent after each heartbeat response; otherwise an empty append
   * checks on them, which helps where a heartbeat can overtake entries.
   */
  repeatsProbes: true,
  /** The leader's own reads ask all members; otherwise the fastest quorum, and all only if that is late. */
  broadcastsReads: true,
  /** A leader that applies its own removal or demotion stops leading. */
  stepDownOnRemoval: true,
  /** Followers forward proposals to the leader, and leaders accept them. Nothing reports their outcome. */
  proposalForwarding: false,
  /** Reject configuration changes that cannot be applied to the present membership. */
  validateConfChanges: true,
  /** The node campaigns only after applying this entry: until then it may know no current voter. */
  leadsFrom: 0,
  /** Most bytes of entries in one append; a larger single entry still goes, alone. */
  maxMessageBytes: MIB,
  /** A larger proposal (its data) is rejected. */
  maxEntryBytes: MIB,
  /** Most bytes of entries handed out to be applied and not applied yet. */
  maxApplyingBytes: MIB,
  /** Proposals are rejected while this much data is appended and not committed. */
  maxUncommittedBytes: 64 * MIB,
  /** Most appends in flight to one member. */
  maxInflightMessages: 256,
  /** Most bytes of data in flight to one member; 0 for no limit. */
  maxInflightBytes: 16 * MIB,
  /** Most reads that wait for a quorum or for the term's first commit. */
  maxPendingReads: 10_000,
  /** A message whose term is further ahead than this is rejected: an attacker or a damaged disk sent it. */
  maxTermJump: 1_000_000,
};

export type RaftOptions = Readonly<Given & typeof DEFAULTS>;

/** Fills in defaults. @throws InvariantError when the options contradict each other */
export function raftOptions(given: Given & Partial<RaftOptions>): RaftOptions {
  const options = { ...DEFAULTS, ...given };
  assert(Number.isSafeInteger(options.id) && options.id > 0, "a node's id is a safe integer above 0");
  assert(options.heartbeatTicks > 0, "heartbeats need at least one tick");
  assert(options.electionTicks > options.heartbeatTicks, "elections must take longer than heartbeats");
  assert(options.maxApplyingBytes > 0, "nothing could ever be applied");
  assert(options.maxInflightMessages > 0, "nothing could ever be sent");
  assert(options.maxTermJump > 0, "no term could ever be adopted");
  assert(
    options.maxInflightBytes === 0 || options.maxInflightBytes >= options.maxMessageBytes,
    "one message must fit into the in-flight window",
  );
  return options;
}
