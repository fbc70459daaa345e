// User lockouts in the replicated state, which survive restarts and leader changes. Only locks are written,
// not each failure, and simultaneous locks share a write, so wrong passwords cannot overload the cluster.
import { utf8 } from "#lib/base/bytes.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { storageKey } from "#storage/key-areas.ts";
import { markRecord } from "../model/external-work.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { type ExpiryHandler, expiryKey } from "../state/expiry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { LoginName } from "./failure-counters.ts";

interface Lock extends LoginName {
  endsAtMs: number;
}

const lockRecord = jsonRecord<Lock>("login-lock", 1);
/** Limit per thread, so that an attacker who keeps locking new names cannot fill the disk. */
const MAX_LOCKS = 4096;
const PREFIX = storageKey("lockout", ROOT_NAMESPACE, "");
const LOCKING = { request: { path: "sys/locked-users", operation: "lock" } };

export interface StoredLocksOptions
  extends Pick<CoreThread, "store" | "barrier" | "transactor" | "logTimeMs"> {
  /** Hashes names in storage keys, since users sometimes type their password into the name field. */
  hashText(text: Uint8Array): string;
}

export class StoredLocks {
  readonly #options: StoredLocksOptions;
  /** Locks that wait for the current write to finish. */
  #next: { locks: Lock[]; written: Promise<void> } | undefined;
  #last: Promise<void> = Promise.resolve();
  /** Expiry times of the locks that this thread has stored. */
  #endsAtMs: number[] = [];

  constructor(options: StoredLocksOptions) {
    this.#options = options;
  }

  isLocked(login: LoginName): boolean {
    const { store, barrier, logTimeMs } = this.#options;
    const key = this.#keyOf(login);
    const stored = store.get(key);
    return (
      stored !== undefined && lockRecord.decode(barrier.decrypt(key, stored.value)).endsAtMs > logTimeMs()
    );
  }

  /** @returns whether it was stored; false when there are too many. @throws VaultError */
  async add({ mount, name }: LoginName, durationMs: number): Promise<boolean> {
    const nowMs = this.#options.logTimeMs();
    if (this.#endsAtMs.length >= MAX_LOCKS) this.#endsAtMs = this.#endsAtMs.filter((endMs) => endMs > nowMs);
    if (this.#endsAtMs.length >= MAX_LOCKS) return false;
    const endsAtMs = nowMs + durationMs;
    this.#endsAtMs.push(endsAtMs);
    await this.#together({ mount, name, endsAtMs });
    return true;
  }

  remove(transaction: Transaction, login: LoginName): void {
    const key = this.#keyOf(login);
    if (transaction.has(key)) transaction.delete(key);
  }

  async all(transaction: Transaction): Promise<LoginName[]> {
    const found: LoginName[] = [];
    for await (const keys of transaction.allKeys(PREFIX)) {
      for (const key of keys) {
        const lock = transaction.peek(lockRecord, key);
        if (lock && lock.endsAtMs > transaction.nowMs) found.push(lock);
      }
    }
    return found;
  }

  /** Collects locks while a write is running, and writes them together. Resolves when the lock is stored. */
  #together(lock: Lock): Promise<void> {
    if (this.#next) {
      this.#next.locks.push(lock);
      return this.#next.written;
    }
    const locks = [lock];
    const written = this.#last.then(() => {
      this.#next = undefined;
      return this.#write(locks);
    });
    this.#next = { locks, written };
    this.#last = written.catch(() => {});
    return written;
  }

  async #write(locks: readonly Lock[]): Promise<void> {
    await this.#options.transactor.run((transaction) => {
      for (const lock of locks) {
        const key = this.#keyOf(lock);
        transaction.write(lockRecord, key, lock);
        // Not the name, which may be a credential or a mistyped password.
        transaction.note?.add("mount_accessor", lock.mount);
        const id = key.slice(PREFIX.length);
        transaction.write(markRecord, expiryKey(lock.endsAtMs, "lockout", ROOT_NAMESPACE, id), {});
      }
    }, LOCKING);
  }

  #keyOf({ mount, name }: LoginName): string {
    return `${PREFIX}${mount}/${this.#options.hashText(utf8(name))}`;
  }
}

/** Removes expired locks. */
export const expiredLocks: ExpiryHandler = {
  kind: "lockout",
  expire(transaction, due) {
    for (const { key, id } of due) {
      const lock = transaction.read(lockRecord, PREFIX + id);
      // The name may have been locked again.
      if (lock && lock.endsAtMs <= transaction.nowMs) transaction.delete(PREFIX + id);
      transaction.delete(key);
    }
    return due.length;
  },
};
