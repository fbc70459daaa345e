// Logs a device failure when it starts, periodically while it lasts, and on recovery.
import { VaultError } from "#lib/base/vault-error.ts";
import type { CoreThread } from "../state/core-thread.ts";

const REPEAT_MS = 10_000;

export interface FailureLogOptions extends Pick<CoreThread, "logger" | "monotonicMs"> {
  /** Path of the device. */
  device: string;
}

export class FailureLog {
  readonly #options: FailureLogOptions;
  #isFailing = false;
  /** Results of the last check. */
  #isReady = true;
  #failures = 0;
  #unreported = 0;
  #reportedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: FailureLogOptions) {
    this.#options = options;
  }

  get isFailing(): boolean {
    return this.#isFailing;
  }

  /** The device did not accept entries. */
  failed(error: unknown): void {
    this.#failures++;
    this.#unreported++;
    this.#report(error);
  }

  worked(): void {
    this.#isReady = true;
    if (!this.#isFailing) return;
    const { logger, device } = this.#options;
    logger.info("audit device has recovered", { device, failures: this.#failures });
    this.#isFailing = false;
    this.#failures = 0;
    this.#unreported = 0;
  }

  /** A check failed. No entry was lost. */
  foundUnready(error: unknown): void {
    this.#isReady = false;
    this.#report(error);
  }

  /** Clears only failures that an earlier check found, since a full disk can pass the check. */
  foundReady(): void {
    if (!this.#isReady) this.worked();
  }

  #report(error: unknown): void {
    const { logger, device, monotonicMs } = this.#options;
    const nowMs = monotonicMs();
    if (this.#isFailing && nowMs - this.#reportedAtMs < REPEAT_MS) return;
    const fields = { device, ...describeFailure(error), failures: this.#unreported };
    logger.error("audit device cannot record entries", fields);
    this.#isFailing = true;
    this.#reportedAtMs = nowMs;
    this.#unreported = 0;
  }
}

/** The operating system's own name for the reason, if it has one. */
function describeFailure(error: unknown): { errno?: string; reason: string } {
  const code = error instanceof Error && "code" in error ? error.code : undefined;
  if (typeof code === "string" && !(error instanceof VaultError))
    return { errno: code, reason: reasonOf(error) };
  return { reason: reasonOf(error) };
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
