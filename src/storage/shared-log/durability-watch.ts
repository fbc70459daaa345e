// Reports the settings of the shared store that can lose acknowledged writes. They are read repeatedly,
// because an administrator or a failover can change them.
import type { Logger } from "#lib/base/logger.ts";
import type { SharedStore } from "./shared-store.ts";

export interface DurabilityWatchOptions {
  readonly store: Pick<SharedStore, "durabilityRisks">;
  readonly type: string;
  readonly logger: Pick<Logger, "info" | "warn">;
  readonly onCount?: (count: number) => void;
}

const CHECK_MS = 5 * 60_000;

export class DurabilityWatch {
  readonly #options: DurabilityWatchOptions;
  readonly #timer = setInterval(() => void this.#check(), CHECK_MS).unref();
  #risks: readonly string[] = [];

  constructor(options: DurabilityWatchOptions) {
    this.#options = options;
    void this.#check();
  }

  get count(): number {
    return this.#risks.length;
  }

  close(): void {
    clearInterval(this.#timer);
  }

  async #check(): Promise<void> {
    const { store, type, logger } = this.#options;
    // `StoreHealth` reports a store that does not respond.
    const risks = await store.durabilityRisks?.().catch(() => undefined);
    if (risks === undefined) return;
    for (const reason of risks)
      if (!this.#risks.includes(reason))
        logger.warn(`storage ${type} can lose acknowledged writes`, { reason });
    if (risks.length === 0 && this.count > 0)
      logger.info(`storage ${type} no longer has settings that can lose acknowledged writes`);
    this.#risks = risks;
    this.#options.onCount?.(risks.length);
  }
}
