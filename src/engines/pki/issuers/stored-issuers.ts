// The mount's issuers: certificates of CAs, most of them with a key that signs.
import { sameBytes } from "#lib/base/bytes.ts";
import { pemBlocks, pemOf } from "#lib/base/pem.ts";
import { throwInvalid, throwInvalidAs500 } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { type Certificate, extensionValue, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { derValue } from "#lib/crypto/x509/der.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import type { UrlSettings } from "./authority-urls.ts";
import {
  catalogueOf,
  DEFAULT_REFERENCE,
  NEXT_REFERENCE,
  requireFreeName,
  resolve,
  writeCatalogue,
} from "./catalog.ts";
import { chainsOf } from "./chains.ts";

export const USAGES = ["read-only", "issuing-certificates", "crl-signing", "ocsp-signing"] as const;
export type Usage = (typeof USAGES)[number];
/** In the order of Vault's stored numbers. `always_enforce_err` also applies to CAs and ACME orders. */
export const NOT_AFTER_BEHAVIORS = ["err", "truncate", "permit", "always_enforce_err"] as const;
export type LeafNotAfterBehavior = (typeof NOT_AFTER_BEHAVIORS)[number];

export interface Issuer {
  readonly id: string;
  /** "": none. */
  readonly name: string;
  /** "": only the certificate is known. */
  readonly keyId: string;
  /** PEM. */
  readonly certificate: string;
  /** Ids from this issuer towards a root, found by signatures. */
  readonly chain: readonly string[];
  /** Ids that are used instead; empty: none. */
  readonly manualChain: readonly string[];
  readonly usage: readonly Usage[];
  readonly leafNotAfterBehavior: LeafNotAfterBehavior;
  /** CRL signature algorithm; "": the key's default. */
  readonly revocationAlgorithm: string;
  /** Absent: the mount's URLs. */
  readonly urls: UrlSettings | null;
  /** 0: it is not revoked. */
  readonly revokedAtMs: number;
}

const FOLDER = "issuer/";
const issuerRecord = jsonRecord<Issuer>("pki-issuer", 1);

const parsed = new WeakMap<Issuer, Certificate>();

export function certificateOf(issuer: Issuer): Certificate {
  const known = parsed.get(issuer);
  if (known) return known;
  const certificate =
    readCertificate(issuer.certificate) ??
    throwInvalid("a stored issuer is corrupt: delete and import it again");
  parsed.set(issuer, certificate);
  return certificate;
}

export function issuerById(cachedStorage: ReadStorageView, id: string): Issuer | undefined {
  return cachedStorage.read(issuerRecord, FOLDER + id);
}

export function allIssuers(cachedStorage: ReadStorageView): Issuer[] {
  return catalogueOf(cachedStorage).issuers.flatMap(({ id }) => issuerById(cachedStorage, id) ?? []);
}

/** Parsing 1,000 uncached certificates in one go would block the thread. */
export async function parsedIssuers(cachedStorage: ReadStorageView): Promise<Issuer[]> {
  const issuers = allIssuers(cachedStorage);
  await mapInSlices(issuers, certificateOf);
  return issuers;
}

/** @param reference `default`, an id or a name */
export function findIssuer(cachedStorage: ReadStorageView, reference: string): Issuer | undefined {
  const { issuers, defaultIssuer } = catalogueOf(cachedStorage);
  const id = resolve(issuers, defaultIssuer, reference);
  return id === undefined ? undefined : issuerById(cachedStorage, id);
}

/** The Terraform provider recognizes a deleted issuer by this status and message, and recreates it. */
export function unknownIssuer(): never {
  throwInvalidAs500("unable to find PKI issuer for reference: issuer_ref names no issuer of this mount");
}

/** @throws VaultError invalid_request if the issuer does not exist or lacks the usage */
export function requireIssuer(
  cachedStorage: ReadStorageView,
  reference: string,
  usage: Usage = "read-only",
): Issuer {
  const issuer = findIssuer(cachedStorage, reference);
  if (!issuer) {
    if (reference === NEXT_REFERENCE)
      return throwInvalid("no issuer is named next: create one with root/rotate");
    if (reference !== DEFAULT_REFERENCE) return throwInvalid("no issuer of this mount has this ID or name");
    return throwInvalid(
      "no default issuer currently configured: generate or import one, or set config/issuers",
    );
  }
  if (usage === "read-only") return issuer;
  if (!issuer.usage.includes(usage))
    throwInvalid(`the issuer may not be used for this: its usage lacks ${usage}`);
  if (issuer.keyId === "") throwInvalid("the issuer has no private key in this mount, so it cannot sign");
  return issuer;
}

/** Bits in the first byte of the key usage extension (RFC 5280 §4.2.1.3). */
const KEY_USAGE_BITS = { "issuing-certificates": 0x04, "crl-signing": 0x02 } as const;

/** The usages that a CA certificate allows. Clients reject signatures for any other. */
export function usagesOfCertificate(certificate: Certificate | undefined): readonly Usage[] {
  const usage = certificate && extensionValue(certificate.extensions, "keyUsage");
  if (!usage) return USAGES;
  const bits = derValue(usage).content[1] ?? 0;
  return USAGES.filter((one) => !isKeyUsage(one) || (bits & KEY_USAGE_BITS[one]) !== 0);
}

function isKeyUsage(usage: Usage): usage is keyof typeof KEY_USAGE_BITS {
  return Object.hasOwn(KEY_USAGE_BITS, usage);
}

export interface NewIssuer {
  /** Default: a random one. */
  readonly id?: string;
  readonly name: string;
  readonly keyId: string;
  readonly der: Uint8Array;
}

/** Stores the certificate, unless the mount has it already. @throws VaultError for a name that is taken */
export async function addIssuer(
  cachedStorage: StorageView,
  given: NewIssuer,
): Promise<{ issuer: Issuer; isNew: boolean }> {
  const { issuer, isNew } = addIssuerWithoutChain(cachedStorage, given);
  if (isNew) await renewChains(cachedStorage);
  return { issuer: issuerById(cachedStorage, issuer.id) ?? issuer, isNew };
}

/** For bundles: the caller calls `renewChains` once, since that parses and verifies every issuer. */
export function addIssuerWithoutChain(
  cachedStorage: StorageView,
  { id = randomUuid(), name, keyId, der }: NewIssuer,
): { issuer: Issuer; isNew: boolean } {
  const known = allIssuers(cachedStorage).find((issuer) =>
    pemBlocks(issuer.certificate).some((block) => sameBytes(block.der, der)),
  );
  if (known) return { issuer: known, isNew: false };
  const catalogue = catalogueOf(cachedStorage);
  requireFreeName("issuer_name", catalogue.issuers, { id, name });
  const issuer: Issuer = {
    id,
    name,
    keyId,
    certificate: pemOf("CERTIFICATE", der),
    chain: [id],
    manualChain: [],
    usage: usagesOfCertificate(readCertificate(der)),
    leafNotAfterBehavior: "err",
    revocationAlgorithm: "",
    urls: null,
    revokedAtMs: 0,
  };
  writeIssuer(cachedStorage, issuer);
  const becomesDefault = catalogue.defaultIssuer === "" || (catalogue.defaultFollowsLatest && keyId !== "");
  writeCatalogue(cachedStorage, {
    ...catalogue,
    issuers: [...catalogue.issuers, { id, name }],
    defaultIssuer: becomesDefault ? id : catalogue.defaultIssuer,
  });
  return { issuer, isNew: true };
}

export function writeIssuer(cachedStorage: StorageView, issuer: Issuer): void {
  cachedStorage.write(issuerRecord, FOLDER + issuer.id, issuer);
}

/** @throws VaultError for a name that is taken */
export function renameIssuer(cachedStorage: StorageView, issuer: Issuer, name: string): Issuer {
  if (name === issuer.name) return issuer;
  const catalogue = catalogueOf(cachedStorage);
  requireFreeName("issuer_name", catalogue.issuers, { id: issuer.id, name });
  const issuers = catalogue.issuers.map((entry) => (entry.id === issuer.id ? { id: entry.id, name } : entry));
  writeCatalogue(cachedStorage, { ...catalogue, issuers });
  return { ...issuer, name };
}

/** The caller then calls `renewChains`. @returns whether it was the default issuer */
export function deleteIssuer(cachedStorage: StorageView, id: string): boolean {
  const catalogue = catalogueOf(cachedStorage);
  const wasDefault = catalogue.defaultIssuer === id;
  cachedStorage.delete(FOLDER + id);
  writeCatalogue(cachedStorage, {
    ...catalogue,
    issuers: catalogue.issuers.filter((issuer) => issuer.id !== id),
    defaultIssuer: wasDefault ? "" : catalogue.defaultIssuer,
  });
  return wasDefault;
}

/** Call after adding or deleting issuers, which may lengthen or shorten the chains of others. */
export async function renewChains(cachedStorage: StorageView): Promise<void> {
  await mapInSlices(await changedChains(allIssuers(cachedStorage)), (change) =>
    writeChain(cachedStorage, change),
  );
}

type IssuerChain = Pick<Issuer, "id" | "chain">;

export async function changedChains(issuers: readonly Issuer[]): Promise<IssuerChain[]> {
  const links = await mapInSlices(issuers, (issuer) => ({
    id: issuer.id,
    certificate: certificateOf(issuer),
    parentId: issuer.chain[1],
  }));
  const chains = await chainsOf(links);
  return issuers.flatMap(({ id, chain: before }) => {
    const chain = chains.get(id) ?? [id];
    const isSame = chain.length === before.length && chain.every((one, at) => one === before[at]);
    return isSame ? [] : { id, chain };
  });
}

export function writeChain(cachedStorage: StorageView, { id, chain }: IssuerChain): void {
  const issuer = issuerById(cachedStorage, id);
  if (issuer) writeIssuer(cachedStorage, { ...issuer, chain });
}

/** The certificates to send with one that the issuer has signed: itself, and those towards a root. */
export function chainOf(cachedStorage: ReadStorageView, issuer: Issuer): readonly Issuer[] {
  const ids = issuer.manualChain.length > 0 ? issuer.manualChain : issuer.chain;
  return ids.flatMap((id) => (id === issuer.id ? issuer : (issuerById(cachedStorage, id) ?? [])));
}
