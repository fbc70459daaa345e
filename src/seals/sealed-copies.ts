// Layout of a seal set's blob, with one copy of the secret per seal:
//   format(1) = 2 ‖ count(1) ‖ copies (seal name: length(2), UTF-8; length(4) ‖ blob) ‖ CRC32C(4)
// The checksum covers all before it. A single seal's blob is stored without this wrapper (sealed-blob.ts).
import { ByteReader } from "#lib/base/byte-reader.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import type { Seal } from "./seal.ts";
import { blobType, withChecksum, withoutChecksum } from "./sealed-blob.ts";

const FORMAT = 2;

export interface SealedCopy {
  /** The seal's name in the configuration; `undefined` for a single seal's blob. */
  readonly name: string | undefined;
  readonly type: string;
  readonly blob: Uint8Array;
}

export function encodeCopies(copies: readonly SealedCopy[]): Uint8Array {
  const out = new ByteWriter(1024).u8(FORMAT).u8(copies.length);
  for (const { name = "", blob } of copies) out.text16(name).u32(blob.length).raw(blob);
  return withChecksum(out.finish());
}

/** The copies, which share memory with `bytes`; none if it is damaged or of a later format. */
export function copiesIn(bytes: Uint8Array): readonly SealedCopy[] {
  if (bytes[0] !== FORMAT) return copyOf(undefined, bytes);
  const content = withoutChecksum(bytes);
  if (!content) return [];
  try {
    const input = new ByteReader(content, 1);
    const copies = Array.from({ length: input.u8() }, () => {
      const name = input.text16();
      return copyOf(name, input.raw(input.u32()));
    });
    return input.remaining === 0 ? copies.flat() : [];
  } catch {
    return [];
  }
}

function copyOf(name: string | undefined, blob: Uint8Array): SealedCopy[] {
  const type = blobType(blob);
  return type === undefined ? [] : [{ name, type, blob }];
}

/**
 * Whether a seal of one of these types wrapped `blob`. Also true for unrecognized bytes, so that unwrapping
 * reports what is wrong with them.
 */
export function mayOpen({ type, memberTypes = [type] }: Seal, blob: Uint8Array): boolean {
  const copies = copiesIn(blob);
  return copies.length === 0 || copies.some((copy) => memberTypes.includes(copy.type));
}
