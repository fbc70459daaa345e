// A restore needs disk space for both the old and the new state. A node without it waits: it votes and
// appends entries, but neither applies them nor leads.
import { setTimeout as delay } from "node:timers/promises";
import type { Logger } from "#lib/base/logger.ts";
import { isNoSpace } from "#storage/disk/disk-space.ts";
import { freeBytesAt } from "#storage/disk/free-bytes.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { ReserveFile } from "../disk/disk-space.ts";

export interface RoomForRestoreOptions {
  readonly dataDirectory: string;
  /** Told whether a restore waits. */
  readonly status: Pick<NodeStatus, "set">;
  readonly logger: Logger;
}

const MIB = 1024 * 1024;
const LOOK_MS = 1000;
/** Each attempt fills the disk, so the next one waits for more free space, or for this long. */
const LATEST_MS = 300_000;

export class RoomForRestore {
  readonly #options: RoomForRestoreOptions;
  readonly #reserve: ReserveFile;

  constructor(options: RoomForRestoreOptions) {
    this.#options = options;
    this.#reserve = new ReserveFile(options.dataDirectory);
  }

  /** @param restore cleans up when it fails. @throws its errors, except for a full disk */
  async wait<T>(restore: () => Promise<T>): Promise<T> {
    const { dataDirectory: directory, status, logger } = this.#options;
    for (let hasWaited = false; ; hasWaited = true) {
      const before = await this.#bytes();
      try {
        const restored = await restore();
        if (hasWaited) logger.info("the disk has enough space again: restoring the snapshot", { directory });
        status.set("restoreWaits", 0);
        return restored;
      } catch (error) {
        if (!isNoSpace(error)) throw error;
      }
      status.set("restoreWaits", 1);
      // Space may have been freed since the attempt failed.
      const bytes = Math.min(before, await this.#bytes());
      logger.error(
        "the disk cannot hold both the restored snapshot and the current data: free some space so that this node can continue",
        { directory, free_mib: Math.floor(bytes / MIB) },
      );
      await this.#moreThan(bytes);
    }
  }

  async #moreThan(bytes: number): Promise<void> {
    const latestMs = performance.now() + LATEST_MS;
    do await delay(LOOK_MS, undefined, { ref: false });
    while (performance.now() < latestMs && (await this.#bytes()) < bytes + MIB);
  }

  /** Counts the reserve file, which the node releases and recreates. */
  async #bytes(): Promise<number> {
    const [free, held] = await Promise.all([freeBytesAt(this.#options.dataDirectory), this.#reserve.size()]);
    return free + held;
  }
}
