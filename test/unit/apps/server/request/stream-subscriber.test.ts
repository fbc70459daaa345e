import assert from "node:assert/strict";
import { test } from "node:test";
import { StreamSubscriber } from "#apps/server/request/events/stream-subscriber.ts";
import { Subscription } from "#core/events/subscription.ts";

const MESSAGE = 'data: {"cursor":"c","events":[]}\n\n';

async function openStream(isCurrent: boolean) {
  const cancel = test.mock.fn();
  const subscriber = new StreamSubscriber({
    subscription: await Subscription.of({ type: "*", namespace: "", namespaces: [], filter: "" }),
    rights: () => assert.fail("only the feed checks permissions"),
    isCurrent: async () => isCurrent,
  });
  const body = subscriber.begin({ follow: () => ({ cursor: "c", resume: () => {}, cancel }) }, undefined);
  return { subscriber, body, cancel };
}

test("a node that cannot confirm its state ends the stream instead of sending a heartbeat", async () => {
  const { subscriber, body } = await openStream(false);
  subscriber.idle();
  assert.equal(await new Response(body).text(), MESSAGE);
});

test("a client that does not read its heartbeats is dropped", async () => {
  const { subscriber, body } = await openStream(true);
  for (let beat = 0; beat < 10; beat++) subscriber.idle();
  await new Promise(setImmediate);
  assert.equal(await new Response(body).text(), MESSAGE.repeat(4));
});

test("a client that disconnects leaves the feed", async () => {
  const { subscriber, body, cancel } = await openStream(true);
  await body.cancel();
  subscriber.end();
  assert.equal(cancel.mock.callCount(), 1);
});
