// Runs one plan: founds a cluster, lets the stories play, and checks the result.
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { Violation } from "#test/simulation/world/violation.ts";
import { Actor } from "./actor.ts";
import { Cluster } from "./cluster.ts";
import { foundCluster } from "./operator.ts";
import type { Plan } from "./plan.ts";
import type { Program } from "./platform/program.ts";
import { World } from "./platform/world.ts";
import { LEADER_CHANGES } from "./stories/operations.ts";

export const SIMULATOR_FAULT = "the simulation itself";
export const STORIES_BEGIN = "the stories begin";

setFlagsFromString("--expose-gc");
/** V8 does not count shared buffers, of which each start of a node leaves 60 MB behind. */
const collectGarbage: () => void = runInNewContext("gc");

export interface Result {
  readonly violation: Violation | undefined;
  /** Of the times of all events, and of all lines of the trace. */
  readonly hash: string;
  readonly lines: readonly string[];
  readonly outcomes: Cluster["outcomes"];
  readonly events: number;
  readonly virtualMs: number;
}

export async function simulate(program: Program, plan: Plan): Promise<Result> {
  collectGarbage();
  const world = new World(plan.seed, true);
  const cluster = new Cluster(world, program, plan.settings);
  const operator = new Actor(cluster, "operator", world.random("operator"));
  const playAll = async (): Promise<void> => {
    await foundCluster(operator);
    const { play, check } = await plan.prepare(operator);
    world.note(STORIES_BEGIN);
    cluster.leaderChangesAtMs = plan.actions
      .filter(({ name }) => name in LEADER_CHANGES)
      .map(({ atMs }) => world.nowMs + atMs);
    const stories = plan.actions.map(async ({ name, atMs, seed }) => {
      await world.sleep(atMs);
      await play(name, new Actor(cluster, `${name}-${seed.toString(36).slice(-4)}`, new SeededRandom(seed)));
    });
    await Promise.all(stories);
    world.note("all stories and faults have ended");
    await check(operator);
  };
  const violation = await world.run(playAll).then(
    () => undefined,
    (error) =>
      error instanceof Violation ? error : new Violation(SIMULATOR_FAULT, String(error?.stack ?? error)),
  );
  cluster.network.close();
  const { trace, events, nowMs } = world;
  return {
    violation,
    hash: trace.hash,
    lines: trace.lines,
    outcomes: cluster.outcomes,
    events,
    virtualMs: nowMs,
  };
}
