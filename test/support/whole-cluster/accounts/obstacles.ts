// When something kept Coffer from working on time. Every deadline counts from the end of the last obstacle.
import type { World } from "../platform/world.ts";

/** `endedMs` is Infinity while it lasts. */
export interface Span {
  readonly begunMs: number;
  endedMs: number;
}

/** `cluster`: a fault of the nodes. `server`: a fault of the database. */
export type Obstacle = "cluster" | "pause" | "restore" | "server";

/** Cluster time stays within a second of the clocks (docs/decisions/time.md), and TTLs are whole seconds. */
export const SLACK_MS = 2000;
/** How late a lock or a rotation may be (docs/internals/raft-testing.md). It includes an election. */
export const DELAY_MS = 10_000;
/** The longest backoff for a database that does not respond, or has rejected a change for half a minute. */
export const BACKOFF_MS = 60_000;
/** Until Coffer has given up on a call, and its statement can no longer arrive (docs/decisions/effects.md). */
export const DOUBT_MS = 100_000;

export class Obstacles {
  readonly #world: World;
  readonly #spans: (Span & { readonly kind: Obstacle })[] = [];

  constructor(world: World) {
    this.#world = world;
  }

  /** @param afterMs how long its consequences may last */
  async during(kind: Obstacle, work: () => Promise<unknown>, afterMs = 0): Promise<void> {
    const span = { kind, begunMs: this.#world.nowMs, endedMs: Number.POSITIVE_INFINITY };
    this.#spans.push(span);
    await work();
    span.endedMs = this.#world.nowMs + afterMs;
  }

  /** @param ignored an obstacle that is no excuse @returns a future time while one lasts */
  endMs(ignored?: Obstacle): number {
    return Math.max(0, ...this.#spans.filter(({ kind }) => kind !== ignored).map(({ endedMs }) => endedMs));
  }

  lasts(wanted: Obstacle): boolean {
    return this.#spans.some(({ kind, endedMs }) => kind === wanted && endedMs > this.#world.nowMs);
  }

  /** Whether work that became due at that time should be done by now. */
  isOverdue(dueMs: number, ignored?: Obstacle): boolean {
    return this.#world.nowMs > Math.max(dueMs, this.endMs(ignored)) + DELAY_MS;
  }

  /** Whether work that reached the database at that time may have been interrupted, or sent again. */
  isNear(atMs: number, ignored?: Obstacle): boolean {
    return this.#spans.some(
      ({ kind, begunMs, endedMs }) =>
        kind !== ignored && begunMs < atMs + SLACK_MS && atMs < endedMs + DELAY_MS,
    );
  }
}
