// Auto-unseals a node once, retrying until the KMS is reachable and the node has joined a cluster. A node
// that an operator seals stays sealed until it is restarted or unsealed manually.
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { CoreThread } from "../state/core-thread.ts";
import type { SealManager } from "./seal-manager.ts";

export interface AutoUnsealerOptions extends Pick<CoreThread, "logger" | "pause"> {
  sealManager: SealManager;
}

/** Check interval of a node that has no data to unseal yet. */
const IDLE_MS = 100;
const RETRY: Backoff = { firstMs: 250, maxMs: 5000 };
/** The same reason is logged again after this many attempts: about once a minute. */
const LOG_EVERY = 12;

export class AutoUnsealer {
  readonly #options: AutoUnsealerOptions;
  readonly #stopping = new AbortController();
  #running: Promise<void> = Promise.resolve();

  constructor(options: AutoUnsealerOptions) {
    this.#options = options;
  }

  /** Resolves after the first attempt; further ones continue in the background. */
  start(): Promise<void> {
    const first = Promise.withResolvers<void>();
    this.#running = this.#run(first.resolve);
    return first.promise;
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  async #run(attempted: () => void): Promise<void> {
    const { sealManager, pause, logger } = this.#options;
    const { signal } = this.#stopping;
    const { epoch } = sealManager;
    const reports = new FailureReports(logger);
    let failures = 0;
    while (!signal.aborted && sealManager.isSealed && sealManager.epoch === epoch) {
      if (!sealManager.hasState) {
        attempted();
        await pause(IDLE_MS, signal);
        continue;
      }
      const reason = await this.#attempt();
      attempted();
      if (reason === undefined || sealManager.epoch !== epoch) break;
      const waitMs = backoffMs(++failures, RETRY);
      if (sealManager.progress.isMigrating) reports.migrating(reason);
      else reports.failed(reason, waitMs);
      await pause(waitMs, signal);
    }
    attempted();
    if (!sealManager.isSealed) reports.unsealed();
  }

  /** @returns why it failed */
  async #attempt(): Promise<string | undefined> {
    try {
      return await this.#options.sealManager.unsealItself();
    } catch (error) {
      return error instanceof Error ? error.message : String(error);
    }
  }
}

/** Logs when the reason changes, and about once a minute, instead of for each attempt. */
class FailureReports {
  readonly #logger: Logger;
  #attempts = 0;
  #logged = "";

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  failed(reason: string, waitMs: number): void {
    this.#attempts++;
    if (reason === this.#logged && this.#attempts % LOG_EVERY !== 0) return;
    this.#logged = reason;
    this.#logger.error("cannot unseal automatically; will retry", {
      reason,
      attempts: this.#attempts,
      retry_ms: waitMs,
    });
  }

  /** During a seal migration, operators have to enter their keys again. This is not an error. */
  migrating(reason: string): void {
    if (reason === this.#logged) return;
    this.#logged = reason;
    const message = 'seal migration: waiting for the unseal keys, enter them with "operator unseal -migrate"';
    this.#logger.warn(message, { reason });
  }

  unsealed(): void {
    if (this.#attempts > 0)
      this.#logger.info("the node was unsealed automatically", { attempts: this.#attempts + 1 });
  }
}
