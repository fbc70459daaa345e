// Imports Vault's issuers and keys with their IDs, roles, certificates, revocations and ACME settings.
import {
  decodeBase64,
  EMPTY_BYTES,
  encodeBase64Url,
  encodeHex,
  sameBytes,
  utf8Text,
} from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { pemBlocks } from "#lib/base/pem.ts";
import type { Jwk } from "#lib/crypto/jws.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { type Certificate, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { skipCelRoles } from "#sdk/framework/cel/skipped-roles.ts";
import type { MountViews, StorageView } from "#sdk/logical/storage-view.ts";
import type { ImportedMount, VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { listOf, secondsOf, timeMsOf } from "#sdk/vault-format/values.ts";
import { type Account, writeAccount } from "./acme/accounts.ts";
import { writeBinding } from "./acme/external-binding.ts";
import { requesterFor, storeCertificate } from "./certificates/stored-certificates.ts";
import { hasUrls, NO_URLS, type UrlSettings } from "./issuers/authority-urls.ts";
import { catalogueOf, type Named, writeCatalogue } from "./issuers/catalog.ts";
import { keyIdFor } from "./issuers/import-paths.ts";
import {
  addIssuerWithoutChain,
  allIssuers,
  certificateOf,
  changedChains,
  findIssuer,
  type Issuer,
  issuerById,
  NOT_AFTER_BEHAVIORS,
  renameIssuer,
  USAGES,
  writeChain,
  writeIssuer,
} from "./issuers/stored-issuers.ts";
import { keepRevocations } from "./kept-revocations.ts";
import { readPrivateKey, storeKey } from "./keys/stored-keys.ts";
import { keepLocalAuthorities } from "./local-authorities.ts";
import { rotateLists } from "./revocation/crl-config.ts";
import { absentCaIdOf, caIdOf, findRevocation, noteRemoval, writeRevocation } from "./revocation/revoked.ts";
import { importedRole, type RoleRules, roleRulesOf } from "./roles/imported-role.ts";
import { importedRoles, storedRoles } from "./roles/role.ts";

export const vaultImport: VaultImport<RoleRules> = {
  serverRules: roleRulesOf,
  // Adding an issuer rewrites the chains of the others.
  sharedRecords: /^(?:catalogue$|crl-|issuer\/)/,
  derivedRecords: /^crl-(?:latest\/|tidied\/|rotated$)/,
  async keepLocalItems(change) {
    const authorities = await keepLocalAuthorities(change);
    const revokeAgain = await keepRevocations(change);
    return { restore: authorities.restore, finish: () => revokeAgain().then(authorities.finish) };
  },
  async fill(mount) {
    const { localId, oldNames } = await fillAuthorities(mount);
    const localNames = await localIssuerNames(mount, oldNames);
    for await (const [name, record] of mount.data.records("role/")) {
      const role = importedRole(mount, name, record);
      if (localNames.includes(record.issuer)) {
        mount.skipped(`the role ${name}`, `only this cluster has its issuer ${record.issuer}`);
        continue;
      }
      const issuer = typeof role.issuer_ref === "string" && { issuer_ref: localId(role.issuer_ref) };
      await mount.write(`roles/${name}`, { ...role, ...issuer });
      await mount.change(({ cachedStorage }) => {
        if (storedRoles.has(cachedStorage, name)) importedRoles.write(cachedStorage, name, {});
      }, `roles/${name}`);
      mount.imported("certificate roles");
    }
    await skipCelRoles(mount);
    // After the roles, which the settings of ACME may name.
    await fillSettings(mount, localId);
    await fillCertificates(mount);
  },
  lease(type, internal) {
    const serial = String(internal.serial_number ?? "").replaceAll(/[:-]/g, "");
    return type === "pki" ? { secret: "pki", internal: { serial } } : undefined;
  },
};

/** Replaces an ID of the old server with this cluster's. Other references stay. */
type LocalId = (reference: string) => string;

async function fillAuthorities(
  mount: ImportedMount,
): Promise<{ localId: LocalId; oldNames: ReadonlySet<string> }> {
  const { data } = mount;
  // By the old server's IDs. This cluster may have the same key or certificate under another ID.
  const ids = new Map<string, string>();
  const localId: LocalId = (reference) => ids.get(reference) || reference;
  const oldNames = new Set(["default"]);
  const duplicates = new Map<string, string>();
  for await (const [id, { name = "", private_key }] of data.records("config/key/")) {
    const key = readPrivateKey(private_key);
    if (key)
      ids.set(id, await mount.change(({ cachedStorage }) => storeKey(cachedStorage, key, name, id).id));
    else mount.skipped(`the key ${name || id}`, "it is of a type that Coffer does not support");
  }
  for await (const [id, record] of data.records("config/issuer/")) {
    const keyId = ids.get(record.key_id) ?? record.key_id ?? "";
    ids.set(
      id,
      await mount.change(({ cachedStorage }) => writeImportedIssuer(cachedStorage, id, record, keyId)),
    );
    const { name = "" } = record;
    oldNames.add(name).add(localId(id));
    if (localId(id) !== id) duplicates.set(id, name);
    mount.imported("issuers");
  }
  for (const [id, name] of duplicates) await adoptIssuer(mount, { id, name }, localId);
  const issuers = await mount.change(({ cachedStorage }) => allIssuers(cachedStorage));
  for (const chain of await changedChains(issuers))
    await mount.change(({ cachedStorage }) => writeChain(cachedStorage, chain));
  for (const { id } of issuers.filter(({ keyId }) => keyId === ""))
    await mount.change(({ cachedStorage }) => linkKey(cachedStorage, id));
  const { default: defaultIssuer = "", default_follows_latest_issuer: follows } =
    data.json("config/issuers") ?? {};
  const { default: defaultKey = "" } = data.json("config/keys") ?? {};
  const bundle = data.json("config/ca_bundle");
  if (defaultIssuer === "" && bundle && !isConverted(mount, bundle)) await fillBundle(mount, bundle);
  else {
    // There is no default if the old server has none, or if this cluster has deleted it.
    const defaults = { defaultIssuer: ids.get(defaultIssuer) ?? "", defaultKey: ids.get(defaultKey) ?? "" };
    await mount.change(({ cachedStorage }) => {
      const catalogue = catalogueOf(cachedStorage);
      writeCatalogue(cachedStorage, { ...catalogue, ...defaults, defaultFollowsLatest: follows === true });
    });
  }
  return { localId, oldNames };
}

/** A role that cannot issue on the old server must not start to issue from this cluster's CA. */
async function localIssuerNames({ change }: ImportedMount, oldNames: ReadonlySet<string>): Promise<string[]> {
  const { issuers } = await change(({ cachedStorage }) => catalogueOf(cachedStorage));
  return issuers.map(({ id, name }) => name || id).filter((name) => !oldNames.has(name));
}

/** This cluster has added the same certificate under another ID, and roles and policies use the old name. */
async function adoptIssuer(mount: ImportedMount, { id, name }: Named, localId: LocalId): Promise<void> {
  const localName = await mount.change(({ cachedStorage }) => {
    let found = "";
    for (const one of allIssuers(cachedStorage)) {
      const isAdopted = one.id === localId(id);
      if (!isAdopted && !one.manualChain.includes(id)) continue;
      const issuer = isAdopted ? renameIssuer(cachedStorage, one, one.name || name) : one;
      const manualChain = one.manualChain.map((link) => (link === id ? localId(id) : link));
      writeIssuer(cachedStorage, { ...issuer, manualChain });
      if (isAdopted) found = issuer.name;
    }
    return found;
  });
  if (name !== "" && localName !== name)
    mount.stop(`issuer/${name}`, `this cluster has the same certificate under the name ${localName}`);
  else
    mount.skipped(`the ID of the issuer ${name || id}`, `this cluster has its certificate as ${localId(id)}`);
}

function linkKey(cachedStorage: StorageView, id: string): void {
  const issuer = issuerById(cachedStorage, id);
  const keyId = issuer && keyIdFor(cachedStorage, certificateOf(issuer));
  if (keyId) writeIssuer(cachedStorage, { ...issuer, keyId });
}

/**
 * The old server converts the bundle to an issuer, and keeps the bundle even after that issuer is deleted.
 */
function isConverted({ data }: ImportedMount, { certificate = "", ca_chain }: VaultRecord): boolean {
  const hash = encodeHex(sha256([certificate, ...listOf(ca_chain)].join("")));
  return data.json("config/legacyMigrationBundleLog")?.hash === hash;
}

/** Mounts from before Vault 1.11 have one CA. */
async function fillBundle(
  mount: ImportedMount,
  { private_key, certificate, ca_chain }: VaultRecord,
): Promise<void> {
  const bundle = [private_key, certificate, ...listOf(ca_chain)].filter(Boolean).join("\n");
  await mount.write("config/ca", { pem_bundle: bundle });
  mount.imported("issuers");
}

/** Vault's bits of the usages; reading is always allowed. */
const USAGE_BITS = [0, 2, 4, 8];
/** By Go's numbers (crypto/x509.SignatureAlgorithm). */
const SIGNATURES: Readonly<Record<number, string>> = {
  4: "SHA256WithRSA",
  5: "SHA384WithRSA",
  6: "SHA512WithRSA",
  10: "ECDSAWithSHA256",
  11: "ECDSAWithSHA384",
  12: "ECDSAWithSHA512",
  13: "SHA256WithRSAPSS",
  14: "SHA384WithRSAPSS",
  15: "SHA512WithRSAPSS",
};

/** @returns the issuer's ID in this cluster; "": it has no certificate */
function writeImportedIssuer(
  cachedStorage: StorageView,
  id: string,
  record: VaultRecord,
  keyId: string,
): string {
  const [block] = pemBlocks(record.certificate);
  if (!block) return "";
  const { name = "" } = record;
  const leafNotAfterBehavior = NOT_AFTER_BEHAVIORS[record.not_after_behavior ?? 0];
  if (!leafNotAfterBehavior)
    throw new Error(`the issuer ${name || id} has an unknown leaf_not_after_behavior`);
  const { issuer } = addIssuerWithoutChain(cachedStorage, { id, name, keyId, der: block.der });
  const uris = withoutNulls(record.aia_uris ?? {});
  const urls: UrlSettings = { ...NO_URLS, ...uris };
  writeIssuer(cachedStorage, {
    ...issuer,
    manualChain: listOf(record.manual_chain),
    usage: USAGES.filter((_, at) => at === 0 || (record.usage & (USAGE_BITS[at] ?? 0)) !== 0),
    leafNotAfterBehavior,
    revocationAlgorithm: SIGNATURES[record.revocation_signature_algorithm] ?? "",
    urls: hasUrls(urls) ? urls : null,
    revokedAtMs: record.revoked ? Number(record.revocation_time) * 1000 : 0,
  });
  return issuer.id;
}

async function fillSettings(mount: ImportedMount, localId: LocalId): Promise<void> {
  const { data } = mount;
  const urls = data.json("urls");
  if (urls) await mount.write("config/urls", withoutNulls(urls));
  for (const name of ["crl", "cluster", "auto-tidy"]) {
    const record = data.json(`config/${name}`);
    if (record) await mount.write(`config/${name}`, withSeconds(withoutNulls(record)));
  }
  const acme = data.json("config/acme");
  if (acme) {
    // Stored field names differ from the API's.
    const { "allowed_issuers=": issuers, eab_policy_name: policy, ...others } = acme;
    const named = {
      allowed_issuers: listOf(issuers).map(localId),
      eab_policy: policy,
      ...(await acmeRoles(mount, acme)),
    };
    await mount.write("config/acme", { ...withSeconds(withoutNulls(others)), ...named });
  }
  await fillAcmeClients(mount);
}

/** The old server denies ACME for roles with `no_store`, and Coffer does not. */
async function acmeRoles(mount: ImportedMount, acme: VaultRecord): Promise<JsonObject> {
  if (!acme.enabled) return {};
  const allowed = listOf(acme.allowed_roles ?? ["*"]);
  const isAll = allowed.includes("*");
  const names = isAll ? await Array.fromAsync(mount.data.names("role/")) : allowed;
  const kept: string[] = [];
  let hasUnstored = false;
  for (const name of names) {
    const role = await mount.change(({ cachedStorage }) => storedRoles.find(cachedStorage, name));
    if (role?.no_store) hasUnstored = true;
    else if (role) kept.push(name);
  }
  if (!hasUnstored) return {};
  mount.skipped(
    isAll
      ? "the ACME directories without a role or with a no_store role"
      : "the ACME directories of no_store roles",
    "the old server denies ACME for no_store roles, so allowed_roles in config/acme lists only the other roles",
  );
  return { allowed_roles: kept };
}

async function fillAcmeClients({ data, change, imported }: ImportedMount): Promise<void> {
  for await (const [id, record] of data.records("acme/eab/")) {
    const key = encodeBase64Url(decodeBase64(record["private-bytes"]) ?? EMPTY_BYTES);
    const directory = directoryOf(record);
    const createdMs = timeMsOf(record["created-on"]);
    await change(({ storage }) => writeBinding(storage, id, { key, directory, createdMs }));
    imported("ACME EAB keys");
  }
  for await (const [id, record] of data.records("acme/accounts/")) {
    // Skips the account's orders: they expire within a day, and clients create new ones.
    if (id.includes("/")) continue;
    const jwk = JSON.parse(utf8Text(decodeBase64(record.jwk) ?? EMPTY_BYTES)) as Jwk;
    const account: Account = {
      id,
      directory: directoryOf(record),
      status: record.status,
      jwk,
      contact: listOf(record.contact),
      hasAgreed: record["terms-of-service-agreed"] === true,
      eabId: record.eab?.["key-id"] ?? "",
      createdMs: timeMsOf(record["account-created-date"]),
    };
    await change(({ storage }) => writeAccount(storage, account));
    imported("ACME accounts");
  }
}

function directoryOf(record: VaultRecord): string {
  return String(record["acme-directory"] ?? "acme/").replace(/\/$/, "");
}

/** Vault writes "" and null where nothing is set. */
function withoutNulls(record: VaultRecord): JsonObject {
  const set = Object.entries(record).filter(([, value]) => value !== null && value !== "");
  return Object.fromEntries(set) as JsonObject;
}

/** Durations are stored as nanoseconds, larger than any other number in these records. */
function withSeconds(record: JsonObject): JsonObject {
  const converted = Object.entries(record).map(([name, value]) => [
    name,
    typeof value === "number" && value >= 1e9 ? secondsOf(value) : value,
  ]);
  return Object.fromEntries(converted) as JsonObject;
}

async function fillCertificates(mount: ImportedMount): Promise<void> {
  for await (const name of mount.data.names("certs/")) {
    const certificate = readCertificate(mount.data.bytes(`certs/${name}`) ?? EMPTY_BYTES);
    if (!certificate) continue;
    await mount.change(({ storage, cachedStorage }) => {
      const issuer = issuerOf(allIssuers(cachedStorage), certificate);
      storeCertificate(storage, {
        serial: serialOf(name),
        der: certificate.der,
        issuerId: issuer?.id ?? "",
        notAfterMs: certificate.notAfterMs,
        holder: requesterFor(undefined, { commonName: certificate.commonName, role: "" }),
      });
    });
    mount.imported("certificates");
  }
  const caIds = new Set<string>();
  for await (const [name, record] of mount.data.records("revoked/")) {
    const certificate = readCertificate(decodeBase64(record.certificate_bytes) ?? EMPTY_BYTES);
    // Skipping it would remove the certificate from the CRL.
    if (!certificate) throw new Error(`the revoked certificate ${name} cannot be parsed`);
    await mount.change(({ storage, cachedStorage }) => {
      const issuer =
        findIssuer(cachedStorage, record.issuer_id ?? "") ?? issuerOf(allIssuers(cachedStorage), certificate);
      const revocation = {
        serial: serialOf(name),
        issuerId: issuer?.id ?? "",
        caId: issuer ? caIdOf(certificateOf(issuer)) : absentCaIdOf(certificate),
        notAfterMs: certificate.notAfterMs,
        revokedAtMs: Number(record.revocation_time) * 1000,
        reason: 0,
      };
      writeRevocation(storage, revocation, storage.nowMs);
      caIds.add(revocation.caId);
    });
    mount.imported("revoked certificates");
  }
  for (const caId of await mount.change(listRevokedIssuers)) caIds.add(caId);
  if (caIds.size === 0) return;
  await mount.change(({ storage }) => {
    // With `auto_rebuild`, CRLs would omit them until the next rebuild, hours later.
    rotateLists(storage, "complete");
    // Entries from an earlier import had different names.
    for (const caId of caIds) noteRemoval(storage, caId, storage.nowMs);
  });
}

/**
 * The old server adds revoked issuers to their CA's CRL even without a record in `revoked/`.
 * @returns the IDs of the CAs whose CRLs have changed
 */
function listRevokedIssuers({ storage, cachedStorage }: MountViews): string[] {
  const issuers = allIssuers(cachedStorage);
  return issuers.flatMap((issuer) => {
    const { revokedAtMs } = issuer;
    if (revokedAtMs === 0) return [];
    const certificate = certificateOf(issuer);
    const { serialNumber: serial, notAfterMs, der, commonName } = certificate;
    const above = issuerOf(issuers, certificate);
    if (!above || notAfterMs < storage.nowMs || findRevocation(storage, serial)) return [];
    const caId = caIdOf(certificateOf(above));
    // A root cannot be in its own CRL.
    if (caId === caIdOf(certificate)) return [];
    const common = { serial, notAfterMs, issuerId: above.id };
    storeCertificate(storage, { ...common, der, holder: requesterFor(undefined, { commonName, role: "" }) });
    writeRevocation(storage, { ...common, caId, revokedAtMs, reason: 0 }, storage.nowMs);
    return [caId];
  });
}

function serialOf(name: string): string {
  return name.replaceAll(/[:-]/g, "");
}

function issuerOf(issuers: readonly Issuer[], certificate: Certificate): Issuer | undefined {
  return issuers.find((issuer) => {
    const authority = certificateOf(issuer);
    return (
      sameBytes(authority.subject, certificate.issuer) &&
      certificate.native.verify(authority.native.publicKey)
    );
  });
}
