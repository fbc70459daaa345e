// A finite data volume. The rules for its level, its reserve file, the log and reclaiming are the production
// ones. LevelDB is modeled: it keeps every write until a compaction, which needs room for its largest step.
import { DiskRoom } from "#storage/disk/disk-room.ts";
import {
  type DiskSpaceLevel,
  defaultReserveBytes,
  diskSpaceNumber,
  evaluateDiskSpace,
  START_BYTES,
} from "#storage/disk/disk-space.ts";
import { SpaceReclaim } from "#storage/disk/space-reclaim.ts";
import { SECOND_STATE_LEAVES_BYTES } from "#storage/level/second-state.ts";
import type { LogSpace } from "#storage/log/segmented-log.ts";
import { waitingLogSpace } from "#storage/log/thread/waiting-log-space.ts";
import type { StateWrite } from "#storage/state/applied-state.ts";
import type { AttemptedOperation, DiskFault } from "#test/simulated-disk/simulated-disk.ts";
import type { SimulatedMachine } from "../node/simulated-machine.ts";
import type { SimulatedProcess } from "../node/simulated-process.ts";

/** A simulated byte takes this many on the volume, so that the real thresholds are cheap to reach. */
export const SCALE = 16;
export const MIB = 1024 * 1024;
const CHECK_MS = 200;
const RETRY_MS = 50;
const COMPACTION = { ms: 600, stepBytes: 24 * MIB, leavesBytes: 2 * MIB };

export class SimulatedVolume {
  level: DiskSpaceLevel = "ample";
  readonly #machine: SimulatedMachine;
  readonly #sizeBytes: number;
  #otherBytes = 0;
  #heldBytes = 0;
  #stateBytes = 0;
  #compactingBytes = 0;
  #checkedFreeBytes = 0;
  #changedAtMs = 0;
  #reclaim: SpaceReclaim | undefined;

  constructor(machine: SimulatedMachine, sizeBytes: number) {
    this.#machine = machine;
    this.#sizeBytes = sizeBytes;
  }

  get freeBytes(): number {
    const { state } = this.#machine.disk;
    let used = this.#otherBytes + this.#heldBytes + this.#stateBytes + this.#compactingBytes;
    for (const file of state.names.values()) used += SCALE * state.inode(file).current.size;
    return this.#sizeBytes - used;
  }

  /** Another program takes all free space, and then 5 MiB each second of what the node releases. */
  addForeignFile(): void {
    this.#otherBytes += Math.max(1, this.freeBytes);
  }

  removeForeignFile(): void {
    this.#otherBytes = 0;
  }

  /** Starts the process's disk watch. @returns the disk as its log sees it */
  watch(process: SimulatedProcess): LogSpace {
    this.level = "ample";
    this.#compactingBytes = 0;
    if (this.freeBytes < START_BYTES) this.#heldBytes = 0;
    const reclaim = new SpaceReclaim({
      sizeOf: (key) => SCALE * (this.#machine.store.getRaw(key)?.length ?? 0),
      compact: (ended) => this.#compact(process, ended),
    });
    this.#reclaim = reclaim;
    const again = (): void => {
      if (this.#otherBytes > 0) this.#otherBytes += Math.min(MIB, this.freeBytes);
      this.#check(process);
      reclaim.tick(this.level, this.#machine.clock.monotonicMs());
      process.threads.later("consensus", CHECK_MS, again);
    };
    this.#check(process);
    process.threads.later("consensus", CHECK_MS, again);
    // Nothing can block here, so a log that would have to wait fails instead.
    return waitingLogSpace(new DiskRoom(process.status), (cause) => {
      const before = this.freeBytes;
      this.#check(process);
      if (this.freeBytes <= before) throw cause;
    });
  }

  /** Only a spare segment grows. */
  faultOf({ kind, path, bytes }: AttemptedOperation): DiskFault | undefined {
    if (kind !== "write" || !path.includes("spare")) return undefined;
    const { state } = this.#machine.disk;
    const { size } = state.inode(state.names.get(path) ?? 0).current;
    const grows = size < this.#machine.world.settings.log.segmentBytes;
    return grows && SCALE * bytes > this.freeBytes ? { errno: "ENOSPC" } : undefined;
  }

  /** Calls `write` once the batch has room. */
  store(batch: readonly StateWrite[], write: () => void): void {
    const process = this.#machine.process as SimulatedProcess;
    const bytes = sizeOf(batch.map(({ key, value }) => [key, value]));
    if (bytes <= this.freeBytes) {
      this.#stateBytes += bytes;
      this.#reclaim?.note(
        this.level,
        batch.filter(({ value }) => value === undefined),
      );
      write();
      return;
    }
    using _wanted = new DiskRoom(process.status).want(bytes);
    this.#check(process);
    const next = (): void => process.input(() => this.store(batch, write));
    if (bytes <= this.freeBytes) this.store(batch, write);
    else process.threads.later("consensus", RETRY_MS, next);
  }

  /** Whether another member's state fits beside this one. */
  canHold(content: ReadonlyMap<string, Uint8Array>): boolean {
    return sizeOf(content) + SECOND_STATE_LEAVES_BYTES <= this.freeBytes;
  }

  replaced(): void {
    this.#stateBytes = sizeOf(this.#machine.store.entries());
  }

  #check({ status }: SimulatedProcess): void {
    const { freeBytes } = this;
    const { nowMs } = this.#machine.world.time;
    const figures = {
      freeBytes,
      heldBytes: this.#heldBytes,
      isShrinking: freeBytes < this.#checkedFreeBytes - MIB,
      wantedBytes: status.get("diskWanted"),
      levelAgeMs: nowMs - this.#changedAtMs,
    };
    const reserveBytes = defaultReserveBytes(this.#stateBytes + this.#compactingBytes);
    const { level, holdBytes } = evaluateDiskSpace(figures, { reserveBytes, holdsFile: true }, this.level);
    this.#checkedFreeBytes = freeBytes;
    this.#heldBytes = holdBytes;
    if (level !== this.level) this.#changedAtMs = nowMs;
    this.level = level;
    status.set("diskRoom", diskSpaceNumber(level));
  }

  #compact(process: SimulatedProcess, ended: () => void): void {
    const liveBytes = sizeOf(this.#machine.store.entries());
    const [store, garbageBytes] = [this.#machine.store, this.#stateBytes - liveBytes];
    const stepBytes = Math.min(liveBytes, COMPACTION.stepBytes);
    this.#compactingBytes = Math.max(0, Math.min(stepBytes, this.freeBytes - COMPACTION.leavesBytes));
    process.threads.later("consensus", COMPACTION.ms, () => {
      if (this.#compactingBytes === stepBytes && store === this.#machine.store)
        this.#stateBytes -= garbageBytes;
      this.#compactingBytes = 0;
      ended();
    });
  }
}

function sizeOf(records: Iterable<readonly [string, Uint8Array | undefined]>): number {
  let bytes = 0;
  for (const [key, value] of records) bytes += key.length + (value?.length ?? 0);
  return SCALE * bytes;
}
