// The text format of a token's ciphertext, which is self-contained so that settings may change:
// mechanism.iv.box, plus .hmac.key-of-the-hmac for AES-CBC. All parts but the first are base64.
import type { KeyAddress, TokenHash } from "#integrations/pkcs11/token-work.ts";
import { decodeBase64, encodeBase64, utf8, utf8Text } from "#lib/base/bytes.ts";
import { isBase64Ciphertext, type WrappedDataKey } from "../remote-key.ts";

export interface SealedByToken {
  readonly mechanism: "aes-gcm" | "aes-cbc-pad" | `rsa-oaep-${TokenHash}`;
  /** Empty for RSA. */
  readonly iv: Uint8Array;
  readonly box: Uint8Array;
  readonly hmac?: { readonly code: Uint8Array; readonly keyId: string } | undefined;
}

export function writeSealed({ mechanism, iv, box, hmac }: SealedByToken): string {
  const parts = [iv, box, ...(hmac ? [hmac.code, utf8(hmac.keyId)] : [])];
  return [mechanism, ...parts.map(encodeBase64)].join(".");
}

const PARTS =
  /^(?:aes-gcm\.[^.]+|aes-cbc-pad\.[^.]+|rsa-oaep-sha(?:1|224|256|384|512)\.)\.[^.]+(?:\.[^.]+\.[^.]+)?$/;

export function isSealedText(text: string): boolean {
  const [mechanism, ...parts] = text.split(".");
  const isWhole = PARTS.test(text) && (parts.length === 4) === (mechanism === "aes-cbc-pad");
  return isWhole && parts.every((part) => part === "" || isBase64Ciphertext(part));
}

/** @param text accepted by `isSealedText` */
export function readSealed(text: string): SealedByToken {
  const [mechanism, ...parts] = text.split(".");
  const [iv, box, code, keyId] = parts.map((part) => decodeBase64(part) ?? new Uint8Array());
  return {
    mechanism: mechanism as SealedByToken["mechanism"],
    iv: iv ?? new Uint8Array(),
    box: box ?? new Uint8Array(),
    hmac: code && keyId && { code, keyId: utf8Text(keyId) },
  };
}

/** As OpenBao names keys: either part may be empty. */
export function keyIdOf({ label = "", id = "" }: KeyAddress): string {
  return `${label}:${id}`;
}

/** `undefined` if `keyId` does not name a token's key. */
export function addressOf(keyId: string): KeyAddress | undefined {
  const [, label = "", id = ""] = /^(.*):((?:[0-9a-f]{2})*)$/s.exec(keyId) ?? [];
  if (label === "" && id === "") return undefined;
  return { ...(label !== "" && { label }), ...(id !== "" && { id }) };
}

const GCM_IV_BYTES = 12;
const LEAST_RSA_BYTES = 256;

/** Reads OpenBao's format, which encrypts the root key directly: with AES 76 bytes, nonce first. */
export function sealedByOpenBao(
  { ciphertext: bytes, keyId }: { readonly ciphertext: Uint8Array; readonly keyId: string },
  { key, oaepHash }: { readonly key: KeyAddress; readonly oaepHash: TokenHash },
): WrappedDataKey {
  const isRsa = bytes.length >= LEAST_RSA_BYTES;
  const ivBytes = isRsa ? 0 : GCM_IV_BYTES;
  const ciphertext = writeSealed({
    mechanism: isRsa ? `rsa-oaep-${oaepHash}` : "aes-gcm",
    iv: bytes.subarray(0, ivBytes),
    box: bytes.subarray(ivBytes),
  });
  return { ciphertext, keyId: addressOf(keyId) ? keyId : keyIdOf(key) };
}
