// Passwords of accounts on other servers that are changed now and then: of the account with which an engine
// works, and of static roles. The next value is stored before it is sent, so no password is ever unknown.
import type { Secret } from "#lib/base/secret.ts";
import type { Connection } from "./intent.ts";

export interface Credential extends Connection {
  /** The value in force. Undefined: the first change has not ended yet. */
  readonly current: Secret | undefined;
  /** A change is under way, and this value may be in force already. No other change begins meanwhile. */
  readonly next: Secret | undefined;
  /** For a server that was restored, or an older replica that has taken over. */
  readonly previous: Secret | undefined;
  /** By the clock on the wall; 0: never. */
  readonly changedAtWallMs: number;
  /** When it changes automatically, by the clock on the wall. Undefined: never. */
  readonly nextChangeWallMs: number | undefined;
}

export interface CredentialInForce extends Connection {
  readonly value: Secret;
  /** Since when, by the clock on the wall. Default: now. */
  readonly changedAtWallMs?: number;
}

/** The credentials of a mount, by the name of their kind and their own name. */
export interface ReadCredentials {
  find(kind: string, name: string): Credential | undefined;
}

export interface Credentials extends ReadCredentials {
  /** Stores a value already in force, such as an operator's own. It ends a change that is under way. */
  put(kind: string, name: string, given: CredentialInForce): void;
  /**
   * Computes anew when it changes automatically, after a change of its schedule.
   * @param place the server that has the account now; default: the same as before
   */
  reschedule(kind: string, name: string, place?: Connection): void;
  delete(kind: string, name: string): void;
  /**
   * Deletes the record of an account that stays on its server with the password that it has.
   * @returns a warning, if that may be a password that nobody knows
   * @throws VaultError not_executed while the password is being changed
   */
  release(kind: string, name: string): string | undefined;
  /** Leases that this server has refused to revoke are tried again at once: its settings have changed. */
  retryRejected(connection: string): void;
}

/** The values with which an engine logs in, in this order: each after the server refused those before. */
export function valuesToTry({ next, current, previous }: Credential): Secret[] {
  return [next, current, previous].filter((value) => value !== undefined);
}
