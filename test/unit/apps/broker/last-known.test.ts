import assert from "node:assert/strict";
import { test } from "node:test";
import { BrokerRejection } from "#apps/broker/broker-rejection.ts";
import { LastKnown } from "#apps/broker/cluster/last-known.ts";

const failing = (status: number) => Promise.reject<string>(new BrokerRejection(status, `status ${status}`));

test("the last response is used for an hour of an outage", async () => {
  let nowMs = 0;
  const known = new LastKnown<string>(() => nowMs);
  await known.get("a", Promise.resolve("session"));
  nowMs = 3_600_000;
  assert.equal(await known.get("a", failing(503)), "session");
  await assert.rejects(known.get("b", failing(503)), /503/);
  nowMs++;
  await assert.rejects(known.get("a", failing(503)), /503/);
});

test("a denial drops the last response", async () => {
  const known = new LastKnown<string>();
  await known.get("a", Promise.resolve("session"));
  await assert.rejects(known.get("a", failing(403)), /403/);
  await assert.rejects(known.get("a", failing(503)), /503/);
});

test("a cluster that hangs delays a request by two seconds", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const known = new LastKnown<string>();
  await known.get("a", Promise.resolve("session"));
  const waiting = known.get("a", new Promise(() => {}));
  t.mock.timers.tick(2000);
  assert.equal(await waiting, "session");
});
