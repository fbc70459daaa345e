// The interface between the core and what protects the root key: Shamir shares, a static key, a KMS or an
// HSM. A seal turns a secret into an opaque blob and back. Every call settles within the seal's deadline and
// throws only for a broken invariant; expected failures are outcomes. Reasons never contain key material.
import type { Secret } from "#lib/base/secret.ts";

/** The purpose of a blob; bound to it, so that one cannot replace the other. */
export type SealPurpose = "root-key" | "recovery-key" | "join-secret";

export interface SealKind {
  /** The type in the configuration and in seal-status: shamir, static, transit … */
  readonly type: string;
  /** `shares`: operators enter unseal keys. `itself`: auto-unseal; recovery keys only authorize. */
  readonly unsealsBy: "shares" | "itself";
}

export interface Seal extends SealKind {
  /** The types of its members, for a seal that consists of several. */
  readonly memberTypes?: readonly string[];

  /**
   * The caller keeps `secret`, which must stay valid until the call settles: wrapping a wiped secret would
   * replace the key to all data, so it fails an assertion. Every call returns a different blob.
   * @param before the secret's current blob, from which a seal set keeps the copies of unreachable members
   */
  wrap(secret: Secret, purpose: SealPurpose, before?: Uint8Array): Promise<WrapOutcome>;

  /** The caller must wipe the secret. */
  unwrap(blob: Uint8Array, purpose: SealPurpose): Promise<UnwrapOutcome>;

  /**
   * Whether a blob of this seal type is under an older key than the newest known; false for other bytes. A
   * remote seal learns of new keys from `wrap` and `checkHealth`, so call this after them.
   */
  needsRewrap(blob: Uint8Array): boolean;

  /** Whether a secret could be wrapped and unwrapped now. */
  checkHealth(): Promise<SealHealth>;

  /** Wipes keys and credentials and stops background work. The seal is then unreachable. Idempotent. */
  close(): Promise<void>;
}

export interface SealMember {
  /** Its name in the configuration. */
  readonly name: string;
  readonly seal: Seal;
}

export type WrapOutcome = { readonly kind: "wrapped"; readonly blob: Uint8Array } | Unreachable;

export type UnwrapOutcome =
  | { readonly kind: "unwrapped"; readonly secret: Secret; readonly needsRewrap: boolean }
  | UnwrapFailure
  | Unreachable;

/** No retry helps: another key, another configuration or another version of this program is needed. */
export type UnwrapFailure =
  /** The blob is intact, but under an unknown key: wrong shares, or a replaced key. */
  | { readonly kind: "wrong-key"; readonly reason: string }
  /** The blob is damaged: bytes were changed, cut off or replaced. */
  | { readonly kind: "damaged"; readonly reason: string }
  /** Another type of seal wrapped it: a migration is due. */
  | { readonly kind: "other-seal"; readonly type: string }
  /** A later version of this program wrapped it. */
  | { readonly kind: "unknown-format"; readonly version: number };

/** Closed, down, slow, sealed, or rejecting the credentials: a retry may succeed. */
export interface Unreachable {
  readonly kind: "unreachable";
  readonly reason: string;
}

export type SealHealth = { readonly healthy: true } | { readonly healthy: false; readonly reason: string };

/** An invalid `seal` setting. The message omits its value; the configuration reader adds the position. */
export class SealSettingError extends Error {
  readonly setting: string;
  readonly reason: string;

  constructor(setting: string, reason: string) {
    super(`${setting}: ${reason}`);
    this.name = "SealSettingError";
    this.setting = setting;
    this.reason = reason;
  }
}
