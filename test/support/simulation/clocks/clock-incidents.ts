// What happens to a cluster and its clocks in a year. At most a minority of the clocks differs from the rest.

import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { NO_OFFSET } from "#storage/replicated/clock-offset.ts";
import { offsetNow } from "#storage/shared/log-time.ts";
import { ContentReader } from "#storage/snapshot/content-reader.ts";
import { withCurrentTime } from "#storage/snapshot/restored-time.ts";
import { encodeContentHeader } from "#storage/snapshot/state-content.ts";
import type { SimulatedMachine } from "../node/simulated-machine.ts";
import { DAY_MS, HOUR_MS, type Lifetimes, MAX_DRIFT } from "./lifetimes.ts";
import { saveSnapshot } from "./restores.ts";
import { TimedCluster } from "./timed-cluster.ts";

export interface Year {
  readonly random: SeededRandom;
  readonly lifetimes: Lifetimes;
  cluster: TimedCluster;
}

const STEPS_MS = [30_000, 2 * HOUR_MS, 3 * DAY_MS] as const;

export function oneOf<T>(random: SeededRandom, items: readonly T[]): T {
  return items[random.below(items.length)] as T;
}

export async function settle({ cluster, lifetimes }: Year, machines = cluster.voters): Promise<void> {
  await cluster.pass(500);
  await cluster.serve(machines);
  await cluster.pass(1000);
  lifetimes.check(cluster);
  await lifetimes.issue(cluster);
}

export async function passDays({ cluster, random }: Year, days: number): Promise<void> {
  for (let day = 0; day < days; day++) {
    cluster.skip(DAY_MS, () => 1 + (MAX_DRIFT * random.between(-90, 90)) / 100);
    await cluster.pass(500);
    await cluster.serve();
  }
}

function minorityOf({ cluster: { voters }, random }: Year): SimulatedMachine[] {
  const first = random.below(voters.length);
  return [...voters, ...voters].slice(first, first + (voters.length - 1) / 2);
}

function anyStepMs({ random }: Year): number {
  return random.pick(STEPS_MS) * random.pick([1, -1]);
}

async function correctClocks({ cluster }: Year): Promise<void> {
  cluster.synchronize();
  await cluster.pass(500);
}

async function stepAll(year: Year, ms: number): Promise<void> {
  const { cluster, random } = year;
  await correctClocks(year);
  cluster.errorMs += ms;
  for (const { clock } of cluster.voters) {
    clock.jump(ms);
    await cluster.pass(random.below(1000));
  }
}

async function stopAll({ cluster, random }: Year, outageMs: number): Promise<void> {
  for (const machine of cluster.voters) {
    if (random.chance(0.5)) machine.losePower();
    else machine.stopCleanly(() => {});
  }
  await cluster.until("a full stop", () => cluster.voters.every(({ state }) => state === "down"));
  // Messages do not outlast an outage.
  await cluster.pass(100);
  cluster.skip(outageMs, () => 0);
}

