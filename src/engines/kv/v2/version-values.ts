// Small JSON values of consecutive versions, stored in the key's record as length(4) and bytes, in order.
// Length 0, which is never valid JSON, means that the value is not stored here.
import { EMPTY_BYTES, setUint32At, uint32At } from "#lib/base/bytes.ts";

const LENGTH_BYTES = 4;

export class VersionValues {
  static readonly none: VersionValues = new VersionValues(1, EMPTY_BYTES);

  /** Number of the first version. */
  readonly from: number;
  /** Immutable. */
  readonly bytes: Uint8Array;

  constructor(from: number, bytes: Uint8Array) {
    this.from = from;
    this.bytes = bytes;
  }

  /** `undefined`: not stored here. */
  at(version: number): Uint8Array | undefined {
    let next = this.from;
    for (const value of this.#values()) if (next++ === version) return value.length > 0 ? value : undefined;
    return undefined;
  }

  /** Adds the value of `version`, the next one; `undefined`: it has none here. */
  append(version: number, value: Uint8Array = EMPTY_BYTES): VersionValues {
    const before = this.bytes.length;
    if (before === 0 && value.length === 0) return this;
    const bytes = new Uint8Array(before + LENGTH_BYTES + value.length);
    bytes.set(this.bytes);
    setUint32At(bytes, before, value.length);
    bytes.set(value, before + LENGTH_BYTES);
    return new VersionValues(before === 0 ? version : this.from, bytes);
  }

  without(version: number): VersionValues {
    let values = VersionValues.none;
    let next = this.from;
    for (const value of this.#values()) {
      values = values.append(next, next === version ? undefined : value);
      next++;
    }
    return values;
  }

  since(version: number): VersionValues {
    let { from } = this;
    let at = 0;
    for (; from < version && at < this.bytes.length; from++) at += LENGTH_BYTES + uint32At(this.bytes, at);
    return at === 0 ? this : new VersionValues(from, this.bytes.subarray(at));
  }

  /** The first version that fits into `maxBytes` together with all later ones. */
  firstWithin(maxBytes: number): number {
    let version = this.from;
    let at = 0;
    for (; this.bytes.length - at > maxBytes; version++) at += LENGTH_BYTES + uint32At(this.bytes, at);
    return version;
  }

  *#values(): Generator<Uint8Array> {
    for (let at = 0; at < this.bytes.length;) {
      const start = at + LENGTH_BYTES;
      at = start + uint32At(this.bytes, at);
      yield this.bytes.subarray(start, at);
    }
  }
}
