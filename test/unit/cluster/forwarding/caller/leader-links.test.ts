import assert from "node:assert/strict";
import { test } from "node:test";
import { LeaderLinks } from "#cluster/forwarding/caller/leader-links.ts";
import { ForwardError } from "#cluster/forwarding/outcome.ts";
import { encodeRequest } from "#cluster/forwarding/wire/forwarded-request.ts";
import type { ForwardedResponse } from "#cluster/forwarding/wire/forwarded-response.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import type { Request } from "#sdk/logical/request.ts";
import { aRequest } from "#test/forwarding/a-request.ts";
import { aForwardingPair, type ForwardingPair, keyOf, said } from "#test/forwarding/forwarding-pair.ts";
import { until } from "#test/until.ts";

const text = (bytes: Uint8Array | undefined): string => new TextDecoder().decode(bytes);
const outcomeIs = (outcome: ForwardError["outcome"]) => (error: unknown) =>
  error instanceof ForwardError && error.outcome === outcome;

test("a forwarded request gets the leader's response", async () => {
  const seen: Request[] = [];
  await using pair = await aForwardingPair({
    serve: (request) => {
      seen.push(request);
      return said("done");
    },
  });
  const response = await pair.links.forward(pair.leader, aRequest());
  assert.equal(response.status, 200);
  assert.equal(text(response.body), "done");
  assert.deepEqual(response.headers, { "X-A": "b" });
  assert.equal(seen[0]?.connection.remoteAddress, "10.1.2.3");
});

test("concurrent requests get their own responses, also large ones", async () => {
  await using pair = await aForwardingPair({
    serve: async ({ path, parameters }) => {
      const data = parameters.get("data");
      await new Promise((resolve) => setTimeout(resolve, Math.random() * 10));
      return said(`${path} ${data instanceof RawJson ? data.bytes.length : 0}`);
    },
  });
  const sizes = Array.from({ length: 100 }, (_, at) => (at % 10 === 0 ? 300_000 : 10) + at);
  const responses = await Promise.all(
    sizes.map((size, at) =>
      pair.links.forward(
        pair.leader,
        aRequest({ path: `p${at}`, parameters: new Map([["data", new RawJson(new Uint8Array(size))]]) }),
      ),
    ),
  );
  assert.deepEqual(
    responses.map(({ body }) => text(body)),
    sizes.map((size, at) => `p${at} ${size}`),
  );
});

test("a receiver that does not hold the barrier's keys never sees a request", async () => {
  let served = 0;
  await using pair = await aForwardingPair({
    serve: () => {
      served++;
      return said("");
    },
    receiverProves: keyOf("planted"),
  });
  await assert.rejects(pair.links.forward(pair.leader, aRequest()), outcomeIs("not-executed"));
  assert.deepEqual(pair.losses, ["the other end has not proved that it holds the barrier's keys"]);
  assert.equal(served, 0);
});

test("a caller without the barrier's keys is rejected", async () => {
  // It believes whatever the receiver says, and proves nothing.
  const lies = keyOf("barrier");
  let asked = 0;
  await using pair = await aForwardingPair({
    serve: () => said(""),
    callerProves: (message) => (++asked === 1 ? lies(message) : new Uint8Array(32)),
  });
  await assert.rejects(pair.links.forward(pair.leader, aRequest()));
  assert.deepEqual(pair.rejections, ["the caller has not proved that it holds the barrier's keys"]);
});

test("a sealed node forwards nothing, and nothing is forwarded to one", async () => {
  const sealed = (): undefined => undefined;
  for (const proves of [{ callerProves: sealed }, { receiverProves: sealed }]) {
    await using pair = await aForwardingPair({ serve: () => said(""), ...proves });
    await assert.rejects(pair.links.forward(pair.leader, aRequest()), outcomeIs("not-executed"));
  }
});

