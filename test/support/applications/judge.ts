// Repeats checks, and decides which of their failures count.
import { setTimeout as delay } from "node:timers/promises";
import { reasonInOneLine } from "#lib/client/response.ts";

/** A failure that no outage excuses, such as a rejected credential. */
export class Violation extends Error {}

export interface Check {
  readonly name: string;
  /** @returns what identifies the credential that worked. @throws Violation, or any error for an outage */
  readonly run: () => Promise<string>;
  /** How many different credentials must have worked by the end, so that the run proves a replacement. */
  readonly minDistinct: number;
  readonly intervalMs?: number;
}

/** How long a check may go without a success. */
export const MAX_OUTAGE_MS = 30_000;

export class Judge {
  /** The first problem of each check. */
  readonly problems = new Map<string, string>();
  readonly #say: (line: string) => void;

  constructor(say: (line: string) => void) {
    this.#say = say;
  }

  report(name: string, problem: string): void {
    if (this.problems.has(name)) return;
    this.problems.set(name, problem);
    this.#say(`✗ ${name}: ${problem}`);
  }

  /** Once `signal` aborts, an outage must still end. @returns a summary */
  async watch({ name, run, minDistinct, intervalMs = 1000 }: Check, signal: AbortSignal): Promise<string> {
    const worked: string[] = [];
    let failingSinceMs: number | undefined;
    let longestMs = 0;
    while (!signal.aborted || (failingSinceMs !== undefined && !this.problems.has(name))) {
      const startMs = performance.now();
      try {
        worked.push(await run());
        failingSinceMs = undefined;
      } catch (error) {
        failingSinceMs ??= startMs;
        longestMs = Math.max(longestMs, performance.now() - failingSinceMs);
        if (error instanceof Violation) this.report(name, error.message);
        else if (longestMs > MAX_OUTAGE_MS)
          this.report(name, `failing for ${MAX_OUTAGE_MS / 1000} s: ${reasonInOneLine(error)}`);
      }
      await delay(intervalMs);
    }
    const distinct = new Set(worked).size;
    if (distinct < minDistinct)
      this.report(name, `saw ${distinct} of at least ${minDistinct} different values`);
    return `${name}: ${worked.length} successes, ${distinct} values, longest outage ${Math.ceil(longestMs / 1000)} s`;
  }
}
