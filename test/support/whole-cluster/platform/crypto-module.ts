// `node:crypto` and `node:zlib` with seeded randomness, and without libuv's pool.
import crypto, { type KeyObject } from "node:crypto";
import { Transform } from "node:stream";
import zlib from "node:zlib";
import { bigOf, bytesOf, inverse } from "#lib/crypto/modular.ts";
import { integer, sequence } from "#lib/crypto/x509/write-der.ts";
import type { Thread } from "./thread.ts";

const P256 = "prime256v1";
const P256_ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;
/** PKCS #8 up to the bytes of the key (RFC 8410 and 5915). */
const KEY_PREFIXES: Readonly<Record<string, string>> = {
  x25519: "302e020100300506032b656e04220420",
  secp384r1: "304e020100301006072a8648ce3d020106052b81040022043730350201010430",
};

type Callback = (error: unknown, result?: unknown) => void;

export function cryptoModuleOf(thread: Thread) {
  const { process } = thread;
  const onPool = (work: () => unknown, done: Callback): void =>
    void thread
      .later(process.jitter(process.machine.cryptoMs), work)
      .then((result) => done(null, result), done);
  const pooled =
    (call: (...args: never[]) => unknown) =>
    (...args: unknown[]): unknown => {
      const done = args.at(-1);
      if (typeof done !== "function") return Reflect.apply(call, undefined, args);
      if (call === sign) process.machine.onSign(args[1] as Uint8Array);
      return onPool(() => Reflect.apply(call, undefined, args.slice(0, -1)), done as Callback);
    };
  const createECDH = (curve: string) => {
    const pair = crypto.createECDH(curve);
    const generateKeys = (): Buffer => {
      pair.setPrivateKey(process.randomBytes(24));
      return pair.getPublicKey();
    };
    return Object.assign(pair, { generateKeys });
  };
  /** OpenSSL's random nonce would give each run other node certificates, of other lengths. */
  const sign = (hash: string, message: Uint8Array, key: KeyObject): Uint8Array => {
    if (key.asymmetricKeyDetails?.namedCurve !== P256) return crypto.sign(hash, message, key);
    const nonce = createECDH(P256);
    const r = bigOf(nonce.generateKeys().subarray(1, 33)) % P256_ORDER;
    const secret = bigOf(Buffer.from(key.export({ format: "jwk" }).d ?? "", "base64url"));
    const digest = bigOf(crypto.hash(hash, message, "buffer").subarray(0, 32));
    const s = (inverse(bigOf(nonce.getPrivateKey()), P256_ORDER) * (digest + r * secret)) % P256_ORDER;
    return sequence(integer(bytesOf(r, 32)), integer(bytesOf(s, 32)));
  };
  const secretDerOf = (type: string, curve = ""): Buffer => {
    const prefix = KEY_PREFIXES[type === "ec" ? curve : type];
    if (prefix === undefined) throw new Error(`keys of type ${type} ${curve} are not simulated`);
    return Buffer.concat([Buffer.from(prefix, "hex"), process.randomBytes(type === "ec" ? 48 : 32)]);
  };
  const generateKeyPairSync = (
    type: string,
    options: { namedCurve?: string; publicKeyEncoding?: object } = {},
  ) => {
    const key = secretDerOf(type, options.namedCurve);
    const privateKey = crypto.createPrivateKey({ key, format: "der", type: "pkcs8" });
    const publicKey = crypto.createPublicKey(privateKey);
    if (options.publicKeyEncoding === undefined) return { privateKey, publicKey };
    return { privateKey: key, publicKey: publicKey.export({ format: "der", type: "spki" }) };
  };
  return {
    __proto__: crypto,
    ...{ createECDH, generateKeyPairSync, generateKeyPair: pooled(generateKeyPairSync) },
    ...{ sign: pooled(sign), verify: pooled(crypto.verify), pbkdf2: pooled(crypto.pbkdf2Sync) },
    randomBytes: (length: number) => process.randomBytes(length),
    randomFillSync: (target: Uint8Array) => target.set(process.randomBytes(target.length)),
    randomInt: (limit: number) => process.random.below(limit),
    randomUUID: () =>
      process
        .randomBytes(16)
        .toString("hex")
        .replace(/(.{8})(.{4}).(.{3}).(.{3})(.{12})/, "$1-$2-4$3-8$4-$5"),
  };
}

/** Converts its whole input at the end. */
function converter(convert: (input: Buffer) => Buffer): Transform {
  const parts: Buffer[] = [];
  return new Transform({
    transform: (part, _, done) => done(void parts.push(part)),
    flush: (done) => void Promise.try(convert, Buffer.concat(parts)).then((whole) => done(null, whole), done),
  });
}

export const ZLIB_MODULE = {
  ...{
    constants: zlib.constants,
    crc32: zlib.crc32,
    crc32c: zlib.crc32c,
    deflateSync: zlib.deflateSync,
    gunzipSync: zlib.gunzipSync,
  },
  createGzip: () => converter((input) => zlib.gzipSync(input)),
  createGunzip: () => converter((input) => zlib.gunzipSync(input)),
  gzip: (input: Buffer, ...rest: unknown[]) => (rest.at(-1) as Callback)(null, zlib.gzipSync(input)),
};
