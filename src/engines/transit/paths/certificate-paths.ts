// <mount>/keys/:name/csr and /set-certificate: certificates for keys that cannot be exported.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type ChainFault, normalChain } from "#lib/crypto/certificate-chain.ts";
import { makeCertificateRequest } from "#lib/crypto/certificate-request.ts";
import { holdingPem } from "#sdk/logical/fields/field.ts";
import { integer, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { isPrivate, keyOf } from "../key-types/asymmetric-material.ts";
import type { KeyVersion } from "../keys/key-settings.ts";
import { findVersion, withChanged, writeKey } from "../keys/stored-keys.ts";
import { newestOf, requireUsable, type TransitKey } from "../keys/transit-key.ts";
import type { TransitMount } from "../transit-mount.ts";
import { nameField, nameOf, requireKey } from "./keys-paths.ts";

const versionField = integer("Version of the key; default: the latest.");
/** Fits two ML-DSA-87 certificates. The record of a key holds up to 32 chains and must fit a log entry. */
const MAX_CHAIN_LENGTH = 24 * 1024;

const csrFields = {
  name: nameField,
  version: versionField,
  csr: holdingPem(text("PEM of a request whose subject and attributes to use.")),
};

const csrPath = definePath<TransitMount>()(csrFields, {
  pattern: "keys/:name/csr",
  summary: "A certificate request for a key.",
  operations: { update: reads(makeCsr, { summary: "Create a request, signed by the key." }) },
});

const certificateFields = {
  name: nameField,
  version: versionField,
  certificate_chain: holdingPem(text("PEM with the key's certificate, followed by its chain.")),
};

const certificatePath = definePath<TransitMount>()(certificateFields, {
  pattern: "keys/:name/set-certificate",
  writeEffect: "destroys",
  summary: "The certificate of a key.",
  operations: {
    update: writes(setCertificate, { summary: "Store a certificate chain with a version of the key." }),
  },
});

export const certificatePaths = [csrPath, certificatePath];

type NamedCall = Pick<ReadCall, "cachedStorage"> & {
  fields: { readonly name?: string; readonly version?: number };
};

function signingKey(call: NamedCall): TransitKey {
  const key = requireUsable(requireKey(call, `key with provided name '${nameOf(call)}' not found`));
  if (key.type.isManaged) throwInvalid("csr and set-certificate are not supported for managed keys");
  if (!key.type.signer) throwInvalid(`key type '${key.type.name}' does not support signing`);
  if (key.settings.derived) throwInvalid("operation not supported for keys with derivation enabled");
  return key;
}

function selectVersion({ cachedStorage, fields }: NamedCall, key: TransitKey, failure: string): KeyVersion {
  if (fields.version === undefined) return newestOf(key);
  const isUsable = fields.version >= key.settings.minDecryption;
  const version = isUsable ? findVersion(cachedStorage, key, fields.version) : undefined;
  return version ?? throwInvalid(`${failure}: no such key version`);
}

async function makeCsr({ work }: TransitMount, call: ReadCall<typeof csrFields>): Promise<Response> {
  const key = signingKey(call);
  const failure = "could not create the csr";
  const version = selectVersion(call, key, failure);
  if (!isPrivate(version)) throwInvalid(`${failure}: private key not imported for key version selected`);
  const template = call.fields.csr || undefined;
  try {
    const csr = await work.use(() => makeCertificateRequest(keyOf(version), template));
    return { data: { csr, name: key.name, type: key.type.name } };
  } catch (error) {
    if (error instanceof RangeError) return throwInvalid("could not decode PEM CSR");
    throw error;
  }
}

const FAULTS: Readonly<Record<ChainFault, string>> = {
  unreadable: "provided certificate chain must only contain valid PEM encoded certificates",
  "too many": "failed to persist certificate chain: too many certificates",
  "leaf is a CA":
    "failed to persist certificate chain: certificate in the first element is not a valid leaf certificate",
  "last is no CA":
    "failed to persist certificate chain: certificate in the last element is not a valid CA certificate",
  "other key":
    "failed to persist certificate chain: could not validate key match between leaf certificate key and key entry in transit",
};

function setCertificate(_mount: TransitMount, call: WriteCall<typeof certificateFields>): Response {
  const key = signingKey(call);
  const version = selectVersion(call, key, "failed to persist certificate chain");
  const given = call.fields.certificate_chain ?? "";
  if (given.length > MAX_CHAIN_LENGTH)
    throwInvalid(`certificate_chain is longer than ${MAX_CHAIN_LENGTH} characters`);
  const chain = normalChain(given, keyOf(version));
  if (typeof chain === "string") return throwInvalid(FAULTS[chain]);
  writeKey(
    call.cachedStorage,
    withChanged(call.cachedStorage, key, { ...version, certificateChain: chain.pem }),
  );
  return { data: { name: key.name, type: key.type.name, certificate_chain: `${chain.pem}\n` } };
}
