// What this process knows about who can decrypt each copy of the root key. Only this tells a seal whose key
// was replaced from a seal that never had the key, such as another site's.
import { sameBytes } from "#lib/base/bytes.ts";
import type { Seal } from "./seal.ts";
import { copiesIn } from "./sealed-copies.ts";

/** Who has wrapped or decrypted a copy in a record, even if it no longer can. */
export type Opener = "current-seal" | "removed-seal" | "none";

/** Enough for the cluster's and the site's copies, which every health check decrypts again. */
const MAX_REMEMBERED = 16;

export class OpenedCopies {
  readonly #opened = new WeakMap<Seal, readonly Uint8Array[]>();
  /** Each seal's own copy, if it failed to decrypt it last time. */
  readonly #rejected = new WeakMap<Seal, Uint8Array>();
  /** The cluster's latest record that a seal had opened. It outlasts that seal's removal. */
  #record: Uint8Array | undefined;

  /** `seal` has wrapped or decrypted `blob`. */
  noteOpened(seal: Seal, blob: Uint8Array): void {
    const others = (this.#opened.get(seal) ?? []).filter((known) => !sameBytes(known, blob));
    this.#opened.set(seal, [Uint8Array.from(blob), ...others].slice(0, MAX_REMEMBERED));
  }

  hasOpened(seal: Seal, blob: Uint8Array): boolean {
    return this.#opened.get(seal)?.some((known) => sameBytes(known, blob)) ?? false;
  }

  noteOwnCopy(seal: Seal, blob: Uint8Array, result: "opened" | "rejected"): void {
    if (result === "opened") this.#rejected.delete(seal);
    else this.#rejected.set(seal, blob);
  }

  hasRejected(seal: Seal, blob: Uint8Array): boolean {
    const rejected = this.#rejected.get(seal);
    return rejected !== undefined && sameBytes(rejected, blob);
  }

  /** Call with each version of the cluster's record, after `seals` have tried it. */
  noteRecord(record: Uint8Array, seals: readonly Seal[]): Opener {
    if (copiesIn(record).some(({ blob }) => seals.some((seal) => this.hasOpened(seal, blob)))) {
      this.#record = Uint8Array.from(record);
      return "current-seal";
    }
    return this.#record && sameBytes(record, this.#record) ? "removed-seal" : "none";
  }
}
