// Feeds the node what other threads and peers send, and ticks it. Everything that arrives within one turn of
// the event loop is processed together at its end.
import type { MemberTracker } from "#cluster/membership/member-tracker.ts";
import type { NodeLifecycle } from "#cluster/repair/node-lifecycle.ts";
import type { NodeRunner } from "#cluster/repair/node-runner.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { type ProposalMessage, ProposalResponses } from "../links/proposal-channel.ts";
import type { ConsensusThreadData } from "../main/thread-data.ts";
import { hangOf, LivenessWatch, requestFault } from "../threads/thread-liveness.ts";
import { Ticker } from "./ticker.ts";

export interface ConsensusLoopOptions {
  readonly data: Pick<ConsensusThreadData, "memory" | "ports">;
  readonly status: NodeStatus;
  readonly lifecycle: NodeLifecycle;
  readonly runner: NodeRunner;
  readonly cluster: () => MemberTracker;
  /** Runs at every tick, before the node's own. */
  readonly onTick: () => void;
}

/** A node that has left Raft sets no deadlines. */
const STOPPED_TICK_MS = 100;

export class ConsensusLoop {
  readonly #options: ConsensusLoopOptions;
  readonly #pulses: LivenessWatch;
  readonly #links: ProposalResponses[];
  readonly #ticker: Ticker;
  #isTurnDue = false;

  constructor(options: ConsensusLoopOptions) {
    const { data, status } = options;
    this.#options = options;
    this.#pulses = new LivenessWatch(data.memory.liveness);
    this.#links = data.ports.map((port) => new ProposalResponses(port));
    this.#ticker = new Ticker({
      status,
      nextTickMs: () => (options.lifecycle.isInRaft ? options.runner.node.nextTickMs : STOPPED_TICK_MS),
      tick: (sleptMs) => this.#tick(sleptMs),
    });
  }

  /** Call once the first node exists. */
  start(): void {
    for (const link of this.#links)
      link.port.on("message", (message: ProposalMessage) => this.#received(link, message));
    this.#ticker.start();
  }

  /** Stops ticking at once, and closes the links when `stopped` has responded to everything. */
  async close(stopped: () => Promise<void>): Promise<void> {
    this.#ticker.close();
    await stopped();
    for (const link of this.#links) link.port.close();
  }

  /** Delivers a message or an event of a peer, if the node takes part in the cluster. */
  fromPeer(deliver: () => void): void {
    if (!this.#options.lifecycle.hearsPeers) return;
    deliver();
    this.wake();
  }

  /** Waits for the rest of this turn's input, so that all of it goes into the log together. */
  wake(): void {
    if (this.#isTurnDue) return;
    this.#isTurnDue = true;
    setImmediate(() => this.turn());
  }

  /** Completes a turn: processes its input and sends the responses. */
  turn(): void {
    this.#isTurnDue = false;
    const node = this.#options.runner.current;
    if (node !== undefined) {
      node.work();
      this.#ticker.schedule();
    }
    this.flush();
  }

  flush(): void {
    for (const link of this.#links) link.flush();
  }

  #received(link: ProposalResponses, { proposals, gate, followerGate }: ProposalMessage): void {
    const { node } = this.#options.runner;
    node.submit(link, proposals, gate);
    if (followerGate !== undefined) node.requestFollowerRead(link, followerGate);
    this.wake();
  }

  #tick(sleptMs: number): void {
    const { status, lifecycle, runner, onTick } = this.#options;
    const { node } = runner;
    const cluster = this.#options.cluster();
    const quietMs = this.#pulses.tick(sleptMs);
    const fault = requestFault(status, quietMs);
    cluster.observation.setHang(hangOf(status, quietMs));
    node.log.setRequestsStalled(fault !== undefined, fault);
    cluster.tick();
    onTick();
    if (lifecycle.isInRaft) {
      status.set("leaderHeardAtMs", cluster.heardAtMs(status.get("leader")));
      node.tick();
    } else {
      // Callers of a stopped node still need a response.
      node.proposals.tick();
      node.membershipChanges.tick();
    }
    this.flush();
  }
}
