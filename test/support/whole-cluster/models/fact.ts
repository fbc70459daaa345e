// What one request must return, such as a read with a token, derived from the configuration and from which
// changes were acknowledged. It judges both ways: what was withdrawn must fail, and all else must work.
import { Violation } from "#test/simulation/world/violation.ts";
import { type Call, type Exchange, field } from "../exchange.ts";
import { Timeline } from "./timeline.ts";

/** Cluster time stays within a second of the clocks (docs/decisions/time.md), and TTLs are whole seconds. */
export const SLACK_MS = 2000;

/** The value of a request that is rejected. Every fact begins with it, so a restore must also bring it back. */
export const REJECTED = undefined;

export interface FactOptions {
  /** The part of the response that is the value. Without it, the value of a success is `true`. */
  readonly field?: string;
  /** Tokens, policies and mounts without which the request is rejected. */
  readonly needs?: readonly Fact[];
  readonly uses?: number;
  /** A batch token is not, so a restore does not remove it. */
  readonly isStored?: boolean;
}

export class Fact {
  readonly name: string;
  /** `undefined`: only the facts that need this one show it. */
  readonly call: Call | undefined;
  readonly values = new Timeline<unknown>(REJECTED);
  /** In true time, it expires between these two. */
  earliestEndMs = Number.POSITIVE_INFINITY;
  latestEndMs = Number.POSITIVE_INFINITY;
  readonly #options: FactOptions;
  /** Requests that may have consumed a use, including those in flight. */
  #attempts = 0;
  #successes = 0;
  #createdAt = 0;

  constructor(name: string, call?: Call, options: FactOptions = {}) {
    this.name = name;
    this.call = call;
    this.#options = options;
  }

  /** Whether a probe would take a use from its story. */
  get hasUsesLeft(): boolean {
    return this.#successes < (this.#options.uses ?? 0);
  }

  begins(created: Exchange, ttlSeconds = Number.POSITIVE_INFINITY): this {
    this.values.add(true, created);
    this.#createdAt = created.endedAt;
    this.earliestEndMs = created.begunMs + ttlSeconds * 1000 - SLACK_MS;
    this.latestEndMs = created.endedMs + ttlSeconds * 1000 + SLACK_MS;
    return this;
  }

  /** Judges the request that `send` makes. @param saved the snapshot that has been restored @throws Violation */
  async judge(send: () => Promise<Exchange>, saved?: Exchange): Promise<Exchange> {
    const { uses = Number.POSITIVE_INFINITY, isStored = true } = this.#options;
    this.#attempts++;
    const exchange = await send();
    if (saved && !isStored) return exchange;
    if (exchange.outcome === "rejected" && this.#attempts <= uses) this.#judgeRejection(exchange, saved);
    if (exchange.outcome !== "succeeded") return exchange;
    if (!saved && ++this.#successes > uses) throw this.#violation("limited uses are not exceeded", exchange);
    this.#judgeSuccess(exchange, saved);
    if (!saved && this.#successes === uses)
      this.values.add(REJECTED, { ...exchange, begunAt: this.#createdAt + 1 });
    return exchange;
  }

  #judgeSuccess(exchange: Exchange, saved: Exchange | undefined): void {
    const state = saved ?? exchange;
    for (const one of this.#chain()) {
      const mayLackField = one === this && this.#options.field !== undefined;
      if (!mayLackField && one.values.possibleDuring(state).every((value) => value === REJECTED))
        throw one.#violation(saved ? "a restore removes later changes" : "withdrawn access fails", exchange);
      // A restore renews what had not expired when the snapshot was saved.
      if (state.begunMs > one.latestEndMs) throw one.#violation("expired access fails", exchange);
    }
    const seen = this.#options.field === undefined ? true : field(exchange, this.#options.field);
    if (this.values.explains(seen, state, !saved)) return;
    const values = `${JSON.stringify(seen)} instead of one of ${JSON.stringify(this.values.possibleDuring(state))}`;
    throw this.#violation("acknowledged changes are in force", exchange, ` is ${values}`);
  }

  #judgeRejection(exchange: Exchange, saved: Exchange | undefined): void {
    const state = saved ?? exchange;
    const [cause, ...others] = this.#chain().filter(
      (one) => exchange.endedMs >= one.earliestEndMs || one.values.possibleDuring(state).includes(REJECTED),
    );
    if (cause === undefined) throw this.#violation("granted access works", exchange);
    const isCertain = cause === this && others.length === 0 && exchange.endedMs < this.earliestEndMs;
    this.values.explains(REJECTED, state, isCertain && !saved);
  }

  #chain(): Fact[] {
    return [this, ...(this.#options.needs ?? []).flatMap((other) => other.#chain())];
  }

  #violation(invariant: string, { summary }: Exchange, detail = ""): Violation {
    return new Violation(invariant, `${this.name}${detail}: ${summary}`);
  }
}
