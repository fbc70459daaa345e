// OpenSSL computes the public half while it parses a DSA or Diffie-Hellman key in PKCS #8. That takes
// seconds for a key of a few kilobytes.

/** A 3,072-bit DSA key has about 870. */
export const MAX_DSA_KEY_BYTES = 1024;

/** DSA and its legacy aliases, PKCS #3 and X9.42. */
const ALGORITHMS = [
  "2a8648ce3804",
  "2b0e03020c",
  "2b0e03020d",
  "2b0e03021b",
  "2a864886f70d010301",
  "2a8648ce3e0201",
].map((hex) => Buffer.from(hex, "hex"));

/** Searches all bytes for the algorithm's identifier, because BER allows any offset. */
export function isSlowPrivateKey(der: Uint8Array): boolean {
  if (der.length <= MAX_DSA_KEY_BYTES) return false;
  const bytes = Buffer.from(der.buffer, der.byteOffset, der.length);
  return ALGORITHMS.some((algorithm) => bytes.includes(algorithm));
}
