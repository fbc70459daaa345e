// A setting that clients change concurrently, such as a policy: which values may a request have seen?
import { isDeepStrictEqual } from "node:util";
import type { Exchange, Interval } from "../exchange.ts";

interface Change<T> extends Interval {
  readonly value: T;
}

export class Timeline<T> {
  readonly #changes = new Set<Change<T>>();

  /** @param initial in force before all requests */
  constructor(initial: T) {
    this.#changes.add({ value: initial, begunAt: 0, endedAt: 0 });
  }

  add(value: T, { begunAt, endedAt }: Interval): void {
    this.#changes.add({ value, begunAt, endedAt });
  }

  /** Records the change that `send` requests. If its outcome is unknown, it may take effect at any later time. */
  async change(value: T, begunAt: number, send: () => Promise<Exchange>): Promise<Exchange> {
    const change = { value, begunAt, endedAt: Number.POSITIVE_INFINITY };
    this.#changes.add(change);
    const exchange = await send();
    if (exchange.outcome === "succeeded") change.endedAt = Math.min(change.endedAt, exchange.endedAt);
    else if (exchange.outcome !== "unknown") this.#changes.delete(change);
    return exchange;
  }

  possibleDuring(request: Interval): T[] {
    return this.#visibleTo(request).map(({ value }) => value);
  }

  /** @param learns if only one change explains it, that change has taken effect, and older values must not return */
  explains(seen: T, request: Interval, learns: boolean): boolean {
    const [change, other] = this.#visibleTo(request).filter(({ value }) => isDeepStrictEqual(value, seen));
    if (learns && change && !other) change.endedAt = Math.min(change.endedAt, request.endedAt);
    return change !== undefined;
  }

  /** A value is impossible only if it came too late, or another was acknowledged in between. */
  #visibleTo({ begunAt, endedAt }: Interval): Change<T>[] {
    const changes = [...this.#changes];
    const isReplaced = (change: Change<T>): boolean =>
      changes.some((later) => later.begunAt > change.endedAt && later.endedAt < begunAt);
    return changes.filter((change) => change.begunAt < endedAt && !isReplaced(change));
  }
}
