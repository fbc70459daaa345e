// Encodes entries that are written together: one record of the shared store, or several pieces and a record
// that refers to them.
//
//   layout(1)=1 term(8) first(8) count(4), then of each entry kind(1) length(4) data
//   layout(1)=2 term(8) first(8) pieces(4)
import { ByteReader } from "#lib/base/byte-reader.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import type { Entry, EntryKind } from "#raft/core/entry.ts";
import { UnknownFormatError } from "../entry-payload.ts";

const WHOLE = 1;
const CUT = 2;
const KINDS: readonly EntryKind[] = ["data", "conf-change"];

export type StoredGroup =
  | { readonly kind: "whole"; readonly entries: readonly Entry[] }
  | { readonly kind: "cut"; readonly first: number; readonly term: number; readonly pieces: number };

/** Consecutive entries of one term; at least one. */
export function encodeGroup(entries: readonly Entry[]): Uint8Array {
  const [first] = entries;
  const out = new ByteWriter(1024)
    .u8(WHOLE)
    .u64(first?.term ?? 0)
    .u64(first?.index ?? 0);
  out.u32(entries.length);
  for (const { kind, data } of entries) out.u8(KINDS.indexOf(kind)).u32(data.length).raw(data);
  return out.finish();
}

export function encodeCutGroup({ first, term, pieces }: Omit<StoredGroup & { kind: "cut" }, "kind">) {
  return new ByteWriter(32).u8(CUT).u64(term).u64(first).u32(pieces).finish();
}

/** @throws UnknownFormatError, RangeError when truncated */
export function decodeGroup(bytes: Uint8Array): StoredGroup {
  const input = new ByteReader(bytes);
  const layout = input.u8();
  if (layout !== WHOLE && layout !== CUT)
    throw new UnknownFormatError("a log entry in the shared store", layout);
  const term = input.u64();
  const first = input.u64();
  const count = input.u32();
  if (layout === CUT) return { kind: "cut", first, term, pieces: count };
  const entries = Array.from({ length: count }, (_, at): Entry => {
    const kind = KINDS[input.u8()];
    if (kind === undefined) throw new UnknownFormatError("a log entry in the shared store", layout);
    return { term, index: first + at, kind, data: input.raw(input.u32()).slice() };
  });
  return { kind: "whole", entries };
}
