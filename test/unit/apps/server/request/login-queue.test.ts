import assert from "node:assert/strict";
import { test } from "node:test";
import { LoginQueue } from "#apps/server/request/login-queue.ts";

function aQueue() {
  const state = { nowMs: 0, pendingWrites: 0, rejected: 0, started: [] as number[] };
  let due: (() => void)[] = [];
  const later = (callback: () => void) => due.push(callback);
  const queue = new LoginQueue({
    pendingWrites: () => state.pendingWrites,
    monotonicMs: () => state.nowMs,
    nextTurn: later,
    shortly: later,
    onRejected: () => state.rejected++,
  });
  let sent = 0;
  /** Logins that never finish. */
  const send = (count: number) =>
    Array.from({ length: count }, () => {
      const number = sent++;
      return queue.run(() => new Promise(() => state.started.push(number)));
    });
  function turns(count: number) {
    for (let turn = 0; turn < count; turn++) {
      const callbacks = due;
      due = [];
      for (const callback of callbacks) callback();
    }
  }
  return { queue, state, send, turns, isIdle: () => due.length === 0 };
}

const OVERLOADED = { code: "too_many_requests" };

test("a login on a quiet node starts at once and returns its result", async () => {
  const { queue } = aQueue();
  assert.equal(await queue.run(() => "token"), "token");
});

test("a burst starts in order, 8 logins per turn", () => {
  const { state, send, turns } = aQueue();
  send(20);
  assert.equal(state.started.length, 8);
  turns(1);
  assert.equal(state.started.length, 16);
  turns(1);
  assert.deepEqual(state.started, [...Array(20).keys()]);
});

test("a login beyond 1,024 waiting ones is rejected at once, counted and never started", async () => {
  const { state, send, turns } = aQueue();
  await assert.rejects(Promise.race(send(8 + 1024 + 1)), { ...OVERLOADED, message: /1024 logins/ });
  turns(200);
  assert.deepEqual([state.started.length, state.rejected], [8 + 1024, 1]);
});

test("logins that wait for an external system do not block others", () => {
  const { state, send, turns } = aQueue();
  send(1000);
  turns(200);
  assert.equal(state.started.length, 1000);
});

test("logins stop starting while commits lag, and resume afterward", () => {
  const { state, send, turns } = aQueue();
  state.pendingWrites = 5000;
  send(200);
  turns(200);
  assert.equal(state.started.length, 128);
  state.pendingWrites = 0;
  turns(200);
  assert.equal(state.started.length, 200);
});

test("a login that has waited for three seconds is rejected", async () => {
  const { state, send, turns } = aQueue();
  const logins = send(9);
  state.nowMs = 3001;
  turns(1);
  await assert.rejects(Promise.race(logins), { ...OVERLOADED, message: /waited for 3 s/ });
  assert.equal(state.started.length, 8);
});

test("failed logins free their places", async () => {
  const { queue, state, send, turns } = aQueue();
  state.pendingWrites = 5000;
  const failing = Array.from({ length: 128 }, () => queue.run(() => Promise.reject(new Error("denied"))));
  turns(20);
  await Promise.allSettled(failing);
  send(1);
  assert.equal(state.started.length, 1);
});

test("an empty queue schedules nothing", () => {
  const { send, turns, isIdle } = aQueue();
  send(10);
  turns(2);
  assert.ok(isIdle());
});

test("forwarded logins free their places, whether they succeed or fail", async () => {
  const { queue } = aQueue();
  const outcomes = [() => Promise.resolve(), () => Promise.reject(new Error("lost"))];
  for (const send of outcomes)
    await Promise.allSettled(Array.from({ length: 3072 }, () => queue.forward(send)));
  assert.equal(await queue.forward(async () => "token"), "token");
});

test("a lasting queue is limited to the logins of one second, until it is empty", async () => {
  const { queue, state, send, turns } = aQueue();
  send(1000);
  turns(25);
  state.nowMs = 1000;
  turns(1);
  await assert.rejects(Promise.race(send(1)), OVERLOADED);
  turns(73);
  assert.throws(() => queue.requireRoom(), { message: /200 logins/ });
  turns(25);
  send(1000);
  assert.equal(state.rejected, 2);
});
