// Queues password hashes. Each takes a core and 32 MiB, and they share libuv's pool with all asynchronous
// file access: with 64 concurrent hashes, one fdatasync took ten seconds. Slower imported hashes have a
// separate queue, so that they do not delay other logins.

import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Secret } from "#lib/base/secret.ts";
import { SharedSlots } from "#lib/base/shared-slots.ts";
import { bcryptCostOf } from "#lib/crypto/bcrypt-form.ts";
import { hashPassword, isCurrentHash, isPassword } from "#lib/crypto/password-hash.ts";
import { HandlerQueue } from "#lib/queues/handler-queue.ts";
import { QueueHost } from "#lib/queues/queue-host.ts";
import type { PasswordHasher } from "#sdk/logical/mount-context.ts";

/** The highest bcrypt cost that takes about as long as our own hashes. */
const MAX_USUAL_COST = 10;

/** The hash functions, replaced in tests that count calls. */
export interface PasswordScheme {
  hash(password: Uint8Array): Promise<string>;
  isPassword(password: Uint8Array, stored: string): Promise<boolean>;
  isCurrent(stored: string): boolean;
}

/** Verifies imported hashes. */
type BcryptCheck = (password: Uint8Array, hash: string) => Promise<boolean>;

/** Blocks the calling thread, so a server runs it on a dedicated one. */
async function isBcryptPasswordHere(password: Uint8Array, hash: string): Promise<boolean> {
  const { isBcryptPassword } = await import("#lib/crypto/bcrypt.ts");
  return isBcryptPassword(password, hash);
}

function standardScheme(isBcrypt: BcryptCheck): PasswordScheme {
  return {
    hash: (password) => hashPassword(password),
    isPassword: (password, stored) =>
      bcryptCostOf(stored) === undefined ? isPassword(password, stored) : isBcrypt(password, stored),
    isCurrent: (stored) => isCurrentHash(stored),
  };
}

export interface PasswordQueueOptions {
  /** Memory shared by all threads of the process (`SharedSlots.forSlots`). */
  slots: SharedArrayBuffer;
  /** The same for hashes that take longer. Default: only this queue's own. */
  slowSlots?: SharedArrayBuffer;
  scheme?: PasswordScheme;
  isBcryptPassword?: BcryptCheck;
  host?: QueueHost;
}

export class PasswordQueue implements PasswordHasher {
  readonly #usual: HandlerQueue;
  readonly #slow: HandlerQueue;
  readonly #scheme: PasswordScheme;

  constructor(options: PasswordQueueOptions) {
    const { slots, slowSlots = SharedSlots.forSlots(1), host = new QueueHost() } = options;
    this.#usual = new HandlerQueue(host, "password_hash", 1, new SharedSlots(slots));
    this.#slow = new HandlerQueue(host, "password_hash", 1, new SharedSlots(slowSlots));
    this.#scheme = options.scheme ?? standardScheme(options.isBcryptPassword ?? isBcryptPasswordHere);
  }

  hash(password: Secret): Promise<string> {
    return this.#usual.run(() => this.#scheme.hash(password.reveal()));
  }

  verify(
    password: Secret,
    stored: string | undefined,
    onTurn: () => MaybePromise<void> = () => {},
  ): Promise<boolean> {
    const cost = stored === undefined ? 0 : bcryptCostOf(stored);
    const queue = (cost ?? 0) > MAX_USUAL_COST ? this.#slow : this.#usual;
    return queue.run(async () => {
      await onTurn();
      if (stored !== undefined) return this.#scheme.isPassword(password.reveal(), stored);
      // Takes as long as for an existing user, to prevent user enumeration (CVE-2025-6011).
      await this.#scheme.hash(password.reveal());
      return false;
    });
  }

  isCurrent(stored: string): boolean {
    return this.#scheme.isCurrent(stored);
  }
}
