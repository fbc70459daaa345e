// The lockouts of one request thread: finds a mount's rule, counts failures on this node, stores locks.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { LockoutService } from "../model/services.ts";
import type { CoreThread } from "../state/core-thread.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { type FailureCounters, type LockedNames, type LoginName, shortened } from "./failure-counters.ts";
import { type DefaultLockouts, type LockoutRule, lockoutRuleOf } from "./lockout-rule.ts";
import type { StoredLocks } from "./stored-locks.ts";

export interface LockoutOptions extends Pick<CoreThread, "logger" | "monotonicMs"> {
  counters: FailureCounters;
  locks: StoredLocks;
  defaults: DefaultLockouts;
}

const LOG_EVERY_MS = 1000;

/** A lock is held in memory until it is stored. If storing fails, it lasts only while this node leads. */
export class Lockout implements LockoutService {
  readonly #options: LockoutOptions;
  /** Locks since the last log line. At most one line is logged per second. */
  #unreported = 0;
  #reportedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: LockoutOptions) {
    this.#options = options;
  }

  isLocked(mount: MountEntry, name: string): MaybePromise<boolean> {
    const { counters, locks } = this.#options;
    const login = { mount: mount.accessor, name: shortened(name) };
    return this.#ruleOf(mount) ? locks.isLocked(login) || counters.isLocked(login) : false;
  }

  /** As in Vault, the failure that locks a name gets the same response as earlier ones. */
  async failed(mount: MountEntry, name: string): Promise<boolean> {
    const { counters, locks } = this.#options;
    const login = { mount: mount.accessor, name: shortened(name) };
    const rule = this.#ruleOf(mount);
    if (!rule) return false;
    if (locks.isLocked(login)) return true;
    const verdict = await counters.failed({ ...login, rule });
    if (verdict === "locks") await this.#lock(mount, login, rule);
    return verdict === "locked";
  }

  succeeded(mount: MountEntry, name: string): MaybePromise<boolean> {
    const { counters, locks } = this.#options;
    const login = { mount: mount.accessor, name: shortened(name) };
    return this.#ruleOf(mount) ? !locks.isLocked(login) && counters.succeeded(login) : true;
  }

  async unlock(transaction: Transaction, login: LoginName): Promise<void> {
    this.#options.locks.remove(transaction, login);
    await this.#options.counters.unlock(login);
  }

  async locked(transaction: Transaction): Promise<readonly LockedNames[]> {
    const stored = await this.#options.locks.all(transaction);
    const counted = await this.#options.counters.locked();
    const all = [...stored, ...counted.flatMap(({ mount, names }) => names.map((name) => ({ mount, name })))];
    return [...Map.groupBy(all, ({ mount }) => mount)].map(([mount, logins]) => ({
      mount,
      names: [...new Set(logins.map(({ name }) => name))].sort(),
    }));
  }

  async #lock(mount: MountEntry, login: LoginName, rule: LockoutRule): Promise<void> {
    const { counters, locks, logger } = this.#options;
    this.#notify(mount, rule);
    try {
      if (await locks.add(login, rule.durationMs)) await counters.unlock(login);
    } catch (error) {
      logger.warn("cannot store a user lockout: it is lost if another node becomes leader", {
        reason: String(error),
      });
    }
  }

  /** The name is not logged, since users sometimes type their password into the name field. */
  #notify({ path }: MountEntry, { threshold, durationMs }: LockoutRule): void {
    const { logger, monotonicMs } = this.#options;
    this.#unreported++;
    if (monotonicMs() - this.#reportedAtMs < LOG_EVERY_MS) return;
    const names = this.#unreported;
    const remedy = "sys/locked-users lists and unlocks locked users";
    logger.warn("user locked out after failed logins", {
      mount: path,
      names,
      failures: threshold,
      seconds: durationMs / 1000,
      remedy,
    });
    this.#unreported = 0;
    this.#reportedAtMs = monotonicMs();
  }

  #ruleOf(mount: MountEntry): LockoutRule | undefined {
    return lockoutRuleOf(mount, this.#options.defaults);
  }
}
