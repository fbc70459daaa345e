// Called by instrumented code. COFFER_MUTANT enables one mutant. With COFFER_MUTANT_HITS, it instead records
// the test files in which each mutant would change a value, because no other file can detect it.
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

export function mutantSwitch(enabled: number, onHit: (mutant: number) => void = () => {}): object {
  const choose = (mutant: number, original: unknown, mutated: unknown): unknown => {
    if (original !== mutated) onHit(mutant);
    return mutant === enabled ? mutated : original;
  };
  return {
    choose,
    force: (mutant: number, value: unknown, constant: boolean) =>
      Boolean(value) === constant ? value : choose(mutant, value, constant),
    swap: (mutant: number, operator: Operator, left: number, right: number) =>
      choose(mutant, APPLY[operator](left, right), APPLY[SWAPPED[operator]](left, right)),
  };
}

const hits = process.env.COFFER_MUTANT_HITS;
const lastFile: unknown[] = [];

export const $mutant = mutantSwitch(Number(process.env.COFFER_MUTANT), (mutant) => {
  if (hits === undefined) return;
  const file = getEnvironmentData("test file");
  if (lastFile[mutant] !== file) appendFileSync(hits, `${mutant}\t${file}\n`);
  lastFile[mutant] = file;
});
