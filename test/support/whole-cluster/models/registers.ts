// The history of the KV secrets that all clients share. Each must behave as one register.
import { isLinearizable } from "#apps/chaos/history/is-linearizable.ts";
import type { Operation } from "#apps/chaos/history/operation.ts";
import { shortestViolation } from "#apps/chaos/history/shortest-violation.ts";
import { Violation } from "#test/simulation/world/violation.ts";
import type { Exchange, Interval } from "../exchange.ts";

export class Registers {
  readonly #operations: Operation[] = [];
  /** By key and version, the value that KV version 2 has reported. */
  readonly #versions = new Map<string, number>();
  #values = 0;

  newValue(): number {
    return ++this.#values;
  }

  read(key: string, value: number, { begunAt, endedAt }: Interval): void {
    this.#operations.push({ client: 0, key, kind: "read", expected: 0, value, begunAt, endedAt });
  }

  /** A write without effect is left out, so that a read of its value is a violation. */
  wrote(
    write: Pick<Operation, "key" | "kind" | "expected" | "value">,
    { outcome, begunAt, endedAt }: Exchange,
  ): void {
    if (outcome === "succeeded") this.#operations.push({ ...write, client: 0, begunAt, endedAt });
    else if (outcome === "unknown")
      this.#operations.push({ ...write, client: 0, begunAt, endedAt: Number.POSITIVE_INFINITY });
  }

  /** A value with two versions was written twice. @throws Violation */
  sawVersion(key: string, version: number, value: number): void {
    const name = `${key} version ${version}`;
    const other = this.#versions.entries().find(([known, held]) => (known === name) !== (held === value));
    if (other)
      throw new Violation(
        "a write runs once",
        `${name} is value ${value}, and ${other[0]} is value ${other[1]}`,
      );
    this.#versions.set(name, value);
  }

  /** @throws Violation */
  check(): void {
    for (const [key, all] of Map.groupBy(this.#operations, (operation) => operation.key)) {
      // An unknown write that nobody saw explains nothing, and would only multiply the orders to try.
      const seen = new Set(all.map(({ kind, value, expected }) => (kind === "read" ? value : expected)));
      const operations = all.filter(({ value, endedAt }) => Number.isFinite(endedAt) || seen.has(value));
      const verdict = isLinearizable(operations);
      if (verdict === "linearizable") continue;
      const steps = shortestViolation(operations).map(
        ({ kind, value, begunAt, endedAt }) => `${kind} ${value} [${begunAt}, ${endedAt}]`,
      );
      throw new Violation("KV is linearizable", `${key} is ${verdict}: ${steps.join(", ")}`);
    }
  }
}
