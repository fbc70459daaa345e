// Recovers the root key of a stopped or copied Vault, from its unseal keys or through its seal.
import { concatBytes, decodeBase64, EMPTY_BYTES, uint32At, utf8Text } from "#lib/base/bytes.ts";
import { open } from "#lib/crypto/aes-gcm.ts";
import { combineShares } from "#lib/crypto/shamir/combine-shares.ts";
import { Message } from "#sdk/vault-format/message.ts";

const SEAL_CONFIG = "core/seal-config";
const WRAPPED_ROOT_KEY = "core/hsm/barrier-unseal-keys";

/** What a seal has encrypted (go-kms-wrapping's BlobInfo). */
export interface WrappedKey {
  /** A 12-byte nonce, the ciphertext and its tag; for some KMSs, their encryption response. */
  readonly ciphertext: Uint8Array;
  /** The service's name for its key. */
  readonly keyId: string;
  /** `ciphertext`'s key, encrypted by the service; empty when the service encrypted the content itself. */
  readonly encryptedKey: Uint8Array;
}

export interface SealConfig {
  /** Such as `shamir` or `awskms`. */
  readonly type: string;
  readonly shares: number;
  readonly threshold: number;
}

export type ReadEntry = (key: string) => Uint8Array | undefined;

/** @throws TypeError if the data is not Vault's */
export function sealConfigOf(read: ReadEntry): SealConfig | undefined {
  const stored = read(SEAL_CONFIG);
  if (!stored) return undefined;
  const { type = "shamir", secret_shares, secret_threshold } = JSON.parse(utf8Text(stored));
  return { type, shares: secret_shares, threshold: secret_threshold };
}

/** What the seal wrapped, in order of trial. Empty: the unseal keys are the root key, as before Vault 1.3. */
export function wrappedRootKeys(read: ReadEntry): WrappedKey[] {
  const stored = read(WRAPPED_ROOT_KEY);
  if (!stored) return [];
  return slotsOf(stored).map((slot) => {
    const info = slot.message(5);
    return {
      ciphertext: concatBytes(slot.bytes(2), slot.bytes(1)),
      keyId: info?.text(3) ?? "",
      encryptedKey: info?.bytes(5) ?? EMPTY_BYTES,
    };
  });
}

const MANY = "multiwrapvalue:1";

/** Several seals have each wrapped a copy. */
function slotsOf(stored: Uint8Array): Message[] {
  const isMany = Buffer.from(stored.subarray(0, MANY.length)).toString("latin1") === MANY;
  if (!isMany) return [new Message(stored)];
  const length = uint32At(stored, MANY.length);
  return new Message(stored.subarray(MANY.length + 4, MANY.length + 4 + length)).messages(2);
}

/** @throws ShamirError for shares that cannot belong together */
export function rootKeyOfShares(shares: readonly Uint8Array[], read: ReadEntry): Uint8Array | undefined {
  const combined = combineShares(shares);
  const [wrapped] = wrappedRootKeys(read);
  return wrapped ? openWrapped(combined, wrapped) : combined;
}

/** @param key of `wrapped.ciphertext` @returns the root key, or `undefined` for another key */
export function openWrapped(key: Uint8Array, wrapped: WrappedKey): Uint8Array | undefined {
  if (key.length !== 32) return undefined;
  const text = open(key, wrapped.ciphertext, EMPTY_BYTES);
  return text && rootKeyIn(text);
}

/** The wrapped content: a JSON list with one key. */
export function rootKeyIn(text: Uint8Array): Uint8Array | undefined {
  const [encoded] = JSON.parse(utf8Text(text)) as string[];
  return encoded === undefined ? undefined : decodeBase64(encoded);
}
