// Watches the free bytes and inodes of the data directory's disk, shrinks their reserves when they run out,
// and notifies all threads. The less space is left, the sooner it checks again.
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import type { Logger } from "#lib/base/logger.ts";
import {
  byRoom,
  type DiskSpaceLevel,
  defaultReserveBytes,
  diskSpaceNumber,
  evaluateDiskSpace,
  evaluateInodes,
  INODE_BYTES,
  type InodeFigures,
  isNoSpace,
  START_BYTES,
} from "#storage/disk/disk-space.ts";
import { type FreeSpace, freeSpaceAt } from "#storage/disk/free-bytes.ts";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { ReserveFile } from "./disk-space.ts";
import { InodeReserve } from "./inode-reserve.ts";

export interface DiskWatchOptions {
  readonly dataDirectory: string;
  /** The configured reserve; `undefined` derives it from the size of the data, 0 turns the watch off. */
  readonly reserveBytes: number | undefined;
  readonly holdsFile: boolean;
  readonly status: NodeStatus;
  readonly logger: Logger;
}

const SOONEST_MS = 50;
/** Between two checks of a full disk. */
const SHORT_MS = 200;
/** Smaller changes between two checks count as no change. */
const STEADY_BYTES = 1024 * 1024;
const STEADY_INODES = 1;
const LATEST_MS = 1000;
/** Faster than most disks can be filled. */
const FILLED_BYTES_A_MS = 1024 * 1024;
const MIB = 1024 * 1024;

export class DiskWatch {
  readonly #options: DiskWatchOptions;
  readonly #reserve: ReserveFile;
  readonly #inodeReserve: InodeReserve;
  #reserveBytes = 0;
  #level: DiskSpaceLevel = "ample";
  #changedAtMs = 0;
  /** At the last check. */
  #free: FreeSpace = { bytes: 0, inodes: 0, totalInodes: 0 };
  #derivedAtRoomBytes = Number.NEGATIVE_INFINITY;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;
  /** `failed`: the file could not grow although there seemed to be space, as with a quota. */
  #growth: "after-start" | "allowed" | "failed" = "after-start";

  private constructor(options: DiskWatchOptions) {
    this.#options = options;
    this.#reserve = new ReserveFile(options.dataDirectory);
    this.#inodeReserve = new InodeReserve(options.dataDirectory);
  }

  /** Called before the node opens anything: on a full disk it frees the space for that. */
  static async begin(options: DiskWatchOptions): Promise<DiskWatch> {
    const watch = new DiskWatch(options);
    if (options.reserveBytes === 0) return watch;
    await watch.#makeRoomForStart();
    await watch.#check();
    watch.#checkAgain(SOONEST_MS);
    return watch;
  }

