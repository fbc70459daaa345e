// What the production `LineageChanges` needs of a simulated machine: its record, log, state and connections.
// The machine may lose power around each durable step.
import { includes } from "#cluster/membership/lineage/lineage.ts";
import type { Halt, NodeRecord } from "#cluster/membership/node-file.ts";
import { LineageChanges, type LineageChangesOptions } from "#cluster/repair/lineage-changes.ts";
import type { LogPlace } from "#raft/core/entry.ts";
import type { Lineage, ReplacedLineage } from "#raft/grpc/peer-protocol.ts";
import { proposalName } from "#storage/consensus.ts";
import { decodePayload } from "#storage/entry-payload.ts";
import {
  committedPlace,
  endOfLog,
  entriesBehind,
  withoutUncommitted,
} from "#storage/raft/recovery/other-lineage.ts";
import { membershipAtEnd, workToSoleVoter } from "#storage/raft/recovery/sole-voter.ts";
import { SimulatedDisk } from "#test/simulated-disk/simulated-disk.ts";
import type { SimulatedMachine, SiteMember } from "../node/simulated-machine.ts";
import type { SimulatedProcess } from "../node/simulated-process.ts";
import { SimulatedStateStore } from "../node/simulated-state-store.ts";
import type { World } from "../world/world.ts";
import { beginLineage, type LineageWorld } from "./lineage-worlds.ts";
import { barrierOf, recordedKeysOf } from "./site-keys.ts";

/** What all machines of a run share. */
export interface SiteLedger {
  readonly nodes: ReadonlyMap<number, SiteNode>;
  readonly lineages: LineageWorld[];
  /** The proposals in the lists of replaced nodes. */
  readonly listed: Set<string>;
  /** Lineages some of whose lists are not complete. */
  readonly incomplete: Set<World>;
  readonly counts: { kept: number; renewed: number; interrupted: number };
}

type LineageRecord = Pick<NodeRecord, "cluster" | "halt" | "leadsFrom">;

const POWER_LOSS_SHARE = 0.06;

export class SiteNode implements SiteMember {
  readonly machine: SimulatedMachine;
  /** As in node.json. */
  record: LineageRecord;
  /** The lineage with which the process greets. */
  lineage: Lineage;
  isSuperseded = false;
  isBetweenLineages = false;
  readonly #ledger: SiteLedger;
  #changes: LineageChanges | undefined;
  readonly #pulled = new Map<string, SimulatedStateStore>();
  #directory = "state";
  #pulls = 0;

  constructor(machine: SimulatedMachine, lineage: Lineage, ledger: SiteLedger) {
    this.machine = machine;
    this.lineage = lineage;
    this.record = { cluster: lineage };
    this.#ledger = ledger;
    machine.site = this;
  }

  get halt(): Halt | undefined {
    return this.record.halt;
  }

  /** Runs `step` on the consensus thread, if the node is up. */
  run(step: (changes: LineageChanges) => unknown): void {
    const [changes, { process }] = [this.#changes, this.machine];
    if (changes) process?.input(() => void Promise.resolve(step(changes)).catch(process.parts.fail));
  }

  reaches({ machine: other }: SiteNode): boolean {
    const { id, world } = this.machine;
    return (
      other.id !== id &&
      other.isUp &&
      !world.network.isCut(id, other.id) &&
      !world.network.isCut(other.id, id)
    );
  }

  starting(): void {
    const { cluster = this.lineage, halt, leadsFrom = 0 } = this.record;
    this.#changes = undefined;
    this.#belongTo(cluster);
    this.isSuperseded = halt?.kind === "follows";
    this.machine.leadsFrom = leadsFrom;
    // As `finishReplacement` does.
    if (halt?.kind === "follows" && halt.state === this.#directory) this.#removeLog();
  }

  started(process: SimulatedProcess): void {
    const note = (message: string): void => process.note(message);
    this.#changes = new LineageChanges({
      ...process.parts,
      source: this.#logOf(process),
      state: this.#stateOf(process),
      cluster: this.#connections(),
      threads: this.#threadsOf(process),
      keepReplacedData: (end) => this.#step(process, () => this.#list(process, end)),
      discardState: async (directory) => void this.#pulled.delete(directory),
      barrier: barrierOf(this.machine),
      clock: this.machine.clock,
      pause: (ms) => process.pause(ms),
      logger: { debug: note, info: note, warn: note, error: note },
    });
    this.#changes.begin();
  }

