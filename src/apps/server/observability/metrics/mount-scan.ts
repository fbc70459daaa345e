// Refreshes the figures that read every mount. With many mounts, a scrape shows those of the previous scan,
// because a thread that responds late would lose all of its metrics.
import { MOUNTS_PREFIX } from "#core/state/mount-entry.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { KvReader } from "#storage/kv-store.ts";

/** So few are scanned within milliseconds, so their figures can be current. */
const FEW_MOUNTS = 32;

interface MountScanOptions {
  readonly store: Pick<KvReader, "keys">;
  readonly logger: Pick<Logger, "debug">;
  readonly figures: readonly { refresh(): Promise<void> }[];
}

export class MountScan {
  readonly #options: MountScanOptions;
  #running: Promise<void> | undefined;

  constructor(options: MountScanOptions) {
    this.#options = options;
  }

  async beforeScrape(): Promise<void> {
    const mounts = await this.#options.store.keys({ prefix: MOUNTS_PREFIX, limit: FEW_MOUNTS + 1 });
    const running = this.run();
    if (mounts.length <= FEW_MOUNTS) await running;
  }

  /** Joins a scan in progress. Never rejects. */
  run(): Promise<void> {
    this.#running ??= this.#scan().finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  async #scan(): Promise<void> {
    const { figures, logger } = this.#options;
    for (const one of figures)
      await one
        .refresh()
        .catch((error: unknown) => logger.debug("could not scan the mounts", { error: String(error) }));
  }
}
