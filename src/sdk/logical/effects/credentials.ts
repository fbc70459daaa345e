// Rotated passwords on external systems: root credentials and static roles. The next value is stored before
// it is sent, so a password is never lost.
import type { Secret } from "#lib/base/secret.ts";
import type { Connection } from "./intent.ts";

export interface Credential extends Connection {
  /** Undefined until the first rotation completes. */
  readonly current: Secret | undefined;
  /** Set during a rotation, and may already be valid. No other rotation starts meanwhile. */
  readonly next: Secret | undefined;
  /** `next` only reapplies `current` after a restore, and was rejected. A new change replaces it. */
  readonly isReplaceable?: boolean;
  /** The external system has rejected `next`. */
  readonly isRejected?: boolean;
  /** The leader is sending the rejected `next` again, so it is not safe to cancel. Known to writes only. */
  readonly isRetrying?: boolean;
  /** For a server that was restored or failed over to a stale replica. */
  readonly previous: Secret | undefined;
  /** The passwords from before an operator wrote `current`, which may be wrong. */
  readonly retained?: readonly Secret[];
  /** 0: never. */
  readonly changedAtWallMs: number;
  /** The next automatic rotation. Undefined: never. */
  readonly nextChangeWallMs: number | undefined;
}

/** Whose password a value is, and where it may be sent. */
export interface LoginTarget {
  readonly account: string;
  readonly servers: readonly string[];
}

export interface CredentialInForce extends Connection {
  readonly value: Secret;
  /** The settings before and after an operator's write. With them, rotated passwords are retained. */
  readonly login?: { readonly before: LoginTarget; readonly after: LoginTarget };
  /** Default: now. */
  readonly changedAtWallMs?: number;
}

/** A mount's credentials, by kind and name. */
export interface ReadCredentials {
  find(kind: string, name: string): Credential | undefined;
  /**
   * Call after a login that may have needed a previous password. If `accepted` is one, the core reports
   * it, and leaves the account as it is. Absent: the data is read-only.
   */
  reportLogin?(kind: string, name: string, accepted: string): void;
}

export interface Credentials extends ReadCredentials {
  /** Stores a value that is already valid, such as one an operator set. Cancels a pending rotation. */
  put(kind: string, name: string, given: CredentialInForce): void;
  /** Call after a schedule change. @param place the account's server; default: unchanged */
  reschedule(kind: string, name: string, place?: Connection): void;
  delete(kind: string, name: string): void;
  /**
   * Deletes the record, leaving the account and its password on the server.
   * @returns a warning if that password may be unknown
   * @throws VaultError not_executed during a rotation
   */
  release(kind: string, name: string): string | undefined;
  /** Whether the account may still have a password that was set after the snapshot of the last restore. */
  isRestored(kind: string, name: string): boolean;
  /**
   * If the first attempt at a rotation is pending, the handler runs again after it.
   * @throws VaultError not_executed, which the handler must pass on
   */
  awaitRotation(kind: string, name: string): void;
  /** Immediately retries the tasks that this server rejected, after its settings have changed. */
  retryRejected(connection: string): void;
}

/** The passwords that an engine tries, in order, until the server accepts one. */
export function valuesToTry({ next, current, previous, retained = [] }: Credential): Secret[] {
  return [next, current, previous, ...retained].filter((value) => value !== undefined);
}
