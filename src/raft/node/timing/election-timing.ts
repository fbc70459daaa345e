// Chooses the election timeout: at least ten times the slowest of network, disk and this process's own event
// loop, and never below the floor (Raft paper §5.6 asks for a broadcast time an order of magnitude below it).
// The leader decides for all, so that nodes use similar values; a timeout decides over liveness, not safety.
import { RecentQuantile } from "./measurements.ts";

export interface ElectionTimingOptions {
  readonly floorMs: number;
  /** A disk that needs more than a tenth of this should not lead; a longer timeout would not help. */
  readonly ceilingMs: number;
}

const WINDOW_MS = 30_000;
const MARGIN = 10;
/** Falls by half of the difference in this time; rises immediately. */
const HALF_LIFE_MS = 10_000;
/** Smaller changes are not worth restarting timeouts for. */
const WORTHWHILE = 0.1;
/** A single pause of this thread is forgotten at this rate. */
const PAUSE_HALF_LIFE_MS = 2000;

export class ElectionTiming {
  readonly #options: ElectionTimingOptions;
  readonly #roundTrips = new RecentQuantile(0.99, WINDOW_MS);
  readonly #syncs = new RecentQuantile(0.99, WINDOW_MS);
  /** A slow node takes a hundred readings a second, so a few stalls in half a minute are ignored. */
  readonly #lateness = new RecentQuantile(0.999, WINDOW_MS);
  readonly #required = new Map<number, number>();
  #smoothMs: number;
  /** `undefined`: none since the leader changed. */
  #smoothedAtMs: number | undefined;
  #agreedMs: number;
  #pause = { ms: 0, atMs: 0 };

  constructor(options: ElectionTimingOptions) {
    this.#options = options;
    this.#smoothMs = options.floorMs;
    this.#agreedMs = options.floorMs;
  }

  /** The timeout in force. */
  get agreedMs(): number {
    return this.#agreedMs;
  }

  measuredRoundTrip(ms: number, nowMs: number): void {
    this.#roundTrips.add(ms, nowMs);
  }

  measuredSync(ms: number, nowMs: number): void {
    this.#syncs.add(ms, nowMs);
  }

  measuredLateness(ms: number, nowMs: number): void {
    this.#lateness.add(ms, nowMs);
    if (ms > this.#pauseMs(nowMs)) this.#pause = { ms, atMs: nowMs };
  }

  /**
   * How long another thread may take before it counts as stalled. A machine that has just kept this thread
   * waiting does the same to the others, long before the quantiles show it.
   */
  patienceMs(nowMs: number): number {
    return Math.max(this.#agreedMs, this.#within(MARGIN * this.#pauseMs(nowMs)));
  }

  heardRequirement(peer: number, requiredMs: number): void {
    this.#required.set(peer, requiredMs);
  }

  /** The timeout that this node's own measurements require. */
  requiredMs(nowMs: number): number {
    const slowest = Math.max(
      this.#roundTrips.value(nowMs),
      this.#syncs.value(nowMs),
      this.#lateness.value(nowMs),
    );
    return this.#within(MARGIN * slowest);
  }

  /**
   * Leader: decides. Its own stalls would depose it, so its own requirement counts fully; of the others' the
   * median counts, or one slow member would slow every failover. @returns whether it changed.
   */
  decide(peers: readonly number[], nowMs: number): boolean {
    const required = peers.map((peer) => this.#required.get(peer) ?? 0).sort((a, b) => a - b);
    const median = required[Math.floor((required.length - 1) / 2)] ?? 0;
    const target = this.#within(Math.max(this.requiredMs(nowMs), median));
    const halves = Math.max(0, nowMs - (this.#smoothedAtMs ?? nowMs)) / HALF_LIFE_MS;
    this.#smoothedAtMs = nowMs;
    const fallen = target + (this.#smoothMs - target) * 0.5 ** halves;
    this.#smoothMs = Math.max(target, fallen);
    return this.#adopt(this.#smoothMs);
  }

  /** Follower: adopts its leader's decision. Returns whether the timeout in force changed. */
  follow(electionMs: number): boolean {
    this.#smoothMs = this.#within(electionMs);
    return this.#adopt(this.#smoothMs);
  }

  /**
   * Another leader, or none. The timeout stays until the next leader has measured for itself: only leaders
   * see how long responses take, and one that began at the floor again would be deposed before a distant
   * member could respond.
   */
  leaderChanged(): void {
    this.#smoothedAtMs = undefined;
  }

  forgetPeersBut(peers: ReadonlySet<number>): void {
    for (const peer of this.#required.keys()) if (!peers.has(peer)) this.#required.delete(peer);
  }

  #pauseMs(nowMs: number): number {
    return this.#pause.ms * 0.5 ** (Math.max(0, nowMs - this.#pause.atMs) / PAUSE_HALF_LIFE_MS);
  }

  #adopt(ms: number): boolean {
    const rounded = Math.round(ms);
    const change = Math.abs(rounded - this.#agreedMs);
    const settles = rounded === this.#options.floorMs && change > 0;
    if (change < this.#agreedMs * WORTHWHILE && !settles) return false;
    this.#agreedMs = rounded;
    return true;
  }

  #within(ms: number): number {
    const { floorMs, ceilingMs } = this.#options;
    return Number.isFinite(ms) ? Math.min(Math.max(ms, floorMs), ceilingMs) : ceilingMs;
  }
}
