import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { Election } from "#storage/shared-log/election.ts";
import { heartbeat, LogParts } from "#test/shared-store/log-parts.ts";

function anElection(isWhole = true) {
  const node = new LogParts();
  const timers: (() => void)[] = [];
  const replacedIn: number[] = [];
  const election = new Election({
    ...node,
    id: 1,
    isWhole: () => isWhole,
    replaced: (term) => replacedIn.push(term),
    pause: () => new Promise((resolve) => timers.push(resolve)),
  });
  const respond = (from: number, term: number, rejected: boolean): void =>
    election.receive({ kind: "vote-response", from, to: 1, term, rejected });
  return { node, election, respond, timers, replacedIn };
}

test("a member rejects a new leader only if it has more entries and an intact state", () => {
  for (const [lastTerm, lastIndex, isWhole, rejected] of [
    [5, 10, true, false],
    [5, 9, true, true],
    [4, 99, true, true],
    [6, 1, true, false],
    [5, 9, false, false],
  ] as const) {
    const { node, election, replacedIn } = anElection(isWhole);
    election.receive({ kind: "vote", from: 2, to: 1, term: 7, lastTerm, lastIndex, transfer: false });
    assert.deepEqual(node.sent, [{ kind: "vote-response", from: 1, to: 2, term: 7, rejected }]);
    assert.deepEqual(replacedIn, [7]);
  }
});

test("a new leader waits for every live member's response in its own term", async () => {
  for (const rejected of [false, true]) {
    const { election, respond } = anElection();
    const ahead = election.hold(6);
    respond(2, 6, false);
    respond(3, 5, !rejected);
    respond(3, 6, rejected);
    assert.deepEqual(
      [await ahead, election.isWon(6), election.isWon(7)],
      [rejected ? 3 : 0, !rejected, false],
    );
  }
});

test("a timeout wins the election, unless the process was paused", async () => {
  for (const [tookMs, isWon] of [
    [600, true],
    [601, false],
  ] as const) {
    const { node, election, timers } = anElection();
    node.nowMs = 2000;
    node.hear(heartbeat(2, 5, 0));
    void election.hold(6);
    node.nowMs += tookMs;
    timers.shift()?.();
    await setImmediate();
    assert.equal(election.isWon(6), isWon);
  }
});

test("a member that is ahead but never leads blocks only 20 elections", async () => {
  const { election, respond } = anElection();
  for (let attempt = 1; attempt <= 21; attempt++) {
    const ahead = election.hold(5 + attempt);
    respond(3, 5 + attempt, true);
    assert.equal(await ahead, attempt <= 20 ? 3 : 0);
  }
});
