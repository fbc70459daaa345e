// Collects shares, one by one, from people who do not wait for each other: for unsealing, rekeying and
// generating a root token. Held in one thread's memory, never stored.
import { assert } from "#lib/base/assert.ts";
import { encodeBase64, encodeHex } from "#lib/base/bytes.ts";
import type { Secret } from "#lib/base/secret.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";

export class ShareProgress {
  readonly #newNonce: () => string;
  #nonce = "";
  #shares: Secret[] = [];

  /** @param newNonce names each new collection, so that people see whether they work on the same one */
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
   * Takes ownership of `share`; one that was entered before changes nothing. The share that reaches
   * `threshold` returns all of them, the caller must wipe them, and the next begins a new collection. So of
   * two people who enter shares at the same time only one gets the whole.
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

  /** Wipes and forgets the entered shares. */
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

/** Encodes shares for the answer of an init or rekey: the only place where they become text. */
export function encodeShares(shares: readonly Secret[]) {
  return {
    hex: shares.map((share) => encodeHex(share.reveal())),
    base64: shares.map((share) => encodeBase64(share.reveal())),
  };
}
