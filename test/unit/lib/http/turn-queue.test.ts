import assert from "node:assert/strict";
import { test } from "node:test";
import { TurnQueue } from "#lib/http/turn-queue.ts";

test("what comes up in one turn is taken together, in order, and what it brings about in the next one", () => {
  const turns: (() => void)[] = [];
  const taken: number[] = [];
  const queue = new TurnQueue<number>({
    schedule: (drain) => turns.push(drain),
    take: (item) => {
      taken.push(item);
      if (item === 1) queue.add(3);
    },
  });
  queue.add(1);
  queue.add(2);
  assert.deepEqual([turns.length, taken], [1, []]);
  turns.shift()?.();
  assert.deepEqual([turns.length, taken], [1, [1, 2]]);
  turns.shift()?.();
  assert.deepEqual([turns.length, taken], [0, [1, 2, 3]]);
});

test("a burst is taken in order over several turns, with a bounded backlog", () => {
  const turns: (() => void)[] = [];
  const taken: number[][] = [];
  const queue = new TurnQueue<number>({
    schedule: (drain) => turns.push(drain),
    take: (item) => taken.at(-1)?.push(item),
    pace: { perTurn: 2, turnMs: 25, maxWaiting: 3, monotonicMs: () => 0 },
  });
  for (let item = 1; item <= 6; item++) queue.add(item);
  for (const turn of turns) {
    taken.push([]);
    turn();
  }
  assert.deepEqual(taken, [[1, 2, 3], [4, 5], [6]]);
});

test("a turn ends when its time is used up, and items that arrive meanwhile stay behind the others", () => {
  const turns: (() => void)[] = [];
  const taken: number[][] = [];
  let nowMs = 0;
  const queue: TurnQueue<number> = new TurnQueue({
    schedule: (turn) => turns.push(turn),
    take(item) {
      taken.at(-1)?.push(item);
      nowMs += 15;
      if (item === 1) queue.add(5);
    },
    pace: { perTurn: 256, turnMs: 25, maxWaiting: 100, monotonicMs: () => nowMs },
  });
  for (let item = 1; item <= 4; item++) queue.add(item);
  for (const turn of turns) {
    taken.push([]);
    turn();
  }
  assert.deepEqual(taken, [[1, 2], [3, 4], [5]]);
});

test("a queue that is behind gets as much time as other work took", () => {
  const turns: (() => void)[] = [];
  let [nowMs, taken] = [0, 0];
  const queue = new TurnQueue<number>({
    schedule: (turn) => turns.push(turn),
    take() {
      nowMs += 25;
      taken++;
    },
    pace: { perTurn: 256, turnMs: 25, maxWaiting: 100, monotonicMs: () => nowMs },
  });
  for (let item = 0; item < 10; item++) queue.add(item);
  turns[0]?.();
  nowMs += 100;
  turns[1]?.();
  assert.deepEqual([taken, queue.isBehind], [5, true]);
});
