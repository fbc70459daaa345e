// A cluster at two or three sites, of which one is lost, another takes over, or two at the same time, and all come back: with crashes, cut links
// and writes at all of them. What is checked stands beside the invariants of each lineage: docs/internals/raft-testing.md lists them.

import type { SeededRandom } from "#lib/base/seeded-random.ts";
import type { ConfChangeStep } from "#raft/core/confchange/conf-change.ts";
import { proposalName } from "#storage/consensus.ts";
import type { Write } from "#storage/kv-store.ts";
import type { SimulatedMachine } from "../node/simulated-machine.ts";
import { Cluster } from "../world/cluster.ts";
import { drawSettings } from "../world/settings.ts";
import { Violation } from "../world/violation.ts";
import type { LineageWorld } from "./lineage-worlds.ts";
import { INCIDENTS, type Incident, planOf } from "./site-incidents.ts";
import { SiteMachines } from "./site-machines.ts";

export interface SitesResult {
  readonly failovers: number;
  /** Times that two sites took over from the same one. */
  readonly rivalries: number;
  /** Writes that were answered, and those of them that a take-over lost. */
  readonly received: number;
  readonly lost: number;
  /** Machines that kept their data when they went over, and that got new ones. */
  readonly kept: number;
  readonly renewed: number;
  /** What happened at a primary that was cut off, and restarts of DR secondaries without a leader. */
  readonly incidents: readonly string[];
}

type Site = readonly SimulatedMachine[];

const SITE = 3;
const CALM_MS = 60_000;
/** Members that can reach each other have a connection by then. */
const GREETED_MS = 1000;

/** @throws Violation */
export async function simulateSites(
  seed: number,
  random: SeededRandom,
  onViolation: (events: readonly string[]) => void = () => {},
): Promise<SitesResult> {
  const simulation = new SitesSimulation(seed, random);
  try {
    return await simulation.run();
  } catch (error) {
    onViolation(simulation.events);
    throw error;
  }
}

class SitesSimulation {
  readonly #random: SeededRandom;
  readonly #cluster: Cluster;
  readonly #machines: SiteMachines;
  /** By name of the proposal: the lineage whose leader answered. */
  readonly #received = new Map<string, LineageWorld>();
  /** Lineages that have heard of each other, and serve no more. */
  #silent: readonly LineageWorld[] = [];
  readonly #incidents: string[] = [];
  #sequence = 0;
  #rivalries = 0;

