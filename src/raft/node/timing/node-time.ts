// A node's clock: converts time to ticks for the core, and decides when the next tick is due.
import type { Clock } from "#lib/base/clock.ts";
import type { Message } from "#raft/core/message.ts";
import type { RawNode } from "#raft/core/raw-node.ts";
import type { PeerBatch } from "../ports.ts";
import type { NodeTiming } from "../raft-node-options.ts";
import type { Arrival } from "../receiving/inbox.ts";
import type { ElectionTiming } from "./election-timing.ts";
import { Pace } from "./pace.ts";
import { TickCounter } from "./tick-counter.ts";

export interface NodeTimeOptions {
  readonly raw: RawNode;
  readonly timing: NodeTiming;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly election: Pick<ElectionTiming, "agreedMs">;
}

/** More than this share of an election timeout without a reading is a gap. */
const GAP_SHARE = 0.25;

export class NodeTime {
  readonly #options: NodeTimeOptions;
  readonly #ticks: TickCounter;
  readonly #pace: Pace;

  constructor(options: NodeTimeOptions) {
    const { timing, clock } = options;
    this.#options = options;
    this.#ticks = new TickCounter(timing.tickMs, clock.monotonicMs());
    this.#pace = new Pace(options);
  }

  get nowMs(): number {
    return this.#options.clock.monotonicMs();
  }

  /** The time until the next tick, unless an input comes first. */
  get nextTickMs(): number {
    return this.#pace.nextTickMs;
  }

  /** How long the next tick has been overdue. */
  latenessMs(nowMs: number): number {
    return this.#ticks.latenessMs(nowMs);
  }

  /** Delivers the elapsed ticks, or a gap, to the core. */
  count(nowMs: number): void {
    const { raw } = this.#options;
    const elapsed = this.#ticks.advance(nowMs, this.#mostTicks);
    if (elapsed.kind === "gap") raw.tickGap();
    else for (let tick = 0; tick < elapsed.count; tick++) raw.tick();
  }

  /** A batch has arrived. Timeouts are evaluated only afterward, at the next tick. */
  received({ messages }: PeerBatch, isFromLeader: boolean): Arrival {
    const { nowMs } = this;
    this.#options.raw.elapse(this.#ticks.passed(nowMs, this.#mostTicks));
    if (isFromLeader) this.#pace.heardLeader(nowMs);
    if (!messages.every(isHeartbeat)) this.#pace.wake(nowMs);
    return { nowMs, latenessMs: this.latenessMs(nowMs) };
  }

  /** A message other than a heartbeat has come: ticks at full rate for a while. */
  wake(): void {
    this.#pace.wake(this.nowMs);
  }

  /** The end of a tick. @param state see `Pace.evaluate` */
  rest(nowMs: number, state: Parameters<Pace["evaluate"]>[1]): void {
    this.#pace.evaluate(nowMs, state);
    this.#ticks.restUntil(this.nextTickMs);
  }

  get #mostTicks(): number {
    return Math.ceil((this.#options.election.agreedMs * GAP_SHARE) / this.#options.timing.tickMs);
  }
}

function isHeartbeat({ kind }: Message): boolean {
  return kind === "heartbeat" || kind === "heartbeat-response";
}
