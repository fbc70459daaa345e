import assert from "node:assert/strict";
import { test } from "node:test";
import type { Message } from "#raft/core/message.ts";
import { decodeFrame, encodeBatch, encodeIntroduction } from "#raft/grpc/codec/frame-codec.ts";
import type { PeerNote } from "#raft/node/ports.ts";

const NOTE = {
  electionWishMs: 0,
  electionMs: 0,
  isEligible: true,
  diskRoom: 0,
  logTimeMs: 1,
  isLogTimeWarm: true,
  wallMs: 1,
};
const MAX_MEMBERS = 1024;

const received = (note: Partial<PeerNote>, messages: Message[] = []) =>
  decodeFrame(encodeBatch({ messages, note: { ...NOTE, ...note } })).batch;
const ids = (length: number) => Array.from({ length }, (_, at) => at + 1);

test("flags and optional fields of messages arrive as they were sent", () => {
  const envelope = { from: 1, to: 2, term: 3 };
  const messages = [true, false].flatMap((flag): Message[] => [
    { kind: "append-response", ...envelope, index: 4, rejected: flag, hintIndex: 0, hintTerm: 0 },
    { kind: "vote", ...envelope, lastIndex: 4, lastTerm: 2, transfer: flag },
    { kind: "read-index", from: 1, to: 2, context: 5, ...(flag && { askedInTerm: 3 }) },
  ]);
  assert.deepEqual(received({}, messages)?.messages, messages);
});

for (const [what, decode] of Object.entries({
  contacts: (count: number) => {
    const members = ids(count).map((incarnation) => ({
      incarnation,
      clusterAddr: "",
      forwardingAddr: "",
      pins: [],
    }));
    const lineage = { clusterId: "c", lineageId: "l" };
    return decodeFrame(encodeIntroduction({ lineage, members: { index: 1, members } }));
  },
  voters: (count: number) =>
    received({
      appliedVoters: { index: 1, term: 1, senderTerm: 1, voters: ids(count - 1), votersOutgoing: [1] },
    }),
  acknowledgements: (count: number) =>
    received({ acknowledged: ids(count).map((member) => ({ member, term: 1, index: 1 })) }),
}))
  test(`a frame has at most ${MAX_MEMBERS} ${what}`, () => {
    assert.doesNotThrow(() => decode(MAX_MEMBERS));
    assert.throws(() => decode(MAX_MEMBERS + 1), /too many members/);
  });

test("an election timeout that is not a duration is rejected", () => {
  for (const electionMs of [Number.NaN, Number.POSITIVE_INFINITY, -1])
    assert.throws(() => received({ electionMs }), /invalid duration/, String(electionMs));
});
