// What a node finds beside its last checkpoint.
import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import { UnknownFormatError } from "#storage/entry-payload.ts";
import {
  decodeNodeMark,
  decodeStateMark,
  encodeNodeMark,
  stateMarkWrite,
  withoutAcknowledgements,
} from "#storage/raft/recovery/recovery-marks.ts";

const membership = { ...EMPTY_MEMBERSHIP, voters: [1, 2, 3], autoLeave: true };
const acknowledged = [{ member: 2, term: 7, index: 2 ** 40 }];
const data = encodeNodeMark({ membership, isClean: true, acknowledged });

test("a mark of an older version knows of no member's log", () => {
  assert.deepEqual(decodeNodeMark(data), { membership, isClean: true, acknowledged });
  const older = data.subarray(0, data.length - 2 - 24);
  assert.deepEqual(decodeNodeMark(older), { membership, isClean: true, acknowledged: [] });
});

test("in another lineage nobody is held to what was acknowledged in this one", () => {
  const { snapshot } = withoutAcknowledgements({ mark: { index: 9, term: 7, data } });
  assert.equal(snapshot?.index, 9);
  assert.deepEqual(snapshot && decodeNodeMark(snapshot.data), {
    membership,
    isClean: true,
    acknowledged: [],
  });
});

test("a mark with an unknown layout or a missing end is rejected", () => {
  const mark = { index: 9, term: 7, data };
  const stored = stateMarkWrite(mark).value ?? assert.fail("the mark has no value");
  assert.deepEqual(decodeStateMark(stored), mark);
  for (const [decode, bytes] of [
    [decodeNodeMark, data],
    [decodeStateMark, stored],
  ] as const) {
    for (const layout of [0, 2]) assert.throws(() => decode(bytes.with(0, layout)), UnknownFormatError);
    assert.throws(() => decode(bytes.subarray(0, -1)), RangeError);
  }
});
