// When a token or a lease ends, computed from its role, its mount and the requests. Of a response, only the
// outcome counts: a TTL that Coffer reports is never used.
import { Violation } from "#test/simulation/world/violation.ts";
import type { Exchange } from "../exchange.ts";
import type { World } from "../platform/world.ts";
import { SLACK_MS, type Span } from "./obstacles.ts";

const NEVER = Number.POSITIVE_INFINITY;
/** An account is valid this much longer than its lease. */
const SPARE_MS = 5000;

export interface Restore {
  readonly saving: Span;
  /** Covers all attempts. */
  readonly restoring: Span;
}

export interface Limits {
  readonly ttlSeconds: number;
  readonly maxSeconds: number;
  readonly isRenewable?: boolean;
}

/** The expiry lies between the two times. */
interface Term {
  readonly earliestMs: number;
  readonly latestMs: number;
  readonly ttlMs: number;
}

/** A stored value that requests change, and that a restore takes back. */
class Stored<T> {
  readonly changes = new Map<Span, T>();
  readonly #restores: readonly Restore[];
  readonly #restored: (value: T, restore: Restore) => T;

  constructor(initial: T, restores: readonly Restore[], restored = (value: T, _: Restore) => value) {
    this.changes.set({ begunMs: -1, endedMs: -1 }, initial);
    this.#restores = restores;
    this.#restored = restored;
  }

