// Generates RSA keys. Callers choose the thread: 2048 bits take about 80 ms of CPU, 8192 up to a minute.
import { generateKeyPair, generateKeyPairSync } from "node:crypto";
import { promisify } from "node:util";

/** @returns the private key, PKCS #8 */
export type RsaGenerator = (bits: number) => Promise<Uint8Array>;

const generate = promisify(generateKeyPair);

export const generateRsaOnPool: RsaGenerator = async (bits) =>
  (await generate("rsa", optionsFor(bits))).privateKey;

/** Blocks the calling thread. */
export function generateRsaSync(bits: number): Uint8Array {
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
