// Times and state of consecutive versions, packed as created(8) deletion(8) flags(1) each. Packed, because
// every write of a secret writes them again and reads only need the last one.
import { concatBytes, EMPTY_BYTES, setUint64At, uint32At } from "#lib/base/bytes.ts";

const INFO_BYTES = 17;
const DESTROYED = 1;
const HIGH = 0x1_0000_0000;

export interface VersionInfo {
  createdMs: number;
  /** The version counts as deleted from then on. 0: not deleted. */
  deletionMs: number;
  isDestroyed: boolean;
}

export class VersionInfos {
  static readonly none: VersionInfos = new VersionInfos(1, EMPTY_BYTES);

  /** Number of the first version. */
  readonly from: number;
  /** Immutable. */
  readonly bytes: Uint8Array;

  constructor(from: number, bytes: Uint8Array) {
    this.from = from;
    this.bytes = bytes;
  }

  get count(): number {
    return this.bytes.length / INFO_BYTES;
  }

  has(version: number): boolean {
    return version >= this.from && version < this.from + this.count;
  }

  /** @param version one that `has` contains */
  at(version: number): VersionInfo {
    const at = (version - this.from) * INFO_BYTES;
    return {
      createdMs: uint32At(this.bytes, at) * HIGH + uint32At(this.bytes, at + 4),
      deletionMs: uint32At(this.bytes, at + 8) * HIGH + uint32At(this.bytes, at + 12),
      isDestroyed: ((this.bytes[at + 16] ?? 0) & DESTROYED) !== 0,
    };
  }

  append(info: VersionInfo): VersionInfos {
    return new VersionInfos(this.from, concatBytes(this.bytes, packed(info)));
  }

  with(version: number, info: VersionInfo): VersionInfos {
    // Decrypted records are Node buffers, whose `slice` would share memory with the original.
    const bytes = new Uint8Array(this.bytes);
    bytes.set(packed(info), (version - this.from) * INFO_BYTES);
    return new VersionInfos(this.from, bytes);
  }

  since(version: number): VersionInfos {
    if (version <= this.from) return this;
    return new VersionInfos(version, this.bytes.subarray((version - this.from) * INFO_BYTES));
  }

  before(version: number): VersionInfos {
    return new VersionInfos(this.from, this.bytes.subarray(0, (version - this.from) * INFO_BYTES));
  }

  *[Symbol.iterator](): Generator<[number, VersionInfo]> {
    for (let at = 0; at < this.count; at++) yield [this.from + at, this.at(this.from + at)];
  }
}

function packed({ createdMs, deletionMs, isDestroyed }: VersionInfo): Uint8Array {
  const bytes = new Uint8Array(INFO_BYTES);
  setUint64At(bytes, 0, createdMs);
  setUint64At(bytes, 8, deletionMs);
  bytes[16] = isDestroyed ? DESTROYED : 0;
  return bytes;
}

/** Whether the value cannot be read at `nowMs`. */
export function isGone({ deletionMs, isDestroyed }: VersionInfo, nowMs: number): boolean {
  return isDestroyed || (deletionMs > 0 && deletionMs <= nowMs);
}