test("after a leader is killed, sent requests have an unknown outcome, and unsent ones are not executed", async () => {
  let arrived = (): void => {};
  const arrival = new Promise<void>((resolve) => {
    arrived = resolve;
  });
  await using pair = await aForwardingPair({
    serve: () => {
      arrived();
      return new Promise<ForwardedResponse>(() => {});
    },
  });
  const lost = pair.links.forward(pair.leader, aRequest());
  await arrival;
  await pair.kill();
  await assert.rejects(lost, outcomeIs("unknown"));
  await assert.rejects(pair.links.forward(pair.leader, aRequest()), outcomeIs("not-executed"));
});

test("a request that the leader declines counts as not executed", async () => {
  await using pair = await aForwardingPair({ serve: () => ({ ...said(""), isNotExecuted: true }) });
  await assert.rejects(pair.links.forward(pair.leader, aRequest()), outcomeIs("not-executed"));
});

test("requests to a hung leader fail soon after another node leads", async () => {
  await using pair = await aForwardingPair({ serve: () => new Promise<ForwardedResponse>(() => {}) });
  const hanging = pair.links.forward(pair.leader, aRequest());
  setTimeout(() => pair.lead({ id: 33, apiAddress: "" }), 50);
  const startedAt = performance.now();
  await assert.rejects(hanging, outcomeIs("unknown"));
  assert.ok(performance.now() - startedAt > 500, "one that stepped down has time to finish");
});

test("a call for any member is not abandoned because another node leads", async () => {
  await using pair = await aForwardingPair({
    serve: () => new Promise((resolve) => setTimeout(resolve, 1300, said("{}"))),
  });
  pair.lead({ id: 33, apiAddress: "" });
  const response = await pair.links.use(pair.leader, (link) =>
    link.call({ bytes: encodeRequest(aRequest()), remainingMs: () => 20_000, isForAnyMember: true }),
  );
  assert.equal(text(response.body), "{}");
});

test("an oversized response fails its request, and the link stays open", async () => {
  await using pair = await aForwardingPair({
    serve: ({ path }) => said("x".repeat(path === "large" ? 200_000 : 10)),
    maxBytes: 100_000,
  });
  await assert.rejects(pair.links.forward(pair.leader, aRequest({ path: "large" })), outcomeIs("unknown"));
  assert.equal((await pair.links.forward(pair.leader, aRequest())).status, 200);
});

test("a stopping leader completes its requests, and accepts no new ones", async () => {
  const waiting: ((response: ForwardedResponse) => void)[] = [];
  await using pair = await aForwardingPair({
    serve: () => new Promise<ForwardedResponse>((resolve) => waiting.push(resolve)),
  });
  const first = pair.links.forward(pair.leader, aRequest());
  while (waiting.length === 0) await new Promise((resolve) => setImmediate(resolve));
  const left = pair.leave(5000);
  const second = pair.links.forward(pair.leader, aRequest());
  const rejected = assert.rejects(second, outcomeIs("not-executed"));
  await rejected;
  for (const resolve of waiting) resolve(said("done"));
  assert.equal(text((await first).body), "done");
  await left;
});

test("a link stays open to a member only while it may lead next", async () => {
  await using pair = await aForwardingPair({ serve: () => said("done") });
  pair.lead(undefined);
  pair.succeed([pair.leader]);
  await until("a link", () => pair.dialled || undefined);
  pair.lead(pair.leader);
  assert.equal((await pair.links.forward(pair.leader, aRequest())).status, 200);
  assert.equal(pair.dialled, 1, "its first request finds a link");
  pair.lead(undefined);
  pair.succeed([]);
  await until("the link's end", () => pair.losses[0]);
  assert.deepEqual(pair.losses, ["it will not lead"]);
});

test("busy links are pinged too, and a missing member differs from a silent one", async () => {
  await using pair = await aForwardingPair({ serve: () => new Promise<ForwardedResponse>(() => {}) });
  const waiting = pair.links.forward(pair.leader, aRequest());
  const tookMs = await until("a sign of life", () => pair.echoes[0]);
  assert.ok(tookMs > 0 && tookMs < 1000);
  await pair.kill();
  await assert.rejects(waiting);
  pair.succeed([pair.leader]);
  await until("an attempt in vain", () => pair.echoes.includes(undefined) || undefined);
});

