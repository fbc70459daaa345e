// A shared secret of two parties that know each other's public keys (RFC 7748).
import { createPublicKey, diffieHellman, generateKeyPairSync, hkdfSync, type KeyObject } from "node:crypto";

const KEY_BYTES = 32;

export class X25519Key {
  readonly publicKey: Uint8Array;
  readonly #privateKey: KeyObject;

  constructor() {
    const { publicKey, privateKey } = generateKeyPairSync("x25519");
    this.publicKey = Buffer.from(publicKey.export({ format: "jwk" }).x ?? "", "base64url");
    this.#privateKey = privateKey;
  }

  /** @throws RangeError for an invalid public key */
  secretWith(theirs: Uint8Array): Uint8Array {
    if (theirs.length !== KEY_BYTES) throw new RangeError("a public key of Curve25519 has 32 bytes");
    const x = Buffer.from(theirs).toString("base64url");
    const publicKey = createPublicKey({ key: { kty: "OKP", crv: "X25519", x }, format: "jwk" });
    try {
      return diffieHellman({ privateKey: this.#privateKey, publicKey });
    } catch {
      throw new RangeError("the public key is a low-order point, which yields no shared secret");
    }
  }
}

/** Derives the same key for both parties from the secret and both public keys (HKDF-SHA256, RFC 5869). */
export function keyOfSecret(secret: Uint8Array, ours: Uint8Array, theirs: Uint8Array): Uint8Array {
  const [salt = ours, info = theirs] = [ours, theirs].sort(Buffer.compare);
  return new Uint8Array(hkdfSync("sha256", secret, salt, info, KEY_BYTES));
}
