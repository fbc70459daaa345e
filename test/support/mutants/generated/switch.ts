// Called by instrumented code. COFFER_MUTANT enables one mutant. With COFFER_MUTANT_HITS, it instead records
// the test files in which each mutant would change a value, because no other file can detect it, and whether
// its code runs at all.
import { appendFileSync } from "node:fs";
import { getEnvironmentData } from "node:worker_threads";

export const SWAPPED = { "<": "<=", "<=": "<", ">": ">=", ">=": ">", "+": "-", "-": "+" } as const;
export type Operator = keyof typeof SWAPPED;

const APPLY: Readonly<Record<Operator, (left: number, right: number) => unknown>> = {
  "<": (left, right) => left < right,
  "<=": (left, right) => left <= right,
  ">": (left, right) => left > right,
  ">=": (left, right) => left >= right,
  "+": (left, right) => left + right,
  "-": (left, right) => left - right,
};

/** Stands in place of a test file for a mutant whose code has run. */
export const REACHED = "reached";

/** @param onRun is told whether the mutant would change the value */
export function mutantSwitch(
  enabled: () => number,
  onRun: (mutant: number, changes: boolean) => void = () => {},
): object {
  const choose = (mutant: number, original: unknown, mutated: unknown): unknown => {
    onRun(mutant, !Object.is(original, mutated));
    return mutant === enabled() ? mutated : original;
  };
  return {
    choose,
    force: (mutant: number, value: unknown, constant: boolean) =>
      choose(mutant, value, Boolean(value) === constant ? value : constant),
    swap: (mutant: number, operator: Operator, left: number, right: number) =>
      choose(mutant, APPLY[operator](left, right), APPLY[SWAPPED[operator]](left, right)),
  };
}

const hits = process.env.COFFER_MUTANT_HITS;
const lastRecorded = new Map<number, unknown>();

let current = Number(process.env.COFFER_MUTANT);

/** Also for the threads and processes that start from now on. */
export function enableMutant(mutant: number | undefined): void {
  current = mutant ?? -1;
  process.env.COFFER_MUTANT = String(current);
}

export const $mutant = mutantSwitch(
  () => current,
  (mutant, changes) => {
    if (hits === undefined || (!changes && lastRecorded.has(mutant))) return;
    const file = changes ? getEnvironmentData("test file") : REACHED;
    if (lastRecorded.has(mutant) && lastRecorded.get(mutant) === file) return;
    appendFileSync(hits, `${mutant}\t${file}\n`);
    lastRecorded.set(mutant, file);
  },
);