test("an unreachable successor is dialed again after a pause", async () => {
  await using pair = await aForwardingPair({ serve: () => said("") });
  await pair.kill();
  pair.succeed([pair.leader]);
  await until("a second attempt", () => pair.dialled > 1 || undefined);
  assert.ok(pair.dialled <= 3, `${pair.dialled}`);
});

/** A pair whose leader has a request and never answers it. */
async function aHangingRequest() {
  const arrival = Promise.withResolvers<void>();
  const pair = await aForwardingPair({
    serve: () => {
      arrival.resolve();
      return new Promise<ForwardedResponse>(() => {});
    },
  });
  const lost = assert.rejects(pair.links.forward(pair.leader, aRequest()), outcomeIs("unknown"));
  await arrival.promise;
  return { pair, lost };
}

test("a frozen former leader is abandoned sooner than a slow one", async () => {
  const [still, slow] = [await aHangingRequest(), await aHangingRequest()];
  await using _still = still.pair;
  await using _slow = slow.pair;
  still.pair.freeze();
  const givenUp: string[] = [];
  for (const { pair } of [still, slow]) pair.lead({ id: 33, apiAddress: "" });
  await Promise.all([
    still.lost.then(() => givenUp.push("still")),
    slow.lost.then(() => givenUp.push("slow")),
  ]);
  assert.deepEqual(givenUp, ["still", "slow"]);
});

test("a small response overtakes large ones, which together exceed what the caller may assemble", async () => {
  const large = said("x".repeat(3_000_000));
  await using pair = await aForwardingPair({
    serve: ({ path }) => (path === "large" ? large : said("small")),
  });
  let received = 0;
  const larges = Array.from({ length: 16 }, () =>
    pair.links.forward(pair.leader, aRequest({ path: "large" })).then(() => received++),
  );
  await Promise.race(larges);
  await pair.links.forward(pair.leader, aRequest());
  assert.ok(received < 16);
  await Promise.all(larges);
});

test("an unreachable successor is dialed once per second", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  let nowMs = 10_000;
  const dialedAtMs: number[] = [];
  const dial = (): Promise<never> => {
    dialedAtMs.push(nowMs);
    return Promise.reject(new Error("refused"));
  };
  const links = new LeaderLinks({
    leader: () => undefined,
    successors: () => [{ id: 2, apiAddress: "" }],
    connect: () => ({ dial, ends: { caller: 1, receiver: 2, callerPin: "" } }),
    prove: keyOf("barrier"),
    limits: { maxBytes: 1, maxTotalBytes: 1, maxCalls: 1, maxMessageBytes: 1 },
    clock: { monotonicMs: () => nowMs },
    silence: { pingMs: 200 },
    silent() {},
    onEcho() {},
    lost() {},
  });
  for (; nowMs < 12_500; nowMs += 100) {
    t.mock.timers.tick(100);
    await new Promise((resolve) => setImmediate(resolve));
  }
  links.close();
  assert.deepEqual(dialedAtMs, [10_000, 11_000, 12_000]);
});

for (const [why, makeUnneeded] of [
  ["its member will not lead", (pair: ForwardingPair) => pair.lead(undefined)],
  ["it is renewed", (pair: ForwardingPair) => pair.links.renew()],
] as const) {
  test(`closing a link because ${why} is not a failed health check`, async () => {
    // Every check sends a ping, including the one that closes the link.
    await using pair = await aForwardingPair({ serve: () => said(""), silence: { pingMs: 1 } });
    await pair.links.forward(pair.leader, aRequest());
    makeUnneeded(pair);
    await until("the link is closed", () => pair.losses.length === 1 && pair.connections === 0);
    assert.ok(!pair.echoes.includes(undefined));
  });
}

test("the pings that a silent link loses are failed health checks, even if it is no longer needed", async () => {
  const silence = { pingMs: 1, suspectMs: 200, idleMs: 60_000 };
  await using pair = await aForwardingPair({ serve: () => said(""), silence });
  await pair.links.forward(pair.leader, aRequest());
  pair.freeze();
  await until("the link is suspected", () => pair.silences.length > 0);
  pair.lead(undefined);
  await until("a failed health check", () => pair.echoes.includes(undefined));
});
