import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeFrame, encodeBatch } from "#raft/grpc/codec/frame-codec.ts";
import { NO_OFFSET } from "#storage/replicated/clock-offset.ts";

const NOTE = { electionWishMs: 0, electionMs: 0, isEligible: true, diskRoom: 0 };
const TIME = { logTimeMs: 1, isLogTimeWarm: true, wallMs: 1 };

test("a note tells a node that has never rewound from a version that cannot", () => {
  for (const totals of [{}, { rewoundMs: 0 }, { skippedMs: 9, doubtfulMs: 8, rewoundMs: 7 }]) {
    const offset = { ...NO_OFFSET, ...totals };
    const { batch } = decodeFrame(encodeBatch({ messages: [], note: { ...NOTE, ...TIME, offset } }));
    assert.deepEqual(batch?.note.offset, offset);
  }
});
