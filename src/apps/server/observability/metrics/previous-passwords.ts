// Counts the accounts that work only with their previous password.
import { findFallbacks } from "#core/effects/password-fallbacks.ts";
import type { CoreThread } from "#core/state/core-thread.ts";
import { Transaction } from "#core/state/transaction.ts";
import { type GaugeReading, gauge } from "#lib/metrics/reading.ts";

type PreviousPasswordsOptions = Pick<CoreThread, "store" | "barrier" | "status" | "logTimeMs">;

export class PreviousPasswords {
  /** As of the last `refresh`. */
  gauges: readonly GaugeReading[] = [];
  readonly #options: PreviousPasswordsOptions;

  constructor(options: PreviousPasswordsOptions) {
    this.#options = options;
  }

  async refresh(): Promise<void> {
    const { store, barrier, status, logTimeMs } = this.#options;
    if (status.openLeaderTerm === undefined) {
      this.gauges = [];
      return;
    }
    const { length } = await findFallbacks(new Transaction({ store, barrier, nowMs: logTimeMs() }));
    this.gauges = [gauge("coffer.previous_passwords_in_use", length)];
  }
}
