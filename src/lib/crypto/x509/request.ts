// Certificate signing requests (CSRs; PKCS #10, RFC 2986).
import { readPem } from "#lib/base/pem.ts";
import { AsymmetricKey } from "../asymmetric-key.ts";
import { RsaSizeError } from "../rsa/key-size.ts";
import { type Extension, readExtensions } from "./certificate.ts";
import { derValue, derValues, oidText } from "./der.ts";
import { type SubjectNames, subjectNamesOf } from "./general-names.ts";
import { type NameAttribute, readName } from "./name.ts";
import { isSignedAllowingSha1, type Signer, signed } from "./signer.ts";
import { integer, objectId, sequence, setOf, writeDer } from "./write-der.ts";

export interface CertificateRequest {
  /** DER of the name. */
  readonly subject: Uint8Array;
  readonly subjectAttributes: readonly NameAttribute[];
  /** DER. */
  readonly publicKey: Uint8Array;
  readonly key: AsymmetricKey;
  /** DER of all attributes, one after another. */
  readonly attributes: Uint8Array;
  readonly extensions: readonly Extension[];
  /** Subject alternative names. */
  readonly names: SubjectNames;
  /** Whether the requester holds the private key. */
  readonly isSigned: boolean;
}

const EXTENSION_REQUEST = "1.2.840.113549.1.9.14";
const ATTRIBUTES = 0xa0;
const LABELS: readonly string[] = ["CERTIFICATE REQUEST", "NEW CERTIFICATE REQUEST"];

/** @param source PEM of one request, or DER. `undefined`: no request, or a key of an unknown type. */
export function readCertificateRequest(
  source: string | Uint8Array,
  onOversizedKey?: (message: string) => never,
): CertificateRequest | undefined {
  try {
    return requestOf(typeof source === "string" ? oneDer(source) : source);
  } catch (error) {
    return error instanceof RsaSizeError ? onOversizedKey?.(error.message) : undefined;
  }
}

function oneDer(pem: string): Uint8Array {
  const [request, ...others] = readPem(pem).filter(({ label }) => LABELS.includes(label));
  if (!request?.der || others.length > 0) throw new RangeError("the text does not hold one whole request");
  return request.der;
}

function requestOf(der: Uint8Array): CertificateRequest {
  const [body, algorithm, signature] = derValues(derValue(der).content);
  if (!body || !algorithm || !signature) throw new RangeError("a request lacks a field");
  const [, subject, publicKey, ...rest] = derValues(body.content);
  if (!subject || !publicKey) throw new RangeError("a request lacks a field");
  const name = writeDer(subject.tag, subject.content);
  const publicKeyDer = writeDer(publicKey.tag, publicKey.content);
  const key = AsymmetricKey.ofPublic(publicKeyDer);
  const attributes = rest.find(({ tag }) => tag === ATTRIBUTES)?.content ?? new Uint8Array();
  const extensions = requestedExtensions(attributes);
  return {
    subject: name,
    subjectAttributes: readName(name),
    publicKey: publicKeyDer,
    key,
    attributes,
    extensions,
    names: subjectNamesOf(extensions),
    isSigned: isSignedAllowingSha1(
      {
        body: writeDer(body.tag, body.content),
        algorithm: algorithm.content,
        bytes: signature.content.subarray(1),
      },
      key,
    ),
  };
}

function requestedExtensions(attributes: Uint8Array): Extension[] {
  for (const { content } of derValues(attributes)) {
    const [type, values] = derValues(content);
    if (!type || !values || oidText(type.content) !== EXTENSION_REQUEST) continue;
    return readExtensions(derValue(values.content).content);
  }
  return [];
}

export interface RequestContent {
  /** DER of the name. */
  readonly subject: Uint8Array;
  /** DER. */
  readonly publicKey: Uint8Array;
  /** DER of each. */
  readonly extensions: readonly Uint8Array[];
  /** Another CSR's attributes, which replace the extensions. */
  readonly attributes?: Uint8Array | undefined;
}

/** @returns DER */
export function writeCertificateRequest(content: RequestContent, signer: Signer): Promise<Uint8Array> {
  const { subject, publicKey, extensions } = content;
  const requested =
    extensions.length === 0
      ? new Uint8Array()
      : sequence(objectId(EXTENSION_REQUEST), setOf(sequence(...extensions)));
  const attributes = writeDer(ATTRIBUTES, content.attributes ?? requested);
  return signed(signer, sequence(integer(0), subject, publicKey, attributes));
}
