import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import type { StagedSnapshot } from "#raft/node/ports.ts";
import { SnapshotPulls } from "#raft/node/receiving/snapshot-pulls.ts";

const snapshotAt = (index: number, term: number) => ({ index, term, membership: EMPTY_MEMBERSHIP });

function aFollower() {
  const events: string[] = [];
  const pending: ((staged: StagedSnapshot | undefined) => void)[] = [];
  const pulls = new SnapshotPulls({
    port: {
      pull(from, _atLeast, done) {
        events.push(`pull from ${from}`);
        pending.push(done);
      },
      cancel: () => events.push("cancel"),
    },
    step: ({ from, snapshot }) => events.push(`install ${snapshot.index} for ${from}`),
  });
  return {
    events,
    offer: (from: number, term: number) =>
      pulls.offer({ kind: "snapshot", from, to: 1, term, snapshot: snapshotAt(10, 1) }),
    arrive: (index: number, term: number) =>
      pending.shift()?.({ snapshot: snapshotAt(index, term), discard() {} }),
    fail: () => pending.shift()?.(undefined),
  };
}

test("the core sees an offer once its content has arrived, with the index of that content", () => {
  const { events, offer, arrive } = aFollower();
  offer(2, 1);
  offer(2, 1);
  assert.deepEqual(events, ["pull from 2"]);
  arrive(12, 1);
  assert.deepEqual(events, ["pull from 2", "install 12 for 2"]);
});

test("the offer of a new leader replaces the pull in progress", () => {
  const { events, offer, fail } = aFollower();
  offer(2, 1);
  offer(3, 2);
  fail();
  assert.deepEqual(events, ["pull from 2", "cancel", "pull from 3"]);
});

test("content from a later term waits for an offer of that term", () => {
  const { events, offer, arrive } = aFollower();
  offer(2, 1);
  arrive(12, 2);
  offer(3, 2);
  assert.deepEqual(events, ["pull from 2", "install 12 for 3"]);
});
