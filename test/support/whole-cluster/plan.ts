// Draws all that happens from a seed before anything runs, so that parts of the plan can be left out.
import { SeededRandom } from "#lib/base/seeded-random.ts";
import type { PlannedAction } from "#test/simulation/plan/action.ts";
import { Actor, type Story } from "./actor.ts";
import { checkHealedCluster } from "./final-checks.ts";
import { CRASHES } from "./stories/crashes.ts";
import { DATA_STORIES, prepareData } from "./stories/data.ts";
import { BACKEND_FAULTS, FAULTS, PEER_FAULTS, rollBackBackend } from "./stories/faults.ts";
import { LOGIN_STORIES } from "./stories/logins.ts";
import { LEADER_CHANGES, OPERATIONS, ROUTINES, saveSnapshot } from "./stories/operations.ts";
import { RACES, unansweredWrite } from "./stories/races.ts";
import { untilUnknown, use } from "./stories/steps.ts";
import { TOKEN_STORIES } from "./stories/tokens.ts";

const TROUBLES: Readonly<Record<string, Story>> = {
  ...{ ...LEADER_CHANGES, ...OPERATIONS, ...FAULTS, ...CRASHES, ...RACES },
  ...{ ...PEER_FAULTS, ...BACKEND_FAULTS, "backend-rollback": rollBackBackend },
  "unanswered-write": unansweredWrite,
};
const WORK: Readonly<Record<string, Story>> = {
  ...TOKEN_STORIES,
  ...LOGIN_STORIES,
  ...DATA_STORIES,
  ...ROUTINES,
};

function play(name: string, actor: Actor): Promise<void> {
  const trouble = TROUBLES[name];
  if (!trouble) return untilUnknown(actor, WORK[name] ?? saveSnapshot);
  return actor.cluster.troubles.during(() => untilUnknown(actor, trouble));
}

export interface Settings {
  readonly latencyMs: number;
  readonly diskMs: number;
  readonly requestThreads: number;
  readonly seal: "shamir" | "transit" | "static";
  readonly storage: "raft" | "shared";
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
const SPAN_MS = 12_000;
/** Consecutive seeds take turns, so that a short search meets each. */
const DEPLOYMENTS = [
  { seal: "transit", storage: "raft" },
  { seal: "shamir", storage: "raft" },
  { seal: "transit", storage: "raft" },
  { seal: "shamir", storage: "shared" },
  { seal: "shamir", storage: "raft" },
  { seal: "static", storage: "raft" },
  { seal: "transit", storage: "shared" },
] as const;
const RECHECKED = { newest: 8, others: 3 };

async function prepare(operator: Actor): Promise<Script> {
  await prepareData(operator);
  const { cluster } = operator;
  const auditor = new Actor(cluster, "auditor", cluster.world.random("auditor"));
  let isOver = false;
  const recheckEachLeader = async (): Promise<void> => {
    for (let last = cluster.leader(auditor.random); !isOver; await auditor.pause(20)) {
      const leader = cluster.nodes.find((node) => node.leads && !last.leads) ?? last;
      if (leader !== last) recheck(auditor);
      last = leader;
    }
  };
  auditor.begin(recheckEachLeader());
  return {
    play,
    check(actor) {
      isOver = true;
      return checkHealedCluster(actor);
    },
  };
}

/** A new leader is most likely to have missed the newest changes. */
function recheck(actor: Actor): void {
  const facts = [...actor.cluster.facts].filter(({ hasUsesLeft }) => !hasUsesLeft);
  const others = facts.filter(() => actor.random.chance(RECHECKED.others / facts.length));
  for (const fact of [...others, ...facts.slice(-RECHECKED.newest)]) actor.begin(use(actor, fact));
}

export function drawSettings(random: SeededRandom, turn: number): Settings {
  return {
    latencyMs: random.pick([0.2, 1, 5]),
    diskMs: random.pick([0.3, 2, 8]),
    requestThreads: random.pick([1, 1, 2]),
    ...(DEPLOYMENTS[turn % DEPLOYMENTS.length] ?? DEPLOYMENTS[0]),
  };
}

function drawTroubles(random: SeededRandom, { seal, storage }: Settings): { name: string; atMs: number }[] {
  const draw = (stories: object, count: number): string[] =>
    Array.from({ length: count }, () => random.pick(Object.keys(stories) as [string]));
  const anyTime = (name: string) => ({ name, atMs: random.between(0, SPAN_MS) });
  const spread = (names: string[]) =>
    names.map((name, at) => ({ name, atMs: ((at + 1) * SPAN_MS) / names.length + random.below(1000) }));
  // The strictest bounds on a crash hold when nothing else goes wrong.
  if (random.chance(0.1)) return draw(CRASHES, 1).map(anyTime);
  if (storage === "shared" && random.chance(0.4)) {
    const faults = [...draw(BACKEND_FAULTS, 1), ...Array(4).fill("backend-rollback")];
    return [...spread(Array(3).fill("step-down")), ...faults.map(anyTime)];
  }
  const others = [
    ...Object.keys(RACES),
    ...draw(FAULTS, random.pick([0, 1, 2, 4])),
    ...Object.keys(OPERATIONS).filter(
      (name) => random.chance(0.35) && (storage === "raft" || name !== "member-replacement"),
    ),
    ...draw(CRASHES, Number(random.chance(0.2))),
    ...draw(PEER_FAULTS, seal === "transit" ? 2 : 0),
    ...draw(BACKEND_FAULTS, storage === "shared" ? 2 : 0),
    ...(random.chance(0.1) ? ["unanswered-write"] : []),
  ];
  return [...spread(draw(LEADER_CHANGES, storage === "shared" ? 3 : 5)), ...others.map(anyTime)];
}

/** @param turn counts the plans of this kind */
export function drawPlan(seed: number, turn: number): Plan {
  const random = new SeededRandom(seed);
  const settings = drawSettings(random, turn);
  const troubles = drawTroubles(random, settings);
  // Each pair of turns has all stories, in changing company.
  const deck = new SeededRandom(Math.ceil(turn / 2));
  const names = [
    ...Object.keys(WORK).filter((name) => name !== "counted-writes" && deck.below(2) === turn % 2),
    "single-use",
    "key-rotation",
  ];
  const work = names.map((name) => ({ name, atMs: random.between(0, SPAN_MS - 2000) }));
  work.push({ name: "counted-writes", atMs: 0 });
  // Some tokens expire while the whole cluster is down.
  for (const { atMs } of troubles.filter(({ name }) => name === "outage"))
    for (const earlierMs of [100, 200])
      work.push({ name: "expiration", atMs: Math.max(0, atMs - earlierMs) });
  if (random.chance(0.5)) work.push({ name: "snapshot", atMs: random.between(2000, SPAN_MS) });
  const actions = [...troubles, ...work].map((action) => ({ ...action, seed: random.next() }));
  return { seed, prepare, settings, actions: actions.sort((a, b) => a.atMs - b.atMs) };
}
