// Draws a sample of mutants, and reports its score by folder.
import { sha256 } from "#lib/crypto/sha256.ts";
import { CORE_FOLDERS } from "./core-folders.ts";

/** Begins with the path of the source file. */
interface Identified {
  readonly id: string;
}

export interface Verdict extends Identified {
  /** "not reached": no test runs the mutated code. */
  readonly outcome: "killed" | "survived" | "not reached";
  readonly by?: string;
}

export interface SampleSize {
  /** Drawn from all folders alike. */
  readonly count: number;
  /** A folder with fewer of those gets more. */
  readonly minimum: number;
}

/** @returns the `count` mutants first, and then those that fill up small folders */
export function sampleOf<T extends Identified>(
  population: readonly T[],
  { seed, count, minimum }: SampleSize & { readonly seed: number },
): T[] {
  const shuffled = population
    .map((mutant) => ({ mutant, rank: sha256(`${seed} ${mutant.id}`).toHex() }))
    .sort((a, b) => (a.rank < b.rank ? -1 : 1))
    .map(({ mutant }) => mutant);
  const filling = Object.keys(CORE_FOLDERS).flatMap((folder) => within(folder, shuffled).slice(0, minimum));
  return [...new Set([...shuffled.slice(0, count), ...filling])];
}

export interface Row {
  /** A folder below `src/`, or "overall". */
  readonly name: string;
  readonly mutants: number;
  readonly sample: number;
  readonly killed: number;
  readonly survived: number;
  readonly notReached: number;
}

/** @param overall the verdicts of the even draw: the others would give small folders too much weight */
export function scoresOf(
  population: readonly Identified[],
  verdicts: readonly Verdict[],
  overall: readonly Verdict[],
): Row[] {
  const folders = Object.keys(CORE_FOLDERS).filter((folder) => within(folder, population).length > 0);
  return [
    ...folders.map((folder) =>
      rowOf(folder.slice("src/".length, -1), within(folder, population), within(folder, verdicts)),
    ),
    rowOf("overall", population, overall),
  ];
}

export function scoreTable(rows: readonly Row[]): string {
  return [
    ["folder", "mutants", "sample", "killed", "survived", "not reached", "score"],
    ...rows.map(({ name, mutants, sample, killed, survived, notReached }) => [
      name,
      ...[mutants, sample, killed, survived, notReached].map(String),
      sample === 0 ? "-" : `${Math.floor((100 * killed) / sample)}%`,
    ]),
  ]
    .map(([name = "", ...cells]) => name.padEnd(20) + cells.map((cell) => cell.padStart(13)).join(""))
    .join("\n");
}

function rowOf(name: string, population: readonly Identified[], sample: readonly Verdict[]): Row {
  const count = (wanted: Verdict["outcome"]): number =>
    sample.filter(({ outcome }) => outcome === wanted).length;
  return {
    name,
    mutants: population.length,
    sample: sample.length,
    killed: count("killed"),
    survived: count("survived"),
    notReached: count("not reached"),
  };
}

function within<T extends Identified>(folder: string, all: readonly T[]): T[] {
  return all.filter(({ id }) => id.startsWith(folder));
}
