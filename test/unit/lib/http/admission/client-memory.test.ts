import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryBudget } from "#lib/queues/memory-budget.ts";
import { ManualAdmission } from "#test/http/manual-admission.ts";

const MIB = 2 ** 20;

/** Unsent responses have a share of 4 MiB, and idle connections are closed from 8 MiB. */
function aThread() {
  const host = new ManualAdmission(new MemoryBudget(16 * MIB));
  const ended: string[] = [];
  const open = (name: string, bytes = 0) =>
    host.clients.open({ dismiss: () => ended.push(name), abort: () => ended.push(`${name} aborted`) }, bytes);
  function send(name: string, bytes: number, connection = open(name)) {
    connection.requests++;
    return host.clients.send(connection, bytes, () => ended.push(`${name} reset`));
  }
  function wait(ms: number): void {
    host.advanceMs(ms);
    host.turns(1);
  }
  return { host, ended, open, send, wait };
}

test("while memory is not short, no client is dropped, however long it stalls", () => {
  const { ended, open, send, wait } = aThread();
  open("idle", 3 * MIB);
  send("stalled", 4 * MIB);
  wait(3_600_000);
  assert.deepEqual(ended, []);
});

test("a single response that is larger than the whole budget is sent", () => {
  const { host, ended, send, wait } = aThread();
  send("giant", 100 * MIB);
  wait(60_000);
  assert.deepEqual([ended, host.budget.shortage("waiting")], [[], undefined]);
});

test("the connections that have been idle longest are closed, and no more than necessary", () => {
  const { ended, open, wait } = aThread();
  open("busy", MIB).requests++;
  open("old", 3 * MIB);
  wait(1);
  open("newer", 3 * MIB);
  wait(2000);
  open("new", 3 * MIB);
  wait(250);
  assert.deepEqual(ended, ["old"]);
});

test("a stalled reader yields its memory after 5 s, and a slow one keeps it", () => {
  const { host, ended, send, wait } = aThread();
  const slow = send("slow", 4 * MIB);
  send("stalled", 2 * MIB);
  wait(4000);
  assert.deepEqual(ended, []);
  host.clients.progress(slow);
  wait(1000);
  assert.deepEqual([ended, host.budget.unsentLoad], [["stalled aborted"], 1]);
});

test("a stalled stream does not close a connection that serves another request", () => {
  const { ended, open, send, wait } = aThread();
  const proxy = open("proxy");
  proxy.requests++;
  send("first", 3 * MIB, proxy);
  send("second", 3 * MIB, proxy);
  wait(5000);
  assert.deepEqual(ended, ["first reset"]);
});

test("responses that could not wait are limited to twice the share", () => {
  const { host, send, wait } = aThread();
  for (let count = 0; count < 20; count++) send("write", MIB);
  wait(250);
  assert.equal(host.budget.unsentLoad, 2);
});
