// A seal whose keys are in this process: AES-256-GCM under the newest, with the blob's header as associated
// data. Blobs under the older keys open too and are reported as due for rewrapping.
import { assert } from "#lib/base/assert.ts";
import { Secret } from "#lib/base/secret.ts";
import { openKeys, seal } from "#lib/crypto/aes-gcm.ts";
import type {
  Seal,
  SealHealth,
  SealKind,
  SealPurpose,
  Unreachable,
  UnwrapOutcome,
  WrapOutcome,
} from "./seal.ts";
import { associatedData, decodeBlob, encodeBlob, type SealedBlob } from "./sealed-blob.ts";

export const SEAL_KEY_BYTES = 32;

export interface SealKey {
  /** The key's name, stored in every blob; empty for seals without key names. */
  readonly id: string;
  readonly key: Secret;
}

const CLOSED: Unreachable = { kind: "unreachable", reason: "the seal is closed" };

export class LocalSeal implements Seal {
  readonly type: string;
  readonly unsealsBy: SealKind["unsealsBy"];
  readonly #keys: readonly SealKey[];
  #isOpen = true;

  /** @param keys 32 bytes each, newest first, with different ids; the seal takes ownership of them */
  constructor({ type, unsealsBy }: SealKind, keys: readonly [SealKey, ...SealKey[]]) {
    assert(new Set(keys.map(({ id }) => id)).size === keys.length, "a seal's keys must have different IDs");
    for (const { key } of keys) assertUsable(key);
    this.type = type;
    this.unsealsBy = unsealsBy;
    this.#keys = keys;
  }

  async wrap(secret: Secret, purpose: SealPurpose): Promise<WrapOutcome> {
    if (!this.#isOpen) return CLOSED;
    assert(!isZeroed(secret), "cannot wrap a wiped secret");
    const { id, key } = this.#newest;
    const header = { type: this.type, purpose, keyId: id };
    const body = seal(key.reveal(), secret.reveal(), associatedData(header));
    return { kind: "wrapped", blob: encodeBlob(header, body) };
  }

  async unwrap(blob: Uint8Array, purpose: SealPurpose): Promise<UnwrapOutcome> {
    if (!this.#isOpen) return CLOSED;
    const parts = decodeBlob(blob, this.type, purpose);
    return parts.kind === "blob" ? this.#open(parts) : parts;
  }

  needsRewrap(blob: Uint8Array): boolean {
    const parts = decodeBlob(blob, this.type);
    return parts.kind === "blob" && parts.header.keyId !== this.#newest.id;
  }

  async checkHealth(): Promise<SealHealth> {
    return this.#isOpen ? { healthy: true } : { healthy: false, reason: CLOSED.reason };
  }

  async close(): Promise<void> {
    this.#isOpen = false;
    for (const { key } of this.#keys) key.wipe();
  }

  #open({ header, body }: SealedBlob): UnwrapOutcome {
    const { keyId } = header;
    const known = this.#keys.find(({ id }) => id === keyId);
    if (!known) return { kind: "wrong-key", reason: this.#unknownKey(keyId) };
    const plaintext = openKeys(known.key.reveal(), body, associatedData(header));
    if (!plaintext) return { kind: "wrong-key", reason: `it was not encrypted with ${named(keyId)}` };
    return { kind: "unwrapped", secret: new Secret(plaintext), needsRewrap: known !== this.#newest };
  }

  #unknownKey(keyId: string): string {
    return (
      `it was encrypted with ${named(keyId)}; the seal has ` +
      `${this.#keys.map(({ id }) => named(id)).join(" and ")}`
    );
  }

  get #newest(): SealKey {
    const [newest] = this.#keys;
    assert(newest !== undefined, "a seal requires a key");
    return newest;
  }
}

function named(keyId: string): string {
  return keyId === "" ? "this key" : `key ${JSON.stringify(keyId)}`;
}

function assertUsable(key: Secret): void {
  assert(key.length === SEAL_KEY_BYTES, "a seal's key must be 32 bytes");
  assert(!isZeroed(key), "a seal's key must not be wiped");
}

function isZeroed(secret: Secret): boolean {
  return secret.reveal().every((byte) => byte === 0);
}
