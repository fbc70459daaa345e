// Everything that clients did and were told in a run, in the order in which it began and ended.
import { writeFileSync } from "node:fs";
import type { Operation } from "#test/simulation/clients/operation.ts";
import type { Outcome } from "../load/response-of.ts";

export interface Call {
  readonly client: number;
  /** "kv write" and the like. */
  readonly name: string;
  readonly node: string;
  /** Since the run began. */
  readonly atMs: number;
  readonly tookMs: number;
  readonly begunAt: number;
  readonly endedAt: number;
  readonly outcome: Outcome;
  readonly status: number;
  readonly reason: string;
  /** The read or write of a register that the answer proves, if any. */
  readonly operation: Operation | undefined;
}

export class RunHistory {
  readonly calls: Call[] = [];
  readonly #operations = new Map<string, Operation[]>();
  readonly #startedMs = performance.now();
  #order = 0;

  /** Since the run began. */
  get nowMs(): number {
    return Math.round(performance.now() - this.#startedMs);
  }

  /** The next place in the order of beginnings and ends. */
  next(): number {
    return ++this.#order;
  }

  add(call: Call): void {
    this.calls.push(call);
    const { operation } = call;
    if (operation === undefined) return;
    const known = this.#operations.get(operation.key);
    if (known) known.push(operation);
    else this.#operations.set(operation.key, [operation]);
  }

  /** Longest time without any write that was acknowledged. */
  longestGapMs(fromMs: number, toMs = this.nowMs): number {
    let last = fromMs;
    let longest = 0;
    const ends = this.calls
      .filter(({ operation, outcome }) => outcome === "answered" && operation && operation.kind !== "read")
      .map(({ atMs, tookMs }) => atMs + tookMs)
      .filter((atMs) => atMs > fromMs && atMs <= toMs)
      .sort((a, b) => a - b);
    for (const at of [...ends, toMs]) {
      longest = Math.max(longest, at - last);
      last = at;
    }
    return longest;
  }

  /** By register. */
  get operations(): ReadonlyMap<string, readonly Operation[]> {
    return this.#operations;
  }

  /** One call a line, in JSON. `endedAt` of an operation is null where it is unknown. */
  save(path: string): void {
    writeFileSync(path, this.calls.map((call) => `${JSON.stringify(call)}\n`).join(""), { mode: 0o600 });
  }
}
