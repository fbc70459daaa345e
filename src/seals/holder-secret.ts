// Encrypts a secret to the holders of the unseal key, on a node that knows only the root key. AES-GCM uses
// counter mode (NIST SP 800-38D §7.1), so the root key and its ciphertext differ by a key stream. The node
// computes that stream from both; a holder computes it from the unseal key and the nonce. Both derive a
// shared key from it, and the wrapped root key is never sent.
import { concatBytes, utf8 } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { gcmKeyStream, NONCE_BYTES, OVERHEAD_BYTES, openKeys, seal } from "#lib/crypto/aes-gcm.ts";
import { hkdfExpand, hkdfExtract } from "#lib/crypto/hkdf.ts";
import { decodeBlob } from "./sealed-blob.ts";
import { SHAMIR } from "./shamir-seal.ts";

const KEY_BYTES = 32;
const INFO = utf8("coffer holder secret v1");

/** `undefined` when `wrappedRootKey` is not a root key wrapped by a Shamir seal. */
export function sealForHolders(
  secret: Uint8Array,
  { rootKey, wrappedRootKey }: { readonly rootKey: Uint8Array; readonly wrappedRootKey: Uint8Array },
): Uint8Array | undefined {
  const parts = decodeBlob(wrappedRootKey, SHAMIR.type);
  if (parts.kind !== "blob" || parts.body.length !== rootKey.length + OVERHEAD_BYTES) return undefined;
  const nonce = parts.body.subarray(0, NONCE_BYTES);
  const stream = rootKey.map((byte, at) => byte ^ (parts.body[NONCE_BYTES + at] ?? 0));
  return withKeyOf(stream, (key) => concatBytes(nonce, seal(key, secret, INFO)));
}

/** The caller must wipe it; `undefined` when it was sealed for the holders of another unseal key. */
export function openAsHolder(unsealKey: Secret, sealed: Uint8Array): Secret | undefined {
  const nonce = sealed.subarray(0, NONCE_BYTES);
  const opened = withKeyOf(gcmKeyStream(unsealKey.reveal(), nonce, KEY_BYTES), (key) =>
    openKeys(key, sealed.subarray(NONCE_BYTES), INFO),
  );
  return opened && new Secret(opened);
}

/** Wipes `stream`. */
function withKeyOf<T>(stream: Uint8Array, use: (key: Uint8Array) => T): T {
  const key = hkdfExpand(hkdfExtract(stream), INFO, KEY_BYTES);
  stream.fill(0);
  try {
    return use(key);
  } finally {
    key.fill(0);
  }
}
