// A simulated cluster whose true time is known, and can pass faster than its events.
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import type { ConfChangeStep } from "#raft/core/confchange/conf-change.ts";
import { allMembers } from "#raft/core/confchange/membership.ts";
import type { Write } from "#storage/kv-store.ts";
import { CALM_SETTINGS } from "../calm-settings.ts";
import type { SimulatedMachine } from "../node/simulated-machine.ts";
import { Sites } from "../sites/sites.ts";
import { Cluster } from "../world/cluster.ts";
import { Violation } from "../world/violation.ts";

const LIVENESS_MS = 300_000;
const LOG_LIMITS = { ...CALM_SETTINGS.log, segmentBytes: 256 * 1024, entryBytes: 1024 };

export class TimedCluster {
  readonly #cluster: Cluster;
  readonly #sites: Sites;
  #skippedMs: number;
  #sequence = 0;
  voters: readonly SimulatedMachine[];
  /** How far the majority's wall clock is ahead of true time. */
  errorMs = 0;

  constructor(random: SeededRandom, nodes: number, trueMs: number) {
    this.#skippedMs = trueMs;
    this.#cluster = new Cluster({
      seed: random.next(),
      settings: { ...CALM_SETTINGS, nodes, log: LOG_LIMITS },
      keepsTrace: false,
      admits: (from, to) => this.#sites.admits(from, to),
    });
    this.#sites = new Sites(this.#cluster, random);
    this.voters = [...this.#cluster.machines.values()];
    for (const machine of this.voters) this.#sites.add(machine);
    this.synchronize();
  }

  get trueMs(): number {
    return this.#skippedMs + this.#cluster.world.time.nowMs;
  }

  get leader(): SimulatedMachine | undefined {
    return this.#sites.leaderOf(this.#sites.newest);
  }

  /** Sets clocks to the majority's, as well as a poor NTP client does. */
  synchronize(machines = this.voters): void {
    for (const { clock, random } of machines)
      clock.jump(this.trueMs + this.errorMs + random.between(-200, 200) - clock.wallMs());
  }

  /** Time passes on the wall clocks. @param rate of each monotonic clock; 0 on a suspended host */
  skip(ms: number, rate: () => number): void {
    this.#skippedMs += ms;
    for (const { clock } of this.#cluster.machines.values()) {
      clock.jump(ms);
      clock.count(ms * rate());
    }
  }

  pass(ms: number): Promise<void> {
    return this.#cluster.run(this.#cluster.world.time.nowMs + ms);
  }

  async until(what: string, isSo: () => boolean, act = (): void => {}): Promise<void> {
    for (let waitedMs = 0; !isSo(); waitedMs += 250) {
      if (waitedMs > LIVENESS_MS) throw new Violation("liveness", `waiting for ${what}: ${this.#roles}`);
      act();
      await this.pass(250);
    }
  }

  /** Starts these machines, and waits until they follow a leader. */
  async serve(machines = this.voters): Promise<void> {
    for (const machine of machines) this.#cluster.start(machine);
    await this.until("a leader", () => this.isLed(machines));
  }

  isLed(machines: readonly SimulatedMachine[]): boolean {
    const follows = ({ process }: SimulatedMachine): boolean =>
      process?.node?.isWhole === true && process.node.log.role.leader === this.leader?.id;
    return machines.every(follows);
  }

  /** Commits an entry, as a login does. @returns the log time at which it was proposed, and the true time */
  async write(): Promise<{ logTimeMs: number; trueMs: number }> {
    let written = { logTimeMs: 0, trueMs: 0 };
    const propose = (): void => {
      const process = this.leader?.process;
      const time = { logTimeMs: process?.node?.clock.nowMs() ?? 0, trueMs: this.trueMs };
      const id = { origin: 1, sequence: ++this.#sequence, sentAtMs: time.logTimeMs };
      const writes = [{ key: "logical/token", value: new Uint8Array(1) }];
      process?.requestService.propose({ epoch: 0, checks: [], writes, id }, ({ kind }) => {
        if (kind === "committed") written = time;
      });
    };
    await this.until("a commit", () => written.trueMs > 0, propose);
    return written;
  }

  /** Commits an entry that must not be repeated. */
  async writeOnce(writes: readonly Write[]): Promise<void> {
    const process = this.leader?.process;
    const id = { origin: 1, sequence: ++this.#sequence, sentAtMs: process?.node?.clock.nowMs() ?? 0 };
    let isCommitted = false;
    process?.requestService.propose({ epoch: 0, checks: [], writes, id }, ({ kind }) => {
      isCommitted = kind === "committed";
    });
    await this.until("a commit", () => isCommitted);
  }

  async addLearner(skewMs: number): Promise<SimulatedMachine> {
    const machine = this.#cluster.addMachine();
    this.#sites.add(machine);
    this.synchronize([machine]);
    machine.clock.jump(skewMs);
    this.#cluster.start(machine);
    await this.#change({ action: "add-learner", nodeId: machine.id });
    await this.until("a copy", () => machine.process?.node?.log.applied === machine.world.history.committed);
    return machine;
  }

  async replace(leaving: readonly SimulatedMachine[], joining: readonly SimulatedMachine[]): Promise<void> {
    for (const { id } of joining) await this.#change({ action: "add-voter", nodeId: id });
    for (const { id } of leaving) await this.#change({ action: "remove", nodeId: id });
    await this.pass(1000);
    for (const machine of leaving) this.#cluster.retire(machine);
    this.voters = [...this.voters.filter((machine) => !leaving.includes(machine)), ...joining];
  }

  failOver(site: readonly SimulatedMachine[]): Promise<void> {
    return this.#sites.failover(site);
  }

  get #roles(): string {
    const machines = [...this.#cluster.machines.values()];
    return machines
      .map(({ id, state, process }) => `${id} ${process?.node?.log.role.role ?? state}`)
      .join(", ");
  }

  #change(step: ConfChangeStep): Promise<void> {
    const isDone = (): boolean => {
      const { membership } = this.#sites.newest.world.history.reference;
      if (step.action === "add-voter") return membership.voters.includes(step.nodeId);
      return allMembers(membership).includes(step.nodeId) !== (step.action === "remove");
    };
    return this.until(step.action, isDone, () => {
      const process = this.leader?.process;
      process?.input(() => {
        process.node?.log.proposeMembership({
          transition: "auto",
          steps: [step],
          context: new Uint8Array(0),
        });
      });
    });
  }
}
