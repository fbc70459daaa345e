// The identity document of an instance, which AWS signs
// (https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/instance-identity-documents.html).
import { decodeBase64, utf8Text } from "#lib/base/bytes.ts";
import { parseRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { type Certificate, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { signedContent } from "#lib/crypto/x509/signed-data.ts";
import { isRsaSigned } from "#lib/crypto/x509/signer.ts";
import { findInSlices } from "#sdk/framework/time-slices.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { ownCertificates } from "./own-certificates.ts";
import { MESSAGE_CERTIFICATES, SIGNATURE_CERTIFICATES } from "./region-certificates.ts";

export interface IdentityDocument {
  readonly instance: string;
  readonly image: string;
  readonly region: string;
  readonly account: string;
  /** When the instance was started last. */
  readonly pendingTime: string;
  readonly pendingMs: number;
}

/** All in base64. */
export interface DocumentProof {
  /** A message that holds the document and its signature. */
  readonly pkcs7: string;
  readonly identity: string;
  /** The signature of `identity`. */
  readonly signature: string;
}

/** Documents have a few hundred bytes, PKCS #7 messages fewer than 2,000. */
const MAX_PROOF_LENGTH = 32_768;

/** @throws VaultError invalid_request unless AWS has signed it */
export async function provenDocument(
  storage: ReadStorageView,
  proof: DocumentProof,
): Promise<IdentityDocument> {
  const { pkcs7, identity, signature } = proof;
  if (pkcs7 && identity && signature) {
    throwInvalid(
      "both pkcs7 and a tuple containing the instance identity document and its SHA256 RSA signature is supplied; provide only one",
    );
  }
  const document = pkcs7
    ? signedContent(bytesOf("pkcs7", pkcs7), [
        ...regionMessages(),
        ...(await ownCertificates(storage, "pkcs7")),
      ])
    : await signedDocument(storage, bytesOf("identity", identity), bytesOf("signature", signature));
  return document
    ? readDocument(document)
    : throwInvalid(
        "the identity document's signature matches no AWS certificate and none in config/certificate",
      );
}

async function signedDocument(
  storage: ReadStorageView,
  document: Uint8Array,
  signature: Uint8Array,
): Promise<Uint8Array | undefined> {
  const own = await ownCertificates(storage, "identity");
  const isSigner = (key: AsymmetricKey): boolean => isRsaSigned(document, signature, key);
  if (regionKeys().some(isSigner)) return document;
  const signer = await findInSlices(own, ({ native }) => isSigner(AsymmetricKey.ofCertificate(native)));
  return signer && document;
}

function bytesOf(field: keyof DocumentProof, base64: string): Uint8Array {
  if (base64.length > MAX_PROOF_LENGTH) throwInvalid(`${field}: longer than ${MAX_PROOF_LENGTH} characters`);
  const inner = base64.replaceAll(/-----(?:BEGIN|END) PKCS7-----|\s/g, "");
  return decodeBase64(inner) ?? throwInvalid(`${field}: expected base64`);
}

let messages: Certificate[] | undefined;
let keys: AsymmetricKey[] | undefined;

/** Read once, when the first instance logs in. */
function regionMessages(): Certificate[] {
  messages ??= MESSAGE_CERTIFICATES.flatMap(readDer);
  return messages;
}

function regionKeys(): AsymmetricKey[] {
  keys ??= SIGNATURE_CERTIFICATES.flatMap(readDer).map(({ native }) => AsymmetricKey.ofCertificate(native));
  return keys;
}

function readDer(base64: string): Certificate | [] {
  return readCertificate(Uint8Array.fromBase64(base64)) ?? [];
}

function readDocument(bytes: Uint8Array): IdentityDocument {
  let found: unknown;
  try {
    found = JSON.parse(utf8Text(bytes));
  } catch {
    throwInvalid("the identity document is not valid JSON");
  }
  const { instanceId, imageId, region, accountId, pendingTime } = Object(found) as Record<string, unknown>;
  const facts = { instance: instanceId, image: imageId, region, account: accountId, pendingTime };
  const pendingMs = parseRfc3339(String(pendingTime));
  const isWhole = Object.values(facts).every((fact) => typeof fact === "string");
  const isNamed = /^i-[0-9a-f]{8,17}$/.test(String(instanceId)) && /^[a-z0-9-]{1,64}$/.test(String(region));
  if (!isWhole || pendingMs === undefined || !isNamed)
    throwInvalid("the identity document has a missing or invalid instance ID, region or start time");
  return { ...(facts as Omit<IdentityDocument, "pendingMs">), pendingMs };
}
