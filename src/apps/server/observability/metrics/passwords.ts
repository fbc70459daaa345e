import type { Secret } from "#lib/base/secret.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Meter } from "#lib/metrics/meter.ts";
import { gauge } from "#lib/metrics/reading.ts";
import type { PasswordHasher } from "#sdk/logical/mount-context.ts";

/** Measures password hashing and its queue, and counts rejections. */
export class MeteredPasswords implements PasswordHasher {
  readonly #passwords: PasswordHasher;
  readonly #timer;
  readonly #rejected;
  #inQueue = 0;

  constructor(passwords: PasswordHasher, meter: Meter) {
    this.#passwords = passwords;
    this.#timer = meter.timer("coffer.password_hash");
    this.#rejected = meter.counter("coffer.password_hash_refused");
    meter.gauges(() => [gauge("coffer.password_hash_queue", this.#inQueue)]);
  }

  hash(password: Secret): Promise<string> {
    return this.#measured(this.#passwords.hash(password));
  }

  verify(...check: Parameters<PasswordHasher["verify"]>): Promise<boolean> {
    return this.#measured(this.#passwords.verify(...check));
  }

  isCurrent(stored: string): boolean {
    return this.#passwords.isCurrent(stored);
  }

  async #measured<T>(work: Promise<T>): Promise<T> {
    const startedMs = performance.now();
    this.#inQueue++;
    try {
      const result = await work;
      this.#timer.observe(performance.now() - startedMs);
      return result;
    } catch (error) {
      if (error instanceof VaultError && error.code === "too_many_requests") this.#rejected.add();
      throw error;
    } finally {
      this.#inQueue--;
    }
  }
}
