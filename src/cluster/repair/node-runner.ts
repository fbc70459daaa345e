// Starts and stops the replicated node as its lifecycle requires. A stopped node never runs again: after a
// repair or a halt, a new one is created from the log and the state.
import type { Halt } from "#cluster/membership/node-file.ts";
import { assert } from "#lib/base/assert.ts";
import type { Pause } from "#lib/base/clock.ts";
import type { OrderedLog } from "#storage/ordered-log.ts";
import type { ReplicatedNode } from "#storage/replicated/replicated-node.ts";
import type { NodeLifecycle } from "./node-lifecycle.ts";

export interface NodeRunnerOptions<Log extends OrderedLog> {
  readonly lifecycle: NodeLifecycle;
  /** Recovers log and state, and creates a node from them. @param beginWith voters of a new cluster */
  readonly create: (beginWith: readonly number[] | undefined) => Promise<ReplicatedNode<Log>>;
  /** A new node is about to rejoin, and its state may differ from what other threads have cached. */
  readonly replaced: () => void;
  /** Drops the node's downloads and its callbacks from the state. Resolves when the state may be closed. */
  readonly abandoned: () => Promise<void>;
  /** Runs the node's turn. */
  readonly work: () => void;
  readonly pause: Pause;
}

const DRAIN_POLL_MS = 5;
const UNCERTAIN_POLL_MS = 20;

export class NodeRunner<Log extends OrderedLog = OrderedLog> {
  readonly #options: NodeRunnerOptions<Log>;
  #node: ReplicatedNode<Log> | undefined;
  #lastStep: Promise<void> = Promise.resolve();

  constructor(options: NodeRunnerOptions<Log>) {
    this.#options = options;
  }

  /** The newest node, which may have stopped; `undefined` until the first one exists. */
  get current(): ReplicatedNode<Log> | undefined {
    return this.#node;
  }

  get node(): ReplicatedNode<Log> {
    assert(this.#node !== undefined, "the node has not started");
    return this.#node;
  }

  /** Creates the first node, or replaces one that is in no cluster. A halted node does not start. */
  async start(beginWith: readonly number[] | undefined): Promise<void> {
    this.#node = await this.#options.create(beginWith);
    this.#join();
  }

  /** Rejoins Raft with the current log and state, unless the node is halted again or shut down meanwhile. */
  rejoin(): Promise<void> {
    const { lifecycle, create, replaced, work, pause } = this.#options;
    if (lifecycle.isShuttingDown) return Promise.resolve();
    if (!lifecycle.is("repairing")) lifecycle.enter({ kind: "starting" });
    return this.#inOrder(async () => {
      while (this.node.proposals.figures.uncertain > 0 && !lifecycle.isShuttingDown)
        await pause(UNCERTAIN_POLL_MS);
      if (lifecycle.isShuttingDown) return;
      this.#node = await create(undefined);
      replaced();
      this.#join();
      work();
    });
  }

  /** The next node takes its time from the new primary. */
  forgetTime(): void {
    this.node.clock.forget();
  }

  /** From now on the node ignores its peers. `stop` must follow, unless it has already stopped. */
  haltFor(halt: Halt): void {
    const { lifecycle } = this.#options;
    if (!lifecycle.isShuttingDown) lifecycle.enter({ kind: lifecycle.isInRaft ? "halting" : "halted", halt });
  }

  /**
   * Resolves when a halted node has applied all committed entries. A replaced node saves its state and
   * deletes its log, but after a power loss only the log has the last writes.
   */
  stop(): Promise<void> {
    const { lifecycle, pause } = this.#options;
    return this.#inOrder(async () => {
      this.node.stopServing();
      while (this.node.applyCommitted()) await pause(DRAIN_POLL_MS);
      if (lifecycle.is("halting")) await this.#closeNode();
      // A shutdown cuts the drain short, so the state must not be saved. The next start resumes the change.
      if (lifecycle.isShuttingDown) await new Promise<never>(() => {});
      const { halt } = lifecycle;
      if (halt) lifecycle.enter({ kind: "halted", halt });
    });
  }

  /** Leaves Raft without using the damaged state again. Resolves when no write to it is in progress. */
  abandon(reason: string): Promise<void> {
    const { lifecycle, abandoned } = this.#options;
    this.#node?.abandon();
    if (!lifecycle.is("repairing")) lifecycle.enter({ kind: "repairing", reason });
    return abandoned();
  }

  /** Completes pending work and makes it durable, so that the next start has nothing to replay. */
  async close(): Promise<void> {
    const { lifecycle } = this.#options;
    const { halt } = lifecycle;
    if (lifecycle.isInRaft) {
      lifecycle.enter({ kind: "closing", halt });
      this.node.log.transferLeadership();
      await this.#closeNode();
    }
    lifecycle.enter({ kind: "closed", halt });
  }

  #join(): void {
    const { lifecycle } = this.#options;
    if (lifecycle.is("starting") || lifecycle.is("repairing")) lifecycle.enter({ kind: "running" });
    if (lifecycle.is("running")) this.node.start();
  }

  #closeNode(): Promise<void> {
    return new Promise((resolve) => {
      this.node.close(resolve);
      this.#options.work();
    });
  }

  /** A halt waits for a running restore, and a node that is closed twice notifies only the last caller. */
  #inOrder(step: () => Promise<void>): Promise<void> {
    const done = this.#lastStep.then(step);
    this.#lastStep = done.catch(() => {});
    return done;
  }
}
