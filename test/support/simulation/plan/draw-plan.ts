// Draws the actions on a cluster from a seed before anything runs, so that parts of the plan can be left out.
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { drawSettings, type Settings } from "../world/settings.ts";
import type { Action, PlannedAction } from "./action.ts";
import { dataActions } from "./data-actions.ts";
import { majorityActions } from "./healed-majority.ts";
import { networkActions } from "./network-actions.ts";
import { processActions } from "./process-actions.ts";
import { repairActions } from "./repair-actions.ts";

const COMMON_ACTIONS = { ...networkActions, ...processActions, ...dataActions };
export const ACTIONS: Readonly<Record<string, Action>> = {
  ...COMMON_ACTIONS,
  ...repairActions,
  ...majorityActions,
};

export interface Plan {
  readonly seed: number;
  readonly settings: Settings;
  readonly actions: readonly PlannedAction[];
  /** Until it heals clients do next to nothing. */
  readonly quietAtMs: number;
  /** When everything heals. */
  readonly healMs: number;
  /** At that time only a majority heals, and the rest once that has committed a write. */
  readonly healsMajorityFirst?: boolean;
}

/** Done in every run. */
const ALWAYS = [
  "leaders isolated in turn",
  "minority on a stalled disk",
  "transfer",
  "membership: replace",
  "membership: add",
  "compaction",
  "kill",
];

/** A damaged node counts against the faults that a cluster tolerates, so other runs go without. */
const REPAIR_SHARE = 0.35;
const MAJORITY_SHARE = 0.35;

export function drawPlan(seed: number, nodes: number | undefined): Plan {
  const random = new SeededRandom(seed);
  const settings = drawSettings(random, nodes ?? random.pick([3, 3, 3, 5, 5, 7]));
  const stormsMs = random.between(4000, 7000);
  const names = Object.keys(COMMON_ACTIONS);
  const wanted = [...ALWAYS];
  // A run leans to some kinds of trouble: all kinds at once would hide what few do together.
  const favourites = Array.from(
    { length: random.between(3, 9) },
    () => names[random.below(names.length)] ?? "kill",
  );
  const count = random.between(12, 34);
  while (wanted.length < count) {
    const from = random.chance(0.75) ? favourites : names;
    wanted.push(from[random.below(from.length)] ?? "kill");
  }
  const actions = wanted.map((name) => {
    return { atMs: random.between(400, stormsMs), name, seed: random.next() };
  });
  const quietAtMs = stormsMs + 500;
  const healMs = quietAtMs + settings.quietMs;
  if (settings.quietMs > 0) {
    // Messages that were sent before the quiet arrive once more after it.
    for (const backMs of [4000, 2000, 900, 300]) {
      actions.push({ atMs: healMs - backMs, name: "late messages", seed: random.next() });
    }
    actions.push({ atMs: quietAtMs + random.below(settings.quietMs), name: "pause", seed: random.next() });
  }
  if (random.chance(REPAIR_SHARE)) actions.push(...drawRepairs(random, stormsMs));
  actions.sort((a, b) => a.atMs - b.atMs);
  const plan = { seed, settings, actions, quietAtMs, healMs };
  return settings.quietMs === 0 && random.chance(MAJORITY_SHARE) ? endingInMajority(plan, random) : plan;
}

/** Ends the plan at a random moment, while its faults are still in force. */
function endingInMajority(plan: Plan, random: SeededRandom): Plan {
  const healMs = random.between(3000, plan.healMs);
  const missed = { atMs: random.between(400, healMs), name: "missed removal", seed: random.next() };
  const actions = [...plan.actions, missed]
    .filter(({ atMs }) => atMs < healMs)
    .sort((a, b) => a.atMs - b.atMs);
  return { ...plan, actions, quietAtMs: healMs, healMs, healsMajorityFirst: true };
}

/** Many in one run, since a repair also meets what the one before has left in the log and the state. */
function drawRepairs(random: SeededRandom, stormsMs: number): PlannedAction[] {
  const names = Object.keys(repairActions);
  return Array.from({ length: random.between(6, 16) }, () => {
    const name = names[random.below(names.length)] ?? "state damage";
    return { atMs: random.between(400, stormsMs), name, seed: random.next() };
  });
}