  /** The node has opened its files, so the space that was freed for that can return to the reserve file. */
  started(): void {
    this.#growth = "allowed";
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  async #makeRoomForStart(): Promise<void> {
    const { bytes, inodes } = await freeSpaceAt(this.#options.dataDirectory);
    if (bytes < START_BYTES) await this.#reserve.resize(0, 0);
    if (inodes !== undefined && inodes * INODE_BYTES < START_BYTES) await this.#inodeReserve.resize(0);
  }

  #checkAgain(afterMs: number): void {
    if (this.#isClosed) return;
    this.#timer = setTimeout(() => {
      this.#check().then(
        (pauseMs) => this.#checkAgain(pauseMs),
        () => this.#checkAgain(LATEST_MS),
      );
    }, afterMs);
    this.#timer.unref();
  }

  #pauseMs(freeBytes: number): number {
    if (this.#level !== "ample") return SHORT_MS;
    const soonMs = (freeBytes - this.#reserveBytes) / FILLED_BYTES_A_MS;
    return Math.max(SOONEST_MS, Math.min(LATEST_MS, soonMs));
  }

  /** @returns the milliseconds until the next check */
  async #check(): Promise<number> {
    const { dataDirectory, holdsFile, status } = this.#options;
    const [free, heldBytes, heldInodes] = await Promise.all([
      freeSpaceAt(dataDirectory),
      this.#reserve.size(),
      this.#inodeReserve.size(),
    ]);
    const freeBytes = free.bytes;
    await this.#deriveReserve(freeBytes + heldBytes);
    const limits = { reserveBytes: this.#reserveBytes, holdsFile };
    const common = {
      wantedBytes: status.get("diskWanted"),
      levelAgeMs: performance.now() - this.#changedAtMs,
    };
    const isShrinking = freeBytes < this.#free.bytes - STEADY_BYTES;
    const ofBytes = evaluateDiskSpace({ ...common, freeBytes, heldBytes, isShrinking }, limits, this.#level);
    const ofInodes = this.#evaluateInodes(free.inodes, {
      ...common,
      heldInodes,
      totalInodes: free.totalInodes,
    });
    this.#free = free;
    const level = byRoom(ofBytes.level, ofInodes.level) > 0 ? ofBytes.level : ofInodes.level;
    status.set("diskRoom", diskSpaceNumber(level));
    if (level !== this.#level) this.#changed(level, free);
    await this.#resize(heldBytes, ofBytes.holdBytes, (to) => this.#reserve.resize(heldBytes, to));
    await this.#resize(heldInodes, ofInodes.holdInodes, (to) => this.#inodeReserve.resize(to));
    const isTooSmall = ofBytes.holdBytes > heldBytes;
    return isTooSmall && this.#growth !== "failed" ? SOONEST_MS : this.#pauseMs(freeBytes);
  }

  #evaluateInodes(
    freeInodes: number | undefined,
    figures: Omit<InodeFigures, "freeInodes" | "isShrinking">,
  ): ReturnType<typeof evaluateInodes> {
    if (freeInodes === undefined) return { level: "ample", holdInodes: 0 };
    const isShrinking = freeInodes < (this.#free.inodes ?? 0) - STEADY_INODES;
    return evaluateInodes({ ...figures, freeInodes, isShrinking }, this.#options.holdsFile, this.#level);
  }

  /** Skipped while nothing is written, since it has to check the files of the state. */
  async #deriveReserve(roomBytes: number): Promise<void> {
    const { dataDirectory, reserveBytes } = this.#options;
    if (Math.abs(roomBytes - this.#derivedAtRoomBytes) < STEADY_BYTES) return;
    this.#reserveBytes = reserveBytes ?? (await reserveFor(dataDirectory));
    this.#derivedAtRoomBytes = roomBytes;
  }

  async #resize(from: number, to: number, resize: (to: number) => Promise<void>): Promise<void> {
    if (to === from || (to > from && this.#growth !== "allowed")) return;
    try {
      await resize(to);
    } catch (error) {
      if (!isNoSpace(error)) throw error;
      // On a disk that is nearly full, another write has taken the space meanwhile.
      if (this.#level !== "ample") return;
      this.#growth = "failed";
      this.#options.logger.warn(
        "could not create the reserve file although the disk has space: check for a disk quota",
        {
          directory: this.#options.dataDirectory,
        },
      );
    }
  }

  #changed(level: DiskSpaceLevel, { bytes, inodes }: FreeSpace): void {
    const { logger, dataDirectory } = this.#options;
    this.#level = level;
    this.#changedAtMs = performance.now();
    const fields = {
      directory: dataDirectory,
      free_mib: Math.floor(bytes / MIB),
      ...(inodes !== undefined && { free_inodes: inodes }),
    };
    if (level === "ample") {
      logger.info("the disk has free space again: this node accepts writes", fields);
      return;
    }
    const what = {
      short: "the disk is full: only reads, deletes and logins are accepted. Free some space",
      reserved:
        "the disk is full: only reads, deletes and logins of administrators are accepted. Free some space",
      none: "the disk is full, and its reserve is exhausted: all writes are rejected. Free some space",
    };
    logger.error(what[level], { ...fields, reserve_mib: Math.floor(this.#reserveBytes / MIB) });
  }
}

/** Counting stops once the data are large enough for the largest reserve: after some thirty files. */
async function reserveFor(dataDirectory: string): Promise<number> {
  const state = stateDirectory(dataDirectory);
  let bytes = 0;
  for (const name of await readdir(state).catch(() => [])) {
    const { size } = await stat(join(state, name)).catch(() => ({ size: 0 }));
    bytes += size;
    if (defaultReserveBytes(bytes) === defaultReserveBytes(Number.MAX_SAFE_INTEGER)) break;
  }
  return defaultReserveBytes(bytes);
}
