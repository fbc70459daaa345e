// The operations of a token, in a session of it.
import { concatBytes, encodeHex } from "#lib/base/bytes.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import {
  type FoundKey,
  type KeyAddress,
  type KeyType,
  type KeyUse,
  type Mechanism,
  type NewKey,
  type PublicJwk,
  type TokenCurve,
  TokenError,
  type TokenHash,
  type TokenOperations,
} from "../token-work.ts";
import {
  type Attributes,
  attributesOf,
  CLASSES,
  CURVES,
  findObjects,
  KEY_TYPES,
  readAttribute,
  template,
} from "./attributes.ts";
import { CODES, type Cryptoki, hasCode, ulongAt, ulongs } from "./cryptoki.ts";
import type { OpenToken } from "./token-sessions.ts";

// Mechanisms with their parameters, as CK_MECHANISM.
const GENERATORS = { rsa: 0x0, ec: 0x1040, aes: 0x1080, hmac: 0x350 } as const;

const MECHANISMS: Readonly<Record<Mechanism["name"], number>> = {
  "rsa-pkcs1": 0x1,
  "rsa-oaep": 0x9,
  "rsa-pss": 0xd,
  "hmac-sha256": 0x251,
  ecdsa: 0x1041,
  "aes-cbc-pad": 0x1085,
  "aes-gcm": 0x1087,
};

/** The numbers of a hash function and of the mask generation with it. */
const HASHES: Readonly<Record<TokenHash, readonly [number, number]>> = {
  sha1: [0x220, 1],
  sha224: [0x255, 5],
  sha256: [0x250, 2],
  sha384: [0x260, 3],
  sha512: [0x270, 4],
};
const EMPTY_LABEL = 1;
const GCM_TAG_BITS = 128;

function mechanismBytes(cryptoki: Cryptoki, mechanism: Mechanism): Uint8Array {
  const parameter = parameterOf(cryptoki, mechanism);
  return plainMechanism(cryptoki, MECHANISMS[mechanism.name], parameter);
}

function plainMechanism(cryptoki: Cryptoki, type: number, parameter?: Uint8Array): Uint8Array {
  return ulongs(type, parameter ? cryptoki.addressOf(parameter) : 0, parameter?.length ?? 0);
}

function parameterOf(cryptoki: Cryptoki, mechanism: Mechanism): Uint8Array | undefined {
  switch (mechanism.name) {
    case "aes-cbc-pad":
      return mechanism.iv;
    case "aes-gcm": {
      const { iv } = mechanism;
      return ulongs(cryptoki.addressOf(iv), iv.length, iv.length * 8, 0, 0, GCM_TAG_BITS);
    }
    case "rsa-oaep":
      return ulongs(...HASHES[mechanism.hash], EMPTY_LABEL, 0, 0);
    case "rsa-pss":
      return ulongs(...HASHES[mechanism.hash], mechanism.saltLength);
    default:
      return undefined;
  }
}

/** Some tokens have a key type for each HMAC instead of the generic secret. */
const SHA256_HMAC_KEY = 0x2b;
const OTHER_TYPES: Readonly<Record<number, KeyType>> = { [SHA256_HMAC_KEY]: "hmac" };
const ID_BYTES = 4;
const SECRET_BYTES = 32;
/** A result is longer than its input by a block, a nonce or a tag, or as long as an RSA key. */
const ROOM_BYTES = 1024;
const EXPONENT = Uint8Array.of(1, 0, 1);

type KeyPart = keyof typeof CLASSES;

export function operationsOf(token: OpenToken): TokenOperations {
  return {
    find: (key) => findKeys(token, key),
    make: ({ label, key }) => makeMissingKey(token, label, key),
    publicKey: (key) => publicKeyOf(token, key),
    use: (use) =>
      use.verb === "Encrypt" && use.mechanism.name === "aes-gcm"
        ? encryptGcm(token, use, use.mechanism.iv)
        : useKey(token, use),
  };
}

