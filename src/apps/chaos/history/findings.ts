// The guarantees that a run checks, and the evidence for and against each.

const CHECKS = {
  linearizability: "Acknowledged writes are kept, and reads are linearizable",
  "not-executed": "A write that returned 503 was not executed",
  "single-use": "Single-use tokens and secret IDs succeed at most once",
  revocation: "A revoked token works on no node",
  configuration: "A configuration change is visible on every node",
  events: "Event subscribers miss nothing without being told",
  deletion: "Deleted secrets stay deleted, and lists are current",
} as const;

export type CheckName = keyof typeof CHECKS;

export interface CheckResult {
  readonly name: CheckName;
  readonly description: string;
  /** `not exercised`: nothing happened that could have violated it. */
  readonly status: "passed" | "failed" | "skipped" | "not exercised" | "incomplete";
  /** The number of requests or events that could have shown a violation. */
  readonly cases: number;
  readonly violationCount: number;
  /** The first few. */
  readonly violations: readonly string[];
  /** Why it was skipped. */
  readonly note: string;
}

const MAX_LISTED = 20;

export class Findings {
  /** Reasons why the run cannot pass, other than violations. */
  readonly errors: string[] = [];
  /** The stored data could not be compared with the history, so no check can pass. */
  isIncomplete = false;
  readonly #cases = new Map<CheckName, number>();
  readonly #violations = new Map<CheckName, string[]>();
  readonly #skipped = new Map<CheckName, string>();

  count(check: CheckName, cases = 1): void {
    this.#cases.set(check, (this.#cases.get(check) ?? 0) + cases);
  }

  violate(check: CheckName, violation: string): void {
    const known = this.#violations.get(check);
    if (known) known.push(violation);
    else this.#violations.set(check, [violation]);
  }

  skip(check: CheckName, reason: string): void {
    this.#skipped.set(check, reason);
  }

  /** Discards all violations: once the scratch space is gone, every response contradicts the history. */
  invalidate(reason: string): void {
    this.#violations.clear();
    this.errors.push(reason);
    this.isIncomplete = true;
  }

  get results(): CheckResult[] {
    return (Object.keys(CHECKS) as CheckName[]).map((name) => {
      const violations = this.#violations.get(name) ?? [];
      return {
        name,
        description: CHECKS[name],
        status: this.#statusOf(name),
        cases: this.#cases.get(name) ?? 0,
        violationCount: violations.length,
        violations: violations.slice(0, MAX_LISTED),
        note: this.#skipped.get(name) ?? "",
      };
    });
  }

  #statusOf(check: CheckName): CheckResult["status"] {
    if (this.#violations.has(check)) return "failed";
    if (this.#skipped.has(check)) return "skipped";
    if (this.isIncomplete) return "incomplete";
    return this.#cases.get(check) ? "passed" : "not exercised";
  }
}
