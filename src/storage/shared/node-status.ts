// The node's status that every request needs, without asking another thread: shared memory, written by the
// consensus thread (and, for sealing, by the main thread), read by all.
import { assert } from "#lib/base/assert.ts";
import { CellWaiters } from "./cell-waiters.ts";

export type Role = "follower" | "candidate" | "leader";
/** Only the nodes of the `main` (DR primary) site vote. */
export type SiteRole = "alone" | "main" | "following";
export const SITE_ROLES: readonly SiteRole[] = ["alone", "main", "following"];
/** `pending`: this node's site is about to fail over. `replaced`: another site has. */
export type FailoverHalt = "none" | "pending" | "replaced";
const HALTS: readonly FailoverHalt[] = ["none", "pending", "replaced"];
const ROLES: readonly Role[] = ["follower", "candidate", "leader"];
export const NEXT_STATE = { none: 0, building: 1, built: 2 } as const;

/** Eight-byte cells, in order. */
const CELLS = [
  "appliedIndex",
  /** Term of the last entry that the ring of receipts covers; 0: none. */
  "appliedTerm",
  /** 1: a batch is being written, so readers may already see entries after `appliedIndex`. */
  "applying",
  /** 1: a replay is writing old values again, so the state does not match its hash. */
  "replaying",
  "commitIndex",
  "term",
  /** Raft id of the leader; 0: none known. */
  "leader",
  /** 1: this node has known a leader since it started. */
  "hasKnownLeader",
  /** Monotonic time of the last message from the leader; 0: none, or it is this node. */
  "leaderHeardAtMs",
  /** Added to the cluster's timeouts while it is slow (docs/decisions/timeouts.md). */
  "slackMs",
  /** Term of the no-op that this node has applied as leader; reads and writes are open only in that term. */
  "openTerm",
  "role",
  /** Grows by one with every sealing; a proposal of an older epoch is rejected. */
  "sealEpoch",
  /** 1: requests that need the barrier are admitted. */
  "unsealed",
  /** Grows when the whole state was replaced (snapshot installed): drop every cache. */
  "generation",
  /** Log time at monotonic time 0 (log-time.ts). */
  "logTimeMs",
  /** 1: log time comes from a running cluster, so it includes the time that this node was down. */
  "logTimeWarm",
  /** How far log time is ahead of cluster time, and the other members of `ClockOffset`. */
  "clockOffsetMs",
  "undoableMs",
  "undoableUntilMs",
  "skippedMs",
  "doubtfulMs",
  "rewoundMs",
  /** Cluster time at monotonic time 0; 0: unknown. */
  "clusterTimeMs",
  /** 1: this node leads, and no majority of the wall clocks shows the same time. */
  "clocksUndecided",
  "versionOffset",
  /** Index of the entry by which a snapshot was restored last, or an import was committed; 0: none. */
  "restoredAt",
  /** Number of other voters. With none, this node's applied state is always current. */
  "votersBeside",
  /**
   * With a shared store: until then, in monotonic time, no other node can lead, so that this one's applied
   * state is the latest. 0: there is no such store.
   */
  "leaseEndMs",
  /** The shared store's fault, as `store-health.ts` numbers it; 0: healthy, or no such store. */
  "storeFault",
  /** Number of the shared store's settings that can lose acknowledged writes. */
  "durabilityRisks",
  /** Log time at which this node became the leader; 0: it does not lead. */
  "leaderSinceMs",
  /** 1: this node was removed from its cluster. */
  "removed",
  /** 1: this node has started at another place, and may belong to a copy of its cluster. */
  "moved",
  /** The role of this node's site, as an index into `SITE_ROLES`. */
  "siteRole",
  /** 1: members have sites, so a DR failover may lose the newest entries. */
  "otherSites",
  /** Why a DR failover has halted this node, as an index into `HALTS`. */
  "halted",
  /** 1: another site has failed over, and this node has not saved the list of its lost writes yet. */
  "lostWritesPending",
  /** 1: it fetches the whole state from another member. */
  "pullsState",
  /** 1: damage was found in the state in use. */
  "stateDamaged",
  /** 1: the node serves nothing until it has fetched the state of another member. */
  "repairsState",
  /** Number of request threads on which no audit device accepts entries: they serve no requests. */
  "auditBlocked",
  /** 1: this pod has not been unsealed and able to audit since it started, so it is not ready. */
  "awaitsFirstAudit",
  /** 1: this pod runs on its saved configuration, so it is not ready. */
  "usesSavedConfig",
  /** 1: this pod's configuration files have changed since it read them. 2: it may not start with them. */
  "hasChangedFiles",
  /** Number of places in which this node fails to record the cluster that it serves. */
  "unwrittenRecords",
  /** 1: this node was started with `pause_background_work`. */
  "pausedAtStart",
  /** Number of tokens and leases with an expiry time. */
  "expiring",
  /** Number of leases that could not be revoked, as of the last count. */
  "irrevocable",
  /** Level of this node's disk, as `diskSpaceNumber` encodes it. */
  "diskRoom",
  /** Bytes of free space that threads need for accepted work (disk/disk-room.ts). */
  "diskWanted",
  /** For how long the log's oldest write has waited for the disk, and how long the last few took at least. */
  "logWaitMs",
  "logWriteMs",
  /** How far this node has built the state of a restore that has not switched yet: one of `NEXT_STATE`. */
  "nextState",
  /** 1: a restored snapshot is not in use yet, since the disk has no room for it. */
  "restoreWaits",
  /** Level of the disks that a write needs, as this leader sees it. */
  "writeRoom",
  /** Monotonic time of the last rejection because of overload (0: none), and its index in `QUEUE_NAMES`. */
  "refusedAtMs",
  "refusedQueue",
  /** Monotonic time of the last response with status 5xx or 429; 0: none. */
  "requestFailedAtMs",
  /** The last term that began because a leader was lost, rather than by a transfer. */
  "termAfterLoss",
  /** Grows when a cell of `ANNOUNCED` is written: threads that wait for it are woken. */
  "announcements",
] as const;
export type StatusCell = (typeof CELLS)[number];

