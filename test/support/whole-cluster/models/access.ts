// What a credential may do, derived from the responses alone. It judges both ways: access that was withdrawn
// must fail, and access that nobody withdrew must work.
import { Violation } from "#test/simulation/world/violation.ts";
import type { Exchange, Interval } from "../exchange.ts";
import { Timeline } from "./timeline.ts";

/** Cluster time stays within a second of the clocks (docs/decisions/time.md), and TTLs are whole seconds. */
const SLACK_MS = 2000;

export interface AccessOptions {
  /** Tokens, policies and mounts without which this access ends. */
  readonly needs?: readonly Access[];
  readonly uses?: number;
}

export class Access {
  readonly name: string;
  readonly granted = new Timeline(true);
  /** In true time, it expires between these two. */
  earliestEndMs = Number.POSITIVE_INFINITY;
  latestEndMs = Number.POSITIVE_INFINITY;
  readonly #needs: readonly Access[];
  readonly #uses: number;
  /** Requests that may have consumed a use, including those in flight. */
  #attempts = 0;
  #successes = 0;

  constructor(name: string, { needs = [], uses = Number.POSITIVE_INFINITY }: AccessOptions = {}) {
    this.name = name;
    this.#needs = needs;
    this.#uses = uses;
  }

  /** @param exchange created or renewed it */
  expiresAfter(ttlSeconds: number, { begunMs, endedMs }: Exchange): void {
    this.earliestEndMs = begunMs + ttlSeconds * 1000 - SLACK_MS;
    this.latestEndMs = endedMs + ttlSeconds * 1000 + SLACK_MS;
  }

  /** Judges the request that `send` makes with this credential. @throws Violation */
  async use(send: () => Promise<Exchange>): Promise<Exchange> {
    this.#attempts++;
    const exchange = await send();
    if (exchange.outcome === "succeeded" && ++this.#successes > this.#uses)
      throw new Violation(
        "limited uses are not exceeded",
        `${this.name} has ${this.#uses}: ${exchange.summary}`,
      );
    this.judge(exchange);
    return exchange;
  }

  /** @param state when the state that answered was current, if that was before the request @throws Violation */
  judge(exchange: Exchange, state: Interval = exchange): void {
    const { outcome, begunMs, endedMs, summary } = exchange;
    const chain = this.#chain();
    if (outcome === "succeeded") {
      const withdrawn = chain.find(({ granted }) => !granted.possibleDuring(state).includes(true));
      if (withdrawn)
        throw new Violation("withdrawn access fails", `${withdrawn.name} was withdrawn: ${summary}`);
      // A restore renews the snapshot's tokens once.
      if (begunMs > this.latestEndMs && state === exchange)
        throw new Violation("expired access fails", `${this.name}: ${summary}`);
    } else if (outcome === "rejected" && this.#attempts <= this.#uses) {
      const mayHaveEnded = (one: Access): boolean =>
        endedMs >= one.earliestEndMs || one.granted.possibleDuring(state).includes(false);
      if (!chain.some(mayHaveEnded)) throw new Violation("granted access works", `${this.name}: ${summary}`);
    }
  }

  #chain(): Access[] {
    return [this, ...this.#needs.flatMap((other) => other.#chain())];
  }
}
