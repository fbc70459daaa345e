// Three simulated nodes on finite volumes, with clients that pass the production admission rule.
import { requireSpace, spaceForWrites } from "#core/pipeline/space-for-writes.ts";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import type { Outcome } from "#storage/consensus.ts";
import type { WriteKind } from "#storage/disk/disk-space.ts";
import type { Write } from "#storage/kv-store.ts";
import type { CheckpointLimits } from "#storage/replicated/state/checkpoints.ts";
import { CALM_SETTINGS } from "../calm-settings.ts";
import type { SimulatedMachine } from "../node/simulated-machine.ts";
import { Cluster } from "../world/cluster.ts";
import type { Settings } from "../world/settings.ts";
import { Violation } from "../world/violation.ts";
import { MIB, SCALE, SimulatedVolume } from "./simulated-volume.ts";

const STEP_MS = 50;
const A_DISK = { record: { nodeId: "" }, dataDirectory: "" };

function scaledSettings(): Settings {
  const { limits, log } = CALM_SETTINGS;
  const scaled = (name: keyof CheckpointLimits): number => limits.checkpoints[name] / SCALE;
  const checkpoints = {
    ...limits.checkpoints,
    checkpointBytes: scaled("checkpointBytes"),
    trailingBytes: scaled("trailingBytes"),
    laggingBytes: scaled("laggingBytes"),
  };
  const small = { segmentBytes: log.segmentBytes / SCALE, entryBytes: 8192, snapshotBytes: 2048 };
  return { ...CALM_SETTINGS, clients: 8, limits: { ...limits, checkpoints }, log: { ...log, ...small } };
}

export class FillingCluster {
  readonly machines: readonly SimulatedMachine[];
  readonly #cluster: Cluster;
  readonly #volumes = new Map<SimulatedMachine, SimulatedVolume>();
  /** Machines that are down on purpose. */
  readonly #killed = new Set<SimulatedMachine>();
  #sequence = 0;

  constructor(random: SeededRandom) {
    this.#cluster = new Cluster({ seed: random.next(), settings: scaledSettings(), keepsTrace: true });
    this.machines = [...this.#cluster.machines.values()];
    for (const machine of this.machines) {
      const volume = new SimulatedVolume(machine, random.between(216, 232) * MIB);
      machine.diskFaults.volume = volume;
      this.#volumes.set(machine, volume);
      this.#killed.add(machine);
      this.restart(machine);
    }
  }

  get nowMs(): number {
    return this.#cluster.world.time.nowMs;
  }

  get leader(): SimulatedMachine | undefined {
    return this.#cluster.leader();
  }

  volumeOf(machine: SimulatedMachine): SimulatedVolume {
    return this.#volumes.get(machine) as SimulatedVolume;
  }

  kill(machine: SimulatedMachine): void {
    this.#killed.add(machine);
    machine.kill();
  }

  restart(machine: SimulatedMachine): void {
    this.#cluster.world.time.after(0, () => {
      this.#killed.delete(machine);
      return machine.start();
    });
  }

  /** @returns ends the partition */
  isolate({ id }: SimulatedMachine): () => void {
    const others = this.machines.filter((other) => other.id !== id);
    const pairs = others.flatMap((other): [number, number][] => [
      [id, other.id],
      [other.id, id],
    ]);
    return this.#cluster.world.network.cut(pairs);
  }

  later(ms: number, run: () => void): void {
    this.#cluster.world.time.after(ms, run);
  }

  /** `rejected`: the client got 423. */
  write(kind: WriteKind, write: Write, done: (outcome: Outcome["kind"] | "rejected") => void): void {
    const process = this.leader?.process;
    if (!process?.node || !process.status.isOpenLeader) return;
    try {
      requireSpace(spaceForWrites(process.status, A_DISK), kind);
    } catch {
      done("rejected");
      return;
    }
    const id = { origin: 1, sequence: ++this.#sequence, sentAtMs: process.node.clock.nowMs() };
    process.requestService.propose({ epoch: 0, checks: [], writes: [write], id }, ({ kind }) => done(kind));
  }

  /** Calls `act` regularly until `isSo`. @throws Violation of `property` after `limitMs` */
  async until(property: string, limitMs: number, isSo: () => boolean, act = (): void => {}): Promise<void> {
    for (const untilMs = this.nowMs + limitMs; !isSo();) {
      if (this.nowMs >= untilMs) throw this.violation(property);
      act();
      await this.#cluster.run(this.nowMs + STEP_MS);
      if (this.machines.some((machine) => machine.state === "down" && !this.#killed.has(machine)))
        throw this.violation("a full disk ends no process");
    }
  }

  pass(ms: number, act?: () => void): Promise<void> {
    const untilMs = this.nowMs + ms;
    return this.until("time passes", 2 * ms, () => this.nowMs >= untilMs, act);
  }

  violation(property: string): Violation {
    const disks = [...this.#volumes].map(([{ id, process }, { level, freeBytes }]) => {
      const applied = process?.node?.log.applied;
      return `node ${id}: ${level}, ${Math.floor(freeBytes / MIB)} MiB free, applied ${applied}`;
    });
    const trace = this.#cluster.world.trace.lines.slice(-12);
    return new Violation(property, [`at ${this.nowMs} ms`, ...disks, ...trace].join("\n"));
  }
}
