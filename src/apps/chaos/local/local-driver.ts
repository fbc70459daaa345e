// Injects built-in faults into the local cluster, round by round, and lets it recover after each round.
import type { LocalServer } from "#apps/local/local-server.ts";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { ChaosError } from "../chaos-error.ts";
import type { DriverContext, FaultDriver } from "../faults/fault-driver.ts";
import { type Call, placeOf } from "../history/run-history.ts";
import { pause } from "../pause.ts";
import { DAMAGED, DISK_FULL, summaryOf } from "../requester.ts";
import { drawPlan, type PlannedFault } from "./faults/draw-plan.ts";
import type { Faults } from "./faults/fault.ts";
import { strayDamageIn } from "./faults/state-faults.ts";
import type { LocalCluster } from "./local-cluster.ts";

export interface LocalPlan {
  readonly cluster: LocalCluster;
  readonly faults: Faults;
  readonly seed: number;
  /** Without it, each fault occurs once. */
  readonly durationMs: number | undefined;
}

/** Normal operation before each round. */
const CALM_MS = 1000;
/** On a busy machine, a shorter wait would miss the leader and hit a random node. */
const LEADER_TIMEOUT_MS = 10_000;
/** A client cannot tell a node that hangs from one that cannot keep up. */
const OVERLOAD_HINT = " (if the machine is overloaded, lower the rate)";

export function localDriver(plan: LocalPlan): FaultDriver {
  return async (context) => {
    const { history, interrupted } = context;
    const { faults, seed, durationMs } = plan;
    let rounds = 0;
    for (const round of drawPlan(seed, faults)) {
      await pause(CALM_MS, interrupted);
      const isOver =
        durationMs === undefined ? rounds++ === Object.keys(faults).length : history.nowMs >= durationMs;
      if (isOver || interrupted.aborted || !(await survives(plan, round, context))) return;
    }
  };
}

/** @returns whether the cluster recovered from the round */
async function survives(
  plan: LocalPlan,
  round: readonly PlannedFault[],
  context: DriverContext,
): Promise<boolean> {
  const { history, fail } = context;
  const [firstCall, fromMs] = [history.calls.length, history.nowMs];
  try {
    await runRound(plan, round, context);
  } catch (error) {
    if (!(error instanceof ChaosError)) throw error;
    // Nothing but the fault touched this cluster, so a failure to recover is a defect.
    fail(error.message);
    return false;
  }
  for (const call of history.calls.slice(firstCall))
    if (call.atMs >= fromMs && isDefect(call, round, plan))
      fail(`${placeOf(call)}: ${summaryOf(call)}${call.status === 0 ? OVERLOAD_HINT : ""}`);
  const damaged = strayDamageIn(plan.cluster);
  for (const { name } of damaged)
    fail(`the state of ${name} is damaged, although this run did not corrupt it`);
  return damaged.length === 0;
}

async function runRound(
  plan: LocalPlan,
  round: readonly PlannedFault[],
  context: DriverContext,
): Promise<void> {
  const { cluster, faults } = plan;
  const wait = (ms: number): Promise<void> => pause(ms, context.interrupted);
  const candidates = [...cluster.nodes];
  const inject = async ({ name, seed, afterMs, hitsLeader }: PlannedFault): Promise<void> => {
    const random = new SeededRandom(seed);
    await wait(afterMs);
    const leader = hitsLeader ? await cluster.leader(LEADER_TIMEOUT_MS) : undefined;
    const at =
      leader && candidates.includes(leader) ? candidates.indexOf(leader) : random.below(candidates.length);
    const victim = candidates.splice(at, 1)[0] as LocalServer;
    using records = new DisposableStack();
    const say = (what: string): void => void records.use(context.begin(name, what));
    await faults[name]?.run({ cluster, random, victim, say, wait, interrupted: context.interrupted });
  };
  const results = await Promise.allSettled(round.map(inject));
  cluster.network.heal();
  for (const result of results) if (result.status === "rejected") throw result.reason;
  // A node whose disk was full may have exited. Any other exit is a crash, which `healthy` reports.
  if (round.some(({ name }) => name === "disk-full"))
    await Promise.all(cluster.nodes.map((node) => cluster.start(node)));
  await cluster.healthy();
}

/** Responses that could have another cause in an operator's cluster, but not in this one. */
function isDefect(
  { status, reason }: Call,
  round: readonly PlannedFault[],
  { faults, cluster }: LocalPlan,
): boolean {
  // A standby relays the leader's response, so only the logs tell which node it was.
  if (reason === DAMAGED) return cluster.corrupted.size === 0;
  // A majority has space as long as only one disk is full.
  if (status === DISK_FULL) return round.filter(({ name }) => name === "disk-full").length < 2;
  return status === 0 && round.every(({ name }) => faults[name]?.keepsNodesUp);
}
