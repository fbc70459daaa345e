// Replaces a damaged state with that of another member (docs/decisions/state-repair.md). The node takes no
// part in Raft meanwhile, and keeps its log, term and vote. Time, peers and disks are injected, so the
// simulator runs this same class.
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import type { Clock, Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { Snapshot } from "#raft/core/log-storage.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { LogBehindStateError, StateDamageError, WITHOUT_SOURCE } from "#storage/storage-errors.ts";
import type { NodeLifecycle } from "./node-lifecycle.ts";
import type { NodeRunner } from "./node-runner.ts";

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
  /** Makes the peers greet this node again. */
  reconnect(): void;
}

interface RepairLog {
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
  readonly lifecycle: NodeLifecycle;
  readonly runner: Pick<NodeRunner, "node" | "abandon" | "rejoin">;
  readonly repaired: () => void;
  readonly fail: (error: unknown) => void;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly pause: Pause;
  readonly logger: Pick<Logger, "error">;
}

const HANDOVER_MS = 2000;
const POLL_MS = 5;
const RETRY: Backoff = { firstMs: 500, maxMs: 30_000 };

const NO_SOURCE = `the state is damaged, and no other member can repair it: ${WITHOUT_SOURCE}`;
const CANNOT_FETCH =
  "cannot fetch a state; retrying. If the cluster has failed over or replaced the members that this node knows, " +
  `copy its data directory and restart it with an empty one. If no healthy member will return, ${WITHOUT_SOURCE}`;
const AFTER_FAILOVER = "the state is damaged: this node repairs it when the DR failover has ended";

export class StateRepair {
  readonly #options: StateRepairOptions;
  #isReportDue = false;

  constructor(options: StateRepairOptions) {
    this.#options = options;
  }

  /** Runs `start` again after a repair, if it finds damage. No other thread has opened the state yet. */
  async atStart(start: () => Promise<void>): Promise<void> {
    const { lifecycle, runner, state, repaired } = this.#options;
    try {
      await start();
    } catch (thrown) {
      const error = state.explain(thrown);
      if (lifecycle.halt || !this.#isRepairable(error)) throw error;
      this.#announce(error.reason);
      await runner.abandon(error.reason);
      await this.#replaceState();
      await start();
      repaired();
    }
  }

  /** An error has interrupted the node in the middle of a step. @returns whether a repair handles it */
  interrupted(error: unknown): boolean {
    const { lifecycle, runner } = this.#options;
    const isNew = lifecycle.is("running");
    if (!(isNew || lifecycle.isRepairing) || !this.#isRepairable(error)) return false;
    if (isNew) this.#announce(error.reason);
    void runner.abandon(error.reason);
    if (isNew) this.#begin(error.reason);
    return true;
  }

  /**
   * A check or a request has found damage. A sole voter serves what is left until a peer can help. During a
   * DR failover the repair waits too, since the peers' state may belong to another cluster epoch.
   */
  reported(reason: string): void {
    const { lifecycle, status, logger } = this.#options;
    if (lifecycle.isRepairing || lifecycle.isShuttingDown) return;
    const isRunning = lifecycle.is("running");
    const mayStop = isRunning && (status.get("votersBeside") > 0 || this.#hasCurrentPeer());
    if (mayStop && this.#isRepairable(new StateDamageError(reason))) {
      this.#announce(reason);
      lifecycle.enter({ kind: "handing-over", reason });
      this.#begin(reason);
      return;
    }
    if (status.get("stateDamaged") === 0) {
      status.set("stateDamaged", 1);
      logger.error(isRunning ? NO_SOURCE : AFTER_FAILOVER, { reason });
    }
    if (!this.#isReportDue) this.#reportAgain(reason).catch(this.#options.fail);
  }

  async #reportAgain(reason: string): Promise<void> {
    const { status, pause } = this.#options;
    this.#isReportDue = true;
    await pause(RETRY.firstMs);
    this.#isReportDue = false;
    if (status.get("stateDamaged") === 1) this.reported(reason);
  }

  /** On a leader. A peer that needs this node's state cannot provide one. */
  #hasCurrentPeer(): boolean {
    const { peers, log } = this.#options;
    const least = Math.max(1, log.firstIndex - 1);
    return peers.matches().some((match) => match >= least);
  }

  #isRepairable(error: unknown): error is StateDamageError {
    const { peers, status } = this.#options;
    if (!(error instanceof StateDamageError) || error instanceof LogBehindStateError) return false;
    return status.get("removed") === 0 && peers.sources().length > 0;
  }

  #announce(reason: string): void {
    const { state, status, logger } = this.#options;
    state.noteDamage();
    status.set("stateDamaged", 1);
    logger.error("the state is damaged: this node stops serving until it has fetched another", { reason });
  }

  #begin(reason: string): void {
    const { lifecycle, runner, peers, repaired, fail } = this.#options;
    const repair = async (): Promise<void> => {
      if (lifecycle.is("handing-over")) await this.#handOver();
      for (const step of [() => runner.abandon(reason), () => this.#replaceState(), () => runner.rejoin()])
        if (!lifecycle.isShuttingDown) await step();
      if (lifecycle.isShuttingDown) return;
      repaired();
      // Greetings, which report a DR failover, were ignored during the repair.
      peers.reconnect();
    };
    repair().catch((error: unknown) => {
      if (!lifecycle.isShuttingDown) fail(error);
    });
  }

  /** Spares the cluster an election timeout, and lets writes in progress learn their outcome. */
  async #handOver(): Promise<void> {
    const { lifecycle, runner, clock, pause } = this.#options;
    const { node } = runner;
    node.stopServing();
    if (node.log.role.role !== "leader" || !node.log.transferLeadership()) return;
    const untilMs = clock.monotonicMs() + HANDOVER_MS;
    const isNeeded = (): boolean =>
      node.log.role.role === "leader" || node.log.role.leader === 0 || node.proposals.figures.uncertain > 0;
    while (lifecycle.is("handing-over") && isNeeded() && clock.monotonicMs() < untilMs) await pause(POLL_MS);
  }

  /** Changes nothing until a verified state has arrived, and keeps asking until the node stops. */
  async #replaceState(): Promise<void> {
    const { lifecycle, peers, log, pause, logger } = this.#options;
    await log.settle();
    for (let attempt = 1; lifecycle.isRepairing; attempt++) {
      const failures: string[] = [];
      for (const source of peers.sources()) {
        // A peer that is behind will do, as long as this node's log has the entries that it lacks.
        const fetched = await source.fetch(log.firstIndex - 1).catch((error: Error) => {
          failures.push(`${source.nodeId}: ${error.message}`);
        });
        if (!lifecycle.isRepairing) return;
        if (!fetched) continue;
        await log.continueFrom(fetched.snapshot);
        await fetched.adopt();
        return;
      }
      logger.error(CANNOT_FETCH, { reasons: failures.join("; ") });
      await pause(backoffMs(attempt, RETRY));
    }
  }
}
