// Lets the simulators judge the mutants that the test files miss. A seed replays exactly, so one that passes
// without a mutant and fails with it needs no second run.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runProgram } from "../run-program.ts";
import { REACHED } from "./switch.ts";

export interface SimulationRun {
  readonly args: readonly string[];
  /** The numbers of the mutants whose code runs. */
  readonly reached: readonly number[];
  /** The numbers of the mutants that change a value. */
  readonly affected: readonly number[];
}

/** Each costs about 10 seconds of CPU time. */
export const SIMULATIONS: readonly (readonly string[])[] = [
  ["scripts/test/sim.ts", "--seeds", "30", "--workers", "1", "--until-violation"],
  ...Array.from({ length: 12 }, (_, at) => [
    "scripts/test/sim-cluster.ts",
    `--from=${3 * at + 1}`,
    "--seeds=3",
  ]),
];
const MAX_CPU_SECONDS = 90;

/** @throws Error if the simulation fails without a mutant */
export async function surveySimulation(root: string, args: readonly string[]): Promise<SimulationRun> {
  const hits = join(root, `hits ${SIMULATIONS.indexOf(args)}`);
  writeFileSync(hits, "");
  const { status, output } = await runProgram(root, args, MAX_CPU_SECONDS, { COFFER_MUTANT_HITS: hits });
  if (status !== 0) throw new Error(`${args.join(" ")} fails without a mutant:\n${output}`);
  const rows = readFileSync(hits, "utf8").split("\n").filter(Boolean);
  const numbersOf = (some: string[]): number[] => [...new Set(some.map((row) => Number.parseInt(row, 10)))];
  return {
    args,
    reached: numbersOf(rows),
    affected: numbersOf(rows.filter((row) => !row.endsWith(REACHED))),
  };
}

/** @returns the first violation, and the command that shows it */
export async function simulatedDetection(
  root: string,
  runs: readonly SimulationRun[],
  mutant: number,
): Promise<string | undefined> {
  for (const { args } of runs) {
    const { status, output } = await runProgram(root, args, MAX_CPU_SECONDS, {
      COFFER_MUTANT: String(mutant),
    });
    if (status !== 0) return `${/✗.{0,120}/.exec(output)?.[0] ?? "it does not end"} (${args.join(" ")})`;
  }
  return undefined;
}
