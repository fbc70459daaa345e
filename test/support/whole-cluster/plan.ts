// Draws all that happens from a seed before anything runs, so that parts of the plan can be left out.
import { SeededRandom } from "#lib/base/seeded-random.ts";
import type { PlannedAction } from "#test/simulation/plan/action.ts";
import type { Actor, Story } from "./actor.ts";
import { checkHealedCluster } from "./final-checks.ts";
import { ACCESS_STORIES } from "./stories/access.ts";
import { CRASHES } from "./stories/crashes.ts";
import { DATA_STORIES, prepareData } from "./stories/data.ts";
import { FAULTS } from "./stories/faults.ts";
import { OPERATIONS } from "./stories/operations.ts";

const TROUBLES: Readonly<Record<string, Story>> = { ...OPERATIONS, ...FAULTS, ...CRASHES };
const WORK: Readonly<Record<string, Story>> = { ...ACCESS_STORIES, ...DATA_STORIES };

async function play(name: string, actor: Actor): Promise<void> {
  const trouble = TROUBLES[name];
  await (trouble ? actor.cluster.troubles.during(() => trouble(actor)) : WORK[name]?.(actor));
}

export interface Settings {
  readonly latencyMs: number;
  readonly diskMs: number;
  readonly requestThreads: number;
}

/** The stories of a run, and the steps before and after them. */
export interface Script {
  play(name: string, actor: Actor): Promise<void>;
  check(operator: Actor): Promise<void>;
}

export interface Plan {
  readonly seed: number;
  /** Creates what all stories share. */
  prepare(operator: Actor): Promise<Script>;
  readonly settings: Settings;
  readonly actions: readonly PlannedAction[];
}

/** All stories begin within this time. */
const SPAN_MS = 15_000;

async function prepare(operator: Actor): Promise<Script> {
  await prepareData(operator);
  return { play, check: checkHealedCluster };
}

export function drawSettings(random: SeededRandom): Settings {
  return {
    latencyMs: random.pick([0.2, 1, 5]),
    diskMs: random.pick([0.3, 2, 8]),
    requestThreads: random.pick([1, 1, 2]),
  };
}

export function drawPlan(seed: number): Plan {
  const random = new SeededRandom(seed);
  const settings = drawSettings(random);
  // A run leans to a few kinds: all at once would hide what those do together.
  const draw = (stories: object, count: number): string[] => {
    const names = Object.keys(stories) as [string, ...string[]];
    const favorites = [random.pick(names), random.pick(names), random.pick(names)] as const;
    return Array.from({ length: count }, () => random.pick(random.chance(0.6) ? favorites : names));
  };
  // The strictest bounds on a crash hold when nothing else goes wrong.
  const hasOnlyBug = random.chance(0.15);
  const troubles = [
    ...(hasOnlyBug ? [] : [...draw(FAULTS, random.between(2, 8)), ...draw(OPERATIONS, random.between(1, 4))]),
    ...draw(CRASHES, hasOnlyBug || random.chance(0.3) ? 1 : 0),
  ].map((name) => ({ name, atMs: random.between(0, SPAN_MS) }));
  // Much of the work begins just before some trouble, and so is in progress when that strikes.
  const work = [...draw(ACCESS_STORIES, 14), ...draw(DATA_STORIES, 4), "kv", "kv", "kv"].map((name) => {
    const nearMs =
      (troubles[random.below(troubles.length)]?.atMs ?? 0) - random.below(random.pick([30, 2000]));
    return { name, atMs: random.chance(0.6) ? Math.max(0, nearMs) : random.between(0, SPAN_MS) };
  });
  // Some tokens expire while the whole cluster is down.
  for (const { atMs } of troubles.filter(({ name }) => name === "outage"))
    for (const earlierMs of [100, 200])
      work.push({ name: "expiration", atMs: Math.max(0, atMs - earlierMs) });
  if (random.chance(0.3)) work.push({ name: "snapshot", atMs: random.between(0, SPAN_MS) });
  const actions = [...troubles, ...work].map((action) => ({ ...action, seed: random.next() }));
  return { seed, prepare, settings, actions: actions.sort((a, b) => a.atMs - b.atMs) };
}
