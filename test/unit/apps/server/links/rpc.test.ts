// A thread closes its links while its background work stops, and must not wait for that work forever.
import assert from "node:assert/strict";
import { test } from "node:test";
import { MessageChannel } from "node:worker_threads";
import { Rpc } from "#apps/server/links/rpc.ts";

const unanswered = () => new Rpc<{ status(): string }>(new MessageChannel().port1, {});

test("closing rejects a pending call", async () => {
  const rpc = unanswered();
  const pending = rpc.call("status");
  rpc.close();
  await assert.rejects(pending, /the thread has exited/);
});

test("a call after closing is rejected", async () => {
  const rpc = unanswered();
  rpc.close();
  await assert.rejects(rpc.call("status"), /the thread has exited/);
});
