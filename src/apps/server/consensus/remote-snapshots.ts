// Downloads snapshots by way of a request thread, while this thread goes on with heartbeats and elections.
import { rm } from "node:fs/promises";
import type { PulledState, SnapshotRequest } from "#cluster/state-transfer/state-pulls.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { SnapshotPort, StagedSnapshot } from "#raft/node/ports.ts";
import type { SnapshotDirectory } from "./state-holder.ts";

export interface RemoteSnapshotsOptions {
  /** `undefined` when the peer's address is not known. */
  readonly request: (from: number, atLeast: number) => SnapshotRequest | undefined;
  readonly pull: (request: SnapshotRequest) => Promise<PulledState | undefined>;
  readonly cancel: () => void;
  /** Runs the node's turn. */
  readonly work: () => void;
  /** The name of the member that operators see. */
  readonly nameOf: (member: number) => string;
  readonly logger: Logger;
}

/** The leader offers its snapshot again when the member is idle. An immediate retry would gain nothing. */
const GIVE_UP_MS = 100;

export class RemoteSnapshots implements SnapshotPort {
  readonly #options: RemoteSnapshotsOptions;

  constructor(options: RemoteSnapshotsOptions) {
    this.#options = options;
  }

  pull(from: number, atLeast: number, done: (staged: StagedSnapshot | undefined) => void): void {
    const { logger, work, nameOf } = this.#options;
    logger.info("downloading a snapshot of the whole state", { from: nameOf(from) });
    this.#pulled(from, atLeast).then((pulled) => {
      if (pulled) logger.info("downloaded a complete snapshot", { index: pulled.snapshot.index });
      done(pulled && staged(pulled));
      work();
    });
  }

  cancel(): void {
    this.#options.cancel();
  }

  async #pulled(from: number, atLeast: number): Promise<PulledState | undefined> {
    const { request, pull, nameOf, logger } = this.#options;
    try {
      const download = request(from, atLeast);
      const pulled = download && (await pull(download));
      if (pulled) return pulled;
    } catch (error) {
      logger.warn("could not download a snapshot", { from: nameOf(from), reason: (error as Error).message });
    }
    await new Promise((resolve) => setTimeout(resolve, GIVE_UP_MS));
    return undefined;
  }
}

function staged({ directory, snapshot }: PulledState): SnapshotDirectory {
  // If this fails, the next start removes the directory.
  const discard = (): void => void rm(directory, { recursive: true, force: true }).catch(() => {});
  return { directory, snapshot, discard };
}
