// Reads wait for a round of heartbeats that begins after them, and then for the state.
import assert from "node:assert/strict";
import { test } from "node:test";
import { PendingReads } from "#storage/replicated/pending-reads.ts";

function waitingReads() {
  let nowMs = 0;
  let contexts = 0;
  let hasLeader = true;
  const told: [gate: number, isOpen: boolean][] = [];
  const reads = new PendingReads({
    readIndex: () => (hasLeader ? { kind: "pending", context: ++contexts } : { kind: "dropped" }),
    nowMs: () => nowMs,
  });
  const responses = {
    committed: () => {},
    other: () => {},
    gate: (gate: number, isOpen: boolean) => void told.push([gate, isOpen]),
  };
  return {
    reads,
    told,
    /** One read a turn. */
    ask(...gates: number[]) {
      for (const gate of gates) {
        reads.add(responses, gate);
        reads.submit();
      }
    },
    get rounds() {
      return contexts;
    },
    pass(ms: number) {
      nowMs += ms;
      reads.tick(500);
    },
    loseLeader() {
      hasLeader = false;
    },
  };
}

test("a confirmed read waits for the state, one whose state is there does not", () => {
  const { reads, told, ask } = waitingReads();
  ask(1, 2);
  reads.confirmed(1, 10, 10);
  assert.deepEqual(told, [[1, true]]);
  reads.confirmed(2, 12, 10);
  reads.applied(11);
  assert.equal(told.length, 1);
  reads.applied(12);
  assert.deepEqual(told[1], [2, true]);
});

test("the answer to a round holds for earlier ones, whose answers were lost", () => {
  const { reads, told, ask } = waitingReads();
  ask(1, 2, 3);
  reads.confirmed(2, 5, 5);
  assert.deepEqual(told, [
    [1, true],
    [2, true],
  ]);
  reads.confirmed(1, 5, 5);
  assert.deepEqual([told.length, reads.size], [2, 1]);
});

test("without an answer a read is given back after its time, confirmed or not", () => {
  const waiting = waitingReads();
  const { reads, told, ask, pass } = waiting;
  ask(1);
  pass(300);
  ask(2);
  reads.confirmed(1, 9, 5);
  assert.deepEqual(told, []);
  pass(200);
  assert.deepEqual(told, [[1, false]]);
  pass(300);
  assert.deepEqual(told[1], [2, false]);
  assert.equal(reads.size, 0);
});

test("while a confirmed read waits for a commit that it has not heard of, each tick asks for news", () => {
  const waiting = waitingReads();
  waiting.ask(1);
  waiting.reads.confirmed(1, 9, 5);
  waiting.pass(10);
  assert.equal(waiting.rounds, 2);
  waiting.pass(10);
  assert.equal(waiting.rounds, 2, "one question at a time");
  waiting.reads.confirmed(2, 9, 9);
  assert.deepEqual(waiting.told, [], "only the state opens the gate");
  waiting.reads.applied(9);
  assert.deepEqual(waiting.told, [[1, true]]);
});

test("without a leader nothing is confirmed", () => {
  const waiting = waitingReads();
  waiting.loseLeader();
  waiting.ask(1);
  assert.deepEqual(waiting.told, [[1, false]]);
});

test("a change of role rejects queued, started and confirmed reads, each exactly once", () => {
  const { reads, told, ask } = waitingReads();
  ask(1, 2, 3, 4, 5);
  reads.confirmed(1, 9, 5);
  reads.rejectAll();
  assert.equal(reads.size, 0);
  reads.confirmed(2, 9, 9);
  reads.applied(9);
  assert.deepEqual(
    told.toSorted(),
    [1, 2, 3, 4, 5].map((gate) => [gate, false]),
  );
});
