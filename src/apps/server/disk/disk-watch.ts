// Watches the free space of the data directory's disk, shrinks the reserve file when it runs out, and
// notifies all threads. The less space is left, the sooner it checks again.
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import type { Logger } from "#lib/base/logger.ts";
import {
  type DiskSpaceLevel,
  defaultReserveBytes,
  diskSpaceNumber,
  evaluateDiskSpace,
  isNoSpace,
  START_BYTES,
} from "#storage/disk/disk-space.ts";
import { freeBytesAt } from "#storage/disk/free-bytes.ts";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { ReserveFile } from "./disk-space.ts";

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
const LATEST_MS = 1000;
/** Faster than most disks can be filled. */
const FILLED_BYTES_A_MS = 1024 * 1024;
const MIB = 1024 * 1024;

export class DiskWatch {
  readonly #options: DiskWatchOptions;
  readonly #reserve: ReserveFile;
  #reserveBytes = 0;
  #level: DiskSpaceLevel = "ample";
  #changedAtMs = 0;
  /** At the last check. */
  #freeBytes = 0;
  #derivedAtRoomBytes = Number.NEGATIVE_INFINITY;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;
  /** `failed`: the file could not grow although there seemed to be space, as with a quota. */
  #growth: "after-start" | "allowed" | "failed" = "after-start";

  private constructor(options: DiskWatchOptions) {
    this.#options = options;
    this.#reserve = new ReserveFile(options.dataDirectory);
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
    if ((await freeBytesAt(this.#options.dataDirectory)) < START_BYTES) await this.#reserve.resize(0, 0);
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
    const [freeBytes, heldBytes] = await Promise.all([freeBytesAt(dataDirectory), this.#reserve.size()]);
    await this.#deriveReserve(freeBytes + heldBytes);
    const limits = { reserveBytes: this.#reserveBytes, holdsFile };
    const isShrinking = freeBytes < this.#freeBytes - STEADY_BYTES;
    this.#freeBytes = freeBytes;
    const { level, holdBytes } = evaluateDiskSpace(
      {
        freeBytes,
        heldBytes,
        isShrinking,
        wantedBytes: status.get("diskWanted"),
        levelAgeMs: performance.now() - this.#changedAtMs,
      },
      limits,
      this.#level,
    );
    status.set("diskRoom", diskSpaceNumber(level));
    if (level !== this.#level) this.#changed(level, freeBytes);
    const isTooSmall = holdBytes > heldBytes;
    if (isTooSmall ? this.#growth === "allowed" : holdBytes < heldBytes)
      await this.#resize(heldBytes, holdBytes);
    return isTooSmall && this.#growth !== "failed" ? SOONEST_MS : this.#pauseMs(freeBytes);
  }

  /** Skipped while nothing is written, since it has to check the files of the state. */
  async #deriveReserve(roomBytes: number): Promise<void> {
    const { dataDirectory, reserveBytes } = this.#options;
    if (Math.abs(roomBytes - this.#derivedAtRoomBytes) < STEADY_BYTES) return;
    this.#reserveBytes = reserveBytes ?? (await reserveFor(dataDirectory));
    this.#derivedAtRoomBytes = roomBytes;
  }

  async #resize(from: number, to: number): Promise<void> {
    try {
      await this.#reserve.resize(from, to);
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

  #changed(level: DiskSpaceLevel, freeBytes: number): void {
    const { logger, dataDirectory } = this.#options;
    this.#level = level;
    this.#changedAtMs = performance.now();
    const fields = { directory: dataDirectory, free_mib: Math.floor(freeBytes / MIB) };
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
