// Imports CA certificates and keys.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { type PemBlock, pemBlocks, pemOf, readPem } from "#lib/base/pem.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { type Certificate, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { requireCertificateSize } from "#lib/crypto/x509/submitted-certificates.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import { holdingPem } from "#sdk/logical/fields/field.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { StorageView } from "#sdk/logical/storage-view.ts";
import { addKey, entryOfKey, loadKeys, requirePrivateKey } from "../keys/stored-keys.ts";
import type { PkiMount } from "../pki-mount.ts";
import { hasUrls, NO_URLS_WARNING, urlsOf } from "./authority-urls.ts";
import { catalogueOf, writeCatalogue } from "./catalog.ts";
import {
  addIssuerWithoutChain,
  allIssuers,
  certificateOf,
  issuerById,
  renewChains,
  writeIssuer,
} from "./stored-issuers.ts";

const bundleField = {
  pem_bundle: holdingPem(secretText("Certificates, and private keys without a passphrase, in PEM.")),
};
const certificatesField = { pem_bundle: holdingPem(text("Certificates in PEM.")) };
const signedField = {
  certificate: holdingPem(text("The signed certificate in PEM, optionally followed by its chain.")),
};

const bundlePaths = ["issuers/import/bundle", "config/ca"].map((pattern) =>
  definePath<PkiMount>()(bundleField, {
    pattern,
    summary: "Import CAs with their keys.",
    operations: {
      update: writes((_mount, { cachedStorage, fields, warn }) =>
        importBundle(cachedStorage, blocksOf("pem_bundle", fields.pem_bundle, true), warn),
      ),
    },
  }),
);

const certificatesPath = definePath<PkiMount>()(certificatesField, {
  pattern: "issuers/import/cert",
  summary: "Import certificates of CAs.",
  operations: {
    update: writes((_mount, { cachedStorage, fields, warn }) =>
      importBundle(cachedStorage, blocksOf("pem_bundle", fields.pem_bundle, false), warn),
    ),
  },
});

const signedPath = definePath<PkiMount>()(signedField, {
  pattern: "intermediate/set-signed",
  summary: "The signed certificate of an intermediate CA.",
  operations: {
    update: writes(
      (_mount, { cachedStorage, fields, warn }) =>
        importBundle(cachedStorage, blocksOf("certificate", fields.certificate, false), warn),
      { summary: "Import the certificate of an intermediate whose key this mount has." },
    ),
  },
});

export const importPaths = [...bundlePaths, certificatesPath, signedPath];

function blocksOf(field: string, pem: string | undefined, mayHaveKeys: boolean): readonly PemBlock[] {
  const blocks = bundleBlocks(field, pem);
  if (!mayHaveKeys && blocks.some(({ label }) => label.includes("KEY")))
    throwInvalid(`${field} contains a private key: use issuers/import/bundle for those`);
  return blocks;
}

