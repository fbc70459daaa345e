// Orders and authorizations (RFC 8555 §7.1), stored under their account so no other account can find them.

import type { Extension } from "#lib/crypto/x509/certificate.ts";
import { subjectNamesOf } from "#lib/crypto/x509/general-names.ts";
import { addressText } from "#lib/crypto/x509/ip-address.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { serialKey } from "../certificates/stored-certificates.ts";
import type { ProblemDocument } from "./problem.ts";

export interface Identifier {
  readonly type: "dns" | "ip";
  readonly value: string;
}

/** The names in a certificate or CSR, in identifier form. */
export function namesIn({ extensions }: { readonly extensions: readonly Extension[] }): readonly string[] {
  const { dns, addresses } = subjectNamesOf(extensions);
  return [
    ...dns.map((name) => name.toLowerCase()),
    ...addresses.flatMap((bytes) => addressText(bytes) ?? []),
  ];
}

export interface Order {
  readonly id: string;
  readonly identifiers: readonly Identifier[];
  readonly authorizations: readonly string[];
  /** "": not specified. */
  readonly notBefore: string;
  readonly notAfter: string;
  /** The certificate that this one replaces, as renewal information names it (RFC 9773 §5). */
  readonly replaces?: string;
  readonly expiresMs: number;
  /** DER in base64, the certificate first; empty: none yet. */
  readonly chain: readonly string[];
}

export type ChallengeType = "http-01" | "dns-01" | "tls-alpn-01";
type ChallengeStatus = "pending" | "processing" | "valid" | "invalid";

export interface Challenge {
  readonly type: ChallengeType;
  readonly token: string;
  readonly status: ChallengeStatus;
  /** Number of validation attempts, and time of the last. */
  readonly tries: number;
  readonly triedMs: number;
  readonly error?: ProblemDocument;
}

export interface Authorization {
  readonly id: string;
  /** Without its wildcard. */
  readonly identifier: Identifier;
  readonly isWildcard: boolean;
  readonly status: "pending" | "valid" | "invalid" | "deactivated";
  readonly expiresMs: number;
  readonly challenges: readonly Challenge[];
}

const ORDERS = "acme/order/";
const AUTHORIZATIONS = "acme/authorization/";
const orderRecord = jsonRecord<Order>("pki-acme-order", 1);
const authorizationRecord = jsonRecord<Authorization>("pki-acme-authorization", 1);

export function findOrder(storage: ReadStorageView, accountId: string, id: string): Order | undefined {
  return storage.read(orderRecord, `${ORDERS}${accountId}/${id}`);
}

export function writeOrder(storage: StorageView, accountId: string, order: Order): void {
  storage.write(orderRecord, `${ORDERS}${accountId}/${order.id}`, order);
}

export function listOrders(
  storage: ReadStorageView,
  accountId: string,
  limit: number,
  after = "",
): Promise<string[]> {
  return storage.list(`${ORDERS}${accountId}/`, { limit, after });
}

export function deleteOrder(storage: StorageView, accountId: string, order: Order): void {
  storage.delete(`${ORDERS}${accountId}/${order.id}`);
  for (const id of order.authorizations) storage.delete(`${AUTHORIZATIONS}${accountId}/${id}`);
}

export function findAuthorization(
  storage: ReadStorageView,
  accountId: string,
  id: string,
): Authorization | undefined {
  return storage.read(authorizationRecord, `${AUTHORIZATIONS}${accountId}/${id}`);
}

/** Whether the account has valid authorizations for all these names. */
export async function hasProven(
  storage: ReadStorageView,
  accountId: string,
  { names, nowMs }: { readonly names: readonly string[]; readonly nowMs: number },
): Promise<boolean> {
  const left = new Set(names);
  const ids = left.size === 0 ? [] : await storage.list(`${AUTHORIZATIONS}${accountId}/`);
  const pause = timeSlices();
  for (const id of ids) {
    await pause();
    const authorization = findAuthorization(storage, accountId, id);
    if (authorization?.status !== "valid" || authorization.expiresMs < nowMs) continue;
    const { identifier, isWildcard } = authorization;
    left.delete(isWildcard ? `*.${identifier.value}` : identifier.value);
    if (left.size === 0) return true;
  }
  return false;
}

export function writeAuthorization(
  storage: StorageView,
  accountId: string,
  authorization: Authorization,
): void {
  storage.write(authorizationRecord, `${AUTHORIZATIONS}${accountId}/${authorization.id}`, authorization);
}

/** An order's status follows from its authorizations. */
export function statusOf(storage: ReadStorageView, accountId: string, order: Order, nowMs: number): string {
  if (order.chain.length > 0) return "valid";
  if (order.expiresMs < nowMs) return "invalid";
  const statuses = order.authorizations.map((id) => {
    const authorization = findAuthorization(storage, accountId, id);
    return authorization && authorization.expiresMs >= nowMs ? authorization.status : "invalid";
  });
  if (statuses.some((status) => status === "invalid" || status === "deactivated")) return "invalid";
  return statuses.every((status) => status === "valid") ? "ready" : "pending";
}

// Which account got a certificate: only that one may revoke it, or order another in its place.
const FOLDER = "acme/certificate/";
interface Issued {
  readonly accountId: string;
  /** ID of the latest replacement order. Absent: none. */
  readonly replacedBy?: string;
}

const issuedRecord = jsonRecord<Issued>("pki-acme-certificate", 1);

/** @param serial hexadecimal */
export function issuedTo(storage: ReadStorageView, serial: string): Issued | undefined {
  return storage.read(issuedRecord, FOLDER + serialKey(serial));
}

export function noteIssued(storage: StorageView, serial: string, issued: Issued): void {
  storage.write(issuedRecord, FOLDER + serialKey(serial), issued);
}

export function forgetIssued(storage: StorageView, serial: string): void {
  storage.delete(FOLDER + serialKey(serial));
}
