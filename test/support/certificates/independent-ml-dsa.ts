// ML-DSA from a library that shares no code with OpenSSL.
import { createRequire } from "node:module";
import { pemBlocks } from "#lib/base/pem.ts";
import { derValue, derValues, oidText } from "#lib/crypto/x509/der.ts";
import { sequence } from "#lib/crypto/x509/write-der.ts";

const require = createRequire(import.meta.url);

interface MlDsa {
  keygen(seed: Uint8Array): { publicKey: Uint8Array; secretKey: Uint8Array };
  sign(message: Uint8Array, secretKey: Uint8Array): Uint8Array;
  verify(signature: Uint8Array, message: Uint8Array, publicKey: Uint8Array): boolean;
}

export function independentMlDsa(set: number): MlDsa {
  return require("@noble/post-quantum/ml-dsa.js")[`ml_dsa${set}`];
}

/** RFC 9881 §2. */
const SETS: Readonly<Record<string, number>> = {
  "2.16.840.1.101.3.4.3.17": 44,
  "2.16.840.1.101.3.4.3.18": 65,
  "2.16.840.1.101.3.4.3.19": 87,
};
const SEQUENCE = 0x30;
const BIT_STRING = 0x03;

function partsOf(source: string | Uint8Array) {
  const der = typeof source === "string" ? pemBlocks(source)[0]?.der : source;
  const [body, algorithm, signature] = derValues(derValue(der ?? new Uint8Array()).content);
  if (!body || !algorithm || !signature) throw new Error("not a signed structure");
  return { body: body.content, algorithm: algorithm.content, signature: signature.content.subarray(1) };
}

/**
 * @param signed a certificate, CSR, CRL or basic OCSP response, as PEM or DER
 * @param signer the certificate or CSR that has the public key
 */
export function isMlDsaSigned(signed: string | Uint8Array, signer: string): boolean {
  const { body, algorithm, signature } = partsOf(signed);
  const [id, parameters] = derValues(algorithm);
  const set = id && SETS[oidText(id.content)];
  const publicKey = [...derValues(partsOf(signer).body)]
    .flatMap(({ tag, content }) => (tag === SEQUENCE ? [...derValues(content)] : []))
    .find(({ tag }) => tag === BIT_STRING);
  if (!set || parameters || !publicKey) return false;
  return independentMlDsa(set).verify(signature, sequence(body), publicKey.content.subarray(1));
}
