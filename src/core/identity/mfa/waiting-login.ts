// A login that is waiting for MFA. It is stored for five minutes, so that a new leader can continue it.
import { utf8 } from "#lib/base/bytes.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { storageKey } from "#storage/key-areas.ts";
import { markRecord } from "../../model/external-work.ts";
import { type ExpiryHandler, expiryKey } from "../../state/expiry.ts";
import type { Transaction } from "../../state/transaction.ts";
import type { LoginBasis } from "./login-basis.ts";

export interface WaitingLogin {
  readonly grant: AuthGrant;
  readonly mountAccessor: string;
  readonly requestPath: string;
  /** Absent in older records. */
  readonly basis?: LoginBasis;
  readonly endsAtMs: number;
}

const WAIT_MS = 5 * 60_000;
const waitingRecord = jsonRecord<WaitingLogin>("waiting-login", 1);

function nameOf(id: string): string {
  return sha256(utf8(id)).toHex();
}

function keyOf(namespace: string, name: string): string {
  return storageKey("factor", namespace, `waiting/${name}`);
}

/** @returns the id with which the client continues the login */
export function beginWaiting(
  transaction: Transaction,
  namespace: string,
  login: Omit<WaitingLogin, "endsAtMs">,
): string {
  const id = randomUuid();
  const endsAtMs = transaction.nowMs + WAIT_MS;
  transaction.write(waitingRecord, keyOf(namespace, nameOf(id)), { ...login, endsAtMs });
  transaction.write(markRecord, expiryKey(endsAtMs, "login", namespace, nameOf(id)), {});
  return id;
}

export function findWaiting(
  transaction: Transaction,
  namespace: string,
  id: string,
): WaitingLogin | undefined {
  const login = transaction.read(waitingRecord, keyOf(namespace, nameOf(id)));
  return login && login.endsAtMs > transaction.nowMs ? login : undefined;
}

export function endWaiting(transaction: Transaction, namespace: string, id: string): void {
  transaction.delete(keyOf(namespace, nameOf(id)));
}

/** Removes logins that never completed MFA. */
export const expiredWaitingLogins: ExpiryHandler = {
  kind: "login",
  expire(transaction, due) {
    for (const { key, namespace, id } of due) {
      transaction.delete(keyOf(namespace, id));
      transaction.delete(key);
    }
    return due.length;
  },
};
