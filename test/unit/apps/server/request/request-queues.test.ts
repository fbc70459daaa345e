import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { planResources } from "#apps/server/main/resource-plan.ts";
import { RequestQueues, type Sender } from "#apps/server/request/request-queues.ts";
import { SlotShares } from "#apps/server/threads/slot-shares.ts";
import type { Machine } from "#lib/process/machine.ts";
import { MemoryBudget } from "#lib/queues/memory-budget.ts";
import { aRequest } from "#test/forwarding/a-request.ts";
import { ManualAdmission } from "#test/http/manual-admission.ts";

/** By default, with the budget of a node of 1 GiB. */
function aQueue(budgetMib = 512, shares = { count: 1 }) {
  const host = new ManualAdmission(new MemoryBudget(budgetMib * 1024 * 1024), {
    started: () => {},
    refused: () => state.rejected++,
  });
  const state = { pendingWrites: 0, rejected: 0, started: [] as number[], errors: [] as string[] };
  const queue = new RequestQueues({
    host,
    shares,
    pendingWrites: () => state.pendingWrites,
  });
  const running: (() => void)[] = [];
  let sent = 0;
  function send(count: number, { mount = "jwt", timeoutMs = 90_000, sender = "client" as Sender } = {}) {
    const untilMs = host.monotonicMs() + timeoutMs;
    const request = aRequest({ remainingMs: () => Math.max(0, untilMs - host.monotonicMs()) });
    for (const end = sent + count; sent < end; sent++) {
      const number = sent;
      const login = () => {
        state.started.push(number);
        return new Promise((_, reject) => running.push(() => reject({ code: "permission_denied" })));
      };
      queue.run("login", { request, mount, sender }, login).catch(({ code, message }) => {
        if (code === "too_many_requests") state.errors.push(message);
      });
    }
  }
  /** The running logins fail, which must free their places too. */
  async function finish() {
    for (const end of running.splice(0)) end();
    await setImmediate();
  }
  return { host, queue, state, send, finish };
}

test("a burst starts 8 logins per turn, until 128 are running", () => {
  const { host, state, send } = aQueue();
  send(200);
  host.turns(1);
  assert.equal(state.started.length, 8);
  host.turns(100);
  assert.equal(state.started.length, 128);
});

test("the only running thread of a large host starts as many logins as its five planned threads", () => {
  const plan = planResources({ processors: 16, memoryBytes: 2 ** 30 } as Machine, {
    hasPeers: true,
    maxBodyBytes: 1,
  });
  const { host, state, send } = aQueue(512, new SlotShares({ plan, threadIndex: 0, hasWaiters: () => true }));
  send(1000);
  host.turns(200);
  assert.equal(state.started.length, 640);
});

test("3,000 logins at one node all start in order, although that takes 48 s", async () => {
  const { host, state, send, finish } = aQueue();
  send(3000);
  for (let seconds = 0; seconds < 48; seconds += 2) {
    host.advanceMs(2000);
    host.turns(20);
    await finish();
  }
  assert.deepEqual(state.started, [...Array(3000).keys()]);
});

test("logins beyond the memory budget are rejected immediately and counted, until memory is free", async () => {
  const { host, state, send, finish } = aQueue(1.5);
  send(100);
  host.turns(20);
  await finish();
  assert.match(state.errors[0] ?? "", /limit of 2 MiB/);
  send(96);
  assert.deepEqual([state.started.length, state.rejected], [96, 4]);
});

test("a mount whose provider hangs blocks neither other mounts nor other requests", () => {
  const { host, state, send } = aQueue(6);
  send(500, { mount: "ldap" });
  host.turns(100);
  send(1);
  host.turns(1);
  assert.equal(state.started.at(-1), 500);
  assert.equal(host.budget.shortage("request"), undefined);
});

test("a burst at one mount takes the places of a hung mount that has filled the memory", async () => {
  const { host, state, send, finish } = aQueue(64);
  send(5000, { mount: "ldap" });
  host.turns(100);
  send(1000);
  for (let round = 0; round < 8; round++) {
    host.turns(100);
    await finish();
  }
  assert.equal(state.started.filter((number) => number >= 5000).length, 1000);
});

test("busy mounts take turns", () => {
  const { host, state, send } = aQueue();
  send(100);
  send(100, { mount: "approle" });
  host.turns(1);
  assert.deepEqual(state.started.slice(0, 4), [0, 100, 1, 101]);
});

test("a forwarded login does not wait behind the leader's own clients", () => {
  const { host, state, send } = aQueue();
  send(1000);
  send(1, { sender: "member" });
  host.turns(1);
  assert.ok(state.started.includes(1000));
});

test("the logins of all mounts leave a quarter of a standby's stream to other requests", () => {
  const { host, queue } = aQueue();
  let forwarded = 0;
  for (let sent = 0; sent < 4000; sent++)
    void queue.forward("login", aRequest({}), `mount ${sent % 20}`, () => new Promise(() => forwarded++));
  host.turns(100);
  assert.equal(forwarded, 3072);
});

test("a flood is rejected within its first second, once 4,000 logins wait at a low rate", async () => {
  const { host, state, send, finish } = aQueue(1024);
  send(4008);
  host.turns(1);
  host.advanceMs(500);
  send(100);
  await finish();
  assert.equal(state.errors.length, 100);
});

test("a burst of 10,000 logins waits if the node is fast enough", async () => {
  const { host, state, send, finish } = aQueue(1024);
  send(5000);
  host.turns(16);
  host.advanceMs(500);
  send(5000);
  await finish();
  assert.deepEqual(state.errors, []);
});

test("few logins start while commits lag, and more afterward", () => {
  const { host, state, send } = aQueue();
  state.pendingWrites = 5000;
  send(100);
  host.turns(100);
  assert.equal(state.started.length, 8);
  state.pendingWrites = 0;
  host.advanceMs(250);
  host.turns(100);
  assert.equal(state.started.length, 100);
});

for (const [why, timeoutMs, waitedMs] of [
  ["has waited for 50 s", 90_000, 50_000],
  ["is about to exceed max_request_duration", 5000, 4750],
  ["has lost its client", 0, 0],
] as const) {
  test(`a login that ${why} is rejected, and never started`, async () => {
    const { host, state, send, finish } = aQueue();
    send(1, { timeoutMs });
    host.advanceMs(waitedMs);
    host.turns(1);
    await finish();
    assert.deepEqual([state.started.length, state.errors.length], [0, 1]);
  });
}

test("while clients give up, the newest login goes first", () => {
  const { host, state, send } = aQueue();
  send(10, { timeoutMs: 1000 });
  send(10);
  host.advanceMs(1000);
  host.turns(1);
  assert.equal(state.started[0], 19);
});

test("a login that a lasting queue could not start in time is rejected immediately", async () => {
  const { host, state, send, finish } = aQueue(1024);
  send(4127);
  host.turns(20);
  host.advanceMs(15_000);
  send(2);
  await finish();
  assert.match(state.errors.join(), /^[^,]*the 4000 requests ahead would take more than 50 s/);
});

test("once the rate is known, the logins at the end that cannot start in time are rejected too", async () => {
  const { host, state, send, finish } = aQueue(1024);
  send(5000);
  host.advanceMs(15_000);
  host.turns(1);
  await finish();
  assert.deepEqual([state.errors.length, state.started[0]], [1000, 0]);
});

test("an empty queue schedules nothing", async () => {
  const { host, send, finish } = aQueue();
  send(10);
  host.turns(2);
  await finish();
  host.advanceMs(250);
  assert.ok(host.isIdle);
});
