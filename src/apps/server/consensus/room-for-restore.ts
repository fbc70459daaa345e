// Until a restored snapshot is in use it lies beside the data before it. A node whose disk has no room for
// both waits for some: it votes and takes entries, applies none, and leaves it to others to lead.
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
/** Each try writes until the disk is full. So the next one comes when more is free, or after this time. */
const LATEST_MS = 300_000;

export class RoomForRestore {
  readonly #options: RoomForRestoreOptions;
  readonly #reserve: ReserveFile;

  constructor(options: RoomForRestoreOptions) {
    this.#options = options;
    this.#reserve = new ReserveFile(options.dataDirectory);
  }

  /** @param restore leaves nothing behind when it fails. @throws its errors, but for those of a full disk */
  async wait<T>(restore: () => Promise<T>): Promise<T> {
    const { dataDirectory: directory, status, logger } = this.#options;
    for (let hasWaited = false; ; hasWaited = true) {
      try {
        const restored = await restore();
        if (hasWaited) logger.info("the disk has enough space again: restoring the snapshot", { directory });
        status.set("restoreWaits", 0);
        return restored;
      } catch (error) {
        if (!isNoSpace(error)) throw error;
      }
      status.set("restoreWaits", 1);
      const bytes = await this.#bytes();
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

  /** The node gives up its reserve file, and makes it again. */
  async #bytes(): Promise<number> {
    const [free, held] = await Promise.all([freeBytesAt(this.#options.dataDirectory), this.#reserve.size()]);
    return free + held;
  }
}