/** Background work of threads depends on these: which node leads, and whether this one is unsealed. */
const ANNOUNCED: ReadonlySet<StatusCell> = new Set(["role", "leader", "openTerm", "unsealed"]);

export const NODE_STATUS_BYTES = CELLS.length * 8;
const AT = Object.fromEntries(CELLS.map((cell, at) => [cell, at])) as Record<StatusCell, number>;

export class NodeStatus {
  readonly #cells: BigInt64Array;
  readonly #waiters: CellWaiters;

  constructor(memory: SharedArrayBuffer) {
    assert(memory.byteLength >= NODE_STATUS_BYTES, "the shared status has room for every cell");
    this.#cells = new BigInt64Array(memory, 0, CELLS.length);
    this.#waiters = new CellWaiters(this.#cells, AT.announcements);
  }

  get siteRole(): SiteRole {
    return SITE_ROLES[this.get("siteRole")] ?? "alone";
  }

  setHalt(halt: FailoverHalt): void {
    this.set("halted", HALTS.indexOf(halt));
  }

  get halt(): FailoverHalt {
    return HALTS[this.get("halted")] ?? "none";
  }

  /** A DR failover has halted this node. */
  get isHalted(): boolean {
    return this.halt !== "none";
  }

  /** Halted because its site is about to fail over. */
  get isFailoverPending(): boolean {
    return this.halt === "pending";
  }

  /** Halted because another site has failed over. */
  get isReplaced(): boolean {
    return this.halt === "replaced";
  }

  /** The node serves nothing until it has fetched the state of another member. */
  get isRepairing(): boolean {
    return this.get("repairsState") === 1;
  }

  /** How often role, leader or seal were written. Read it before reading them. */
  get announcements(): bigint {
    return Atomics.load(this.#cells, AT.announcements);
  }

  /** Resolves when role, leader or seal were written since `announcements` was `seen`, or `signal` aborts. */
  changed(seen: bigint, signal: AbortSignal): Promise<void> {
    return this.#waiters.wait(seen, signal);
  }

  get(cell: StatusCell): number {
    return Number(Atomics.load(this.#cells, AT[cell]));
  }

  set(cell: StatusCell, value: number): void {
    Atomics.store(this.#cells, AT[cell], BigInt(value));
    if (ANNOUNCED.has(cell)) this.#announce();
  }

  add(cell: StatusCell, by: number): number {
    return Number(Atomics.add(this.#cells, AT[cell], BigInt(by))) + by;
  }

  get role(): Role {
    return ROLES[this.get("role")] ?? "follower";
  }

  setRole(role: Role): void {
    this.set("role", ROLES.indexOf(role));
  }

  /** Leads, and has applied everything up to its own term's no-op. */
  get isOpenLeader(): boolean {
    return this.openLeaderTerm !== undefined;
  }

  /** The term in which it is an open leader. */
  get openLeaderTerm(): number | undefined {
    const term = this.get("term");
    return this.role === "leader" && this.get("openTerm") === term ? term : undefined;
  }

  #announce(): void {
    Atomics.add(this.#cells, AT.announcements, 1n);
    Atomics.notify(this.#cells, AT.announcements);
  }
}
