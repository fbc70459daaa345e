// Remembers how the latest calls to each external system have ended, for all threads of a node.

import { BoundedCache } from "#lib/base/bounded-cache.ts";

export type CallOutcome = "succeeded" | "rejected" | "unanswered";

export interface EndedCall {
  readonly namespace: string;
  readonly accessor: string;
  readonly connection: string;
  readonly outcome: CallOutcome;
  /** Wall time. */
  readonly atMs: number;
}

/** The last call, and the failures in a row that end with it. */
export interface RecentCalls extends EndedCall {
  readonly failures: number;
  readonly sinceMs: number;
}

const RECENT_MS = 300_000;
const MAX_CONNECTIONS = 1000;

export class CallHistory {
  readonly #recent = new BoundedCache<string, RecentCalls>(MAX_CONNECTIONS);

  add(call: EndedCall): void {
    const key = `${call.accessor}/${call.connection}`;
    const last = this.#recent.get(key);
    const streak = last && last.failures > 0 && call.atMs - last.atMs < RECENT_MS ? last : undefined;
    const failures = call.outcome === "succeeded" ? 0 : (streak?.failures ?? 0) + 1;
    this.#recent.set(key, { ...call, failures, sinceMs: streak?.sinceMs ?? call.atMs });
  }

  /** @param nowMs on the clock of the calls */
  recent(nowMs: number): RecentCalls[] {
    return [...this.#recent.values()].reverse().filter(({ atMs }) => nowMs - atMs < RECENT_MS);
  }
}
