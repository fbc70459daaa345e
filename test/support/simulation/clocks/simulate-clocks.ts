// Runs real nodes through clock faults, and checks each token's lifetime after each one.
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { INCIDENTS, type Incident, oneOf, passDays, settle, type Year } from "./clock-incidents.ts";
import { Lifetimes } from "./lifetimes.ts";
import { TimedCluster } from "./timed-cluster.ts";

export interface ClockPlan {
  readonly nodes: number;
  /** Happens before the first token is issued. */
  readonly first?: Incident;
  /** A number stands for so many uneventful days. */
  readonly steps: readonly (Incident | number)[];
}

/** Each month has three incidents. */
export function drawYear(seed: number): ClockPlan {
  const random = new SeededRandom(seed);
  const incident = (): Incident => oneOf(random, Object.keys(INCIDENTS) as Incident[]);
  const steps = Array.from({ length: 12 }, () => [incident(), incident(), incident(), 31]).flat();
  return { nodes: 1 + 2 * (seed % 3), steps };
}

/** @returns the number of tokens that were judged @throws Error with the steps up to a violation */
export async function simulateClocks(seed: number, { nodes, first, steps }: ClockPlan): Promise<number> {
  const random = new SeededRandom(seed);
  const year: Year = { random, lifetimes: new Lifetimes(), cluster: new TimedCluster(random, nodes, 1.8e12) };
  await year.cluster.serve();
  if (first) await INCIDENTS[first](year);
  await settle(year);
  for (const [at, step] of steps.entries()) {
    try {
      await (typeof step === "number" ? passDays(year, step) : INCIDENTS[step](year));
      await settle(year);
    } catch (cause) {
      const recent = steps.slice(0, at + 1).slice(-4);
      throw new Error(`seed ${seed}, ${nodes} nodes, after ${recent.join("; ")}: ${cause}`, { cause });
    }
  }
  return year.lifetimes.count;
}
