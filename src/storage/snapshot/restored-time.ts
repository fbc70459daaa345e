// The time since a snapshot counts like an outage. A restore advances log time to that in the content's
// header, so the leader puts the time there that the snapshot's cluster would have by now.
import { concatBytes, EMPTY_BYTES } from "#lib/base/bytes.ts";
import type { ClockOffset } from "#raft/node/ports.ts";
import { reconciled } from "../replicated/clock-offset.ts";
import { ContentReader } from "./content-reader.ts";
import { CONTENT_HEADER_BYTES, encodeContentHeader } from "./state-content.ts";

/** @returns a function that takes each part of the content, and returns the bytes to stage for it */
export function withCurrentTime(offset: ClockOffset, wallMs: number): (part: Uint8Array) => Uint8Array {
  // Otherwise, the cluster's own time already includes the snapshot's age.
  let head: Uint8Array | undefined = offset.ms > 0 ? EMPTY_BYTES : undefined;
  return (part) => {
    if (head === undefined) return part;
    const bytes = concatBytes(head, part);
    head = bytes.length < CONTENT_HEADER_BYTES ? bytes : undefined;
    if (head !== undefined) return EMPTY_BYTES;
    const header = bytes.subarray(0, CONTENT_HEADER_BYTES);
    const reader = new ContentReader();
    reader.take(header);
    const { logTimeMs } = reader;
    // The first format has another header, and never an offset.
    if (Buffer.compare(header, encodeContentHeader(logTimeMs)) !== 0) return bytes;
    const now = reconciled({ logTimeMs, offset }, { earliestMs: wallMs, latestMs: wallMs }, 0);
    return concatBytes(encodeContentHeader(now.logTimeMs), bytes.subarray(CONTENT_HEADER_BYTES));
  };
}
