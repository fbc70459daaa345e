// Encrypt and Decrypt, with AES in the mode that the client chooses.
import { rejectKmip } from "#integrations/kmip/message/rejection.ts";
import type { Content, Item } from "#integrations/kmip/message/ttlv.ts";
import {
  ALGORITHM,
  bytesOf,
  find,
  item,
  need,
  numberOf,
  OBJECT_TYPE,
  wordsOf,
} from "#integrations/kmip/message/vocabulary.ts";
import { concatBytes, EMPTY_BYTES } from "#lib/base/bytes.ts";
import { type AesCall, type AesMode, decryptAes, encryptAes, ivBytes } from "#lib/crypto/aes-modes.ts";
import { firstValue, numberValue } from "../objects/attributes.ts";
import { keyBytesOf, type ManagedObject, STATE, stateOf } from "../objects/managed-object.ts";
import { type Batch, target } from "./batch.ts";
import { type Fields, requireOnly } from "./request-fields.ts";

const MODES: Readonly<Record<number, AesMode>> = {
  1: "cbc",
  2: "ecb",
  4: "cfb",
  5: "ofb",
  6: "ctr",
  9: "gcm",
};
const NO_PADDING = 1;
const PKCS5 = 3;
/** Bits of Cryptographic Usage Mask. */
const USAGE = { encrypt: 4, decrypt: 8 } as const;
const LEAST_TAG_BYTES = 12;
const TAG_BYTES = 16;
/** Since 1.4 the GCM tag is a separate field. Earlier versions append it to the data. */
const TAG_FIELD_SINCE = 4;

const PARAMETERS: Fields = {
  once: [
    ...([
      "blockCipherMode",
      "paddingMethod",
      "cryptographicAlgorithm",
      "tagLength",
      "ivLength",
      "randomIv",
    ] as const),
    // A key's parameters may have these for other operations. They have no meaning for AES.
    ...(["hashingAlgorithm", "keyRoleType", "digitalSignatureAlgorithm"] as const),
    ...(["counterLength", "initialCounterValue"] as const),
  ],
};
/** GCM's standard counter. No other is implemented. */
const GCM_COUNTER = [
  ["counterLength", 32],
  ["initialCounterValue", 1],
] as const;
const GCM_IV_BYTES: readonly number[] = [12, 16];

export function encrypt(payload: Item, batch: Batch): Content {
  const key = target(payload, batch);
  requireUse(key, "encrypt", batch.objects.nowFor(key));
  const call = callFor(payload, key);
  const given = find(payload, "ivCounterNonce");
  const iv = ivFor(call.mode, parametersOf(payload, key), given?.value, batch);
  const plaintext = plainData(payload);
  if ((call.mode === "cbc" || call.mode === "ecb") && !call.isPadded && plaintext.length % 16 !== 0)
    rejectKmip("cryptographicFailure", "without a Padding Method, the data must be a multiple of 16 bytes");
  const { data, tag } = attempt(() => encryptAes({ ...call, iv }, plaintext));
  const hasTagField = batch.version >= TAG_FIELD_SINCE;
  return [
    item.text("uniqueIdentifier", key.id),
    item.bytes("data", hasTagField ? data : concatBytes(data, tag)),
    given || iv.length === 0 ? undefined : item.bytes("ivCounterNonce", iv),
    hasTagField && tag.length > 0 ? item.bytes("authenticatedEncryptionTag", tag) : undefined,
  ];
}

function ivFor(
  mode: AesMode,
  parameters: Item | undefined,
  given: Uint8Array | undefined,
  { mount }: Batch,
): Uint8Array {
  if (mode === "ecb") return EMPTY_BYTES;
  if (given && numberOf(parameters, "randomIv"))
    rejectKmip("invalidField", "Random IV cannot be combined with an IV in the request");
  const wanted = numberOf(parameters, "ivLength");
  const lengths = given ? [given.length] : mode === "gcm" ? GCM_IV_BYTES : [ivBytes(mode)];
  // The specification counts bits, but ovh/kmip-go and the KMIP seals send bytes.
  const bytes = lengths.find((one) => !wanted || wanted === one || wanted === one * 8);
  if (bytes === undefined)
    rejectKmip(
      "invalidField",
      `IV Length must be ${lengths.map((one) => one * 8).join(" or ")} bits for this request`,
    );
  return given ?? mount.context.random.bytes(bytes);
}

export function decrypt(payload: Item, batch: Batch): Content {
  const key = target(payload, batch);
  requireUse(key, "decrypt", batch.objects.nowFor(key));
  const call = callFor(payload, key);
  const data = plainData(payload);
  const tagField = bytesOf(payload, "authenticatedEncryptionTag");
  if (call.mode !== "gcm" && tagField?.length)
    rejectKmip("invalidField", "Authenticated Encryption Tag requires GCM");
  const end = call.mode === "gcm" && !tagField ? Math.max(0, data.length - call.tagBytes) : data.length;
  const tag = tagField ?? data.subarray(end);
  const plaintext = attempt(() => decryptAes(call, data.subarray(0, end), tag));
  return [item.text("uniqueIdentifier", key.id), item.bytes("data", plaintext)];
}

