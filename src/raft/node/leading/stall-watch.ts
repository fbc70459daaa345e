// Detects a leader whose disk or request threads stall: its heartbeats would keep it in place forever
// (hashicorp/raft issue 503). It hands over only to a healthier voter, and waits longer each time, because a
// cause that all nodes share would otherwise rotate the leadership.
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import type { RawNode } from "#raft/core/raw-node.ts";
import type { Status } from "#raft/core/status.ts";
import { successor } from "./leader-health.ts";

export interface StallWatchOptions {
  readonly raw: RawNode;
  readonly isEligible: (peer: number) => boolean;
  readonly onHandover: (reason: string) => void;
}

interface Stalls {
  /** An append has been in progress for too long. */
  readonly disk: boolean;
  /** Why the request threads cannot serve. */
  readonly requests: string | undefined;
}

type Phase =
  | { readonly kind: "healthy" }
  | { readonly kind: "stalled"; readonly sinceMs: number }
  | { readonly kind: "handing-over"; readonly to: number; readonly untilMs: number };

const HEALTHY: Phase = { kind: "healthy" };
/** How long a stall must last before a repeated handover. */
const HANDOVER: Backoff = { firstMs: 2000, maxMs: 30_000 };
/** The backoff ends after this long without a stall as leader. */
const FORGET_MS = 600_000;

export class StallWatch {
  readonly #options: StallWatchOptions;
  #phase: Phase = HEALTHY;
  #handovers = 0;
  #stalledAtMs = 0;
  /** The last voter that did not take over. */
  #failed = 0;

  constructor(options: StallWatchOptions) {
    this.#options = options;
  }

  /** Leader: call every tick. */
  check(stalls: Stalls, electionMs: number, nowMs: number): void {
    if (!stalls.disk && stalls.requests === undefined) {
      this.reset();
      return;
    }
    if (nowMs - this.#stalledAtMs >= FORGET_MS) this.#handovers = 0;
    this.#stalledAtMs = nowMs;
    const phase =
      this.#phase.kind === "healthy" ? ({ kind: "stalled", sinceMs: nowMs } as const) : this.#phase;
    this.#phase = phase;
    if (phase.kind === "stalled") {
      const waitMs = this.#handovers === 0 ? 0 : backoffMs(this.#handovers, HANDOVER);
      if (nowMs - phase.sinceMs >= waitMs) this.#handOver(stalls, nowMs + electionMs);
    } else if (nowMs >= phase.untilMs) {
      this.#failed = phase.to;
      this.#phase = { kind: "stalled", sinceMs: nowMs };
      if (stalls.disk) this.#options.raw.stepDown();
    }
  }

  /** Call when this node stops leading. */
  reset(): void {
    this.#phase = HEALTHY;
  }

  #handOver({ requests }: Stalls, untilMs: number): void {
    const { raw, isEligible, onHandover } = this.#options;
    const status = raw.status();
    const isHealthier = (peer: number): boolean =>
      isEligible(peer) && (requests !== undefined || hasFasterDisk(status, peer));
    const to =
      successor(status, (peer) => peer !== this.#failed && isHealthier(peer)) ??
      successor(status, isHealthier);
    // A slow leader is better than none.
    if (to === undefined) return;
    onHandover(requests ?? "the leader's disk is stalled");
    raw.transferLeader(to);
    this.#phase = { kind: "handing-over", to, untilMs };
    this.#handovers++;
  }
}

/** Whether the peer has synced entries that the leader has not, or has none left to sync. */
function hasFasterDisk({ id, members, lastIndex }: Status, peer: number): boolean {
  const matchOf = (wanted: number): number => members.find((member) => member.id === wanted)?.match ?? 0;
  return matchOf(peer) > matchOf(id) || matchOf(peer) === lastIndex;
}
