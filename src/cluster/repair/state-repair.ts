// Replaces a damaged state with that of another member (docs/decisions/state-repair.md). The node takes no
// part in Raft meanwhile, and keeps its log, term and vote. Time, peers and disks are injected, so the
// simulator runs this same class.
import type { Clock, Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { Snapshot } from "#raft/core/log-storage.ts";
import type { OrderedLog } from "#storage/ordered-log.ts";
import type { ReplicatedNode } from "#storage/replicated/replicated-node.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { LogBehindStateError, StateDamageError, WITHOUT_SOURCE } from "#storage/storage-errors.ts";

/** A peer's state that is verified and durable, but not in use yet. */
export interface FetchedState {
  readonly snapshot: Snapshot;
  /** Makes it the state in use, durably. */
  adopt(): Promise<void>;
}

export interface RepairSource {
  readonly nodeId: string;
  /** @param atLeast the state must include this entry. @throws if the peer cannot send such a state */
  fetch(atLeast: number): Promise<FetchedState | undefined>;
}

export interface RepairPeers {
  /** The other members, nearest first, from a list outside the state. */
  sources(): readonly RepairSource[];
  /** On a leader: the last entry of each connected member. */
  matches(): readonly number[];
  /** Aborts a running fetch. */
  cancel(): void;
  /** Makes the peers greet this node again. */
  reconnect(): void;
}

export interface RepairLog {
  readonly firstIndex: number;
  /** Resolves when the writes of a stopped node are durable. */
  settle(): Promise<void>;
  /** Prepares the log for a peer's state, as `workToContinueFrom` decides. */
  continueFrom(snapshot: Snapshot): Promise<void>;
}

export interface StateRepairOptions {
  readonly peers: RepairPeers;
  readonly log: RepairLog;
  readonly state: {
    /** Turns a failed read of a damaged state into a `StateDamageError`. */
    explain(error: unknown): unknown;
    /** Makes the next start verify the state. */
    noteDamage(): void;
  };
  readonly status: NodeStatus;
  readonly node: () => ReplicatedNode<OrderedLog>;
  /** During a DR failover, the peers' state may belong to another cluster epoch. */
  readonly isHalted: () => boolean;
  /** Stops the node without using its state again. Resolves when no write to the state is in progress. */
  readonly abandon: () => Promise<void>;
  /** Rejoins Raft with the current log and state. */
  readonly run: () => Promise<void>;
  readonly repaired: () => void;
  readonly fail: (error: unknown) => void;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly pause: Pause;
  readonly logger: Pick<Logger, "error">;
}

const HANDOVER_MS = 2000;
const POLL_MS = 5;
const FIRST_RETRY_MS = 500;
const MAX_RETRY_MS = 30_000;

export class StateRepair {
  readonly #options: StateRepairOptions;
  #phase: "idle" | "repairing" | "closed" = "idle";
  #isReportDue = false;

  constructor(options: StateRepairOptions) {
    this.#options = options;
  }

  get isActive(): boolean {
    return this.#phase === "repairing";
  }

  /** Runs `start` again after a repair, if it finds damage. No other thread has opened the state yet. */
  async atStart<T>(start: () => Promise<T>): Promise<T> {
    try {
      return await start();
    } catch (thrown) {
      const error = this.#options.state.explain(thrown);
      if (!this.#canRepair(error)) throw error;
      this.#announce(error.reason);
      await this.#replaceState();
      this.#finish();
      return start();
    }
  }

  /** An error has interrupted the node in the middle of a step. @returns whether a repair handles it */
  interrupted(error: unknown): boolean {
    if (!this.#canRepair(error)) return false;
    void this.#options.abandon();
    if (!this.isActive) this.#begin(error.reason, async () => {});
    return true;
  }

  /** A check or a request has found damage. A sole voter serves what is left until a peer can help. */
  reported(reason: string): void {
    const { status, logger } = this.#options;
    if (this.#phase !== "idle") return;
    const mayStop = status.get("votersBeside") > 0 || this.#hasCurrentPeer();
    if (mayStop && this.#canRepair(new StateDamageError(reason))) {
      this.#begin(reason, () => this.#handOver());
      return;
    }
    if (status.get("stateDamaged") === 0) {
      status.set("stateDamaged", 1);
      logger.error(`the state is damaged, and no other member can repair it: ${WITHOUT_SOURCE}`, { reason });
    }
    if (!this.#isReportDue) this.#reportAgain(reason).catch(this.#options.fail);
  }

  close(): void {
    this.#phase = "closed";
    this.#options.peers.cancel();
  }

  async #reportAgain(reason: string): Promise<void> {
    const { status, pause } = this.#options;
    this.#isReportDue = true;
    await pause(FIRST_RETRY_MS);
    this.#isReportDue = false;
    if (status.get("stateDamaged") === 1) this.reported(reason);
  }

  /** On a leader. A peer that needs this node's state cannot provide one. */
  #hasCurrentPeer(): boolean {
    const { peers, log } = this.#options;
    const least = Math.max(1, log.firstIndex - 1);
    return peers.matches().some((match) => match >= least);
  }

  #canRepair(error: unknown): error is StateDamageError {
    const { peers, status, isHalted } = this.#options;
    if (!(error instanceof StateDamageError) || error instanceof LogBehindStateError) return false;
    if (this.#phase === "closed" || isHalted() || status.get("removed") === 1) return false;
    return peers.sources().length > 0;
  }

  #begin(reason: string, beforeStopping: () => Promise<void>): void {
    const { abandon, run, peers, fail } = this.#options;
    this.#announce(reason);
    const repair = async (): Promise<void> => {
      for (const step of [beforeStopping, abandon, () => this.#replaceState(), run])
        if (this.isActive) await step();
      if (!this.isActive) return;
      this.#finish();
      // Greetings, which report a DR failover, were ignored during the repair.
      peers.reconnect();
    };
    repair().catch((error: unknown) => {
      if (this.isActive) fail(error);
    });
  }

  #announce(reason: string): void {
    const { state, status, logger } = this.#options;
    this.#phase = "repairing";
    state.noteDamage();
    status.set("stateDamaged", 1);
    status.set("repairsState", 1);
    logger.error("the state is damaged: this node stops serving until it has fetched another", { reason });
  }

  #finish(): void {
    const { status, repaired } = this.#options;
    this.#phase = "idle";
    status.set("repairsState", 0);
    repaired();
  }

  /** Spares the cluster an election timeout, and lets writes in progress learn their outcome. */
  async #handOver(): Promise<void> {
    const { clock, pause } = this.#options;
    const node = this.#options.node();
    node.stopServing();
    if (node.log.role.role !== "leader" || !node.log.transferLeadership()) return;
    const untilMs = clock.monotonicMs() + HANDOVER_MS;
    const isNeeded = (): boolean =>
      node.log.role.role === "leader" || node.log.role.leader === 0 || node.proposals.figures.uncertain > 0;
    while (isNeeded() && clock.monotonicMs() < untilMs) await pause(POLL_MS);
  }

  /** Changes nothing until a verified state has arrived, and keeps asking until the node stops. */
  async #replaceState(): Promise<void> {
    const { peers, log, pause, logger } = this.#options;
    await log.settle();
    for (let waitMs = FIRST_RETRY_MS; this.isActive; waitMs = Math.min(2 * waitMs, MAX_RETRY_MS)) {
      const failures: string[] = [];
      for (const source of peers.sources()) {
        // A peer that is behind will do, as long as this node's log has the entries that it lacks.
        const fetched = await source.fetch(log.firstIndex - 1).catch((error: Error) => {
          failures.push(`${source.nodeId}: ${error.message}`);
        });
        if (!this.isActive) return;
        if (!fetched) continue;
        await log.continueFrom(fetched.snapshot);
        await fetched.adopt();
        return;
      }
      const advice = `If no healthy member will return, ${WITHOUT_SOURCE}`;
      logger.error(`cannot fetch a state; retrying. ${advice}`, { reasons: failures.join("; ") });
      await pause(waitMs);
    }
  }
}
