// Fills the disks of a cluster under kills and partitions, and checks that reads never stop, that cleanup has
// room, and that space returns (docs/decisions/disk-space.md).
import { SeededRandom } from "#lib/base/seeded-random.ts";
import type { WriteKind } from "#storage/disk/disk-space.ts";
import type { SimulatedMachine } from "../node/simulated-machine.ts";
import { FillingCluster } from "./filling-cluster.ts";

export const CAUSES = [
  "logins",
  "secrets",
  "foreign files",
  "secrets and the leader's foreign file",
] as const;
type Cause = (typeof CAUSES)[number];

const VALUE = new Uint8Array(7000);
const ELECTION_MS = 15_000;
const LONG_MS = 300_000;

/** @throws Violation */
export async function simulateDisks(seed: number, cause: Cause): Promise<void> {
  const story = new Story(new SeededRandom(seed));
  if (cause === "foreign files") await story.fillByOthers();
  else await story.flood(cause === "logins" ? "login" : "data");
  if (cause === "secrets and the leader's foreign file") await story.fillLeader();
  else await story.expectReads();
  if (cause === "foreign files") story.removeForeignFiles();
  await story.expectCleanup(cause !== "secrets and the leader's foreign file");
  story.removeForeignFiles();
  await story.expectSpace();
}

class Story {
  readonly #random: SeededRandom;
  readonly #cluster: FillingCluster;
  /** Keys that may exist, and whether their write was acknowledged. */
  readonly #keys = new Map<string, boolean>();
  #sent = 0;
  #acceptedAtMs = 0;
  #calmAtMs = 3000;

  constructor(random: SeededRandom) {
    this.#random = random;
    this.#cluster = new FillingCluster(random);
  }

  /** Writes until the cluster has rejected everything for a long time. */
  async flood(kind: WriteKind): Promise<void> {
    const cluster = this.#cluster;
    const perStep = this.#random.between(1, 6);
    const isFull = (): boolean => cluster.nowMs - this.#acceptedAtMs > 20_000;
    await cluster.until("the disks fill", 4 * LONG_MS, isFull, () => {
      for (let count = 0; count < perStep; count++) this.#add(kind);
      this.#disturb();
    });
  }

  /** The disks fill at different times while clients log in, so the logs differ. */
  async fillByOthers(): Promise<void> {
    const cluster = this.#cluster;
    await cluster.pass(this.#random.between(3000, 6000), () => this.#add("data"));
    for (const machine of cluster.machines)
      cluster.later(this.#random.below(3000), () => cluster.volumeOf(machine).addForeignFile());
    await cluster.pass(12_000, () => this.#random.chance(0.05) && this.#add("login"));
  }

  async fillLeader(): Promise<void> {
    const cluster = this.#cluster;
    await this.#calm();
    await cluster.until("a leader is elected", ELECTION_MS, () => cluster.leader !== undefined);
    const volume = cluster.volumeOf(cluster.leader as SimulatedMachine);
    volume.addForeignFile();
    await cluster.until("the disks fill", LONG_MS, () => volume.level === "none");
  }

  removeForeignFiles(): void {
    for (const machine of this.#cluster.machines) this.#cluster.volumeOf(machine).removeForeignFile();
  }

  /** The leader is lost, each time in another way. */
  async expectReads(): Promise<void> {
    const cluster = this.#cluster;
    await this.#calm();
    for (const how of ["kill", "partition", "kill all", "kill"]) {
      await this.#expectRead();
      const leader = cluster.leader as SimulatedMachine;
      const victims = { kill: [leader], partition: [], "kill all": cluster.machines }[how] ?? [];
      const reconnect = how === "partition" ? cluster.isolate(leader) : undefined;
      for (const victim of victims) cluster.kill(victim);
      await cluster.pass(2000);
      if (victims.length < cluster.machines.length && this.#haveTheLog()) await this.#expectRead();
      reconnect?.();
      for (const victim of victims) cluster.restart(victim);
      await cluster.pass(2000);
    }
    await this.#expectRead();
    const store = cluster.leader?.store;
    for (const [key, isAcknowledged] of this.#keys)
      if (isAcknowledged && store?.getRaw(key) === undefined) throw cluster.violation("no write is lost");
  }

  async expectCleanup(isDisturbed: boolean): Promise<void> {
    const cluster = this.#cluster;
    const keys = this.#keys;
    await cluster.until(
      "cleanup has room",
      LONG_MS,
      () => keys.size === 0,
      () => {
        for (const key of [...keys.keys()].slice(0, 4))
          cluster.write(
            "cleanup",
            { key, value: undefined },
            (kind) => kind === "committed" && keys.delete(key),
          );
        if (isDisturbed) this.#disturb();
      },
    );
  }

  /** Without a restart, every disk has space again, and every member has caught up. */
  async expectSpace(): Promise<void> {
    const cluster = this.#cluster;
    const key = "logical/last";
    const hasRecovered = (machine: SimulatedMachine): boolean =>
      cluster.volumeOf(machine).level === "ample" && machine.store.getRaw(key) !== undefined;
    await this.#calm();
    await cluster.until(
      "space returns",
      LONG_MS,
      () => cluster.machines.every(hasRecovered),
      () => {
        if (!cluster.leader?.store.getRaw(key)) cluster.write("data", { key, value: VALUE }, () => {});
      },
    );
  }

  /** A member that needs a snapshot for which it has no room counts as down. */
  #haveTheLog(): boolean {
    const { machines } = this.#cluster;
    const dropped = Math.max(...machines.map(({ compactedThrough }) => compactedThrough));
    return machines.every(({ process }) => (process?.storage.log.lastIndex ?? dropped) >= dropped);
  }

  async #expectRead(): Promise<void> {
    let isServed = false;
    await this.#cluster.until(
      "reads never stop",
      ELECTION_MS,
      () => isServed,
      () => {
        for (const { process, isUp } of this.#cluster.machines) {
          if (!isUp) continue;
          process?.requestService.read("logical/0", ({ found }) => {
            isServed ||= found !== undefined;
          });
        }
      },
    );
  }

  #add(kind: WriteKind): void {
    const key = `logical/${this.#sent++}`;
    let isRejected = false;
    this.#cluster.write(kind, { key, value: VALUE }, (outcome) => {
      isRejected = outcome === "rejected";
      if (outcome !== "committed") return;
      this.#keys.set(key, true);
      this.#acceptedAtMs = this.#cluster.nowMs;
    });
    if (!isRejected) this.#keys.set(key, false);
  }

  /** Now and then, one node is killed or cut off for a moment. */
  #disturb(): void {
    const cluster = this.#cluster;
    if (cluster.nowMs < this.#calmAtMs || !this.#random.chance(0.02)) return;
    const victim = cluster.machines[this.#random.below(cluster.machines.length)] as SimulatedMachine;
    const ms = this.#random.between(100, 2000);
    this.#calmAtMs = cluster.nowMs + ms + 2000;
    if (this.#random.chance(0.5)) cluster.later(ms, cluster.isolate(victim));
    else {
      cluster.kill(victim);
      cluster.later(ms, () => cluster.restart(victim));
    }
  }

  #calm(): Promise<void> {
    return this.#cluster.until("time passes", LONG_MS, () => this.#cluster.nowMs >= this.#calmAtMs);
  }
}
