// Draws a run about the lifetimes of credentials. Its restores would undo the work of the other stories.
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { Actor } from "../actor.ts";
import { drawSettings, type Plan, type Script } from "../plan.ts";
import { checkAccounts } from "./final-checks.ts";
import { LEASE_STORIES, SOLE_STORIES } from "./lease-stories.ts";
import { ACCOUNT_OPERATIONS } from "./operations.ts";
import { checkPasswords, PASSWORD_STORIES } from "./password-stories.ts";
import { type AccountStory, Scene } from "./scene.ts";
import { NODE_FAULTS, SERVER_FAULTS } from "./troubles.ts";

const STORIES = {
  ...{ ...LEASE_STORIES, ...SOLE_STORIES, ...PASSWORD_STORIES },
  ...{ ...ACCOUNT_OPERATIONS, ...SERVER_FAULTS },
};
type Name = keyof typeof STORIES;
const ALL: Readonly<Record<string, AccountStory>> = { ...STORIES, ...NODE_FAULTS };

/** All stories begin within this time. */
const SPAN_MS = 30_000;
/** These lose statements or connections, which suspends most deadlines for minutes. */
const DOUBTFUL = [
  ...["late-renewal", "failed-shortening", "late-rotation"],
  ...["database-outage", "database-rejects", "lossy-proxy"],
] as const satisfies Name[];

async function prepare(operator: Actor): Promise<Script> {
  const { cluster } = operator;
  const scene = new Scene(operator);
  await scene.prepare(operator);
  const application = new Actor(cluster, "application", cluster.world.random("application"));
  const readPasswords = async (): Promise<void> => {
    for (;;) await application.pause(2000, 6000).then(() => checkPasswords(application, scene));
  };
  application.begin(readPasswords());
  return {
    play: async (name, actor) => ALL[name]?.(actor, scene),
    check: (actor) => checkAccounts(actor, scene),
  };
}

export function drawAccountPlan(seed: number): Plan {
  const random = new SeededRandom(seed);
  const settings = { ...drawSettings(random, seed), storage: "raft" as const };
  const some = (names: readonly Name[], chance: number) => names.filter(() => random.chance(chance));
  const times = (count: number, name: Name) => Array.from({ length: count }, () => name);
  const faults = Object.keys(NODE_FAULTS) as [string, ...string[]];
  const names = [
    ...times(8, "token"),
    ...times(8, "account"),
    ...some(["revoked-owner", "rejected-creation", "crossing-renewals", "rotations"], 0.8),
    ...some(Object.keys(SOLE_STORIES) as Name[], 0.6),
    // A restore excuses the account of a lost statement, so half of the runs with one have none.
    ...some(seed % 8 === 4 ? ["work-pause"] : ["restore", "restore", "work-pause"], 0.4),
    ...some(["interrupted-creation", "interrupted-creation", "interrupted-rotation"], 0.35),
    ...Array.from({ length: random.pick([0, 0, 1, 3]) }, () => random.pick(faults)),
    // The default seeds take turns, so that a short search meets both kinds.
    ...(seed % 4 === 0 ? ["lost-creation", ...some(DOUBTFUL, 0.5)] : []),
    ...some(["long-database-outage"], 0.04),
  ];
  const actions = names.map((name) => ({ name, atMs: random.between(0, SPAN_MS), seed: random.next() }));
  // Before any snapshot, because a restore excuses the accounts that are newer.
  actions.push({ name: "abandoned-creation", atMs: 0, seed: random.next() });
  return { seed, prepare, settings, actions: actions.sort((a, b) => a.atMs - b.atMs) };
}