function plainData(payload: Item): Uint8Array {
  if (numberOf(payload, "initIndicator"))
    rejectKmip("featureNotSupported", "multi-part encryption is not supported");
  return bytesOf(payload, "data") ?? need(payload, "data").value;
}

function requireUse(key: ManagedObject, use: keyof typeof USAGE, nowSeconds: number): void {
  const { attributes } = key;
  const state = stateOf(key);
  const isUsable =
    use === "encrypt" ? state === STATE.active : state >= STATE.active && state < STATE.destroyed;
  if (!isUsable) rejectKmip("illegalOperation", `the key's state does not allow it to ${use}`);
  // Absent or 0: no usage was specified.
  const mask = numberValue(attributes, "Cryptographic Usage Mask") || USAGE[use];
  if ((mask & USAGE[use]) === 0)
    rejectKmip("permissionDenied", `the key's usage mask does not allow it to ${use}`);
  // Uses are not counted, since each would be a write. Encryption is rejected rather than ignoring the limit.
  if (use === "encrypt" && firstValue(attributes, "Usage Limits"))
    rejectKmip("permissionDenied", "encryption with keys that have Usage Limits is not supported");
  const isOver = (numberValue(attributes, "Protect Stop Date") ?? Number.POSITIVE_INFINITY) <= nowSeconds;
  if (use === "encrypt" && isOver) rejectKmip("illegalOperation", "the key's Protect Stop Date has passed");
  if (use === "decrypt" && (numberValue(attributes, "Process Start Date") ?? 0) > nowSeconds)
    rejectKmip("illegalOperation", "the key's Process Start Date is in the future");
}

/** The key's parameters apply if the request has none. */
function parametersOf(payload: Item, { attributes }: ManagedObject): Item | undefined {
  return find(payload, "cryptographicParameters") ?? firstValue(attributes, "Cryptographic Parameters");
}

function requireImplemented(parameters: Item | undefined, mode: AesMode): void {
  requireOnly("Cryptographic Parameters", parameters, PARAMETERS);
  for (const [field, value] of GCM_COUNTER)
    if (find(parameters, field) && (mode !== "gcm" || numberOf(parameters, field) !== value))
      rejectKmip("featureNotSupported", `${wordsOf(field)} is supported only as ${value} with GCM`);
}

function callFor(payload: Item, key: ManagedObject): AesCall {
  const { attributes } = key;
  const isAes =
    numberValue(attributes, "Object Type") === OBJECT_TYPE.symmetricKey &&
    numberValue(attributes, "Cryptographic Algorithm") === ALGORITHM.aes;
  if (!isAes) rejectKmip("illegalOperation", "only AES keys can encrypt and decrypt");
  const given = parametersOf(payload, key);
  const mode = MODES[numberOf(given, "blockCipherMode") ?? 0];
  if (!mode) rejectKmip("invalidField", "Block Cipher Mode must be CBC, ECB, CFB, OFB, CTR or GCM");
  requireImplemented(given, mode);
  if ((numberOf(given, "cryptographicAlgorithm") ?? ALGORITHM.aes) !== ALGORITHM.aes)
    rejectKmip("featureNotSupported", "Cryptographic Algorithm must be AES");
  if (mode !== "gcm" && find(payload, "authenticatedEncryptionAdditionalData")?.value.length)
    rejectKmip("invalidField", "Authenticated Encryption Additional Data requires GCM");
  const tagBytes = numberOf(given, "tagLength") ?? TAG_BYTES;
  if (tagBytes < LEAST_TAG_BYTES || tagBytes > TAG_BYTES)
    rejectKmip("invalidField", `Tag Length must be from ${LEAST_TAG_BYTES} to ${TAG_BYTES}`);
  const padding = numberOf(given, "paddingMethod") ?? NO_PADDING;
  if ((mode === "cbc" || mode === "ecb") && padding !== NO_PADDING && padding !== PKCS5)
    rejectKmip("featureNotSupported", "Padding Method must be None or PKCS5");
  return {
    key: keyBytesOf(key),
    mode,
    isPadded: padding === PKCS5,
    iv: bytesOf(payload, "ivCounterNonce") ?? EMPTY_BYTES,
    associatedData: bytesOf(payload, "authenticatedEncryptionAdditionalData") ?? EMPTY_BYTES,
    tagBytes,
  };
}

/** OpenSSL's message could tell an attacker why decryption failed. */
function attempt<T>(work: () => T): T {
  try {
    return work();
  } catch {
    return rejectKmip("cryptographicFailure", "the key, data, IV and tag do not match");
  }
}
