// The expiry index: keys `expiry/<time>/<kind>/<namespace>/<id>`, sorted by time. A new leader has nothing to
// load, and a million leases need no memory.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { EXPIRY_PREFIX } from "#storage/key-areas.ts";
import type { Transaction } from "./transaction.ts";

const TIME_DIGITS = 14;

/** `login`: a login that awaits MFA validation. `lockout`: a locked user. */
const KINDS = ["token", "lease", "login", "lockout"] as const;
type ExpiringKind = (typeof KINDS)[number];

export interface Expiring {
  key: string;
  atMs: number;
  kind: ExpiringKind;
  namespace: string;
  id: string;
}

export function expiryKey(atMs: number, kind: ExpiringKind, namespace: string, id: string): string {
  return `${EXPIRY_PREFIX}${String(atMs).padStart(TIME_DIGITS, "0")}/${kind}/${namespace}/${id}`;
}

/** The first key that is not yet due at `nowMs`. */
export function expiryHorizon(nowMs: number): string {
  return `${EXPIRY_PREFIX}${String(nowMs + 1).padStart(TIME_DIGITS, "0")}`;
}

export function parseExpiryKey(key: string): Expiring | undefined {
  const [time, kindText, namespace, ...id] = key.slice(EXPIRY_PREFIX.length).split("/");
  const kind = KINDS.find((known) => known === kindText);
  if (!kind || !time || !namespace) return undefined;
  return { key, atMs: Number(time), kind, namespace, id: id.join("/") };
}

export interface ExpiryHandler {
  readonly kind: ExpiringKind;
  /**
   * Removes as many of `due` as fit in one proposal, in order. Also deletes index keys whose record is gone
   * or has another expiry. The next transaction handles the rest.
   * @returns how many of `due` are done, at least one
   */
  expire(transaction: Transaction, due: readonly Expiring[]): MaybePromise<number>;
}
