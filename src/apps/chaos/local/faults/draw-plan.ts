// Draws the order of faults from a seed. Every kind occurs once, alone, before any repeats or overlaps
// another.
import { SeededRandom } from "#lib/base/seeded-random.ts";
import type { Fault, Faults } from "./fault.ts";

export interface PlannedFault {
  readonly name: string;
  readonly seed: number;
  readonly afterMs: number;
  readonly hitsLeader: boolean;
}

/** How often a second fault starts before the first is over. */
const OVERLAP = 0.3;
const MAX_OFFSET_MS = 1500;

/** Endless rounds. The cluster recovers between two of them. */
export function* drawPlan(seed: number, faults: Faults): Generator<readonly PlannedFault[], never> {
  const random = new SeededRandom(seed);
  for (let isFirstPass = true; ; isFirstPass = false) {
    const plan = (name: string, afterMs: number): PlannedFault => {
      return { name, seed: random.next(), afterMs, hitsLeader: isFirstPass || random.chance(0.5) };
    };
    const names = shuffled(Object.keys(faults), random);
    for (const name of names) {
      const second = names[random.below(names.length)] ?? name;
      const overlaps = !isFirstPass && random.chance(OVERLAP) && canOverlap(faults[name], faults[second]);
      yield [plan(name, 0), ...(overlaps ? [plan(second, random.below(MAX_OFFSET_MS))] : [])];
    }
  }
}

function canOverlap(one: Fault | undefined, other: Fault | undefined): boolean {
  return !one?.isAlone && !other?.isAlone && (one?.target === undefined || one.target !== other?.target);
}

function shuffled(names: string[], random: SeededRandom): string[] {
  for (let at = names.length - 1; at > 0; at--) {
    const other = random.below(at + 1);
    [names[at], names[other]] = [names[other] ?? "", names[at] ?? ""];
  }
  return names;
}
