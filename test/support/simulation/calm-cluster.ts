// A simulated cluster in which nothing happens but what a test asks for.
import type { Outcome } from "#storage/consensus.ts";
import { CALM_SETTINGS } from "./calm-settings.ts";
import type { SimulatedMachine } from "./node/simulated-machine.ts";
import { Cluster } from "./world/cluster.ts";
import type { SimulatedNetwork } from "./world/simulated-network.ts";

export class CalmCluster {
  readonly #cluster: Cluster;
  #sequence = 0;

  constructor(seed: number) {
    this.#cluster = new Cluster({ seed, settings: CALM_SETTINGS, keepsTrace: true });
  }

  get network(): SimulatedNetwork {
    return this.#cluster.world.network;
  }

  get nowMs(): number {
    return this.#cluster.world.time.nowMs;
  }

  /** Role changes, as they came. */
  get trace(): readonly string[] {
    return this.#cluster.world.trace.lines;
  }

  async start(): Promise<void> {
    for (const machine of this.#cluster.machines.values()) this.#cluster.start(machine);
  }

  restart(id: number): void {
    this.#cluster.start(this.machine(id));
  }

  machine(id: number): SimulatedMachine {
    const machine = this.#cluster.machines.get(id);
    if (machine === undefined) throw new TypeError(`there is no machine ${id}`);
    return machine;
  }

  /** The node that takes writes, if there is one. */
  get leader(): number | undefined {
    const leader = this.#cluster.leader();
    return leader?.process?.node?.proposals.isOpen ? leader.id : undefined;
  }

  async pass(ms: number): Promise<void> {
    await this.#cluster.run(this.nowMs + ms);
  }

  /** @returns how long it took @throws when it did not come about within `timeoutMs` */
  async until(what: string, isSo: () => boolean, timeoutMs = 60_000): Promise<number> {
    const sinceMs = this.nowMs;
    await this.#cluster.run(sinceMs + timeoutMs, isSo);
    if (isSo()) return this.nowMs - sinceMs;
    throw new Error(`${what}: not within ${timeoutMs} ms\n${this.trace.slice(-40).join("\n")}`);
  }

  /** Proposes a write of so many bytes to node `id`; what became of it is in `outcome` once it is known. */
  write(id: number, bytes: number): { outcome: Outcome["kind"] | undefined } {
    const { process } = this.machine(id);
    const told: { outcome: Outcome["kind"] | undefined } = { outcome: undefined };
    const writes = [{ key: `logical/${bytes}`, value: new Uint8Array(bytes) }];
    const sentAtMs = process?.node?.clock.nowMs() ?? 0;
    const proposal = {
      epoch: 0,
      checks: [],
      writes,
      id: { origin: 1, sequence: ++this.#sequence, sentAtMs },
    };
    process?.requestService.propose(proposal, ({ kind }) => {
      told.outcome = kind;
    });
    return told;
  }
}
