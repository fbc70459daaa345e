// Whether the simulator finds a planted bug, how soon, and by which invariant.
import type { PlantedBug } from "./planted-bug.ts";
import { runProgram } from "./run-program.ts";
import type { SourceCopy } from "./source-copy.ts";

export interface Hunt {
  readonly bug: PlantedBug;
  /** `undefined`: not found. */
  readonly found: { readonly seeds: number; readonly invariant: string } | undefined;
  readonly seconds: number;
  /** The output of a run that did not find the mutant. */
  readonly output: string;
}

/** Of CPU time: a thousand seeds take less than ten minutes. */
const MAX_SECONDS = 3600;

export async function hunt(copy: SourceCopy, bug: PlantedBug, seeds: number): Promise<Hunt> {
  const startedAt = performance.now();
  const undo = copy.apply(bug.patches);
  try {
    const args = [...programOf(bug), "--seeds", String(seeds), "--until-violation"];
    const { output } = await runProgram(copy.root, args, MAX_SECONDS);
    const match = /^✗ seed (\d+): (.*)$/m.exec(output);
    const invariant = match?.[2] ?? "";
    // A mutant that cannot even run was not found by any invariant.
    const isFound =
      match !== null &&
      invariant !== "the simulation itself" &&
      (await passesUnchanged(bug, Number(match[1])));
    return {
      bug,
      found: isFound ? { seeds: Number(match[1]), invariant } : undefined,
      seconds: (performance.now() - startedAt) / 1000,
      output: isFound ? "" : output.slice(-3000),
    };
  } finally {
    undo();
  }
}

function programOf({ simulation }: PlantedBug): readonly string[] {
  return simulation === "sites" ? ["scripts/test/sim-sites.ts"] : ["scripts/test/sim.ts", "--workers", "1"];
}

/** A seed that also fails without the planted bug has found a real one instead. */
async function passesUnchanged(bug: PlantedBug, seed: number): Promise<boolean> {
  const args = [...programOf(bug), "--from", String(seed), "--seeds", "1"];
  return (await runProgram(process.cwd(), args, MAX_SECONDS)).status === 0;
}
