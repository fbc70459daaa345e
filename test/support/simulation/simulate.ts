// Runs one plan: trouble, then healing, then what must be true of a healed cluster.

import { SeededRandom } from "#lib/base/seeded-random.ts";
import { allMembers } from "#raft/core/confchange/membership.ts";
import { PATIENCE_MS } from "#storage/replicated/log-clock.ts";
import { decodeStored } from "#storage/state/stored-value.ts";
import { isQuorum } from "./checkers/quorums.ts";
import { ACTIONS, type Plan } from "./plan/draw-plan.ts";
import { healMajority, mustWait } from "./plan/healed-majority.ts";
import { Operator } from "./plan/operator.ts";
import { Cluster } from "./world/cluster.ts";
import type { FaultCounts } from "./world/fault-counts.ts";
import { Violation } from "./world/violation.ts";
import type { EventCounts } from "./world/world.ts";

export interface SimulationResult {
  readonly seed: number;
  readonly hash: string;
  readonly events: EventCounts;
  readonly faults: FaultCounts;
  readonly snapshots: number;
  readonly committed: number;
  readonly virtualMs: number;
  readonly violation: { readonly invariant: string; readonly message: string } | undefined;
  readonly trace: readonly string[];
}

export interface SimulationOptions {
  readonly keepsTrace?: boolean;
}

/** A leader must be there after so many election timeouts, and all members equal after a while more. */
const TIMEOUTS_TO_LEAD = 10;
const CALM_MS = 40_000;

export async function simulate(plan: Plan, options: SimulationOptions = {}): Promise<SimulationResult> {
  const { seed, settings } = plan;
  const cluster = new Cluster({ seed, settings, keepsTrace: options.keepsTrace ?? false });
  let violation: SimulationResult["violation"];
  try {
    await new Simulation(cluster, plan).run();
  } catch (error) {
    const message = error instanceof Error ? (error.stack ?? error.message) : String(error);
    violation = {
      invariant: error instanceof Violation ? error.invariant : "the simulation itself",
      message,
    };
  }
  const { events, faults, trace, snapshots, history, time } = cluster.world;
  return {
    seed,
    hash: trace.hash,
    events,
    faults,
    snapshots: snapshots.completed,
    committed: history.committed,
    virtualMs: time.nowMs,
    violation,
    trace: trace.lines,
  };
}

class Simulation {
  readonly #cluster: Cluster;
  readonly #plan: Plan;
  readonly #operator: Operator;
  #probes = 0;

  constructor(cluster: Cluster, plan: Plan) {
    this.#cluster = cluster;
    this.#plan = plan;
    this.#operator = new Operator(cluster);
  }

  async run(): Promise<void> {
    const cluster = this.#cluster;
    const { quietAtMs, healMs } = this.#plan;
    for (const machine of cluster.machines.values()) cluster.start(machine);
    for (const client of cluster.clients) client.start();
    this.#operator.start();
    this.#schedule();
    await cluster.run(quietAtMs);
    if (healMs > quietAtMs) for (const client of cluster.clients) client.thinkMs = 4000;
    await cluster.run(healMs);
    this.#stopTrouble();
    if (this.#plan.healsMajorityFirst) await this.#expectWriteOfMajority();
    this.#heal();
    await this.#expectQuorum();
    await this.#expectLeader();
    await this.#expectWrite();
    await this.#expectAgreement();
    cluster.clientHistory.check();
  }

  #schedule(): void {
    const cluster = this.#cluster;
    const { time, trace } = cluster.world;
    for (const { atMs, name, seed } of this.#plan.actions) {
      const action = ACTIONS[name];
      if (action === undefined) throw new TypeError(`there is no action ${name}`);
      time.after(atMs, () => {
        trace.line(() => `${time.nowMs.toFixed(3)} -- ${name}`);
        action({ cluster, operator: this.#operator, random: new SeededRandom(seed) });
      });
    }
  }

  #stopTrouble(): void {
    const cluster = this.#cluster;
    cluster.isHealing = true;
    cluster.world.snapshots.breakShare = 0;
    cluster.world.snapshots.corruptShare = 0;
    for (const client of cluster.clients) client.stop();
  }

  #heal(): void {
    const cluster = this.#cluster;
    const { network, trace, time } = cluster.world;
    trace.line(() => `${time.nowMs.toFixed(3)} -- all heals`);
    network.healAll();
    for (const machine of cluster.machines.values()) {
      machine.heal();
      cluster.start(machine);
    }
  }

