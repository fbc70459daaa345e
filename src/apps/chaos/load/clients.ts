// Concurrent clients. Each sends one step at a time to its own address, and never repeats a request.
import { SeededRandom } from "#lib/base/seeded-random.ts";
import type { Operation } from "../history/operation.ts";
import { type Call, placeOf, type RunHistory } from "../history/run-history.ts";
import type { Requester, Result } from "../requester.ts";
import { type Effect, type Load, type Step, UnexpectedResponse } from "./step.ts";

export interface ClientsOptions {
  readonly requester: Requester;
  readonly loads: readonly Load[];
  readonly history: RunHistory;
  readonly seed: number;
}

const CLIENTS = 12;
/** A load balancer gets several concurrent copies, so that they can reach different nodes. */
const MIN_COPIES = 3;

export class Clients {
  readonly #options: ClientsOptions;
  readonly #copies: number;
  readonly #pending = new Set<Promise<unknown>>();

  constructor(options: ClientsOptions) {
    this.#options = options;
    this.#copies = Math.max(MIN_COPIES, options.requester.endpoints.length);
  }

  /** Resolves after `signal` is aborted and every request has a result. */
  async run(signal: AbortSignal): Promise<void> {
    const length = Math.max(CLIENTS, this.#copies);
    await Promise.all(Array.from({ length }, (_, client) => this.#runClient(client, signal)));
    await Promise.all(this.#pending);
  }

  /** Sends each load's final reads to all addresses. */
  async readEverywhere(): Promise<void> {
    const { loads, requester } = this.#options;
    for (const step of loads.flatMap((load) => load.finalReads?.() ?? [])) {
      await requester.reserve(this.#copies);
      this.#broadcast(step);
    }
    await Promise.all(this.#pending);
  }

  /** Sends one step and records it. The caller is responsible for the rate limit. */
  async perform(client: number, step: Step): Promise<Call> {
    const { history, requester } = this.#options;
    const { name, check } = step;
    const start = { name, check, endpoint: requester.endpoint(client).name, atMs: history.nowMs };
    const begunAt = history.next();
    const received = await requester.sendNow(client, step.request);
    const endedAt = history.next();
    const { result, effect } = settle(step, received, placeOf(start));
    const { outcome, status, reason } = result;
    const knownAt = outcome === "completed" ? endedAt : Number.POSITIVE_INFINITY;
    const timed = (one: Effect): Operation => ({ ...one, client, begunAt, endedAt: knownAt });
    const operation = effect && timed(effect);
    const listed = outcome === "completed" ? step.listed?.(result).map(timed) : undefined;
    const tookMs = history.nowMs - start.atMs;
    const call = { ...start, tookMs, begunAt, endedAt, outcome, status, reason, operation, listed };
    history.calls.push(call);
    return call;
  }

  async #runClient(client: number, signal: AbortSignal): Promise<void> {
    const random = new SeededRandom(this.#options.seed * 1000 + client);
    const { requester } = this.#options;
    while (!signal.aborted) {
      const step = this.#draw(random).next(client, random);
      // Reserved in advance: a wait before the follow-up would hide a short-lived stale state.
      await requester.reserve(step.followUp ? 1 + this.#copies : 1);
      const { outcome } = await this.perform(client, step);
      const followUp = outcome === "completed" ? step.followUp?.() : undefined;
      if (followUp) this.#broadcast(followUp);
    }
  }

  /** Not awaited, so that a node that hangs delays only its own clients. */
  #broadcast(step: Step): void {
    const copies = Array.from({ length: this.#copies }, (_, client) => this.perform(client, step));
    const all: Promise<unknown> = Promise.all(copies).finally(() => this.#pending.delete(all));
    this.#pending.add(all);
  }

  #draw(random: SeededRandom): Load {
    const { loads } = this.#options;
    let left = random.below(loads.reduce((sum, { weight }) => sum + weight, 0));
    const chosen = loads.find(({ weight }) => {
      left -= weight;
      return left < 0;
    });
    return chosen as Load;
  }
}

/** The effect on a register, as far as the client can know it. */
function settle(step: Step, result: Result, place: string): { result: Result; effect: Effect | undefined } {
  if (result.outcome !== "completed") {
    step.fail?.(result, place);
    // If a proxy resent a DELETE, the rejection applies only to the last copy.
    const hasNoEffect = result.outcome === "not executed" && step.request.method !== "DELETE";
    return { result, effect: hasNoEffect ? undefined : step.intendedEffect };
  }
  try {
    return { result, effect: step.settle(result, place) };
  } catch (error) {
    if (!(error instanceof UnexpectedResponse)) throw error;
    return settle(step, { ...result, outcome: "unexpected", reason: result.reason || error.message }, place);
  }
}
