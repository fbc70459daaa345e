// A machine and what survives on it: disk, state store, clocks. Processes come and go; what they die of decides over
// what the next one finds.

import type { Halt } from "#cluster/membership/node-file.ts";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { LostEntriesError } from "#raft/core/raft-log.ts";
import { LogDamageError, LogFailure } from "#storage/log/log-errors.ts";
import {
  type CrashPolicy,
  keepAll,
  loseAll,
  loseSectors,
  randomSubset,
  randomTorn,
} from "#test/simulated-disk/crash-policy.ts";
import { SimulatedDisk } from "#test/simulated-disk/simulated-disk.ts";
import { SimulatedCrash } from "../world/simulated-crash.ts";
import { Violation } from "../world/violation.ts";
import type { World } from "../world/world.ts";
import { DiskFaults } from "./disk-faults.ts";
import { NodeClock } from "./node-clock.ts";
import { SimulatedProcess } from "./simulated-process.ts";
import { SimulatedStateStore } from "./simulated-state-store.ts";

/** Down: may be started. Lost: its data is gone or refused; only another member can take its place. */
export type MachineState = "up" | "starting" | "down" | "lost";

/** What a machine of a cluster with DR sites has in addition. */
export interface SiteMember {
  /** As in the node's record. */
  readonly halt: Halt | undefined;
  /** Its Raft node belongs to a replaced lineage, and sends nothing. */
  readonly isSuperseded: boolean;
  /** Its log and state are changing to another lineage, so the checkers of neither apply. */
  readonly isBetweenLineages: boolean;
  /** Before a process opens log and state. */
  starting(): void;
  started(process: SimulatedProcess): void;
}

export interface MachineOptions {
  readonly id: number;
  readonly isFounder: boolean;
  readonly isOld: boolean;
  /** The process ended by itself; peers' connections to it break. */
  readonly onEnd: (machine: SimulatedMachine) => void;
}

export class SimulatedMachine {
  readonly id: number;
  /** An empty disk begins a cluster, instead of waiting for one. */
  isFounder: boolean;
  readonly isOld: boolean;
  readonly random: SeededRandom;
  readonly clock: NodeClock;
  readonly diskFaults: DiskFaults;
  disk: SimulatedDisk;
  store = new SimulatedStateStore();
  process: SimulatedProcess | undefined;
  state: MachineState = "down";
  isSealed = false;
  sealEpoch = 0;
  requestsStalled = false;
  /** The log's directory was made. */
  hasLog = false;
  /** Somebody damaged the log or the state, and the next start may find it. */
  isLogDamaged = false;
  isStateDamaged = false;
  /** Its data are an older copy: the others know that it had more. */
  isOutdated = false;
  /** As in the node's record (cluster/membership/node-file.ts). */
  leadsFrom = 0;
  /** The other members, as `repair-peers.json` lists them. */
  peers: readonly number[] = [];
  /** No entry after this one has left its log. */
  compactedThrough = 0;
  /** Runs once, when a repair has prepared the log and has not switched to the new state yet. */
  beforeAdopting: (() => void) | undefined;
  /** Another one when the machine goes over to another lineage of its cluster. */
  world: World;
  site: SiteMember | undefined;
  readonly #onEnd: (machine: SimulatedMachine) => void;

  constructor(world: World, options: MachineOptions) {
    this.world = world;
    this.id = options.id;
    this.isFounder = options.isFounder;
    this.isOld = options.isOld;
    this.#onEnd = options.onEnd;
    this.random = world.fork(`machine ${options.id}`);
    this.clock = new NodeClock(world.time, this.random.below(1e7), 1.7e12 + this.random.between(-500, 500));
    this.diskFaults = new DiskFaults(this.random.fork(), world.faults);
    this.disk = new SimulatedDisk(undefined, this.diskFaults);
  }

  get isUp(): boolean {
    return this.state === "up";
  }

  /** Its data is gone, will be refused, or needs a repair. */
  get isDoomed(): boolean {
    const needsRepair = this.isStateDamaged || this.process?.isRepairing === true;
    return this.state === "lost" || this.isLogDamaged || needsRepair || this.isOutdated;
  }

  /** A read fails its checksum. After a transient fault, the state is intact. */
  damageState(kind: "lasting" | "transient"): void {
    this.world.faults[`state: ${kind} read failure`]++;
    this.isStateDamaged = true;
    if (kind === "lasting") this.store.isUnreadable = true;
  }

  /** Ends the faults of its clock, seal, threads and disk. */
  heal(): void {
    this.clock.drift(1);
    this.isSealed = false;
    this.requestsStalled = false;
    this.diskFaults.heal();
    this.process?.threads.goOn();
  }