  async #expectWriteOfMajority(): Promise<void> {
    const { trace, time, faults } = this.#cluster.world;
    const majority = healMajority(this.#cluster);
    if (majority === undefined) return;
    const ids = majority.map(({ id }) => id).join(", ");
    trace.line(() => `${time.nowMs.toFixed(3)} -- only ${ids} heal`);
    if (await this.#commitsWrite()) faults["only a majority healed"]++;
    else if (!mustWait(majority))
      throw new Violation("a majority commits", `no write with ${ids} healed: ${this.#situation()}`);
  }

  /** Liveness: a damaged majority repairs itself without a leader. */
  async #expectQuorum(): Promise<void> {
    const { machines, world } = this.#cluster;
    const isIntact = (id: number): boolean => machines.get(id)?.isStateDamaged !== true;
    const hasQuorum = (): boolean => isQuorum(world.history.reference.membership, isIntact);
    await this.#cluster.run(world.time.nowMs + CALM_MS, hasQuorum);
    if (!hasQuorum()) throw new Violation("liveness", `no repair after healing: ${this.#situation()}`);
  }

  /** Liveness: a healed cluster has an open leader soon. */
  async #expectLeader(): Promise<void> {
    const cluster = this.#cluster;
    const { time } = cluster.world;
    const timeouts = cluster.up().map(({ process }) => process?.node?.log.election.agreedMs ?? 0);
    const timeoutMs = Math.max(500, ...timeouts);
    // Nodes that are starting, or end in their last disk fault, are part of the healing.
    const isLed = (): boolean => cluster.leader()?.process?.node?.proposals.isOpen === true;
    await cluster.run(time.nowMs + TIMEOUTS_TO_LEAD * timeoutMs, isLed);
    // After a full stop, a leader waits for a majority of clocks, and old versions report none.
    if (cluster.leader()?.process?.node?.clock.isWarm === false && cluster.up().some(({ isOld }) => isOld))
      await cluster.run(time.nowMs + PATIENCE_MS + timeoutMs, isLed);
    if (!isLed())
      throw new Violation(
        "liveness",
        `no leader ${TIMEOUTS_TO_LEAD} timeouts after healing: ${this.#situation()}`,
      );
  }

  /** A leader that takes no writes is none. */
  async #expectWrite(): Promise<void> {
    if (await this.#commitsWrite()) return;
    throw new Violation("liveness", `no write after healing: ${this.#situation()}`);
  }

  async #commitsWrite(): Promise<boolean> {
    const { time } = this.#cluster.world;
    let isTaken = false;
    const ask = (): void => {
      const process = this.#cluster.leader()?.process;
      const sentAtMs = process?.node?.clock.nowMs() ?? 0;
      const writes = [{ key: "logical/healed", value: new Uint8Array(8) }];
      const id = { origin: 1_000_000, sequence: ++this.#probes, sentAtMs };
      const epoch = process?.status.get("sealEpoch") ?? 0;
      process?.requestService.propose({ epoch, checks: [], writes, id }, ({ kind }) => {
        isTaken ||= kind === "committed";
      });
      if (!isTaken) time.after(200, ask);
    };
    ask();
    await this.#cluster.run(time.nowMs + CALM_MS, () => isTaken);
    return isTaken;
  }

  async #expectAgreement(): Promise<void> {
    const cluster = this.#cluster;
    const { time, history } = cluster.world;
    const isEqual = (): boolean => this.#operator.isDone && this.#laggards().length === 0;
    await cluster.run(time.nowMs + CALM_MS, isEqual);
    if (!this.#operator.isDone) {
      throw new Violation("liveness", `the membership is not repaired after healing: ${this.#situation()}`);
    }
    const [laggard] = this.#laggards();
    if (laggard !== undefined)
      throw new Violation("liveness", `node ${laggard} is not equal after healing: ${this.#situation()}`);
    for (const id of allMembers(history.reference.membership)) this.#compare(id);
  }

  /** Members that have not applied everything that is committed, or not checked what they have. */
  #laggards(): number[] {
    const { history } = this.#cluster.world;
    return allMembers(history.reference.membership).filter((id) => {
      const node = this.#cluster.machines.get(id)?.process?.node;
      return node === undefined || node.log.applied !== history.committed || !node.isWhole;
    });
  }

  #situation(): string {
    const machines = [...this.#cluster.machines.values()].map(({ id, state, process }) => {
      const raft = process?.node?.log;
      return `${id} ${state} ${raft?.role.role} term ${raft?.role.term} at ${raft?.applied}/${raft?.committed}`;
    });
    return `${JSON.stringify(this.#cluster.world.history.reference.membership)}; ${machines.join("; ")}`;
  }

  /** Record by record: what readers of this node would see. */
  #compare(id: number): void {
    const { records } = this.#cluster.world.history.reference;
    const found =
      this.#cluster.machines
        .get(id)
        ?.store.entries()
        .filter(([key]) => !key.startsWith("!")) ?? [];
    const isSame = found.every(([key, bytes]) => {
      const { version, value } = decodeStored(bytes);
      const known = records.get(key);
      return known?.version === version && known.value.toHex() === value.toHex();
    });
    if (!isSame || found.length !== records.size)
      throw new Violation("equal state at equal index", `not on ${id}`);
  }
}
