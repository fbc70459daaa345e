// Collects key shares one at a time, for unseal, rekey and root token generation. Shares are held in one
// thread's memory and never stored.
import { assert } from "#lib/base/assert.ts";
import { encodeBase64, encodeHex } from "#lib/base/bytes.ts";
import type { Secret } from "#lib/base/secret.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";

export class ShareProgress {
  readonly #newNonce: () => string;
  #nonce = "";
  #shares: Secret[] = [];

  /** @param newNonce identifies each attempt, so that operators can tell whether they work on the same one */
  constructor(newNonce: () => string) {
    this.#newNonce = newNonce;
  }

  /** Empty while no share has been entered. */
  get nonce(): string {
    return this.#nonce;
  }

  /** How many different shares have been entered. */
  get entered(): number {
    return this.#shares.length;
  }

  /**
   * Takes ownership of `share`, and ignores a duplicate. At `threshold` it returns all shares, which the
   * caller must wipe, and starts over. So only one of two concurrent callers gets the set.
   */
  enter(share: Secret, threshold: number): Secret[] | undefined {
    assert(threshold >= 1, "the threshold must be at least one");
    this.#add(share);
    if (this.#shares.length < threshold) return undefined;
    const shares = this.#shares;
    this.#shares = [];
    this.#nonce = "";
    return shares;
  }

  reset(): void {
    for (const share of this.#shares) share.wipe();
    this.#shares = [];
    this.#nonce = "";
  }

  #add(share: Secret): void {
    if (this.#shares.some((known) => equalSecrets(known.reveal(), share.reveal()))) {
      share.wipe();
      return;
    }
    if (this.#shares.length === 0) this.#nonce = this.#newNonce();
    this.#shares.push(share);
  }
}

/** The same shares in the same order, in both encodings. */
export type ShareTexts = Readonly<ReturnType<typeof encodeShares>>;

/** Encodes shares for an init or rekey response: the only place where they become strings. */
export function encodeShares(shares: readonly Secret[]) {
  return {
    hex: shares.map((share) => encodeHex(share.reveal())),
    base64: shares.map((share) => encodeBase64(share.reveal())),
  };
}