async function importBundle(
  cachedStorage: StorageView,
  blocks: readonly PemBlock[],
  warn: (warning: string) => void,
): Promise<Response> {
  const hadDefault = catalogueOf(cachedStorage).defaultIssuer !== "";
  const isCertificate = ({ label }: PemBlock) => /^(?:X509 |TRUSTED )?CERTIFICATE$/.test(label);
  await loadKeys(cachedStorage);
  const keys = await mapInSlices(
    blocks.filter((block) => !isCertificate(block)),
    (block) => importKey(cachedStorage, block, ""),
  );
  const certificates = await mapInSlices(blocks.filter(isCertificate), ({ der }, at) => {
    requireCertificateSize(`certificate ${at + 1}`, der.length);
    const certificate = readCertificate(der) ?? throwInvalid(`certificate ${at + 1} cannot be read`);
    if (!certificate.isCa) throwInvalid(`certificate ${at + 1} is not a CA certificate`);
    if (!AsymmetricKey.ofSubmittedCertificate(certificate.native))
      throwInvalid(`certificate ${at + 1} has a public key that cannot be read`);
    return certificate;
  });
  const issuers = await mapInSlices(certificates, (certificate) => {
    const keyId = keyIdFor(cachedStorage, certificate);
    return addIssuerWithoutChain(cachedStorage, { name: "", keyId, der: certificate.der });
  });
  if (issuers.some(({ isNew }) => isNew)) await renewChains(cachedStorage);
  await connectKeys(cachedStorage);
  if (!hadDefault)
    chooseDefault(
      cachedStorage,
      issuers.map(({ issuer }) => issuer.id),
    );
  const mapping = issuers.map(({ issuer }) => [issuer.id, issuerById(cachedStorage, issuer.id)?.keyId ?? ""]);
  const idsOf = (isNew: boolean) =>
    issuers.filter((one) => one.isNew === isNew).map(({ issuer }) => issuer.id);
  const keyIdsOf = (isNew: boolean) => keys.filter((key) => key.isNew === isNew).map(({ id }) => id);
  const data: JsonObject = {
    mapping: Object.fromEntries(mapping),
    imported_keys: keyIdsOf(true),
    imported_issuers: idsOf(true),
    existing_keys: keyIdsOf(false),
    existing_issuers: idsOf(false),
  };
  const standard = issuerById(cachedStorage, catalogueOf(cachedStorage).defaultIssuer);
  if (standard?.keyId === "")
    warn("The default issuer has no private key here: it cannot sign. See config/issuers");
  if (!hasUrls(urlsOf(cachedStorage))) warn(NO_URLS_WARNING);
  return { data };
}

/** A chain may begin with its root, which cannot sign here. */
function chooseDefault(cachedStorage: StorageView, imported: readonly string[]): void {
  const signing = imported.find((id) => issuerById(cachedStorage, id)?.keyId);
  if (signing) writeCatalogue(cachedStorage, { ...catalogueOf(cachedStorage), defaultIssuer: signing });
}

export function importKey(
  cachedStorage: StorageView,
  { label, der }: PemBlock,
  name: string,
): ReturnType<typeof addKey> {
  const key = requirePrivateKey(pemOf(label, der), "a private key cannot be read");
  return addKey(cachedStorage, { key, name });
}

/** The key of the mount that belongs to a certificate; "": none. */
export function keyIdFor(cachedStorage: StorageView, { native }: Certificate): string {
  return entryOfKey(cachedStorage, AsymmetricKey.ofCertificate(native))?.id ?? "";
}

/** A key may be imported after its certificate. */
export async function connectKeys(cachedStorage: StorageView): Promise<void> {
  await mapInSlices(allIssuers(cachedStorage), (issuer) => {
    if (issuer.keyId !== "") return;
    const keyId = keyIdFor(cachedStorage, certificateOf(issuer));
    if (keyId !== "") writeIssuer(cachedStorage, { ...issuer, keyId });
  });
}

/** Kinds of PEM blocks that users send by mistake, with advice for the error message. */
const OTHERS: readonly (readonly [label: RegExp, advice: string])[] = [
  [/^(?:PKCS7|CMS)$/, "a PKCS #7 container: openssl pkcs7 -print_certs takes the certificates out of it"],
  [/REQUEST$/, "a CSR: import the signed certificate instead"],
  [/PUBLIC KEY$/, "a public key, which the certificate already contains: omit it"],
];

/**
 * Parses a PEM bundle in any order, skipping other text, CRLs and key parameters.
 * @throws VaultError invalid_request, naming the invalid block
 */
export function bundleBlocks(field: string, pem = ""): readonly PemBlock[] {
  const at = readPem(pem).findIndex(({ der }) => der === undefined);
  if (at >= 0) throwInvalid(`${field}: block ${at + 1} of the PEM is corrupt or incomplete`);
  const wanted = pemBlocks(pem).filter(({ label }) => !/CRL$|PARAM/.test(label));
  if (wanted.length === 0) throwInvalid(`${field} must contain PEM data, not DER or a file name`);
  for (const { label, headers } of wanted) {
    const advice = OTHERS.find(([other]) => other.test(label))?.[1];
    if (advice) throwInvalid(`${field} holds ${advice}`);
    if (label === "ENCRYPTED PRIVATE KEY" || headers)
      throwInvalid(`${field}: a private key is encrypted: remove its passphrase first`);
  }
  return wanted;
}
