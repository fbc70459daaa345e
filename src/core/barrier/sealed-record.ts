// Layout of a record in storage: term(4, big-endian) ‖ 0x02 ‖ nonce(12) ‖ ciphertext ‖ tag(16), AES-256-GCM
// with the storage path as associated data, so that a record moved to another path does not decrypt.
import { setUint32At, uint32At } from "#lib/base/bytes.ts";
import { OVERHEAD_BYTES, open, openKeys, sealInto } from "#lib/crypto/aes-gcm.ts";

const FORMAT = 0x02;
const HEADER_BYTES = 5;
export const RECORD_OVERHEAD_BYTES = HEADER_BYTES + OVERHEAD_BYTES;

const encoder = new TextEncoder();
let pathScratch = new Uint8Array(1024);

/** The path's bytes, valid until the next call. */
function pathBytes(path: string): Uint8Array {
  if (pathScratch.length < path.length * 3) pathScratch = new Uint8Array(path.length * 6);
  return pathScratch.subarray(0, encoder.encodeInto(path, pathScratch).written);
}

export interface RecordKey {
  term: number;
  key: Uint8Array;
}

/** @throws RangeError for an all-zero key: the barrier was sealed meanwhile */
export function sealRecord({ term, key }: RecordKey, path: string, plaintext: Uint8Array): Uint8Array {
  if (key.every((byte) => byte === 0)) throw new RangeError("refusing to encrypt under a zeroed key");
  const record = new Uint8Array(RECORD_OVERHEAD_BYTES + plaintext.length);
  setUint32At(record, 0, term);
  record[4] = FORMAT;
  sealInto(key, plaintext, pathBytes(path), { into: record, offset: HEADER_BYTES });
  return record;
}

/** The key term of a record, or `undefined` if the bytes are not a barrier record. */
export function recordTerm(record: Uint8Array): number | undefined {
  if (record.length < RECORD_OVERHEAD_BYTES || record[4] !== FORMAT) return undefined;
  return uint32At(record, 0);
}

/** `undefined`: not encrypted with this key for this path. */
export function openRecord(key: Uint8Array, path: string, record: Uint8Array): Uint8Array | undefined {
  // Records of term 0, under the root key itself, hold the other keys.
  const openAs = recordTerm(record) === 0 ? openKeys : open;
  return openAs(key, record.subarray(HEADER_BYTES), pathBytes(path));
}

/** A stored record fails authentication: it was modified, truncated or moved. Reveals only the path. */
export class DamagedRecordError extends Error {
  readonly path: string;

  constructor(path: string, why: string) {
    super(`stored record ${path}: ${why}`);
    this.name = "DamagedRecordError";
    this.path = path;
  }
}
