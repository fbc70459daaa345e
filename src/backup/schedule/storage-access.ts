// Uses a schedule's storage with a deadline, even if the storage hangs, as a network file system can.
import { requireOutsideData } from "./destination.ts";
import { openStorage, type ServerCloudAccess } from "./open-storage.ts";
import type { Schedule } from "./schedule-record.ts";
import type { SnapshotStorage } from "./snapshot-storage.ts";

export interface StorageAccessOptions {
  readonly dataDirectory: string;
  readonly snapshotFolder?: string | undefined;
  readonly cloud: ServerCloudAccess;
  readonly timeout: (ms: number) => AbortSignal;
}

const CLEANUP_MS = 2000;
/** A file operation cannot be canceled, and blocks a thread of libuv's pool, which writes need too. */
const MAX_HANGING = 2;

export class StorageAccess {
  readonly #options: StorageAccessOptions;
  /** The local directories of work that continues after its deadline or a change of leader. */
  readonly #hanging = new Map<Promise<unknown>, string>();

  constructor(options: StorageAccessOptions) {
    this.#options = options;
  }

  /** Rejects soon after `signal` aborts. */
  async use<T>(
    schedule: Schedule,
    signal: AbortSignal,
    work: (storage: SnapshotStorage) => Promise<T>,
  ): Promise<T> {
    const { dataDirectory, snapshotFolder, cloud, timeout } = this.#options;
    const folder = schedule.storage_type === "local" ? schedule.path_prefix : undefined;
    if (folder !== undefined) this.#requireResponsive(folder);
    const aborted = Promise.withResolvers<never>();
    let storage: SnapshotStorage | undefined;
    const working = Promise.try(async () => {
      signal.throwIfAborted();
      // The operator's configuration may name any directory.
      if (folder !== undefined && folder !== snapshotFolder) await requireOutsideData(folder, dataDirectory);
      storage = await openStorage(schedule, dataDirectory, cloud);
      try {
        signal.throwIfAborted();
        return await work(storage);
      } finally {
        storage.close();
      }
    });
    const abort = (): void => {
      storage?.close();
      // Allow the work time to remove its partial file.
      timeout(CLEANUP_MS).addEventListener("abort", () => aborted.reject(signal.reason));
    };
    aborted.promise.catch(() => undefined);
    signal.addEventListener("abort", abort, { once: true });
    try {
      return await Promise.race([working, aborted.promise]);
    } catch (error) {
      if (!signal.aborted) throw error;
      if (folder !== undefined) {
        this.#hanging.set(working, folder);
        working.finally(() => this.#hanging.delete(working)).catch(() => undefined);
      }
      throw new Error("timed out waiting for the snapshot storage", { cause: error });
    } finally {
      signal.removeEventListener("abort", abort);
    }
  }

  #requireResponsive(folder: string): void {
    const hanging = [...this.#hanging.values()];
    if (hanging.includes(folder) || hanging.length >= MAX_HANGING)
      throw new Error(
        `an earlier snapshot run or check in ${hanging.join(" and ")} was canceled but is still running: the node may be overloaded, or the storage slow or unresponsive`,
      );
  }
}
