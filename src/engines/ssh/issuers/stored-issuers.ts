// The mount's issuers: keys that sign certificates. One of them is the default.
import { decodeBase64, encodeBase64, encodeHex } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ListOptions, ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { publicBlob, publicLine } from "../keys/public-key.ts";

export interface Issuer {
  id: string;
  /** "": none. */
  name: string;
  publicKey: string;
  /** PKCS #8 in base64. */
  secret: string;
}

const FOLDER = "issuer/";
const DEFAULT = "config/issuers";
/** The reference to the default issuer, which no issuer may have as its name. */
export const DEFAULT_REFERENCE = "default";
const NAME = /^\w(?:[\w.-]*\w)?$/;

const issuerRecord = jsonRecord<Issuer>("ssh-issuer", 1);
const defaultRecord = jsonRecord<{ id: string }>("ssh-default-issuer", 1);

const opened = new WeakMap<Issuer, AsymmetricKey>();

export function keyOf(issuer: Issuer): AsymmetricKey {
  const known = opened.get(issuer);
  if (known) return known;
  const der =
    decodeBase64(issuer.secret) ?? throwInvalid("the stored issuer is corrupt: delete and import it again");
  const key = AsymmetricKey.ofSecret(der);
  opened.set(issuer, key);
  return key;
}

export function listIssuers(cachedStorage: ReadStorageView, options?: ListOptions): Promise<string[]> {
  return cachedStorage.list(FOLDER, options);
}

export function issuerById(cachedStorage: ReadStorageView, id: string): Issuer | undefined {
  return cachedStorage.read(issuerRecord, FOLDER + id);
}

export function defaultIssuerId(cachedStorage: ReadStorageView): string | undefined {
  return cachedStorage.read(defaultRecord, DEFAULT)?.id;
}

/** @param reference `default`, an id or a name */
export async function findIssuer(
  cachedStorage: ReadStorageView,
  reference: string,
): Promise<Issuer | undefined> {
  if (reference === DEFAULT_REFERENCE) {
    const id = defaultIssuerId(cachedStorage);
    return id === undefined ? undefined : issuerById(cachedStorage, id);
  }
  if (reference === "") return undefined;
  const byId = issuerById(cachedStorage, reference);
  if (byId) return byId;
  for (const id of await listIssuers(cachedStorage)) {
    const issuer = issuerById(cachedStorage, id);
    if (issuer?.name === reference) return issuer;
  }
  return undefined;
}

/** @throws VaultError invalid_request when there is none */
export async function requireIssuer(cachedStorage: ReadStorageView, reference: string): Promise<Issuer> {
  const issuer = await findIssuer(cachedStorage, reference);
  if (issuer) return issuer;
  if (reference !== DEFAULT_REFERENCE) throwInvalid("issuer_ref names no issuer of this mount");
  return throwInvalid("no default issuer currently configured: write to config/ca first");
}

/** @throws VaultError invalid_request when the name may not be given to the issuer with this id */
export async function requireFreeName(
  cachedStorage: ReadStorageView,
  name: string,
  id: string,
): Promise<void> {
  if (name === "") return;
  if (name === DEFAULT_REFERENCE)
    throwInvalid('issuer_name must not be "default", which means the default issuer');
  if (!NAME.test(name))
    throwInvalid("issuer_name must consist of letters, digits, and dots or hyphens between them");
  const other = await findIssuer(cachedStorage, name);
  if (other && other.id !== id) throwInvalid("issuer name already in use");
}

/** The issuer's ID is derived from its key, so that importing the key again finds it. */
export function issuerOf(key: AsymmetricKey, name: string): Issuer {
  const blob = publicBlob(key);
  return { id: idOf(blob), name, publicKey: publicLine(blob), secret: encodeBase64(key.toBytes().secret) };
}

/** An issuer from OpenBao keeps its ID, so the derived ID does not find it. */
export async function issuerWithSameKey(
  cachedStorage: ReadStorageView,
  { id, secret }: Issuer,
): Promise<Issuer | undefined> {
  const derived = issuerById(cachedStorage, id);
  if (derived) return derived;
  const all = (await listIssuers(cachedStorage)).map((one) => issuerById(cachedStorage, one));
  return all.find((one) => one?.secret === secret);
}

/** A UUID of version 8 (RFC 9562 §5.8). */
function idOf(blob: Uint8Array): string {
  const bytes = sha256(blob).slice(0, 16);
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x80;
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  return encodeHex(bytes).replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

export function writeIssuer(cachedStorage: StorageView, issuer: Issuer): void {
  cachedStorage.write(issuerRecord, FOLDER + issuer.id, issuer);
}

export function setDefaultIssuer(cachedStorage: StorageView, id: string): void {
  cachedStorage.write(defaultRecord, DEFAULT, { id });
}

/** @returns whether it was the default */
export function deleteIssuer(cachedStorage: StorageView, id: string): boolean {
  const wasDefault = defaultIssuerId(cachedStorage) === id;
  if (wasDefault) cachedStorage.delete(DEFAULT);
  cachedStorage.delete(FOLDER + id);
  return wasDefault;
}
