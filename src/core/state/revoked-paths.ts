// Paths below `auth/` whose tokens were revoked together, by prefix or with their auth method. One record
// invalidates them all with a single commit; a job deletes them afterward. Batch tokens are not stored, so
// the record is all that revokes them, and it is never deleted. The same record marks the former path of a
// secrets engine with leases, so that revoking that prefix again is not mistaken for a wrong namespace.
import { prefixesOf } from "#lib/base/slashes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { jsonRecord, type RecordKind } from "#sdk/logical/record.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { TokenEntry } from "./token-entry.ts";
import type { Transaction } from "./transaction.ts";

const AUTH = "auth/";
const LOGIN = "/login/";
const FOLDER = "revoked-path/";
/**
 * For other paths, whose only tokens are wrapping tokens. These outlive their mount, so it has other marks.
 */
const WRAPPING_FOLDER = "revoked-wrapping/";
/** Bounds the reads for one wrapping token. Only the job revokes those below a deeper prefix. */
const MAX_WRAPPING_DEPTH = 32;
/** Bounds the reads for a token below `auth/`, which checks every prefix of its path. */
const MAX_AUTH_DEPTH = 64;
const revokedPathRecord = jsonRecord<{ readonly revokedAtMs: number }>("revoked-path", 1);

export interface RecordReader {
  read<T>(kind: RecordKind<T>, key: string): T | undefined;
}

type TokenPath = Pick<TokenEntry, "namespace" | "path">;

/** Invalidates all tokens issued below `prefix` so far, and their descendants. @param prefix ends in `/` */
export function revokePath(transaction: Transaction, namespace: string, prefix: string): void {
  if (prefix.startsWith(AUTH)) markRevoked(transaction, namespace, prefix);
}

/** Like `revokePath`, and outside `auth/` it invalidates the wrapping tokens of requests below `prefix`. */
export function revokePrefix(transaction: Transaction, namespace: string, prefix: string): void {
  mark(transaction, prefix.startsWith(AUTH) ? keyOf(namespace, prefix) : wrappingKeyOf(namespace, prefix));
}

/** Records that everything issued below `prefix` so far is revoked, or is being revoked. */
export function markRevoked(transaction: Transaction, namespace: string, prefix: string): void {
  mark(transaction, keyOf(namespace, prefix));
}

function mark(transaction: Transaction, key: string): void {
  const before = transaction.read(revokedPathRecord, key)?.revokedAtMs ?? 0;
  transaction.write(revokedPathRecord, key, { revokedAtMs: Math.max(transaction.nowMs, before + 1) });
}

/**
 * A number that changes with every revocation that covers the path. A token stores it when it is issued.
 * Comparing times instead would miss a login that started after the revocation but committed before it.
 */
export function revocationStamp(reader: RecordReader, token: TokenPath): number {
  return revocationTimes(reader, token).reduce((sum, atMs) => sum + atMs, 0);
}

/** The stamp for a token that is being issued. @throws VaultError if its path is too deep */
export function newRevocationStamp(reader: RecordReader, token: TokenPath): number {
  if (token.path.startsWith(AUTH) && token.path.split("/", MAX_AUTH_DEPTH + 1).length > MAX_AUTH_DEPTH)
    throwInvalid(`a token's creation path can have at most ${MAX_AUTH_DEPTH} segments`);
  return revocationStamp(reader, token);
}

export function isRevokedByPath(
  reader: RecordReader,
  token: TokenPath & Pick<TokenEntry, "createdAtMs" | "revocationStamp">,
): boolean {
  if (token.revocationStamp !== undefined) return token.revocationStamp !== revocationStamp(reader, token);
  // Imported and older tokens have no stamp.
  return revocationTimes(reader, token).some((atMs) => token.createdAtMs <= atMs);
}

export function revokedAtMs(reader: RecordReader, namespace: string, prefix: string): number | undefined {
  return reader.read(revokedPathRecord, keyOf(namespace, prefix))?.revokedAtMs;
}

/** Whether `prefix` or a path above it was marked. `auth/` alone names no mount, so it is skipped. */
export function wasRevoked(reader: RecordReader, namespace: string, prefix: string): boolean {
  return prefixesOf(prefix, MAX_AUTH_DEPTH).some(
    (one) => one !== AUTH && revokedAtMs(reader, namespace, one) !== undefined,
  );
}

/**
 * A user chooses the spelling of the name in `auth/MOUNT/login/NAME`, so revocation compares that name
 * without case.
 */
export function foldLoginName(path: string): string {
  const at = path.startsWith(AUTH) ? path.indexOf(LOGIN, AUTH.length) : -1;
  return at < 0 ? path : path.slice(0, at) + path.slice(at).normalize().toLowerCase();
}

export function isRevokedPathKey(key: string): boolean {
  return key.includes(`/${FOLDER}`) || key.includes(`/${WRAPPING_FOLDER}`);
}

function revocationTimes(reader: RecordReader, { namespace, path }: TokenPath): number[] {
  const times: number[] = [];
  const isAuth = path.startsWith(AUTH);
  // Earlier versions issued deeper tokens, and skipping a prefix could make a revoked one valid again.
  for (const prefix of prefixesOf(`${path}/`, isAuth ? Number.POSITIVE_INFINITY : MAX_WRAPPING_DEPTH)) {
    const key = (isAuth ? keyOf : wrappingKeyOf)(namespace, prefix);
    const atMs = reader.read(revokedPathRecord, key)?.revokedAtMs;
    if (atMs !== undefined) times.push(atMs);
  }
  return times;
}

function keyOf(namespace: string, prefix: string): string {
  return storageKey("guard", namespace, FOLDER + foldLoginName(prefix));
}

function wrappingKeyOf(namespace: string, prefix: string): string {
  return storageKey("guard", namespace, WRAPPING_FOLDER + prefix);
}
