// New RSA keys. One of 2048 bits takes some 80 ms of processor time, one of 8192 bits up to a minute, so
// callers choose the thread that makes them.
import { generateKeyPair, generateKeyPairSync } from "node:crypto";
import { promisify } from "node:util";

/** @returns the private key, PKCS #8 */
export type RsaGenerator = (bits: number) => Promise<Uint8Array>;

const generate = promisify(generateKeyPair);

/** On a thread of libuv's pool. */
export const generateRsaOnPool: RsaGenerator = async (bits) =>
  (await generate("rsa", optionsFor(bits))).privateKey;

/** On the calling thread, which does nothing else meanwhile. */
export function generateRsaHere(bits: number): Uint8Array {
  return generateKeyPairSync("rsa", optionsFor(bits)).privateKey;
}

function optionsFor(bits: number) {
  return {
    modulusLength: bits,
    publicExponent: 0x10001,
    publicKeyEncoding: { format: "der", type: "spki" },
    privateKeyEncoding: { format: "der", type: "pkcs8" },
  } as const;
}
