// Marks a state that was replaced by an archive with entry `index`: a restart may replay the log from further
// back, and the writes of those entries no longer exist.
import { ByteReader } from "#lib/base/byte-reader.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import { UnknownFormatError } from "../entry-payload.ts";
import type { StateWrite } from "./applied-state.ts";
import { decodeRecord } from "./stored-value.ts";

export const RESTORED_KEY = "!restored";
const RESTORED_LAYOUT = 1;

export function restoredWrite(index: number): StateWrite {
  return { key: RESTORED_KEY, value: new ByteWriter(9).u8(RESTORED_LAYOUT).u64(index).finish() };
}

/** @throws StateDamageError, UnknownFormatError */
export function restoredIndex(bytes: Uint8Array | undefined): number {
  return bytes === undefined ? 0 : decodeRecord(RESTORED_KEY, bytes, decodeIndex);
}

function decodeIndex(bytes: Uint8Array): number {
  const input = new ByteReader(bytes);
  const layout = input.u8();
  if (layout !== RESTORED_LAYOUT) throw new UnknownFormatError("the mark of a restore", layout);
  return input.u64();
}
