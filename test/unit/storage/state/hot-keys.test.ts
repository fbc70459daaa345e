import assert from "node:assert/strict";
import { test } from "node:test";
import { HotKeys, RESERVATION_MS } from "#storage/state/hot-keys.ts";

interface Queued {
  name: string;
  keys: readonly string[];
}

const named = (name: string): Queued => ({ name, keys: ["key"] });
const reader = (name: string): Queued => ({ name, keys: ["another"] });
const names = (woken: readonly { candidate: { name: string } }[]): string[] =>
  woken.map(({ candidate }) => candidate.name);
const namesFreed = (keys: HotKeys<Queued>, nowMs: number, isPending = false): string[] =>
  keys.takeReady(nowMs, () => isPending).map(({ name }) => name);

test("one whose retry comes after its reservation ran out is not overtaken by those who came later", () => {
  const keys = new HotKeys<Queued>();
  for (const [at, name] of ["a", "b"].entries()) keys.park("key", named(name), at);
  assert.deepEqual(names(keys.settled("key", 10)), ["a"]);
  const lapsedMs = 10 + RESERVATION_MS;
  keys.expire(lapsedMs);
  assert.deepEqual(namesFreed(keys, lapsedMs), ["b"]);
  keys.park("key", named("c"), lapsedMs + 1);
  keys.park("key", named("d"), lapsedMs + 2);
  assert.ok(keys.isTaken("key", "a", lapsedMs + 3), "its turn is over");
  keys.park("key", named("a"), lapsedMs + 3);
  keys.release("key", named("b"));
  assert.deepEqual(names(keys.settled("key", lapsedMs + 4)), ["a"]);
});

test("once it has come to its turn, its next write begins at the end of the line", () => {
  const keys = new HotKeys<Queued>();
  keys.park("key", named("a"), 0);
  keys.park("key", named("b"), 1);
  keys.settled("key", 10);
  const lapsedMs = 10 + RESERVATION_MS;
  keys.expire(lapsedMs);
  namesFreed(keys, lapsedMs);
  keys.release("key", named("a"));
  keys.release("key", named("b"));
  keys.park("key", named("c"), 500);
  keys.park("key", named("a"), 501);
  assert.deepEqual(names(keys.settled("key", 502)), ["c"]);
});

test("all who only read are woken together with one writer, who waits until they are through", () => {
  const keys = new HotKeys<Queued>();
  for (const name of ["writer 1", "writer 2"]) keys.park("key", named(name), 0);
  for (const name of ["reader 1", "reader 2"]) keys.park("key", reader(name), 1);
  assert.deepEqual(names(keys.settled("key", 2)), ["reader 1", "reader 2", "writer 1"]);
  keys.release("key", reader("reader 1"));
  assert.ok(keys.isTaken("key", "writer 1", 3), "the other one is still reading");
  keys.park("key", named("writer 1"), 3);
  assert.deepEqual(namesFreed(keys, 3), []);
  keys.release("key", reader("reader 2"));
  assert.deepEqual(namesFreed(keys, 4, true), [], "a write is pending");
  assert.deepEqual(names(keys.settled("key", 5)), ["writer 1"]);
  assert.ok(!keys.isTaken("key", "writer 1", 6));
});

test("a reader that does not come back blocks writers no longer than its reservation", () => {
  const keys = new HotKeys<Queued>();
  keys.park("key", reader("lost"), 0);
  keys.park("key", reader("patient"), 0);
  keys.park("key", named("writer"), 0);
  keys.settled("key", 1);
  // It waits for another key, and what it holds is its own reservation alone.
  keys.hold("key", "patient", 2, 1000);
  keys.park("key", named("writer"), 3);
  keys.release("key", reader("patient"));
  assert.deepEqual(namesFreed(keys, 4), []);
  keys.expire(1 + RESERVATION_MS);
  assert.deepEqual(namesFreed(keys, 1 + RESERVATION_MS), ["writer"]);
});

test("a reader that was overtaken twice is let pass", () => {
  const keys = new HotKeys<Queued>();
  keys.park("key", named("writer"), 0);
  keys.overtaken("key", "reader", 1);
  assert.deepEqual(names(keys.settled("key", 2)), ["writer"]);
  assert.ok(!keys.isTaken("key", "writer", 3));
  keys.overtaken("key", "reader", 4);
  assert.ok(keys.isTaken("key", "writer", 5));
  keys.release("key", reader("reader"));
  assert.ok(!keys.isTaken("key", "writer", 6));
});
