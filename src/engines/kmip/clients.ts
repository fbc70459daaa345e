// Identifies a client by its certificate. The listener has verified key possession, issuer and validity.

import type { Connection } from "#lib/base/connection.ts";
import { type Certificate, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { attributesIn, valuesOf } from "#lib/crypto/x509/name.ts";
import { trustedChains } from "#lib/crypto/x509/trusted-chain.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import {
  type ClientMapping,
  isSameHolder,
  lastMappingOf,
  listAuthorities,
  type NameSource,
  readAuthority,
  type SubjectField,
} from "./certificates/authorities.ts";
import { credentialOf } from "./scopes/credentials.ts";
import { isRevoked } from "./scopes/revocation.ts";
import type { RoleName } from "./scopes/role.ts";

/** Runs for each message, so a revocation applies immediately. `undefined`: denied. */
export async function clientOf(
  cachedStorage: ReadStorageView,
  { clientCertificate, clientIntermediates = [] }: Connection,
  nowMs: number,
): Promise<RoleName | undefined> {
  const client = clientCertificate && readCertificate(clientCertificate);
  if (!client) return undefined;
  const credential = credentialOf(cachedStorage, client);
  if (credential) return credential;
  const intermediates = clientIntermediates.flatMap((der) => readCertificate(der) ?? []);
  const imported = await importedClientOf(cachedStorage, client, intermediates, nowMs);
  // A self-signed device certificate is often a CA, so its key could sign a replacement.
  return imported?.isAdmitted && !isRevoked(cachedStorage, imported.chain) ? imported.owner : undefined;
}

type NamedMapping = ClientMapping & { readonly caName?: string };

export interface ImportedClient {
  readonly owner: RoleName;
  /** From the client's certificate to the imported CA. */
  readonly chain: readonly Certificate[];
  /** The import that assigns the role. Undefined if it was deleted or replaced. */
  readonly caName: string | undefined;
  /** Whether other clients of that CA can have another scope or role. */
  readonly isCaShared: boolean;
  /** False if the import of its closest CA has expired or is gone, and a parent CA gives another role. */
  readonly isAdmitted: boolean;
}

/**
 * The role that the closest imported CA assigns to the certificate, even if it is revoked. Otherwise a client
 * could select the scope of a parent CA by sending a longer chain.
 */
export async function importedClientOf(
  cachedStorage: ReadStorageView,
  client: Certificate,
  intermediates: readonly Certificate[],
  nowMs: number,
): Promise<ImportedClient | undefined> {
  // Log time may lag the wall clock that the certificate was issued by.
  const validMs = Math.min(Math.max(nowMs, client.notBeforeMs), client.notAfterMs);
  const pause = timeSlices();
  const mappings: [Certificate, NamedMapping][] = [];
  let closest: { chain: readonly Certificate[]; mapping: NamedMapping } | undefined;
  for (const caName of await listAuthorities(cachedStorage)) {
    await pause();
    const { certificate = "", clients } = readAuthority(cachedStorage, caName) ?? {};
    const mapping = clients && { ...clients, caName };
    const issuer = mapping && readCertificate(certificate);
    if (!issuer || !mapping) continue;
    const search = { client, trusted: [issuer], intermediates, nowMs: validMs, pause };
    const { value: chain } = await trustedChains(search).next();
    mappings.push([issuer, mapping]);
    if (chain && (!closest || chain.length < closest.chain.length)) closest = { chain, mapping };
  }
  if (!closest) return undefined;
  const { chain, mapping } = closest;
  const mappingOf = (one: Certificate): NamedMapping | undefined =>
    mappings.find(([ca]) => isSameHolder(one, ca))?.[1] ?? lastMappingOf(cachedStorage, one);
  const all = [...chain.slice(0, -1).flatMap((one) => mappingOf(one) ?? []), mapping];
  const { scope, role, caName } = all[0] ?? mapping;
  const owner = { scope: nameFrom(scope, client), role: nameFrom(role, client) };
  const isAdmitted = all.every(
    (one) => nameFrom(one.scope, client) === owner.scope && nameFrom(one.role, client) === owner.role,
  );
  return { owner, chain, caName, isCaShared: "field" in scope || "field" in role, isAdmitted };
}

const ATTRIBUTES = {
  CN: "common_name",
  O: "organization",
  OU: "ou",
  UID: "user_ids",
} as const satisfies Record<SubjectField, string>;

/** "": the certificate lacks the field; no name matches that. */
function nameFrom(source: NameSource, { subject }: Certificate): string {
  if ("name" in source) return source.name;
  return valuesOf(attributesIn(subject), ATTRIBUTES[source.field])[0] ?? "";
}
