// The messages without parts, which postpone a link's lapse and read the receiver's clock.
import assert from "node:assert/strict";
import { test } from "node:test";
import { coffer } from "#proto/forwarding.js";
import { aRequest } from "#test/forwarding/a-request.ts";
import { aForwardingPair, said } from "#test/forwarding/forwarding-pair.ts";
import { until } from "#test/until.ts";

test("an idle link sends only pings", async (t) => {
  await using pair = await aForwardingPair({ serve: () => said("") });
  await pair.links.forward(pair.leader, aRequest());
  const decode = t.mock.method(coffer.forwarding.v1.Message, "decode");
  const echoes = pair.echoes.length;
  await until("two pings", () => pair.echoes.length >= echoes + 2);
  assert.equal(decode.mock.callCount(), 0);
});

test("a request in flight postpones the lapse with each ping", async (t) => {
  const response = Promise.withResolvers<ReturnType<typeof said>>();
  await using pair = await aForwardingPair({ serve: () => response.promise, silence: { pingMs: 100 } });
  const decode = t.mock.method(coffer.forwarding.v1.Message, "decode");
  const forwarded = pair.links.forward(pair.leader, aRequest());
  const lapses = () => new Set(decode.mock.calls.map(({ result }) => result?.lapsesAtMs).filter(Boolean));
  await until("four lapses", () => lapses().size >= 4);
  response.resolve(said(""));
  assert.equal((await forwarded).status, 200);
});
