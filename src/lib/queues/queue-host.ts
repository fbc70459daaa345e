// What the queues of one thread share: a clock, the memory budget, metrics, and each other's lines.
import { VaultError } from "#lib/base/vault-error.ts";
import { MemoryBudget } from "./memory-budget.ts";
import type { QueueName, QueueObserver, Refusal } from "./queue-observer.ts";
import type { WaitingLine } from "./waiting-line.ts";

/** Two pauses must outlast a short burst, and still fit into the 60 s that Vault's Go client waits. */
const RETRY_SECONDS = { least: 3, most: 20 };

export class QueueHost {
  readonly budget: MemoryBudget;
  readonly observer: QueueObserver | undefined;
  /** Those with waiting or running work. */
  readonly lines = new Set<WaitingLine>();

  constructor(budget = new MemoryBudget(), observer?: QueueObserver) {
    this.budget = budget;
    this.observer = observer;
  }

  monotonicMs(): number {
    return performance.now();
  }

  nextTurn(callback: () => void): void {
    setImmediate(callback);
  }

  after(ms: number, callback: () => void): void {
    setTimeout(callback, ms).unref();
  }

  /** Of the lines of requests. A waiting handshake holds too little memory to make room for one. */
  get longestLine(): WaitingLine | undefined {
    let longest: WaitingLine | undefined;
    for (const line of this.lines)
      if (line.queue !== "handshake" && line.length > (longest?.length ?? 0)) longest = line;
    return longest;
  }

  /** Counts a refusal. @param line its backlog determines `Retry-After` @returns the client's error */
  refuse(queue: QueueName, { reason, detail, waitedMs }: Refusal, line = this.longestLine): VaultError {
    this.observer?.refused(queue, reason);
    const backlogSeconds = (waitedMs ?? line?.backlogMs(this.monotonicMs()) ?? 0) / 1000;
    const seconds = Math.min(Math.max(backlogSeconds, RETRY_SECONDS.least), RETRY_SECONDS.most);
    // Some clients obey the header exactly, and would all return together.
    const headers = { "Retry-After": String(Math.ceil((seconds * (1 + Math.random())) / 2)) };
    return new VaultError("too_many_requests", `the node is overloaded: ${detail}, try again later`, {
      headers,
    });
  }
}
