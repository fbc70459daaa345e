// root/generate, issuers/generate/root, root/rotate: self-signed CAs.
import { encodeBase64 } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { pemOf } from "#lib/base/pem.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import type { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import {
  basicConstraintsExtension,
  keyUsageExtension,
  subjectNamesExtension,
} from "#lib/crypto/x509/extensions.ts";
import { writeCertificateRequest } from "#lib/crypto/x509/request.ts";
import { keyIdOf, shapeOf } from "#lib/crypto/x509/signer.ts";
import { managedKeyIn, requireNoManagedKey } from "#sdk/framework/managed-key-fields.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { boolean } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { newCertificate } from "../certificates/build-certificate.ts";
import { certificateText, formatOf, privateKeyText, type ResponseFormat } from "../certificates/response.ts";
import { requesterFor, serialWithColons, storeCertificate } from "../certificates/stored-certificates.ts";
import { subjectOf } from "../certificates/subject.ts";
import { validityFor } from "../certificates/validity.ts";
import { hasUrls, NO_URLS, NO_URLS_WARNING, type UrlSettings, urlsFor } from "../issuers/authority-urls.ts";
import { catalogueOf, NEXT_REFERENCE, resolve } from "../issuers/catalog.ts";
import { addIssuer } from "../issuers/stored-issuers.ts";
import { newKeyShape, requireShape, signatureChoice } from "../keys/key-shape.ts";
import { addKey, loadKeys, openKey, requireKey } from "../keys/stored-keys.ts";
import { requestedNames } from "../names/requested-names.ts";
import type { PkiMount } from "../pki-mount.ts";
import { keyUsagesOf, requireKnownUsages } from "../roles/key-usages.ts";
import {
  caFields,
  caRole,
  caUsages,
  constraintFields,
  constraintsOf,
  NO_PATH_WARNING,
  newKeyFields,
  requireSubject,
} from "./ca-fields.ts";

const rootFields = { ...caFields, ...constraintFields, ...newKeyFields };
type RootCall = WriteCall<typeof rootFields>;

export const newRootPaths = [
  "root/generate/:exported",
  "issuers/generate/root/:exported",
  "root/rotate/:exported",
].map((pattern) =>
  definePath<PkiMount>()(rootFields, {
    pattern,
    takesBounds: true,
    writeEffect: pattern.startsWith("root/rotate/") ? "destroys" : "ordinary",
    summary: "Create a root CA.",
    operations: {
      update: writes((mount, call) => generateRoot(mount, call, nameFor(pattern, call)), {
        summary: "Create a self-signed CA. The first issuer becomes the default.",
      }),
    },
  }),
);

function nameFor(pattern: string, { cachedStorage, fields }: RootCall): string {
  const { issuer_name: name = "" } = fields;
  if (name !== "" || !pattern.startsWith("root/rotate/")) return name;
  return resolve(catalogueOf(cachedStorage).issuers, "", NEXT_REFERENCE) === undefined ? NEXT_REFERENCE : "";
}

async function generateRoot(mount: PkiMount, call: RootCall, issuerName: string): Promise<Response> {
  const { cachedStorage, storage, fields, caller, warn } = call;
  const format = formatOf(fields);
  const role = caRole(fields);
  const requested = requestedNames({ role, roleName: "", caller, fields });
  // Its caller could as well import a root with any lifetime.
  const validity = validityFor({
    fields,
    role,
    limits: mount.limits,
    isUncapped: true,
    nowMs: mount.wallMs(),
    warn,
  });
  const urls = rootUrls(cachedStorage, warn);
  const ca = constraintsOf(fields);
  const usages = caUsages(fields);
  const subject = subjectOf(role, requested);
  requireSubject(subject);
  const caKey = await caKeyFor(mount, cachedStorage, fields);
  const publicKey = caKey.key.publicDer();
  const choice = signatureChoice(role);
  const { der, serial } = await newCertificate(
    mount,
    {
      ...validity,
      ...usages,
      subject,
      names: requested.names,
      publicKey,
      policies: [],
      urls,
      ca,
    },
    { name: subject, keyId: keyIdOf(publicKey), signer: mount.signerOf(caKey.key, choice) },
  );
  await loadKeys(cachedStorage);
  const key = addKey(cachedStorage, { key: caKey.key, name: fields.key_name ?? "" });
  const { issuer } = await addIssuer(cachedStorage, { name: issuerName, keyId: key.id, der });
  const holder = requesterFor(caller, { commonName: requested.commonName, role: "" });
  storeCertificate(storage, { serial, notAfterMs: validity.notAfterMs, holder, issuerId: issuer.id, der });
  if (ca.maxPathLength === 0) warn(NO_PATH_WARNING);
  const text = certificateText(der, format);
  return {
    data: {
      ...besideKey(caKey, format, { name: "certificate", text }),
      issuing_ca: text,
      expiration: Math.floor(validity.notAfterMs / 1000),
      serial_number: serialWithColons(serial),
      issuer_id: issuer.id,
      issuer_name: issuer.name,
      key_id: key.id,
      key_name: key.name,
    },
  };
}

