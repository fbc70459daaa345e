// A node's clock: converts time to ticks for the core, and decides how long the node sleeps
// (docs/decisions/own-raft.md). Reads and writes advance by their own events, so they need no tick.
import type { Clock } from "#lib/base/clock.ts";
import type { Message } from "#raft/core/message.ts";
import type { RawNode } from "#raft/core/raw-node.ts";
import type { PeerBatch } from "../ports.ts";
import type { NodeTiming } from "../raft-node-options.ts";
import type { Arrival } from "../receiving/inbox.ts";
import type { ElectionTiming } from "./election-timing.ts";
import { TickCounter } from "./tick-counter.ts";

export interface NodeTimeOptions {
  readonly raw: RawNode;
  readonly timing: NodeTiming;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly election: Pick<ElectionTiming, "agreedMs" | "patienceMs">;
}

/** Work that waits for a tick. `deferrable` work can wait for the leader's next heartbeat. */
export type Backlog = "none" | "deferrable" | "urgent";

/** More than this share of an election timeout without a reading is a gap. */
const GAP_SHARE = 0.25;
/** A healthy leader's heartbeat interval, as a share of the shortest election timeout. */
const HEARTBEAT_SHARE = 0.3;
/** In heartbeat intervals. A follower ticks when a heartbeat wakes it, so its timer rarely fires. */
const LONGEST_SLEEP = 1.5;
const ALERT_MS = 1000;

export class NodeTime {
  readonly #options: NodeTimeOptions;
  readonly #ticks: TickCounter;
  readonly #heartbeatTicks: { readonly alert: number; readonly healthy: number };
  readonly #intervalMs: number;
  #tickedAtMs: number;
  #alertUntilMs = Number.NEGATIVE_INFINITY;
  /** This process has just paused for longer than the election timeout allows for. */
  #isSlow = false;
  #hasHeartbeat = false;

  constructor(options: NodeTimeOptions) {
    const { tickMs, heartbeatMs, electionFloorMs } = options.timing;
    const alert = Math.ceil(heartbeatMs / tickMs);
    const healthy = Math.max(alert, Math.floor((electionFloorMs * HEARTBEAT_SHARE) / tickMs));
    this.#options = options;
    this.#heartbeatTicks = { alert, healthy };
    this.#intervalMs = healthy * tickMs;
    this.#tickedAtMs = this.nowMs;
    this.#ticks = new TickCounter(tickMs, this.#tickedAtMs);
  }

  get nowMs(): number {
    return this.#options.clock.monotonicMs();
  }

  /** The time from the last tick to the next. */
  get nextTickMs(): number {
    return Math.max(1, this.#ticks.dueMs - this.#tickedAtMs);
  }

  /** How long the next tick has been overdue. */
  latenessMs(nowMs: number): number {
    return this.#ticks.latenessMs(nowMs);
  }

  tick(nowMs: number): void {
    const { raw, election } = this.#options;
    this.#tickedAtMs = nowMs;
    this.#isSlow = election.patienceMs(nowMs) > election.agreedMs;
    raw.setHeartbeatTicks(this.#heartbeatTicks[nowMs < this.#alertUntilMs ? "alert" : "healthy"]);
    const elapsed = this.#ticks.advance(nowMs, this.#mostTicks);
    if (elapsed.kind === "gap") raw.tickGap();
    else raw.tick(elapsed.count);
  }

  /** A batch has arrived. Timeouts are evaluated only afterward, at the next tick. */
  received({ messages }: PeerBatch): Arrival {
    const nowMs = this.#elapse();
    for (const message of messages) {
      if (isHeartbeat(message)) this.#hasHeartbeat = true;
      else if (message.kind !== "heartbeat-response" && (this.#isSlow || !isRoutine(message)))
        this.#alertUntilMs = nowMs + ALERT_MS;
    }
    return { nowMs, latenessMs: this.latenessMs(nowMs) };
  }

  /** A read or write begins. A slow node needs many measurements to raise the election timeout. */
  requested(): void {
    if (this.#isSlow) this.alert();
    else this.#elapse();
  }

  /** Leadership or membership may change: the node polls, and sends more heartbeats, for a while. */
  alert(): void {
    this.#alertUntilMs = this.#elapse() + ALERT_MS;
  }

  /** Sets the next tick. Call at the end of each turn. */
  plan(nowMs: number, backlog: Backlog): void {
    const isWoken =
      this.#hasHeartbeat && (backlog !== "none" || nowMs - this.#tickedAtMs >= this.#intervalMs / 2);
    const isPolling = backlog === "urgent" || nowMs < this.#alertUntilMs;
    this.#hasHeartbeat = false;
    const deadlineMs = this.#ticks.timeAfter(isPolling ? 1 : this.#options.raw.ticksUntilDue());
    const latestMs = isWoken && !isPolling ? nowMs : this.#tickedAtMs + LONGEST_SLEEP * this.#intervalMs;
    this.#ticks.sleepUntil(Math.min(deadlineMs, latestMs), nowMs);
  }

  /** The core's deadlines count from now, not from the last tick. @returns the time */
  #elapse(): number {
    const { nowMs } = this;
    this.#options.raw.elapse(this.#ticks.passed(nowMs, this.#mostTicks));
    return nowMs;
  }

  get #mostTicks(): number {
    return Math.ceil((this.#options.election.agreedMs * GAP_SHARE) / this.#options.timing.tickMs);
  }
}

/** A member that lagged at the last heartbeat gets the commit index in an empty append. */
function isHeartbeat(message: Message): boolean {
  return message.kind === "heartbeat" || (message.kind === "append" && message.entries.length === 0);
}

/** Whether a read or write sends this in a healthy cluster. */
function isRoutine(message: Message): boolean {
  if (message.kind === "append") return message.entries.every(({ kind }) => kind === "data");
  if (message.kind === "append-response") return !message.rejected;
  return message.kind === "read-index" || message.kind === "read-index-response";
}