  /** A value is impossible only if it came too late, or another was acknowledged in between. */
  during({ begunMs, endedMs }: Span): T[] {
    const spans = [...this.changes.keys(), ...this.#restores.map(({ restoring }) => restoring)];
    const isPossible = (span: Span): boolean =>
      span.begunMs <= endedMs &&
      !spans.some((later) => later.begunMs > span.endedMs && later.endedMs < begunMs);
    const restores = this.#restores.filter(({ restoring }) => isPossible(restoring));
    return [
      ...[...this.changes].filter(([span]) => isPossible(span)).map(([, value]) => value),
      ...restores.flatMap((one) => this.during(one.saving).map((value) => this.#restored(value, one))),
    ];
  }
}

export class Lifetime {
  readonly name: string;
  readonly #world: World;
  readonly #limits: Limits;
  readonly #restores: readonly Restore[];
  /** `undefined`: it was issued after the snapshot. Each is a function, because a request's end comes later. */
  readonly #terms: Stored<() => Term | undefined>;
  /** By when it was revoked. */
  readonly #revocations: Stored<() => number>;
  /** Only a request moves the expiry of an account, and no restore takes that back. */
  readonly #validity = new Stored<(() => Term) | undefined>(undefined, []);
  #issue: Span = { begunMs: NEVER, endedMs: NEVER };
  #rejection: Exchange | undefined;

  constructor(
    name: string,
    limits: Limits,
    { world, restores }: { world: World; restores: readonly Restore[] },
  ) {
    this.name = name;
    this.#world = world;
    this.#limits = limits;
    this.#restores = restores;
    const graced = (term: () => Term | undefined, restore: Restore) => () => this.#withGrace(term(), restore);
    this.#terms = new Stored<() => Term | undefined>(() => undefined, restores, graced);
    this.#revocations = new Stored(() => NEVER, restores);
  }

  issued(exchange: Exchange): void {
    this.#issue = exchange;
    const term = () => this.#termAfter(exchange, this.#limits.ttlSeconds * 1000);
    this.#terms.changes.set(exchange, term);
    this.#validity.changes.set(exchange, term);
  }

  /** @param seconds the increment that `send` requests */
  async renew(seconds: number, send: () => Promise<Exchange>): Promise<Exchange> {
    const span = { begunMs: this.#world.nowMs, endedMs: NEVER };
    const isTooLate = this.hasEnded(span);
    const term = () => this.#termAfter(span, seconds * 1000);
    if (!isTooLate) this.#terms.changes.set(span, term);
    this.#validity.changes.set(span, term);
    const exchange = await send();
    const { outcome } = exchange;
    const isAbsent = outcome === "rejected" || outcome === "unserved";
    if (outcome === "succeeded" && isTooLate && this.hasEnded(exchange))
      throw new Violation("ended credentials fail", `${this.name}: ${exchange.summary}`);
    if (isAbsent) this.#terms.changes.delete(span);
    else if (!isTooLate || !this.hasEnded(exchange)) this.#terms.changes.set(span, term);
    if (outcome === "succeeded") span.endedMs = exchange.endedMs;
    // A lease may end while the database extends its account.
    else if (isTooLate && isAbsent) this.#validity.changes.delete(span);
    return exchange;
  }

  async revoke(send: () => Promise<Exchange>): Promise<Exchange> {
    const span = { begunMs: this.#world.nowMs, endedMs: NEVER };
    this.#revocations.changes.set(span, () => Math.min(span.endedMs, Number.MAX_SAFE_INTEGER));
    const exchange = await send();
    if (exchange.outcome === "succeeded") span.endedMs = exchange.endedMs;
    return exchange;
  }

  /** By when it has certainly ended, in each state that Coffer may have had. A lost one counts as ended. */
  endMs(span: Span): number {
    const expiry = Math.max(...this.#terms.during(span).map((term) => term()?.latestMs ?? 0));
    return Math.min(expiry + SLACK_MS, Math.max(...this.#revocations.during(span).map((atMs) => atMs())));
  }

  hasEnded(span: Span): boolean {
    return span.begunMs > this.endMs(span);
  }

  mayHaveEnded(span: Span): boolean {
    const expiry = Math.min(...this.#terms.during(span).map((term) => term()?.earliestMs ?? 0));
    return span.endedMs > expiry - SLACK_MS || this.#revocations.during(span).some((atMs) => atMs() < NEVER);
  }

  /** Whether a restore may have removed it. Nobody revokes its account then. */
  mayBeLost(span: Span): boolean {
    return this.#terms.during(span).some((term) => term() === undefined);
  }

  /** For an account that has an expiry of its own. */
  validity(span: Span): { earliestMs: number; latestMs: number } {
    const current = this.#validity.during(span).flatMap((term) => term?.() ?? []);
    const all = [...this.#validity.changes].flatMap(([{ endedMs }, term]) => (term ? [endedMs] : []));
    const longestMs = Math.max(...this.#validity.changes.values().map((term) => term?.().ttlMs ?? 0));
    return {
      earliestMs: Math.min(...current.map(({ earliestMs }) => earliestMs)) - SLACK_MS,
      // A renewal never shortens an account, so it may have the longest TTL.
      latestMs: Math.max(...all) + longestMs + SPARE_MS + SLACK_MS,
    };
  }

  /** @param exchange used the credential @throws Violation */
  judge(exchange: Exchange): void {
    const detail = `${this.name}: ${exchange.summary}`;
    if (exchange.outcome === "rejected") {
      if (!this.mayHaveEnded(exchange)) throw new Violation("live credentials work", detail);
      if (!this.#rejection || this.#mayBeRevived(this.#rejection)) this.#rejection = exchange;
    } else if (exchange.outcome === "succeeded") {
      const rejection = this.#rejection;
      if (rejection && exchange.begunMs > rejection.endedMs + SLACK_MS && !this.#mayBeRevived(rejection))
        throw new Violation("what was rejected never works again", detail);
      if (this.hasEnded(exchange)) throw new Violation("ended credentials fail", detail);
    }
  }

  /** By a later restore, or by a renewal that was in flight. */
  #mayBeRevived({ begunMs, endedMs }: Span): boolean {
    const renewals = [...this.#terms.changes.keys()].filter((span) => span.begunMs < endedMs);
    return [...renewals, ...this.#restores.map(({ restoring }) => restoring)].some(
      (span) => span.endedMs > begunMs,
    );
  }

  #termAfter({ begunMs, endedMs }: Span, ttlMs: number): Term {
    const maxMs = this.#limits.maxSeconds * 1000;
    return {
      earliestMs: Math.min(begunMs + ttlMs, this.#issue.begunMs + maxMs),
      latestMs: Math.min(endedMs + ttlMs, this.#issue.endedMs + maxMs),
      ttlMs,
    };
  }

  /** One more TTL from the restore. What had expired before the snapshot may be missing from it. */
  #withGrace(term: Term | undefined, { saving, restoring }: Restore): Term | undefined {
    if (!term || this.#limits.isRenewable === false) return term;
    const grace = this.#termAfter(restoring, term.ttlMs);
    const isInSnapshot = term.earliestMs - SLACK_MS > saving.endedMs;
    return {
      earliestMs: isInSnapshot ? Math.max(term.earliestMs, grace.earliestMs) : term.earliestMs,
      latestMs: Math.max(term.latestMs, grace.latestMs),
      ttlMs: term.ttlMs,
    };
  }
}
