// Stored secret IDs. Only a keyed hash is stored, never the ID itself.

import { encodeHex, utf8 } from "#lib/base/bytes.ts";
import type { WallTime } from "#lib/base/clock.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339, ZERO_TIME } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { hmacSha256 } from "#lib/crypto/sha256.ts";
import { listRows } from "#sdk/framework/list-names.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ListOptions, ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { hashedId, type Role } from "./role.ts";

export interface SecretId {
  accessor: string;
  /** Keyed hash of the id, by which a login finds it. */
  hash: string;
  role: string;
  /** Logins that are left; 0: unlimited. */
  numUses: number;
  ttlSeconds: number;
  createdAtMs: number;
  /** 0: never. */
  expiresAtMs: number;
  lastUpdatedAtMs: number;
  metadata: Readonly<Record<string, string>>;
  /** Addresses from which it may be used. */
  cidrs: readonly string[];
  /** Set by imports: the old server denies every login once `cidrs` exceed the role's. */
  needsCidrsWithinRole?: true;
  /** Addresses from which its tokens may be used; none: those of the role. */
  tokenBoundCidrs: readonly string[];
}

export interface Views {
  storage: StorageView;
  cachedStorage: ReadStorageView;
}

interface ReadViews {
  storage: ReadStorageView;
  cachedStorage: ReadStorageView;
}

const secretIdRecord = jsonRecord<SecretId>("approle-secret-id", 1);
const indexRecord = jsonRecord<{ key: string }>("approle-secret-id-index", 1);
/** Secret ids, below the folder of their role, by a keyed hash of their accessor. */
export const SECRET_IDS = "secret-id/";

export interface FoundSecretId {
  key: string;
  secretId: SecretId;
}

/** `undefined`: there is none, or it has expired, whether or not it is deleted yet. */
export function findById(
  views: ReadViews,
  { folder, importedKey }: Role,
  { id, nowMs }: { id: Uint8Array; nowMs: number },
): FoundSecretId | undefined {
  const indexAt = (hash: string) => views.storage.read(indexRecord, indexKey(folder, hash));
  const index =
    indexAt(hashedId(views.cachedStorage, id)) ??
    (importedKey === undefined ? undefined : indexAt(encodeHex(hmacSha256(utf8(importedKey), id))));
  return index && readSecretId(views.storage, index.key, nowMs);
}

/** Searches only this role, so that other roles cannot use the accessor (CVE-2023-24999). */
export function findByAccessor(
  views: ReadViews,
  { folder }: Role,
  { accessor, nowMs }: { accessor: string; nowMs: number },
): FoundSecretId | undefined {
  return readSecretId(views.storage, secretIdKey(views, folder, accessor), nowMs);
}

function readSecretId(storage: ReadStorageView, key: string, nowMs: number): FoundSecretId | undefined {
  const secretId = secretIdAt(storage, key);
  return secretId && !isExpired(secretId, nowMs) ? { key, secretId } : undefined;
}

/** A role's accessors, in an order that reveals nothing. @param range after: an accessor */
export async function listAccessors(
  views: ReadViews,
  { folder }: Role,
  { after = "", limit, nowMs }: ListOptions & { readonly nowMs: number },
): Promise<string[]> {
  const stored = views.storage.below(`${SECRET_IDS}${folder}/`);
  const range = { after: after && hashedId(views.cachedStorage, utf8(after)), limit };
  return await listRows(stored, range, (name) => readSecretId(stored, name, nowMs)?.secretId.accessor);
}

/** Includes expired ones. */
export function secretIdAt(storage: ReadStorageView, key: string): SecretId | undefined {
  return storage.read(secretIdRecord, key);
}

/** @throws VaultError invalid_request when the role has this secret id already */
export function addSecretId(
  views: Views,
  role: Role,
  { id, secretId }: { id: Uint8Array; secretId: Omit<SecretId, "accessor" | "hash"> },
): SecretId {
  const { folder } = role;
  const hash = hashedId(views.cachedStorage, id);
  const before = views.storage.read(indexRecord, indexKey(folder, hash));
  const old = before && secretIdAt(views.storage, before.key);
  if (old && !isExpired(old, secretId.createdAtMs)) throwInvalid("SecretID is already registered");
  if (before && old) removeSecretId(views, { key: before.key, secretId: old });
  const added = { ...secretId, accessor: randomUuid(), hash };
  putSecretId(views, role, added);
  return added;
}

/** Stores a secret ID under its existing hash and accessor. */
export function putSecretId(views: Views, { folder }: Role, secretId: SecretId): void {
  const key = secretIdKey(views, folder, secretId.accessor);
  views.storage.write(secretIdRecord, key, secretId);
  views.storage.write(indexRecord, indexKey(folder, secretId.hash), { key });
}

export function removeSecretId(views: Pick<Views, "storage">, { key, secretId }: FoundSecretId): undefined {
  const [, folder = ""] = key.split("/");
  views.storage.noteTarget("secret_id_accessor", secretId.accessor);
  views.storage.delete(key);
  views.storage.delete(indexKey(folder, secretId.hash));
}

function secretIdKey(
  { cachedStorage }: Pick<ReadViews, "cachedStorage">,
  folder: string,
  accessor: string,
): string {
  return `${SECRET_IDS}${folder}/${hashedId(cachedStorage, utf8(accessor))}`;
}

function indexKey(folder: string, hash: string): string {
  return `secret-id-index/${folder}/${hash}`;
}

/** Consumes one use. The last one deletes it, and only one of several concurrent logins gets that. */
export function spendUse(views: Views, { key, secretId }: FoundSecretId, nowMs: number): void {
  if (secretId.numUses === 0) return;
  if (secretId.numUses === 1) removeSecretId(views, { key, secretId });
  else {
    const after = { ...secretId, numUses: secretId.numUses - 1, lastUpdatedAtMs: nowMs };
    views.storage.noteTarget("secret_id_accessor", secretId.accessor);
    views.storage.write(secretIdRecord, key, after);
  }
}

export function isExpired({ expiresAtMs }: SecretId, nowMs: number): boolean {
  return expiresAtMs > 0 && nowMs >= expiresAtMs;
}

export function describeSecretId(secretId: SecretId, time: WallTime): JsonObject {
  const { expiresAtMs } = secretId;
  return {
    cidr_list: secretId.cidrs,
    creation_time: formatRfc3339(time.wallOf(secretId.createdAtMs)),
    expiration_time: expiresAtMs === 0 ? ZERO_TIME : formatRfc3339(time.wallOf(expiresAtMs)),
    last_updated_time: formatRfc3339(time.wallOf(secretId.lastUpdatedAtMs)),
    metadata: secretId.metadata,
    secret_id_accessor: secretId.accessor,
    secret_id_num_uses: secretId.numUses,
    secret_id_ttl: secretId.ttlSeconds,
    token_bound_cidrs: secretId.tokenBoundCidrs,
  };
}