/** A root does not need URLs, so templates that need its ID cause no error. */
function rootUrls(cachedStorage: ReadStorageView, warn: (warning: string) => void): UrlSettings {
  try {
    const urls = urlsFor(cachedStorage, undefined);
    if (!hasUrls(urls)) warn(NO_URLS_WARNING);
    return urls;
  } catch (error) {
    if (!(error instanceof VaultError)) throw error;
    warn(`config/urls was not used for this root: ${error.message}`);
    return NO_URLS;
  }
}

// intermediate/generate, cross-sign: a CSR for a parent CA. set-signed imports the result.
const intermediateFields = {
  ...caFields,
  ...newKeyFields,
  add_basic_constraints: boolean("Add CA basic constraints to the CSR. Some CAs require them."),
  key_usage: textList("Key usages in the CSR, such as CertSign,CRLSign. Default: none."),
};
type IntermediateCall = WriteCall<typeof intermediateFields>;

export const newIntermediatePaths = [
  "intermediate/generate/:exported",
  "issuers/generate/intermediate/:exported",
  "intermediate/cross-sign",
].map((pattern) =>
  definePath<PkiMount>()(intermediateFields, {
    pattern,
    summary: "Generate a CSR for an intermediate CA.",
    operations: {
      update: writes(
        (mount, call) => generateCsr(mount, pattern.endsWith("cross-sign") ? withExistingKey(call) : call),
        { summary: "Generate a CSR with a new or existing key, to be signed by another CA." },
      ),
    },
  }),
);

/** Cross-signing uses an existing key. */
function withExistingKey(call: IntermediateCall): IntermediateCall {
  return { ...call, fields: { ...call.fields, exported: "existing" } };
}

async function generateCsr(mount: PkiMount, call: IntermediateCall): Promise<Response> {
  const { cachedStorage, fields, caller } = call;
  const format = formatOf(fields);
  const role = caRole(fields);
  const requested = requestedNames({ role, roleName: "", caller, fields });
  const caKey = await caKeyFor(mount, cachedStorage, fields);
  const names = subjectNamesExtension(requested.names, false);
  requireKnownUsages(fields);
  const usages = keyUsagesOf(fields.key_usage ?? []);
  const extensions = [
    ...(names ? [names] : []),
    ...(usages.length > 0 ? [keyUsageExtension(usages)] : []),
    ...(fields.add_basic_constraints ? [basicConstraintsExtension(true)] : []),
  ];
  const choice = signatureChoice(role);
  const der = await writeCertificateRequest(
    { subject: subjectOf(role, requested), publicKey: caKey.key.publicDer(), extensions },
    mount.signerOf(caKey.key, choice),
  );
  await loadKeys(cachedStorage);
  const { id } = addKey(cachedStorage, { key: caKey.key, name: fields.key_name ?? "" });
  const text = format.format === "der" ? encodeBase64(der) : pemOf("CERTIFICATE REQUEST", der);
  return { data: { ...besideKey(caKey, format, { name: "csr", text }), key_id: id } };
}

interface CaKey {
  readonly key: AsymmetricKey;
  readonly isExported: boolean;
}

async function caKeyFor(
  mount: PkiMount,
  cachedStorage: ReadStorageView,
  fields: FieldValues<typeof newKeyFields>,
): Promise<CaKey> {
  const { exported = "", key_type: type = "", key_bits: bits = 0, key_ref: reference = "" } = fields;
  if (exported !== "kms") requireNoManagedKey(managedKeyIn(fields), "a path that ends in generate/kms");
  switch (exported) {
    case "internal":
    case "exported":
      return { key: await mount.makeKey(newKeyShape(type, bits)), isExported: exported === "exported" };
    case "existing":
      if (type !== "" || bits !== 0)
        throwInvalid("key_type and key_bits cannot be combined with an existing key");
      return { key: openKey(requireKey(cachedStorage, reference || "default")), isExported: false };
    case "kms":
      return {
        key: requireShape(await mount.managedPair(managedKeyIn(fields)), type, bits),
        isExported: false,
      };
    default:
      return throwInvalid("the last part of the path must be internal, exported, existing or kms");
  }
}

/** Adds an exported private key to the response, and to the start of a bundle. */
function besideKey(
  { key, isExported }: CaKey,
  { format, isPkcs8 }: ResponseFormat,
  made: { readonly name: "certificate" | "csr"; readonly text: string },
): JsonObject {
  if (!isExported) return { [made.name]: made.text };
  const privateKey = privateKeyText(key, { format, isPkcs8 });
  return {
    private_key: privateKey,
    private_key_type: shapeOf(key)?.type,
    [made.name]: format === "pem_bundle" ? `${privateKey}\n${made.text}` : made.text,
  };
}
