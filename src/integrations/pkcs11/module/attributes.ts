// Finds, reads and creates a token's objects by their attributes.
import type { KeyAddress, KeyType, TokenCurve } from "../token-work.ts";
import { type Cryptoki, handleAt, ulongAt, ulongs } from "./cryptoki.ts";

export const ATTRIBUTES = {
  class: 0x0,
  token: 0x1,
  private: 0x2,
  label: 0x3,
  keyType: 0x100,
  id: 0x102,
  sensitive: 0x103,
  encrypt: 0x104,
  decrypt: 0x105,
  sign: 0x108,
  verify: 0x10a,
  modulus: 0x120,
  modulusBits: 0x121,
  publicExponent: 0x122,
  valueLength: 0x161,
  extractable: 0x162,
  curve: 0x180,
  point: 0x181,
} as const;
export type Attributes = Partial<Record<keyof typeof ATTRIBUTES, boolean | number | Uint8Array>>;

export const CLASSES = { public: 2, private: 3, secret: 4 } as const;
export const KEY_TYPES: Readonly<Record<KeyType, number>> = { rsa: 0x0, ec: 0x3, hmac: 0x10, aes: 0x1f };

/** DER of the curves' object identifiers. */
export const CURVES: Readonly<Record<TokenCurve, Uint8Array>> = {
  "P-256": Uint8Array.fromHex("06082a8648ce3d030107"),
  "P-384": Uint8Array.fromHex("06052b81040022"),
  "P-521": Uint8Array.fromHex("06052b81040023"),
};

const ENTRY_BYTES = 24;
/** No key attribute is longer. This also excludes CK_UNAVAILABLE_INFORMATION, the largest number. */
const MAX_VALUE_BYTES = 65_536;
const MAX_FOUND = 16;

export function attributesOf({ label, id }: KeyAddress): Attributes {
  return {
    ...(label !== undefined && { label: Buffer.from(label) }),
    ...(id !== undefined && { id: Uint8Array.fromHex(id) }),
  };
}

/** An array of CK_ATTRIBUTE, and its length. */
export function template(cryptoki: Cryptoki, attributes: Attributes): readonly [Uint8Array, number] {
  const entries = Object.entries(attributes).map(([name, value]) => {
    const bytes = bytesOf(value);
    const address = bytes.length > 0 ? cryptoki.addressOf(bytes) : 0;
    return ulongs(ATTRIBUTES[name as keyof typeof ATTRIBUTES], address, bytes.length);
  });
  return [Buffer.concat(entries), entries.length];
}

function bytesOf(value: boolean | number | Uint8Array): Uint8Array {
  if (typeof value === "boolean") return Buffer.from([Number(value)]);
  return typeof value === "number" ? ulongs(value) : value;
}

/** Handles of all objects with these attributes. */
export function findObjects(cryptoki: Cryptoki, session: bigint, attributes: Attributes): bigint[] {
  const found = Buffer.alloc(8 * MAX_FOUND);
  const count = ulongs(0);
  cryptoki.call("C_FindObjectsInit", session, ...template(cryptoki, attributes));
  try {
    cryptoki.call("C_FindObjects", session, found, MAX_FOUND, count);
  } finally {
    cryptoki.call("C_FindObjectsFinal", session);
  }
  return Array.from({ length: ulongAt(count) }, (_, at) => handleAt(found, 8 * at));
}

/** Empty where the object has none. @throws CryptokiError */
export function readAttribute(
  cryptoki: Cryptoki,
  [session, object]: readonly [bigint, bigint],
  name: keyof typeof ATTRIBUTES,
): Buffer {
  const entry = ulongs(ATTRIBUTES[name], 0, 0);
  cryptoki.call("C_GetAttributeValue", session, object, entry, 1);
  const length = ulongAt(entry, ENTRY_BYTES - 8);
  if (length === 0 || length > MAX_VALUE_BYTES) return Buffer.alloc(0);
  const value = Buffer.alloc(length);
  ulongs(ATTRIBUTES[name], cryptoki.addressOf(value), length).copy(entry);
  cryptoki.call("C_GetAttributeValue", session, object, entry, 1);
  return value;
}