  /** A durable step takes time, and the power may fail before or after it. */
  async #step(process: SimulatedProcess, change: () => unknown): Promise<void> {
    const { machine } = this;
    const { random, world } = machine;
    if (random.chance(POWER_LOSS_SHARE)) {
      this.#ledger.counts.interrupted++;
      world.time.after(random.below(8), () => machine.losePower());
      world.time.after(random.between(10, 300), () => machine.start());
    }
    await process.pause(3);
    await change();
    await process.pause(random.between(1, 4));
  }

  #changeData(process: SimulatedProcess, change: () => unknown): Promise<void> {
    return this.#step(process, () => {
      this.isBetweenLineages = true;
      this.machine.isFounder = false;
      return change();
    });
  }

  #logOf(process: SimulatedProcess): LineageChangesOptions["source"] {
    const { machine } = this;
    const { counts } = this.#ledger;
    const committed = (): LogPlace =>
      committedPlace(process.storage.log, process.parts.runner.node.machine.applied.index);
    return {
      get end() {
        return endOfLog(process.storage.log);
      },
      get committed() {
        return committed();
      },
      get waitingBytes() {
        return process.storage.log.pendingBytes;
      },
      get leadsFrom() {
        return machine.leadsFrom;
      },
      set leadsFrom(index) {
        machine.leadsFrom = index;
      },
      becomeSoleVoter: () =>
        this.#changeData(process, async () => {
          const { storage } = process;
          const membership = membershipAtEnd(storage.log, (await storage.recover()).membership);
          await storage.write(
            workToSoleVoter(storage.log, membership, { survivor: machine.id, keepsOthers: true }),
          );
        }),
      dropUncommitted: () =>
        this.#changeData(process, () => {
          counts.kept++;
          return process.storage.write(withoutUncommitted(process.storage.log, committed()));
        }),
      renewLog: () =>
        this.#changeData(process, () => {
          counts.renewed++;
          this.#removeLog();
          return process.openLog();
        }),
    };
  }

  #stateOf(process: SimulatedProcess): LineageChangesOptions["state"] {
    const { machine } = this;
    const current = (): string => this.#directory;
    return {
      get directory() {
        return current();
      },
      store: {
        get: () => {
          const value = recordedKeysOf(machine);
          return value && { value, version: 1 };
        },
      },
      adopt: (directory) =>
        this.#changeData(process, () => {
          machine.store = this.#pulled.get(directory) as SimulatedStateStore;
          this.#directory = directory;
        }),
    };
  }

  #connections(): LineageChangesOptions["cluster"] {
    const { nodes } = this.#ledger;
    const own = (): Lineage => this.lineage;
    const connected = (): SiteNode[] =>
      [...nodes.values()].filter((peer) => this.reaches(peer) && peer.lineage.lineageId === own().lineageId);
    return {
      get lineage() {
        return own();
      },
      belongTo: (lineage) => this.#belongTo(lineage),
      nameOf: String,
      snapshotRequest: (incarnation, atLeast) => {
        return { from: { incarnation, clusterAddr: "", forwardingAddr: "", pins: [] }, atLeast, ids: own() };
      },
      network: {
        table: {
          get peers() {
            return [...nodes.keys()];
          },
          get knowsSuccessors() {
            return connected().some((peer) => !peer.isSuperseded && peer.halt?.kind !== "leads");
          },
        },
        view: (id) => ({ isConnected: connected().some(({ machine }) => machine.id === id) }),
        setSuperseded: (isSuperseded) => {
          this.isSuperseded = isSuperseded;
        },
        restart: () => this.#reconnect(),
      },
    };
  }

  #threadsOf(process: SimulatedProcess): LineageChangesOptions["threads"] {
    return {
      recordLineage: (changed) =>
        this.#step(process, () => {
          this.record = { ...this.record, ...changed };
          if (this.isBetweenLineages && !this.halt) this.#enterWorld(process);
        }),
      pullState: async ({ from, atLeast, ids }) => {
        const staged = await this.#worldOf(ids)?.snapshots.fetch(process, from.incarnation, atLeast);
        if (!staged) return undefined;
        const directory = `state-${++this.#pulls}`;
        this.#pulled.set(directory, SimulatedStateStore.holding(staged.content));
        return { directory, snapshot: staged.snapshot };
      },
      cancelPull: () => {
        for (const { world } of this.#ledger.lineages) world.snapshots.portOf(process).cancel();
      },
    };
  }

  /** From now on, the checkers of the recorded lineage watch this machine. */
  #enterWorld(process: SimulatedProcess): void {
    const { lineages, nodes } = this.#ledger;
    const { machine } = this;
    const { cluster = this.lineage } = this.record;
    if (!this.#worldOf(cluster))
      lineages.push(beginLineage(process, cluster, (id) => nodes.get(id)?.machine));
    machine.world = this.#worldOf(cluster) as World;
    machine.world.logChecks.opened(machine.id, process.storage.thread.log.state);
    this.isBetweenLineages = false;
    process.note(`enters lineage ${cluster.lineageId}`);
  }

  #worldOf({ lineageId }: Lineage): World | undefined {
    return this.#ledger.lineages.find(({ lineage }) => lineage.lineageId === lineageId)?.world;
  }

  #list({ storage: { log } }: SimulatedProcess, end: ReplacedLineage): void {
    const { listed, incomplete } = this.#ledger;
    if (log.firstIndex > end.forkIndex + 1) incomplete.add(this.machine.world);
    for (const { kind, data } of [...entriesBehind(log, (place) => includes(end, place))].flat())
      if (kind === "data" && data.length > 0) listed.add(proposalName(decodePayload(data).id));
  }

  /** Messages in transit belong to connections that were opened with the former lineage. */
  #belongTo(lineage: Lineage): void {
    if (lineage.lineageId !== this.lineage.lineageId) this.#reconnect();
    this.lineage = lineage;
  }

  #reconnect(): void {
    for (const id of this.#ledger.nodes.keys()) this.machine.world.network.reset(this.machine.id, id);
  }

  #removeLog(): void {
    this.machine.disk = new SimulatedDisk(undefined, this.machine.diskFaults);
    this.machine.hasLog = false;
  }
}
