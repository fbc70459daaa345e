// The port between the core and the guardian of the root key: people with shares, a key beside the
// configuration, or a service. A seal turns a secret into an opaque blob and back, and knows the purpose of
// neither. Every call settles within the seal's own deadline, and rejects only for a broken invariant; every
// expected failure is an outcome. No reason holds a byte of a key or of a secret.
import type { Secret } from "#lib/base/secret.ts";

/** The purpose of a blob; bound to it, so that one cannot replace the other. */
export type SealPurpose = "root-key" | "recovery-key" | "join-secret";

export interface SealKind {
  /** The type in the configuration and in seal-status: shamir, static, transit … */
  readonly type: string;
  /**
   * `shares`: people enter unseal keys. `itself`: the node unseals alone; people hold recovery keys, which
   * only authorise.
   */
  readonly unsealsBy: "shares" | "itself";
}

export interface Seal extends SealKind {
  /** The types of its members, for a seal that consists of several. */
  readonly memberTypes?: readonly string[];

  /**
   * `secret` stays the caller's and must live until the answer. Every call gives another blob. A wiped secret
   * breaks an invariant: stored, it would replace the key that guards all data.
   * @param before what guards the same secret now: a seal that consists of several keeps the copies of those
   * that cannot be reached
   */
  wrap(secret: Secret, purpose: SealPurpose, before?: Uint8Array): Promise<WrapOutcome>;

  /** The caller must wipe the secret. */
  unwrap(blob: Uint8Array, purpose: SealPurpose): Promise<UnwrapOutcome>;

  /**
   * Whether `blob`, made by a seal of this type, is under an older key than the newest this seal knows of:
   * unwrap it and wrap it again. A remote seal learns of new keys from `wrap` and `checkHealth`, so call this
   * after those. False for any other bytes.
   */
  needsRewrap(blob: Uint8Array): boolean;

  /** Whether a secret could be wrapped and unwrapped now. */
  checkHealth(): Promise<SealHealth>;

  /** Wipes keys and credentials and ends background work. The seal is then unreachable; again is no error. */
  close(): Promise<void>;
}

export type WrapOutcome = { readonly kind: "wrapped"; readonly blob: Uint8Array } | Unreachable;

export type UnwrapOutcome =
  | { readonly kind: "unwrapped"; readonly secret: Secret; readonly needsRewrap: boolean }
  | UnwrapFailure
  | Unreachable;

/** No retry helps: another key, another configuration or another version of this program is needed. */
export type UnwrapFailure =
  /** The blob is whole, but its key is none of this seal's: wrong shares, or a key that was replaced. */
  | { readonly kind: "wrong-key"; readonly reason: string }
  /** The blob is damaged: bytes were changed, cut off or replaced. */
  | { readonly kind: "damaged"; readonly reason: string }
  /** Another type of seal made it: a migration is due. */
  | { readonly kind: "other-seal"; readonly type: string }
  /** A later version of this program made it. */
  | { readonly kind: "unknown-format"; readonly version: number };

/** Closed, down, slow, sealed itself, or refusing the credentials: another attempt may succeed later. */
export interface Unreachable {
  readonly kind: "unreachable";
  readonly reason: string;
}

export type SealHealth = { readonly healthy: true } | { readonly healthy: false; readonly reason: string };

/**
 * A setting of a `seal` block that cannot be used. The message never holds its value; the reader of the file
 * adds the position.
 */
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
