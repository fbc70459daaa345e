// The messages that leave a node in a turn.
import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import type { Entry } from "#raft/core/entry.ts";
import type { Message } from "#raft/core/message.ts";
import { Outgoing } from "#raft/node/outgoing.ts";
import type { PeerNote } from "#raft/node/ports.ts";

function anOutgoing() {
  const sent: [peer: number, commits: unknown[]][] = [];
  const outgoing = new Outgoing(
    {
      send: (peer, { messages }) =>
        sent.push([peer, messages.map((each) => "commit" in each && each.commit)]),
    },
    () => ({}) as PeerNote,
    () => [],
    () => undefined,
  );
  return { outgoing, sent };
}

function append(to: number, commit: number, entries: readonly Entry[] = []): Message {
  return { kind: "append", from: 1, to, term: 1, previousIndex: 1, previousTerm: 1, entries, commit };
}

const ENTRY: Entry = { index: 2, term: 1, kind: "data", data: utf8("x") };

test("a peer hears at the next tick that more is committed", () => {
  const { outgoing, sent } = anOutgoing();
  outgoing.add(append(2, 3));
  outgoing.add(append(2, 4));
  outgoing.flush();
  assert.deepEqual(sent, []);
  outgoing.tick();
  outgoing.flush();
  assert.deepEqual(sent, [[2, [4]]]);
});

test("or with the next entries, and then not once more", () => {
  const { outgoing, sent } = anOutgoing();
  outgoing.add(append(2, 3));
  outgoing.add(append(3, 3));
  outgoing.add(append(2, 4, [ENTRY]));
  outgoing.flush();
  outgoing.tick();
  outgoing.flush();
  assert.deepEqual(sent, [
    [2, [4]],
    [3, [3]],
  ]);
});
