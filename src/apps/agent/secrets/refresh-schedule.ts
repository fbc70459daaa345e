// Calls back for items that are due. One timer serves all of them, since a timer for each of a thousand
// secrets would take megabytes.
import { MAX_TIMER_MS } from "#lib/base/duration.ts";

export interface Scheduled {
  /** By the monotonic clock. An infinite time means that the item is not scheduled. */
  dueAtMs: number;
}

export class RefreshSchedule<Item extends Scheduled> implements Disposable {
  readonly #items: () => Iterable<Item>;
  readonly #take: (due: readonly Item[]) => void;
  #timer: NodeJS.Timeout | undefined;
  #wakesAtMs = Number.POSITIVE_INFINITY;

  /** @param take gets all items that are due, and must set their next time */
  constructor(items: () => Iterable<Item>, take: (due: readonly Item[]) => void) {
    this.#items = items;
    this.#take = take;
  }

  /** Must be called for new items, and for items that are due earlier than before. */
  wakeFor({ dueAtMs }: Scheduled): void {
    if (dueAtMs < this.#wakesAtMs) this.#wakeAt(dueAtMs);
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
  }

  #wakeAt(atMs: number): void {
    clearTimeout(this.#timer);
    this.#wakesAtMs = atMs;
    const waitMs = Math.min(Math.max(atMs - performance.now(), 0), MAX_TIMER_MS);
    if (atMs < Number.POSITIVE_INFINITY) this.#timer = setTimeout(() => this.#wake(), waitMs);
  }

  #wake(): void {
    const nowMs = performance.now();
    this.#take([...this.#items()].filter(({ dueAtMs }) => dueAtMs <= nowMs));
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { dueAtMs } of this.#items()) nextMs = Math.min(nextMs, dueAtMs);
    this.#wakeAt(nextMs);
  }
}
