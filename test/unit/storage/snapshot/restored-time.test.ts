import assert from "node:assert/strict";
import { test } from "node:test";
import { NO_OFFSET } from "#storage/replicated/clock-offset.ts";
import { clockOffsetOf, encodeMeta } from "#storage/snapshot/archive-format.ts";
import { ContentReader } from "#storage/snapshot/content-reader.ts";
import { withCurrentTime } from "#storage/snapshot/restored-time.ts";
import { encodeContentEnd, encodeContentHeader } from "#storage/snapshot/state-content.ts";

const HOUR = 3_600_000;

test("the age of a snapshot counts although its cluster's log time was ahead", () => {
  const clockOffset = { ...NO_OFFSET, ms: 5 * HOUR };
  const meta = encodeMeta({ id: "a", index: 1, term: 1, stateBytes: 0, createdMs: 100 * HOUR, clockOffset });
  const staged = withCurrentTime(clockOffsetOf(meta) ?? NO_OFFSET, 101 * HOUR);
  const content = new ContentReader();
  for (const byte of [...encodeContentHeader(105 * HOUR), ...encodeContentEnd(0)])
    content.take(staged(Uint8Array.of(byte)));
  content.end();
  assert.equal(content.logTimeMs, 106 * HOUR);
});
