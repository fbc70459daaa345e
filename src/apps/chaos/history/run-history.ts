// Every request of a run with its outcome. It contains no tokens or other secrets.
import type { Outcome } from "../requester.ts";
import type { CheckName } from "./findings.ts";
import type { Operation } from "./operation.ts";

export interface Call {
  /** For example, "kv write". */
  readonly name: string;
  readonly check: CheckName;
  readonly endpoint: string;
  /** Since the start of the run. */
  readonly atMs: number;
  readonly tookMs: number;
  /** Positions in the order of all request starts and ends, which is exact where times are rounded. */
  readonly begunAt: number;
  readonly endedAt: number;
  readonly outcome: Outcome;
  readonly status: number;
  readonly reason: string;
  /** The read or write of a register that the result implies, if any. */
  readonly operation: Operation | undefined;
  /** The reads that the result of a list implies. */
  readonly listed?: readonly Operation[] | undefined;
}

export class RunHistory {
  /** In the order of completion. */
  readonly calls: Call[] = [];
  #startedMs = performance.now();
  #order = 0;

  /** Since the start of the run. */
  get nowMs(): number {
    return Math.round(performance.now() - this.#startedMs);
  }

  /** Call when the load starts, so that times exclude the setup. */
  restartClock(): void {
    this.#startedMs = performance.now();
  }

  /** The next position in the order of request starts and ends. */
  next(): number {
    return ++this.#order;
  }
}

export function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(ms < 10_000 ? 2 : 1)} s`;
}

/** Identifies a request in a message. */
export function placeOf({ name, endpoint, atMs }: Pick<Call, "name" | "endpoint" | "atMs">): string {
  return `${name} through ${endpoint} at ${seconds(atMs)}`;
}
