import { hash, timingSafeEqual } from "node:crypto";

/** Compares secrets in constant time. Hashes them first, since timingSafeEqual needs equal lengths. */
export function equalSecrets(a: Uint8Array | string, b: Uint8Array | string): boolean {
  return timingSafeEqual(hash("sha256", a, "buffer"), hash("sha256", b, "buffer"));
}
