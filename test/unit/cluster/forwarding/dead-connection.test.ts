// A connection between two members that swallows everything and gives it back later, while new ones work: a firewall that
// forgot it, or a path that drops large packets.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ForwardError } from "#cluster/forwarding/outcome.ts";
import type { ForwardedResponse } from "#cluster/forwarding/wire/forwarded-response.ts";
import type { Request } from "#sdk/logical/request.ts";
import { Flows } from "#test/chaos/flows.ts";
import { aRequest } from "#test/forwarding/a-request.ts";
import { aForwardingPair, type ForwardingPairOptions, said } from "#test/forwarding/forwarding-pair.ts";
import { until } from "#test/until.ts";

const SHORT = { pingMs: 20, suspectMs: 200, idleMs: 300, busyMs: 500, unreachableMs: 300 };
const NEVER = { pingMs: 20, suspectMs: 60_000, idleMs: 60_000, busyMs: 60_000, unreachableMs: 60_000 };
const isUnknown = (error: unknown): boolean => error instanceof ForwardError && error.outcome === "unknown";

/** A pair whose first connection has carried a request, and what was served. */
async function aPairThroughFlows(options: Partial<ForwardingPairOptions>) {
  let flows: Flows | undefined;
  const served: string[] = [];
  const pair = await aForwardingPair({
    serve: (request) => {
      served.push(request.path);
      return said("done");
    },
    through: async (port) => {
      flows = await Flows.before(port);
      return flows.port;
    },
    ...options,
  });
  assert.ok(flows);
  await pair.links.forward(pair.leader, aRequest({ path: "first" }));
  const [first] = flows.all;
  assert.ok(first);
  return {
    pair,
    first,
    served,
    async [Symbol.asyncDispose]() {
      await pair[Symbol.asyncDispose]();
      flows?.[Symbol.dispose]();
    },
  };
}

test("requests soon go over another connection, and what the dead one held is never executed", async () => {
  await using there = await aPairThroughFlows({ silence: SHORT });
  const { pair, first, served } = there;
  first.there.cut();
  const lost = assert.rejects(pair.links.forward(pair.leader, aRequest({ path: "swallowed" })), isUnknown);
  await until("another connection is tried", () => pair.silences[0]);
  await until("requests pass again", async () => {
    const passed = pair.links.forward(pair.leader, aRequest({ path: "fresh" }));
    const soon = new Promise<undefined>((resolve) => setTimeout(resolve, 50, undefined));
    passed.catch(() => {});
    return Promise.race([passed, soon]);
  });
  await lost;
  first.there.heal();
  await until("the leader has read all of it", () => pair.connections === 1 || undefined);
  assert.ok(!served.includes("swallowed"), served.join());
});

test("a leader that no connection reaches counts as unreachable, until one does again", async () => {
  await using pair = await aForwardingPair({ serve: () => said("done"), silence: SHORT });
  pair.succeed([pair.leader]);
  await pair.links.forward(pair.leader, aRequest());
  pair.freeze();
  await until("it is noticed", () => !pair.links.reaches(pair.leader.id) || undefined);
  pair.thaw();
  await until("it is reached again", () => pair.links.reaches(pair.leader.id) || undefined);
});

test("a request that arrives after its client's timeout is not executed", async () => {
  await using there = await aPairThroughFlows({ silence: NEVER });
  const { pair, first, served } = there;
  first.there.cut();
  const late = pair.links.forward(pair.leader, aRequest({ path: "late", remainingMs: () => 50 }));
  // The deadline is set when the request is sent, in the next turn.
  await new Promise(setImmediate);
  const startedMs = performance.now();
  await until("the client's time is over", () => performance.now() - startedMs > 60 || undefined);
  first.there.heal();
  await assert.rejects(late, { outcome: "not-executed" });
  assert.deepEqual(served, ["first"]);
});

test("the leader gets the client's deadline, not the shorter timeout of the connection", async () => {
  const asked: Request[] = [];
  await using pair = await aForwardingPair({
    serve: (request) => {
      asked.push(request);
      return new Promise<ForwardedResponse>(() => {});
    },
  });
  let remainingMs = 90_000;
  const gone = assert.rejects(
    pair.links.forward(pair.leader, aRequest({ remainingMs: () => remainingMs })),
    isUnknown,
  );
  const leftMs = (await until("the leader has it", () => asked[0])).remainingMs?.() ?? 0;
  remainingMs = 0;
  await gone;
  assert.ok(leftMs > 80_000 && leftMs <= 90_000, `${leftMs}`);
});

test("the leader abandons a request once its client has disconnected", async () => {
  const asked: Request[] = [];
  await using pair = await aForwardingPair({
    serve: (request) => {
      asked.push(request);
      return new Promise<ForwardedResponse>(() => {});
    },
  });
  let isThere = true;
  const request = aRequest({ remainingMs: () => (isThere ? 5000 : 0) });
  const gone = assert.rejects(pair.links.forward(pair.leader, request), isUnknown);
  const [there] = await until("the leader has it", () => (asked.length > 0 ? asked : undefined));
  const leftMs = there?.remainingMs?.() ?? 0;
  assert.ok(leftMs > 3000 && leftMs <= 5000, `${leftMs}`);
  isThere = false;
  await gone;
  await until("the leader knows", () => there?.remainingMs?.() === 0 || undefined);
});