  constructor(seed: number, random: SeededRandom) {
    this.#random = random;
    const settings = {
      ...drawSettings(random, SITE),
      clients: 0,
      hasOldVersions: false,
      quietMs: 0,
      hasEqualTimeouts: false,
    };
    this.#cluster = new Cluster({
      seed,
      settings,
      keepsTrace: true,
      admits: (from, to) => this.#machines.admits(from, to),
    });
    this.#machines = new SiteMachines(this.#cluster, random);
  }

  get events(): readonly string[] {
    return this.#cluster.world.trace.lines;
  }

  async run(): Promise<SitesResult> {
    const cluster = this.#cluster;
    const main = [...cluster.machines.values()];
    const others = Array.from({ length: this.#random.between(1, 2) }, () =>
      Array.from({ length: this.#random.between(1, SITE) }, () => cluster.addMachine()),
    );
    for (const machine of cluster.machines.values()) cluster.start(machine);
    this.#write();
    for (const { id } of others.flat()) await this.#change({ action: "add-learner", nodeId: id });
    await this.#pass(300, 2000);
    let sites: readonly Site[] = [main, ...others];
    for (let round = this.#random.between(1, 3); round > 0; round--) sites = await this.#round(sites);
    this.#check();
    const { lineages, newest, kept, renewed } = this.#machines;
    const { executed } = newest.world.history.reference;
    return {
      failovers: lineages.length - 1,
      rivalries: this.#rivalries,
      received: this.#received.size,
      lost: [...this.#received.keys()].filter((name) => !executed.has(name)).length,
      kept,
      renewed,
      incidents: this.#incidents,
    };
  }

  /** The first site is lost and comes back. @returns the sites, the new main one first */
  async #round(sites: readonly Site[]): Promise<readonly Site[]> {
    const [lost = [], ...left] = sites;
    const rivals = this.#random.chance(0.4) ? rivalsIn(left) : undefined;
    const heal = await this.#lose(sites, rivals ? 1 : 0.6);
    const chosen = rivals ? await this.#rivalry(rivals) : (left[0] ?? []);
    const main = left.find((site) => site.includes(chosen[0] as SimulatedMachine)) ?? [];
    await this.#machines.failover([...chosen, ...main.filter((machine) => !chosen.includes(machine))]);
    await this.#pass(0, 3000);
    heal();
    for (const machine of lost) this.#cluster.start(machine);
    await this.#settled();
    for (const { id } of main) await this.#change({ action: "add-voter", nodeId: id });
    return [main, ...sites.filter((site) => site !== main)];
  }

  /** The whole site ends, or its link, or one after the other. @returns mends the link */
  async #lose(sites: readonly Site[], cutShare: number): Promise<() => void> {
    const [lost = [], ...others] = sites;
    const left = others.flat();
    const isCut = this.#random.chance(cutShare);
    const heal = isCut ? this.#cut(lost, left) : () => {};
    await this.#pass(0, 1000);
    if (isCut) {
      for (let count = this.#random.below(4); count > 0; count--)
        await this.#happens(this.#random.pick(INCIDENTS), sites);
      if (this.#random.chance(0.3)) await this.#restart(left);
    }
    const isKilled = this.#random.chance(0.5);
    if (isKilled) for (const machine of lost) machine.losePower();
    // Without either, this is a take-over by force.
    return heal;
  }

  async #happens(incident: Incident, sites: readonly Site[]): Promise<void> {
    const own = this.#machines.newest;
    const leader = this.#machines.leaderOf(own);
    if (!leader || !sites[0]?.includes(leader)) return;
    this.#incidents.push(incident);
    const plan = planOf(incident, { leader, sites, random: this.#random });
    if ("writes" in plan) this.#propose(own, plan.writes);
    else {
      for (const step of plan.steps) {
        if (step.action === "remove") this.#machines.removes(leader, step.nodeId);
        this.#proposeChange(step);
        await this.#pass(100, 200);
      }
    }
    await this.#pass(100, 300);
  }

  async #restart(machines: Site): Promise<void> {
    this.#incidents.push("restart without a leader");
    for (const machine of machines) machine.kill();
    for (const machine of machines) this.#cluster.start(machine);
    await this.#pass(500, 1000);
  }

  /** Both take over, and hear of each other later: neither serves until one is chosen. @returns that one */
  async #rivalry([one, other]: readonly [Site, Site]): Promise<Site> {
    const heal = this.#cut(one, other);
    await this.#machines.failover(one);
    await this.#machines.failover(other);
    this.#rivalries++;
    await this.#pass(0, 3000);
    heal();
    const both = [...one, ...other];
    // Some are still on their way to the lineage that their site began.
    for (let ms = 0; ms < GREETED_MS; ms += GREETED_MS / 10) {
      for (const a of both) for (const b of both) this.#machines.greet(a, b);
      await this.#pass(GREETED_MS / 10, GREETED_MS / 10);
    }
    this.#silent = this.#machines.lineages.slice(-2);
    if (this.#machines.haltedCount !== both.length)
      throw new Violation(
        "two sites that hear each other stop",
        `only ${this.#machines.haltedCount} nodes have`,
      );
    await this.#pass(0, 3000);
    return this.#random.chance(0.5) ? one : other;
  }

  /** @returns mends the links between the two */
  #cut(one: Site, other: Site): () => void {
    const pairs = one.flatMap(({ id: a }) =>
      other.flatMap(({ id: b }) => [[a, b] as const, [b, a] as const]),
    );
    return this.#cluster.world.network.cut(pairs);
  }

  /** A write at each lineage's leader every few milliseconds. */
  #write(): void {
    for (const own of this.#machines.lineages) {
      const value = new Uint8Array(this.#random.below(60));
      this.#propose(own, [{ key: `logical/k${this.#random.below(5)}`, value }]);
    }
    this.#cluster.world.time.after(this.#random.between(5, 40), () => this.#write());
  }

  #propose(own: LineageWorld, writes: readonly Write[]): void {
    const leader = this.#machines.leaderOf(own);
    const process = leader?.process;
    if (!leader || !process?.node) return;
    const id = { origin: 1, sequence: ++this.#sequence, sentAtMs: process.node.clock.nowMs() };
    process.requestService.propose({ epoch: 0, checks: [], writes, id }, ({ kind }) => {
      if (kind !== "committed") return;
      if (leader.world !== own.world || !this.#machines.mayResponse(leader))
        throw new Violation("a replaced site does not answer", `node ${leader.id}`);
      if (this.#silent.includes(own))
        throw new Violation("two sites that hear each other do not answer", `node ${leader.id}`);
      this.#received.set(proposalName(id), own);
    });
  }

  #proposeChange(step: ConfChangeStep): void {
    const process = this.#machines.leaderOf(this.#machines.newest)?.process;
    process?.input(() => {
      process.node?.log.proposeMembership({ transition: "auto", steps: [step], context: new Uint8Array(0) });
    });
  }

  async #change(step: ConfChangeStep): Promise<void> {
    const isDone = (): boolean => {
      const { voters, learners } = this.#machines.newest.world.history.reference.membership;
      return (step.action === "add-voter" ? voters : learners).includes(step.nodeId);
    };
    for (let tries = 0; !isDone(); tries++) {
      if (tries > 100) throw new Violation("liveness", `node ${step.nodeId} cannot become a member`);
      this.#proposeChange(step);
      await this.#cluster.run(this.#nowMs + 500, isDone);
    }
  }

  /** All machines are equal in the newest lineage. */
  async #settled(): Promise<void> {
    const { world } = this.#machines.newest;
    const machines = [...this.#cluster.machines.values()];
    const isSettled = (): boolean =>
      machines.every((machine) => {
        const node = machine.process?.node;
        return machine.world === world && node?.isWhole && world.history.committed - node.log.applied < 50;
      });
    await this.#cluster.run(this.#nowMs + CALM_MS, isSettled);
    if (isSettled()) return;
    const primaries = this.#machines.lineages.flatMap((own) => this.#machines.leaderOf(own)?.id ?? []);
    if (primaries.length > 1)
      throw new Violation(
        "one primary",
        `nodes ${primaries.join(" and ")} lead, after: ${this.#incidents.join(", ")}`,
      );
    const states = machines.map(({ id, state, world: own, process }) => {
      const raft = process?.node?.log;
      return `${id} ${state} in ${own === world ? "the newest" : "an older"} lineage, ${raft?.role.role} at ${raft?.applied}`;
    });
    throw new Violation(
      "liveness",
      `not all follow the newest lineage, at ${world.history.committed}: ${states.join("; ")}`,
    );
  }

  /** What was answered is there, or in a list: as surely committed, if the old site told so. */
  #check(): void {
    const { executed } = this.#machines.newest.world.history.reference;
    const { incomplete } = this.#machines;
    for (const [name, own] of this.#received) {
      if (executed.has(name) || incomplete.has(own)) continue;
      // The write may have survived one failover, and been lost with a later lineage.
      if (incomplete.values().some(({ world }) => world.history.reference.executed.has(name))) continue;
      if (own === this.#machines.newest)
        throw new Violation("answered writes stay", `${name} is lost in the newest lineage`);
      if (!this.#machines.listed.has(name))
        throw new Violation(
          "lost writes are listed",
          `${name}, answered in lineage ${own.lineage.lineageId}, is not`,
        );
    }
  }

  #pass(leastMs: number, mostMs: number): Promise<void> {
    return this.#cluster.run(this.#nowMs + this.#random.between(leastMs, mostMs));
  }

  get #nowMs(): number {
    return this.#cluster.world.time.nowMs;
  }
}

/** Two sites, or two halves of one that do not reach each other. */
function rivalsIn([one = [], other]: readonly Site[]): readonly [Site, Site] | undefined {
  if (other) return [one, other];
  return one.length > 1 ? [one.slice(0, 1), one.slice(1)] : undefined;
}
