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
    pace: { perTurn: 2, maxWaiting: 3 },
  });
  for (let item = 1; item <= 6; item++) queue.add(item);
  for (const turn of turns) {
    taken.push([]);
    turn();
  }
  assert.deepEqual(taken, [[1, 2, 3], [4, 5], [6]]);
});