  /** Starts a process, if the machine is there and down. */
  async start(): Promise<void> {
    if (this.state !== "down") return;
    this.state = "starting";
    this.site?.starting();
    const process: SimulatedProcess = new SimulatedProcess(this, (run) => this.#guard(process, run));
    this.process = process;
    if (this.hasLog) this.world.faults.restart++;
    await this.#guard(process, () =>
      process.start(() => {
        this.state = "up";
        // The damage was where nothing lies any more.
        this.isLogDamaged = false;
        process.note("is up");
        this.site?.started(process);
      }),
    );
  }

  /** kill -9: what was written but not synced stays in the system's memory. */
  kill(): void {
    if (this.process === undefined) return;
    this.world.faults["process killed"]++;
    this.disk = new SimulatedDisk(this.disk.state.clone(), this.diskFaults);
    this.#end("is killed");
  }

  /** Everything that was not synced may be gone, whole or in part. */
  losePower(): void {
    if (this.process === undefined) return;
    const { faults } = this.world;
    const { unsynced } = this.disk.state;
    const policy = this.#policy();
    if (unsynced > 0 && policy.survives(0) === "torn") faults["tail torn"]++;
    else if (unsynced > 0) faults["unsynced suffix lost"]++;
    this.disk = this.disk.crash(policy);
    this.store.powerLoss(this.random, faults);
    this.#end("loses power");
  }

  /** SIGTERM: done when the process has ended by itself. */
  stopCleanly(done: () => void): void {
    const { process } = this;
    if (process === undefined || this.state !== "up") {
      done();
      return;
    }
    process.note("is asked to stop");
    process.close(() => {
      this.disk = new SimulatedDisk(this.disk.state.clone(), this.diskFaults);
      this.#end("has stopped cleanly");
      done();
    });
  }

  /**
   * Its data as they are now, as a snapshot of the whole machine would hold them.
   * @returns puts them back, and ends the process
   */
  copyData(): () => void {
    const disk = this.disk.state.clone();
    const content = new Map(this.store.entries());
    return () => {
      this.kill();
      this.world.network.forget(this.id);
      this.disk = new SimulatedDisk(disk, this.diskFaults);
      this.store = SimulatedStateStore.holding(content);
      this.isOutdated = true;
    };
  }

  loseDisk(): void {
    this.process?.threads.end();
    this.process = undefined;
    this.state = "lost";
    this.world.trace.line(() => `${this.world.time.nowMs.toFixed(3)} node ${this.id}: lost its disk`);
    this.#onEnd(this);
  }

  #end(how: string): void {
    this.process?.note(how);
    this.process?.threads.end();
    this.process = undefined;
    this.state = "down";
    this.diskFaults.crashAfter = undefined;
    this.world.trace.number(this.id);
    this.#onEnd(this);
  }

  #policy(): CrashPolicy {
    const { random } = this;
    const seed = random.next();
    return random.pick([
      loseAll,
      keepAll,
      randomSubset(seed),
      randomTorn(seed),
      randomTorn(seed),
      loseSectors(seed),
    ]);
  }

  /** Runs a piece of the process's work, and sees what it dies of. */
  #guard(process: SimulatedProcess, run: () => void | Promise<void>): void | Promise<void> {
    try {
      const promise = run();
      if (promise !== undefined) return promise.catch((error: unknown) => this.#failed(process, error));
    } catch (error) {
      this.#failed(process, error);
    }
  }

  #failed(process: SimulatedProcess, error: unknown): void {
    if (process !== this.process || error instanceof Violation) {
      if (process === this.process) throw error;
      return;
    }
    if (process.interrupted(error)) return;
    const wasStarting = this.state === "starting";
    process.note(`fails: ${error instanceof Error ? error.message : String(error)}`);
    if (error instanceof SimulatedCrash) {
      this.world.faults[wasStarting ? "power lost in recovery" : "power lost at a disk operation"]++;
      this.losePower();
    } else if (error instanceof LogFailure) {
      // After a failed sync, data may look intact until the machine restarts: so it restarts.
      this.losePower();
    } else if (error instanceof LogDamageError && this.isLogDamaged) {
      this.#rejected();
    } else if (error instanceof LostEntriesError && this.isOutdated) {
      this.world.faults["older data put back"]++;
      this.#rejected();
    } else {
      throw new Violation(
        "nodes do not fail",
        `node ${this.id}: ${error instanceof Error ? error.stack : error}`,
      );
    }
  }

  /** The node refuses its own data, as it must: nothing but a new member can take its place. */
  #rejected(): void {
    this.loseDisk();
  }
}
