// The CAs that a mount trusts: the one that `config` creates, and named ones. An imported CA has no key here,
// and its certificates identify the client's scope and role.
import { EMPTY_BYTES, sameBytes } from "#lib/base/bytes.ts";
import { pemBlocks, pemOf, readPem } from "#lib/base/pem.ts";
import { PERMISSION_DENIED } from "#lib/base/permission-denied.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { type Certificate, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { canonicalSubject } from "#lib/crypto/x509/name-constraints.ts";
import { isVersion1Root } from "#lib/crypto/x509/trusted-chain.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import { bytesRecord, jsonRecord } from "#sdk/logical/record.ts";
import type { ListOptions, ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import type { Identity } from "./issue.ts";

/** Which part of a client's certificate names its scope, or its role. */
export const SUBJECT_FIELDS = ["CN", "O", "OU", "UID"] as const;
export type SubjectField = (typeof SUBJECT_FIELDS)[number];

/** A name for all clients, or the part of their certificates that has it. */
export type NameSource = { readonly name: string } | { readonly field: SubjectField };

export interface ClientMapping {
  readonly scope: NameSource;
  readonly role: NameSource;
}

export interface Authority extends Identity {
  /** Set for an imported CA. Absent: this mount issues and records the certificates. */
  readonly clients?: ClientMapping;
}

const authorityRecord = jsonRecord<Authority>("kmip-authority", 1);
/** Cannot collide: names in paths are never empty. */
export const OWN = "";
const FOLDER = "authority/";
const keyOf = (name: string) => (name === OWN ? "own-authority" : FOLDER + name);

export function readAuthority(cachedStorage: ReadStorageView, name: string): Authority | undefined {
  return cachedStorage.read(authorityRecord, keyOf(name));
}

/** @throws VaultError invalid_request when there is none */
export function requireAuthority(cachedStorage: ReadStorageView, name: string): Authority {
  const found = readAuthority(cachedStorage, name);
  if (found) return found;
  return throwInvalid(name === OWN ? "the mount has no CA yet: write its config first" : "CA not found");
}

export function deny(reason: string): never {
  throw new VaultError("permission_denied", `${PERMISSION_DENIED}: ${reason}`);
}

export function requireFree(before: Authority | undefined): void {
  if (before)
    throwInvalid("a CA with this name exists, and replacing it would lock out its clients: delete it first");
}

/** Devices often keep their certificate and private key in one file. */
export function withoutKeys(pem: string): string {
  const kept = pemBlocks(pem).filter(({ label }) => label.endsWith("CERTIFICATE"));
  return kept.length === readPem(pem).length
    ? pem
    : kept.map(({ label, der }) => pemOf(label, der)).join("\n");
}

const guardRecord = bytesRecord("kmip-ca-change", 1);
const GUARD = "ca-change";

/**
 * Call it first in a change that depends on a list of CAs, revocations or listeners. A list is not a commit
 * condition, so this makes concurrent changes conflict.
 */
export function serializeCaChange(cachedStorage: StorageView): void {
  cachedStorage.read(guardRecord, GUARD);
  cachedStorage.write(guardRecord, GUARD, EMPTY_BYTES);
}

export function writeAuthority(cachedStorage: StorageView, name: string, authority: Authority): void {
  keepMapping(cachedStorage, name);
  cachedStorage.write(authorityRecord, keyOf(name), authority);
  keepMapping(cachedStorage, name);
}

export function deleteAuthority(cachedStorage: StorageView, name: string): void {
  keepMapping(cachedStorage, name);
  cachedStorage.delete(keyOf(name));
}

const mappingRecord = jsonRecord<ClientMapping>("kmip-last-mapping", 1);
const mappingKeyOf = (ca: Certificate): string => `last-mapping/${sha256(holderOf(ca)).toHex()}`;

/** It outlives the import, so that the clients of a deleted or replaced CA do not get its parent's role. */
export function lastMappingOf(cachedStorage: ReadStorageView, ca: Certificate): ClientMapping | undefined {
  return cachedStorage.read(mappingRecord, mappingKeyOf(ca));
}

/** Also called before a change, because older imports have no such record. */
function keepMapping(cachedStorage: StorageView, name: string): void {
  const { certificate = "", clients } = readAuthority(cachedStorage, name) ?? {};
  const ca = readCertificate(certificate);
  if (ca && clients) cachedStorage.write(mappingRecord, mappingKeyOf(ca), clients);
}

/** Excludes the mount's own CA. */
export function listAuthorities(cachedStorage: ReadStorageView, page: ListOptions = {}): Promise<string[]> {
  return cachedStorage.list(FOLDER, page);
}

export interface Import {
  readonly name: string;
  readonly certificate: Certificate;
  /** As imported, with any issuers. */
  readonly pem: string;
  readonly clients: ClientMapping;
}

/** By cached record, because every message of an imported client needs all imports. */
const parsed = new WeakMap<Authority, Certificate | undefined>();

export async function readImports(cachedStorage: ReadStorageView): Promise<Import[]> {
  const all = await mapInSlices(await listAuthorities(cachedStorage), (name) => {
    const authority = readAuthority(cachedStorage, name);
    if (!authority?.clients) return [];
    const { certificate: pem, clients } = authority;
    if (!parsed.has(authority)) parsed.set(authority, readCertificate(pem));
    const certificate = parsed.get(authority);
    return certificate ? [{ name, certificate, pem, clients }] : [];
  });
  return all.flat();
}

export function isSameMapping(a: ClientMapping, b: ClientMapping): boolean {
  return JSON.stringify([a.scope, a.role]) === JSON.stringify([b.scope, b.role]);
}

/** Whether the clients of one CA can have different scopes or roles. */
export function isShared({ scope, role }: ClientMapping): boolean {
  return "field" in scope || "field" in role;
}

/** A version 1 root may be a device's own certificate, whose holder must not choose a scope or role. */
export function canIssue(certificate: Certificate, clients: ClientMapping): boolean {
  return certificate.isCa || (!isShared(clients) && isVersion1Root(certificate));
}

/** A renewed CA certificate has the same clients. */
export function isSameHolder(a: Certificate, b: Certificate): boolean {
  return sameBytes(a.publicKey, b.publicKey) && canonicalSubject(a) === canonicalSubject(b);
}

/** For storage keys. Equal if `isSameHolder`: a renewal may encode its subject with other string types. */
export function holderOf(certificate: Certificate): string {
  return canonicalSubject(certificate) + certificate.publicKey.toHex();
}
