// AES modes that a protocol's clients may choose (NIST SP 800-38A, 38D), with a caller-supplied IV. The
// server's own data never allows that: it uses aes-gcm.ts and aead.ts.
import { type CipherGCM, createCipheriv, createDecipheriv, type DecipherGCM } from "node:crypto";
import { concatBytes, EMPTY_BYTES } from "#lib/base/bytes.ts";

export type AesMode = "cbc" | "ecb" | "cfb" | "ofb" | "ctr" | "gcm";

export interface AesCall {
  /** 16, 24 or 32 bytes. */
  readonly key: Uint8Array;
  readonly mode: AesMode;
  /** Empty for ECB. */
  readonly iv: Uint8Array;
  /** PKCS #7, for CBC and ECB. Without it the data must fill whole blocks. */
  readonly isPadded: boolean;
  /** This field and the next apply only to GCM. */
  readonly associatedData: Uint8Array;
  readonly tagBytes: number;
}

/** The mode's usual IV length. */
export function ivBytes(mode: AesMode): number {
  if (mode === "ecb") return 0;
  return mode === "gcm" ? 12 : 16;
}

/** @throws OpenSSL's error when key, IV or data have a wrong length */
export function encryptAes(call: AesCall, data: Uint8Array): { data: Uint8Array; tag: Uint8Array } {
  const cipher = createCipheriv(
    nameOf(call),
    call.key,
    call.mode === "ecb" ? null : call.iv,
    optionsOf(call),
  );
  cipher.setAutoPadding(call.isPadded);
  if (call.mode !== "gcm")
    return { data: concatBytes(cipher.update(data), cipher.final()), tag: EMPTY_BYTES };
  const gcm = cipher as CipherGCM;
  gcm.setAAD(call.associatedData);
  return { data: concatBytes(gcm.update(data), gcm.final()), tag: gcm.getAuthTag() };
}

/** @throws OpenSSL's error for a wrong length, or for modified data or tag */
export function decryptAes(call: AesCall, data: Uint8Array, tag: Uint8Array): Uint8Array {
  const iv = call.mode === "ecb" ? null : call.iv;
  const decipher = createDecipheriv(nameOf(call), call.key, iv, optionsOf(call));
  decipher.setAutoPadding(call.isPadded);
  if (call.mode === "gcm") (decipher as DecipherGCM).setAAD(call.associatedData).setAuthTag(tag);
  return concatBytes(decipher.update(data), decipher.final());
}

function nameOf({ key, mode }: AesCall): string {
  return `aes-${key.length * 8}-${mode}`;
}

function optionsOf({ mode, tagBytes }: AesCall): object {
  return mode === "gcm" ? { authTagLength: tagBytes } : {};
}
