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
import { Sites } from "./sites.ts";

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
  /** Power losses between the steps of a change of lineage. */
  readonly interrupted: number;
  /** What happened at a primary that was cut off, and at the DR secondaries. */
  readonly incidents: readonly string[];
}

type Site = readonly SimulatedMachine[];

const SITE = 3;
const CALM_MS = 60_000;
/** Members that can reach each other have a connection by then, also after a power loss. */
const GREETED_MS = 5000;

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
  readonly #sites: Sites;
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
      admits: (from, to) => this.#sites.admits(from, to),
    });
    this.#sites = new Sites(this.#cluster, random);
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
    for (const machine of cluster.machines.values()) {
      this.#sites.add(machine);
      cluster.start(machine);
    }
    this.#write();
    for (const { id } of others.flat()) await this.#change({ action: "add-learner", nodeId: id });
    await this.#pass(300, 2000);
    let sites: readonly Site[] = [main, ...others];
    for (let round = this.#random.between(1, 3); round > 0; round--) sites = await this.#round(sites);
    this.#check();
    const { lineages, newest, counts } = this.#sites;
    const { executed } = newest.world.history.reference;
    return {
      failovers: lineages.length - 1,
      rivalries: this.#rivalries,
      received: this.#received.size,
      lost: [...this.#received.keys()].filter((name) => !executed.has(name)).length,
      ...counts,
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
    if (!rivals) await this.#disturb(main);
    await this.#sites.failover([...chosen, ...main.filter((machine) => !chosen.includes(machine))]);
    await this.#pass(0, 3000);
    heal();
    for (const machine of lost) this.#cluster.start(machine);
    await this.#settled();
    const remaining = main.filter(({ state }) => state !== "lost");
    for (const { id } of remaining) await this.#change({ action: "add-voter", nodeId: id });
    return [remaining, ...sites.filter((site) => site !== main)];
  }

  /** At the site that is about to fail over. */
  async #disturb(site: Site): Promise<void> {
    if (this.#random.chance(0.25)) {
      this.#incidents.push("canceled failover");
      await this.#sites.cancelFailover(site);
    }
    const [, victim] = site;
    if (!victim || !this.#random.chance(0.6)) return;
    this.#incidents.push("repair during a failover");
    this.#cluster.world.time.after(this.#random.below(60), () => victim.process?.findDamage("reported"));
    await this.#pass(0, 60);
  }

  /** No peer of another lineage can repair a node, so its log tells the operator to replace it. */
  #retireStranded(): void {
    const machines = [...this.#cluster.machines.values()];
    for (const machine of machines) {
      if (!machine.process?.isRepairing || machine.world === this.#sites.newest.world) continue;
      if (machines.every((other) => other === machine || other.world !== machine.world))
        this.#cluster.retire(machine);
    }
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
    const own = this.#sites.newest;
    const leader = this.#sites.leaderOf(own);
    if (!leader || !sites[0]?.includes(leader)) return;
    this.#incidents.push(incident);
    const plan = planOf(incident, { leader, sites, random: this.#random });
    if ("writes" in plan) this.#propose(own, plan.writes);
    else {
      for (const step of plan.steps) {
        if (step.action === "remove") this.#sites.removes(leader, step.nodeId);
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
    await this.#sites.failover(one);
    await this.#sites.failover(other);
    this.#rivalries++;
    await this.#pass(0, 3000);
    heal();
    const both = [...one, ...other];
    const running = (): Site =>
      both.filter(({ site }) => site?.halt?.kind !== "rival" && site?.halt?.kind !== "follows");
    await this.#cluster.run(this.#nowMs + GREETED_MS, () => running().length === 0);
    if (running().length > 0)
      throw new Violation("two sites that hear each other stop", `node ${running()[0]?.id} has not`);
    this.#silent = this.#sites.lineages.slice(-2);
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
    for (const own of this.#sites.lineages) {
      const value = new Uint8Array(this.#random.below(60));
      this.#propose(own, [{ key: `logical/k${this.#random.below(5)}`, value }]);
    }
    this.#cluster.world.time.after(this.#random.between(5, 40), () => this.#write());
  }

  #propose(own: LineageWorld, writes: readonly Write[]): void {
    const leader = this.#sites.leaderOf(own);
    const process = leader?.process;
    if (!leader || !process?.node) return;
    const id = { origin: 1, sequence: ++this.#sequence, sentAtMs: process.node.clock.nowMs() };
    const wasHalted = process.status.isHalted;
    process.requestService.propose({ epoch: 0, checks: [], writes, id }, ({ kind }) => {
      if (kind !== "committed") return;
      if (leader.world !== own.world || wasHalted)
        throw new Violation("a replaced site does not answer", `node ${leader.id}`);
      if (this.#silent.includes(own))
        throw new Violation("two sites that hear each other do not answer", `node ${leader.id}`);
      this.#received.set(proposalName(id), own);
    });
  }

  #proposeChange(step: ConfChangeStep): void {
    const process = this.#sites.leaderOf(this.#sites.newest)?.process;
    process?.input(() => {
      process.node?.log.proposeMembership({ transition: "auto", steps: [step], context: new Uint8Array(0) });
    });
  }

  async #change(step: ConfChangeStep): Promise<void> {
    const isDone = (): boolean => {
      const { voters, learners } = this.#sites.newest.world.history.reference.membership;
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
    const { world } = this.#sites.newest;
    const machines = [...this.#cluster.machines.values()];
    const isSettled = (): boolean =>
      machines.every((machine) => {
        if (machine.state === "lost") return true;
        const node = machine.isDoomed ? undefined : machine.process?.node;
        return machine.world === world && node?.isWhole && world.history.committed - node.log.applied < 50;
      });
    for (let ms = 0; ms < CALM_MS && !isSettled(); ms += 1000) {
      this.#retireStranded();
      await this.#cluster.run(this.#nowMs + 1000, isSettled);
    }
    if (isSettled()) return;
    const primaries = this.#sites.lineages.flatMap((own) => this.#sites.leaderOf(own)?.id ?? []);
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
    const { executed } = this.#sites.newest.world.history.reference;
    const { incomplete } = this.#sites;
    for (const [name, own] of this.#received) {
      if (executed.has(name) || incomplete.has(own.world)) continue;
      // The write may have survived one failover, and been lost with a later lineage.
      if (incomplete.values().some((world) => world.history.reference.executed.has(name))) continue;
      if (own === this.#sites.newest)
        throw new Violation("answered writes stay", `${name} is lost in the newest lineage`);
      if (!this.#sites.listed.has(name))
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
