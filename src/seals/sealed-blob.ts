// Layout of a sealed blob in storage:
//   format(1) = 1 ‖ seal type ‖ purpose ‖ key id (each: length(2), UTF-8) ‖ body ‖ CRC32C(4) of all before.
// The checksum is last in every format. It authenticates nothing, but distinguishes a damaged blob from one
// under another key, which authentication alone cannot.

import { crc32c } from "node:zlib";
import { ByteReader } from "#lib/base/byte-reader.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import type { SealPurpose, UnwrapFailure } from "./seal.ts";

const FORMAT = 1;
const CHECKSUM_BYTES = 4;
const PURPOSES: readonly SealPurpose[] = ["root-key", "recovery-key", "join-secret"];

export interface BlobHeader {
  readonly type: string;
  readonly purpose: SealPurpose;
  /** The name of the wrapping key, where its seal names keys; not secret. */
  readonly keyId: string;
}

export interface SealedBlob {
  readonly kind: "blob";
  readonly header: BlobHeader;
  /** The seal's own output; with a local key, `nonce ‖ ciphertext ‖ tag`. */
  readonly body: Uint8Array;
}

export function encodeBlob(header: BlobHeader, body: Uint8Array): Uint8Array {
  return withChecksum(new ByteWriter(256).raw(headerBytes(header)).raw(body).finish());
}

/** A copy with its checksum at the end. */
export function withChecksum(bytes: Uint8Array): Uint8Array {
  return new ByteWriter(bytes.length + CHECKSUM_BYTES).raw(bytes).u32(crc32c(bytes)).finish().slice();
}

/** The bytes before the checksum; `undefined` when that does not match. */
export function withoutChecksum(bytes: Uint8Array): Uint8Array | undefined {
  const end = bytes.length - CHECKSUM_BYTES;
  const isWhole = end >= 1 && crc32c(bytes.subarray(0, end)) === new ByteReader(bytes, end).u32();
  return isWhole ? bytes.subarray(0, end) : undefined;
}

/** Decodes a blob of this seal type, checking `purpose` if given. The body shares memory with `bytes`. */
export function decodeBlob(
  bytes: Uint8Array,
  type: string,
  purpose?: SealPurpose,
): SealedBlob | UnwrapFailure {
  const content = withoutChecksum(bytes);
  if (!content) return damaged("its checksum does not match");
  const version = content[0] as number;
  if (version !== FORMAT) return { kind: "unknown-format", version };
  try {
    const { header, body } = decodeFormat1(content);
    if (header.type !== type) return { kind: "other-seal", type: header.type };
    if (purpose === undefined || header.purpose === purpose) return { kind: "blob", header, body };
    return damaged(`found a ${header.purpose} instead of the ${purpose}`);
  } catch {
    return damaged("it is truncated or malformed");
  }
}

/** The type of the seal that wrapped a blob; `undefined` for other bytes. */
export function blobType(bytes: Uint8Array): string | undefined {
  const parts = decodeBlob(bytes, "");
  return parts.kind === "other-seal" ? parts.type : undefined;
}

/** The associated data that binds the body to its header. */
export function associatedData(header: BlobHeader): Uint8Array {
  return new ByteWriter(256).text16("coffer seal").raw(headerBytes(header)).finish();
}

function headerBytes({ type, purpose, keyId }: BlobHeader): Uint8Array {
  return new ByteWriter(256).u8(FORMAT).text16(type).text16(purpose).text16(keyId).finish();
}

/** @throws RangeError, TypeError for parts that do not fit the format */
function decodeFormat1(bytes: Uint8Array): { header: BlobHeader; body: Uint8Array } {
  const input = new ByteReader(bytes, 1);
  const header = { type: input.text16(), purpose: purposeOf(input.text16()), keyId: input.text16() };
  return { header, body: input.raw(input.remaining) };
}

/** @throws RangeError for an unknown type */
function purposeOf(text: string): SealPurpose {
  const purpose = PURPOSES.find((known) => known === text);
  if (purpose === undefined) throw new RangeError("unknown purpose");
  return purpose;
}

function damaged(reason: string): UnwrapFailure {
  return { kind: "damaged", reason };
}