export const INCIDENTS = {
  async "a minority's clocks step"(year: Year) {
    await correctClocks(year);
    for (const { clock } of minorityOf(year)) clock.jump(anyStepMs(year));
  },
  async "all clocks step forward"(year: Year) {
    year.lifetimes.concede(-2 * HOUR_MS);
    await stepAll(year, 2 * HOUR_MS);
  },
  async "all clocks step back"(year: Year) {
    await stepAll(year, -year.random.pick(STEPS_MS));
    await settle(year);
    await passDays(year, 2);
  },
  async "all clocks step back, and are corrected"(year: Year) {
    const ms = year.random.pick([2 * HOUR_MS, 10_000 * DAY_MS]);
    await stepAll(year, -ms);
    await settle(year);
    if (year.random.chance(0.5)) await stopAll(year, 600_000);
    if (year.random.chance(0.5)) await settle(year);
    await stepAll(year, ms);
  },
  async "all hosts are suspended"({ cluster, random }: Year) {
    cluster.skip(random.pick(STEPS_MS), () => 0);
  },
  async "one host is suspended"({ cluster, random }: Year) {
    const { process, clock } = oneOf(random, cluster.voters);
    process?.threads.stop(["consensus", "log", "request"], 20_000);
    clock.count(-20_000);
    await cluster.pass(20_000);
  },
  async "the leader restarts"({ cluster, random }: Year) {
    cluster.leader?.kill();
    await cluster.pass(random.below(10_000));
  },
  async "the quorum is lost"(year: Year) {
    const { cluster, lifetimes } = year;
    const survivors = minorityOf(year);
    for (const machine of cluster.voters) if (!survivors.includes(machine)) machine.kill();
    await cluster.pass(5000);
    cluster.skip(HOUR_MS / 2, () => 1);
    // Stale reads use the survivors' time.
    lifetimes.check(cluster);
  },
  async "all nodes restart"(year: Year) {
    await stopAll(year, 0);
  },
  async "the power is cut"(year: Year) {
    await stopAll(year, year.random.pick(STEPS_MS));
  },
  async "a bare majority returns with a stopped clock"(year: Year) {
    const { cluster, random } = year;
    const late = minorityOf(year);
    const first = cluster.voters.filter((machine) => !late.includes(machine));
    await correctClocks(year);
    await stopAll(year, 2 * HOUR_MS);
    oneOf(random, first).clock.jump(-2 * HOUR_MS);
    await cluster.serve(first);
    await correctClocks(year);
    await settle(year, first);
  },
  async "a node repairs its state"({ cluster, random }: Year) {
    if (cluster.voters.length > 1) oneOf(random, cluster.voters).process?.findDamage("reported");
    await cluster.pass(2000);
  },
  async "a member with a wrong clock joins"(year: Year) {
    const { cluster, random } = year;
    await correctClocks(year);
    const joining = await cluster.addLearner(anyStepMs(year));
    await settle(year);
    if (cluster.voters.length === 1) cluster.synchronize([joining]);
    await cluster.replace([oneOf(random, cluster.voters)], [joining]);
  },
  async "a site with a fast clock fails over"(year: Year) {
    const { cluster } = year;
    const site: SimulatedMachine[] = [];
    await correctClocks(year);
    // Of equal logs, the first one's node is promoted.
    while (site.length < cluster.voters.length)
      site.push(await cluster.addLearner(site.length === 0 && cluster.voters.length > 1 ? 2 * HOUR_MS : 0));
    await cluster.pass(1000);
    for (const machine of cluster.voters) machine.losePower();
    await cluster.pass(10_000);
    await cluster.failOver(site);
    await cluster.until("the site to follow", () => cluster.isLed(site));
    await cluster.replace(cluster.voters, site);
  },
  async "a restore undoes a step forward"(year: Year) {
    const { cluster, lifetimes, random } = year;
    const restore = saveSnapshot(cluster, lifetimes);
    const ms = random.pick([2 * HOUR_MS, 365 * DAY_MS]);
    lifetimes.concede(-ms);
    await stepAll(year, ms);
    await settle(year);
    // These nodes keep the time of the accident until they have the restored state.
    const absent = random.chance(0.5) ? minorityOf(year) : [];
    const present = cluster.voters.filter((machine) => !absent.includes(machine));
    for (const machine of absent) machine.kill();
    await stepAll(year, -ms);
    await settle(year, present);
    if (random.chance(0.5)) await stopAll(year, 600_000);
    await settle(year, present);
    await restore();
    if (random.chance(0.5)) await stopAll(year, 600_000);
  },
  async "a restore follows a step back"(year: Year) {
    const restore = saveSnapshot(year.cluster, year.lifetimes);
    await stopAll(year, 600_000);
    await settle(year);
    await stepAll(year, -2 * HOUR_MS);
    await settle(year);
    await passDays(year, 2);
    await settle(year);
    await stopAll(year, 3 * HOUR_MS);
    await settle(year);
    await restore();
  },
  /** The new nodes get only the archive's header. */
  async "a snapshot is restored in a new cluster"(year: Year) {
    const { cluster: lost, random } = year;
    const { logTimeMs, trueMs } = await lost.write();
    const status = lost.voters[0]?.process?.status;
    const offset = (status && offsetNow(status)) ?? NO_OFFSET;
    const cluster = new TimedCluster(random, lost.voters.length, trueMs + random.pick(STEPS_MS));
    year.cluster = cluster;
    cluster.errorMs = lost.errorMs;
    cluster.synchronize();
    await cluster.serve();
    const archive = new ContentReader();
    archive.take(
      withCurrentTime(offset, Math.floor(cluster.trueMs) + lost.errorMs)(encodeContentHeader(logTimeMs)),
    );
    for (const { process } of cluster.voters) process?.node?.clock.applied(archive.logTimeMs);
    await settle(year);
    await passDays(year, 2);
  },
} satisfies Record<string, (year: Year) => Promise<void>>;

export type Incident = keyof typeof INCIDENTS;
