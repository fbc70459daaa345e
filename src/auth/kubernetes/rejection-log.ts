// Logs which check rejected a login, or was skipped at a renewal, and how to fix it. The client gets only
// Vault's message.
import { BoundedCache } from "#lib/base/bounded-cache.ts";
import type { Logger } from "#lib/base/logger.ts";
import { PERMISSION_DENIED } from "#lib/base/permission-denied.ts";
import { VaultError } from "#lib/base/vault-error.ts";

/** Rejected pods retry indefinitely, so each message is logged once in this time. */
const QUIET_MS = 10_000;
/** A reviewer that may not read accounts is a lasting condition, and may be intended. */
const UNCHECKED_QUIET_MS = 3_600_000;
const MAX_REMEMBERED = 1000;

export interface Rejection {
  readonly role: string;
  /** The check that failed, as a sentence. */
  readonly reason: string;
  readonly remedy: string;
  /** The message for the client. Absent: the usual one. */
  readonly message?: string;
}

export class RejectionLog {
  readonly #logger: Logger;
  readonly #saidAtMs = new BoundedCache<string, number>(MAX_REMEMBERED);

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** The error for the client. The audit log gets the reason with it. */
  errorFor({ role, reason, remedy, message = PERMISSION_DENIED }: Rejection): VaultError {
    this.say(role, reason, remedy);
    return new VaultError("permission_denied", message, { cause: reason });
  }

  say(role: string, reason: string, remedy: string): void {
    this.#warn("a login was denied", { role, reason, remedy }, QUIET_MS);
  }

  sayUnchecked(role: string, reason: string, remedy: string): void {
    this.#warn("a renewal could not check its service account", { role, reason, remedy }, UNCHECKED_QUIET_MS);
  }

  #warn(message: string, { role, reason, remedy }: Rejection, quietMs: number): void {
    const nowMs = performance.now();
    const key = `${message} ${role} ${reason}`;
    const saidAtMs = this.#saidAtMs.get(key);
    if (saidAtMs !== undefined && nowMs - saidAtMs < quietMs) return;
    this.#saidAtMs.set(key, nowMs);
    this.#logger.warn(message, { role, reason, remedy });
  }
}
