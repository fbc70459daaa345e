// Marks a state whose restore set log time back (docs/decisions/time.md). It is part of the state, so that a
// node that restarts or downloads the state takes the time that belongs to its deadlines.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { type ClusterTime, isClockOffset } from "../replicated/clock-offset.ts";
import { decodeRecord } from "./stored-value.ts";

export const REWIND_KEY = "!rewind";

export function encodeRewind(time: ClusterTime): Uint8Array {
  return utf8(JSON.stringify(time));
}

/** @throws StateDamageError */
export function rewindOf(bytes: Uint8Array | undefined): ClusterTime | undefined {
  return bytes && decodeRecord(REWIND_KEY, bytes, decodeRewind);
}

function decodeRewind(bytes: Uint8Array): ClusterTime {
  try {
    const { logTimeMs, offset } = JSON.parse(utf8Text(bytes));
    if (Number.isSafeInteger(logTimeMs) && isClockOffset(offset)) return { logTimeMs, offset };
  } catch {
    // Reported as damage below.
  }
  throw new RangeError("it is not a time");
}