function findKeys({ cryptoki, session }: OpenToken, key: KeyAddress): FoundKey[] {
  const found = (["secret", "private"] as const).flatMap((part) =>
    findObjects(cryptoki, session, { class: CLASSES[part], ...attributesOf(key) }),
  );
  const keys = found.flatMap((object): FoundKey[] => {
    const number = ulongAt(readAttribute(cryptoki, [session, object], "keyType"));
    const [type] = Object.entries(KEY_TYPES).find(([, one]) => one === number) ?? [OTHER_TYPES[number]];
    const id = encodeHex(readAttribute(cryptoki, [session, object], "id"));
    return type === undefined ? [] : [{ id, type: type as KeyType }];
  });
  return keys.sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** The single matching object. @throws TokenError */
function objectOf(token: OpenToken, part: KeyPart, key: KeyAddress): bigint {
  const place = JSON.stringify([part, key]);
  const known = token.handles.get(place);
  if (known !== undefined) return known;
  const [object, second] = findObjects(token.cryptoki, token.session, {
    class: CLASSES[part],
    ...attributesOf(key),
  });
  const name = JSON.stringify(key.label ?? key.id);
  if (object === undefined) throw new TokenError("no such key", `the token has no ${part} key ${name}`);
  if (second !== undefined)
    throw new TokenError("refused", `multiple keys match ${name}: specify the key ID`);
  token.handles.set(place, object);
  return object;
}

/** The mechanism selects a secret key or a key pair. With a pair, only encryption uses the public key. */
function useKey(token: OpenToken, { verb, key, mechanism, data }: KeyUse): Uint8Array {
  const { cryptoki, session } = token;
  const isPair = mechanism.name.startsWith("rsa") || mechanism.name === "ecdsa";
  const pairPart = verb === "Encrypt" ? "public" : "private";
  const object = objectOf(token, isPair ? pairPart : "secret", key);
  const out = Buffer.alloc(data.length + ROOM_BYTES);
  const length = ulongs(out.length);
  cryptoki.call(`C_${verb}Init`, session, mechanismBytes(cryptoki, mechanism), object);
  cryptoki.call(`C_${verb}`, session, data, data.length, out, length);
  const result = Uint8Array.from(out.subarray(0, ulongAt(length)));
  out.fill(0);
  return result;
}

/**
 * Some HSMs generate the IV themselves: Luna appends it to the result, and AWS CloudHSM writes it into the
 * caller's buffer, which must hold zeros. @returns the ciphertext and tag, followed by such an IV
 */
function encryptGcm(token: OpenToken, use: KeyUse, offered: Uint8Array): Uint8Array {
  const encrypt = (given: Uint8Array): Uint8Array => {
    const iv = Buffer.from(given);
    const box = useKey(token, { ...use, mechanism: { name: "aes-gcm", iv } });
    return hasIv(box) || iv.equals(given) ? box : concatBytes(box, iv);
  };
  const hasIv = (box: Uint8Array): boolean => box.length > use.data.length + GCM_TAG_BITS / 8;
  try {
    return encrypt(offered);
  } catch (error) {
    if (!hasCode(error, CODES.MECHANISM_PARAM_INVALID, CODES.ARGUMENTS_BAD)) throw error;
    const box = encrypt(new Uint8Array(offered.length));
    // A token that has used the zeros would repeat its IV, which breaks GCM.
    if (!hasIv(box)) throw error;
    return box;
  }
}

const TEMPLATE_ERRORS = [
  CODES.ATTRIBUTE_TYPE_INVALID,
  CODES.ATTRIBUTE_VALUE_INVALID,
  CODES.TEMPLATE_INCONSISTENT,
];

function makeSecretKey({ cryptoki, session }: OpenToken, type: "aes" | "hmac", common: Attributes): void {
  const uses: Attributes = type === "hmac" ? { sign: true, verify: true } : { encrypt: true, decrypt: true };
  const generate = (shape: Attributes): void => {
    const attributes = template(cryptoki, { ...common, class: CLASSES.secret, ...uses, ...shape });
    cryptoki.call(
      "C_GenerateKey",
      session,
      plainMechanism(cryptoki, GENERATORS[type]),
      ...attributes,
      ulongs(0),
    );
  };
  try {
    generate({ keyType: KEY_TYPES[type], valueLength: SECRET_BYTES });
  } catch (error) {
    if (type !== "hmac" || !hasCode(error, ...TEMPLATE_ERRORS)) throw error;
    // YubiHSM 2 takes only this type, and no length.
    generate({ keyType: SHA256_HMAC_KEY });
  }
}

/** This process runs one operation at a time, so concurrent first uses cannot make a label ambiguous. */
function makeMissingKey(token: OpenToken, label: string, key: NewKey): boolean {
  const kindOf = (type: KeyType): string => (type === "rsa" || type === "ec" ? "pair" : type);
  if (findKeys(token, { label }).some(({ type }) => kindOf(type) === kindOf(key.type))) return false;
  makeKey(token, label, key);
  return true;
}

function makeKey(token: OpenToken, label: string, key: NewKey): void {
  const { cryptoki, session } = token;
  const common: Attributes = { token: true, label: Buffer.from(label), id: randomBytes(ID_BYTES) };
  const hidden: Attributes = { ...common, private: true, sensitive: true, extractable: false };
  if (!("bits" in key) && !("curve" in key)) {
    makeSecretKey(token, key.type, hidden);
    return;
  }
  const mechanism = plainMechanism(cryptoki, GENERATORS[key.type]);
  const shape: Attributes =
    "curve" in key ? { curve: CURVES[key.curve] } : { modulusBits: key.bits, publicExponent: EXPONENT };
  const isForSecrets = "use" in key && key.use === "decrypt";
  const publicHalf = { ...common, ...shape, ...(isForSecrets ? { encrypt: true } : { verify: true }) };
  const privateHalf = { ...hidden, ...(isForSecrets ? { decrypt: true } : { sign: true }) };
  const halves = [...template(cryptoki, publicHalf), ...template(cryptoki, privateHalf)];
  cryptoki.call("C_GenerateKeyPair", session, mechanism, ...halves, ulongs(0), ulongs(0));
}

/** Several pairs may share an ID, and some tokens label the halves of a pair differently. */
function publicHalfOf(token: OpenToken, key: KeyAddress): bigint {
  const { cryptoki, session } = token;
  const secretHalf = objectOf(token, "private", key);
  const id = encodeHex(readAttribute(cryptoki, [session, secretHalf], "id"));
  if (id === "") return objectOf(token, "public", key);
  try {
    return objectOf(token, "public", { ...key, id });
  } catch (error) {
    if (!(error instanceof TokenError && error.failure === "no such key")) throw error;
    const publicHalf = objectOf(token, "public", { id });
    if (isOfOtherPair(token, id, [secretHalf, publicHalf])) throw error;
    return publicHalf;
  }
}

/** An EC private key lacks its point, so only the label shows that a public key belongs to another one. */
function isOfOtherPair(
  { cryptoki, session }: OpenToken,
  id: string,
  halves: readonly [bigint, bigint],
): boolean {
  const sharing = findObjects(cryptoki, session, { class: CLASSES.private, ...attributesOf({ id }) });
  if (sharing.length < 2) return false;
  const moduli = halves.map((half) =>
    ulongAt(readAttribute(cryptoki, [session, half], "keyType")) === KEY_TYPES.rsa
      ? encodeHex(readAttribute(cryptoki, [session, half], "modulus")).replace(/^0+/, "")
      : "",
  );
  if (moduli.some(Boolean)) return new Set(moduli).size > 1;
  const [secretHalf, publicHalf] = halves;
  const labelOf = (object: bigint): Buffer => readAttribute(cryptoki, [session, object], "label");
  const label = labelOf(publicHalf);
  return !label.equals(labelOf(secretHalf)) && sharing.some((other) => label.equals(labelOf(other)));
}

function publicKeyOf(token: OpenToken, key: KeyAddress): PublicJwk {
  const { cryptoki, session } = token;
  const object = publicHalfOf(token, key);
  const read = (name: "keyType" | "modulus" | "publicExponent" | "curve" | "point") =>
    readAttribute(cryptoki, [session, object], name);
  if (ulongAt(read("keyType")) === KEY_TYPES.rsa)
    return { kty: "RSA", n: base64Url(read("modulus")), e: base64Url(read("publicExponent")) };
  const curve = read("curve");
  const [name] = Object.entries(CURVES).find(([, der]) => curve.equals(der)) ?? [];
  if (name === undefined)
    throw new TokenError("refused", "the key must be RSA, or EC on P-256, P-384 or P-521");
  // 4 ‖ x ‖ y, which most tokens put into an OCTET STRING.
  const size = COORDINATE_BYTES[name as TokenCurve];
  const point = read("point").subarray(-2 * size);
  return {
    kty: "EC",
    crv: name,
    x: base64Url(point.subarray(0, size)),
    y: base64Url(point.subarray(size)),
  };
}

const COORDINATE_BYTES: Readonly<Record<TokenCurve, number>> = { "P-256": 32, "P-384": 48, "P-521": 66 };

function base64Url(bytes: Uint8Array): string {
  return bytes.toBase64({ alphabet: "base64url", omitPadding: true });
}
