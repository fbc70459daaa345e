// Which part of a node answers a request while the node's state changes.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { Forwarder } from "#apps/server/request/forwarding/forwarder.ts";
import { LeaderRequests } from "#apps/server/request/leader-requests.ts";
import { RequestHandler, type RequestHandlerOptions } from "#apps/server/request/request-handler.ts";
import { RequestQueues } from "#apps/server/request/request-queues.ts";
import { approleEngine } from "#auth/approle/approle-engine.ts";
import { quotaPaths } from "#core/quotas/quota-paths.ts";
import type { VaultError } from "#lib/base/vault-error.ts";
import { MemoryBudget } from "#lib/queues/memory-budget.ts";
import type { Request } from "#sdk/logical/request.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { aForwardingNode } from "#test/forwarding/a-forwarding-node.ts";
import { aRequest } from "#test/forwarding/a-request.ts";
import { ManualAdmission } from "#test/http/manual-admission.ts";

test("a request that finds the node sealed reports that, even during an unseal", async () => {
  let looks = 0;
  // Another thread unseals it after the first look.
  const barrier = { isSealed: true };
  Object.defineProperty(barrier, "isSealed", { get: () => looks++ === 0 });
  const pipeline = {
    respondSealed: async () => "sealed",
    handle: () => assert.fail("nobody has proved that this node's state is the latest"),
  };
  const handler = new RequestHandler({
    thread: { barrier, status: {}, consensus: {} },
    parts: { pipeline, paths: { ofSystem: () => undefined } },
  } as unknown as RequestHandlerOptions);
  assert.equal(await handler.serve({} as never, { respond: () => undefined } as never), "sealed");
});

test("a login counts once toward its quota, and takes no place in the queue if it exceeds the quota", async () => {
  const paths = quotaPaths(() => undefined);
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const mounts = [
    { path: "sys/", type: "system" },
    { path: "auth/approle/", type: "approle" },
  ];
  const core = await aCore({ engines: [system, approleEngine], mounts });
  await core.post("sys/quotas/rate-limit/all", { rate: 2, interval: "1h" });
  let queued = 0;
  const run = async (_kind: unknown, _: unknown, login: () => unknown) => {
    queued++;
    return login();
  };
  const handler = new LeaderRequests({
    thread: { status: { openLeaderTerm: 1 }, consensus: { readGate: () => true } },
    parts: { pipeline: core.thread.pipeline, paths: { loginMountOf: () => "approle" } },
    queues: { run, requireRoom() {} },
  } as never);
  const login = async () =>
    handler.serve(aRequest({ path: "auth/approle/login", operation: "update" }), "client");
  const exceedsQuota = () => login().catch(({ message }: VaultError) => message.includes("quota exceeded"));
  const results = await core.node.turns.during(Promise.all(Array.from({ length: 4 }, exceedsQuota)));
  assert.deepEqual(results, [false, false, true, true]);
  assert.equal(queued, 2);
});

test("a standby holds a login beyond 256 forwarded ones, and still forwards other requests", async () => {
  const login = aRequest({ path: "auth/approle/login", operation: "update" });
  const host = new ManualAdmission(new MemoryBudget(2 ** 30), {
    started: () => {},
    refused: () => seen.rejected++,
  });
  const seen = { forwarded: 0, rejected: 0 };
  const forward = (_leader: unknown, request: unknown) => {
    seen.forwarded++;
    return request === login ? new Promise(() => {}) : Promise.resolve("written");
  };
  const handler = new Forwarder(
    aForwardingNode({
      paths: {
        loginMountOf: (asked: unknown) => (asked === login ? "approle" : undefined),
        isTransactional: () => false,
      },
      links: { forward },
      queues: new RequestQueues({ host, pendingWrites: () => 0 }),
    }),
  );
  for (let sent = 0; sent < 257; sent++) void handler.handle(login);
  host.turns(100);
  assert.equal(await handler.handle(aRequest({ path: "kv/a", operation: "update" })), "written");
  assert.deepEqual(seen, { forwarded: 257, rejected: 0 });
});

test("a login that has waited on a standby goes to the leader of that moment", async () => {
  const host = new ManualAdmission(new MemoryBudget(2 ** 30));
  let leader = { id: 2 };
  const forward = async ({ id }: { id: number }) => `served by ${id}`;
  const handler = new Forwarder(
    aForwardingNode({
      paths: { loginMountOf: () => "approle", isTransactional: () => false, onlyReads: () => false },
      links: {
        forward,
        get leader() {
          return leader;
        },
      },
      queues: new RequestQueues({ host, pendingWrites: () => 0 }),
    }),
  );
  const response = handler.handle(aRequest({ path: "auth/approle/login", operation: "update" }));
  await setImmediate();
  leader = { id: 3 };
  for (let turn = 0; turn < 3; turn++, await setImmediate()) host.turns(1);
  assert.equal(await response, "served by 3");
});

test("a login that has waited in the queue is not executed in a later term", async () => {
  const status = { openLeaderTerm: 1 };
  const run = async (_kind: unknown, _: unknown, login: () => unknown) => {
    status.openLeaderTerm = 3;
    return login();
  };
  const pipeline = { admit() {}, handle: () => assert.fail("the proof of leadership is outdated") };
  const handler = new LeaderRequests({
    thread: { status, consensus: { readGate: () => true } },
    parts: { pipeline, paths: { loginMountOf: () => "approle" } },
    queues: { run, requireRoom() {} },
  } as never);
  const login = aRequest({ path: "auth/approle/login", operation: "update" });
  await assert.rejects(async () => handler.serve(login, "client"), { code: "no_leader" });
});

function ofClient(fields: Partial<Request>): Request {
  const { isFromNode: _, ...request } = aRequest(fields);
  return request;
}

function aLaggingLeader() {
  const host = new ManualAdmission(new MemoryBudget(2 ** 30));
  const state = { pendingWrites: 512, openLeaderTerm: 1, started: [] as string[] };
  const handler = new LeaderRequests({
    thread: { status: state, consensus: { readGate: () => true } },
    parts: {
      pipeline: { handle: ({ path }: Request) => new Promise(() => state.started.push(path)) },
      paths: {
        loginMountOf() {},
        mountOf: ({ path }: Request) => path.split("/")[0],
        onlyReads: ({ operation }: Request) => operation === "read",
      },
    },
    queues: new RequestQueues({ host, pendingWrites: () => state.pendingWrites }),
  } as never);
  const send = async (path: string, operation: Request["operation"] = "update") =>
    handler.serve(ofClient({ path, operation }), "client");
  return { host, state, send };
}

test("while commits lag, 10,000 writes wait without blocking another mount, and then all start", () => {
  const { host, state, send } = aLaggingLeader();
  for (let sent = 0; sent < 10_000; sent++) void send("kv/a");
  void send("other/a");
  host.turns(200);
  assert.deepEqual(state.started.toSorted(), [...Array(8).fill("kv/a"), "other/a"]);
  state.pendingWrites = 0;
  host.advanceMs(250);
  host.turns(200);
  assert.equal(state.started.length, 10_001);
});

test("reads and a step-down do not wait for lagging commits", () => {
  const { state, send } = aLaggingLeader();
  void send("kv/a", "read");
  void send("sys/step-down");
  assert.deepEqual(state.started, ["kv/a", "sys/step-down"]);
});

test("a write that has waited in the queue is not executed in a later term", async () => {
  const { host, state, send } = aLaggingLeader();
  const write = send("kv/a");
  state.openLeaderTerm = 3;
  host.turns(1);
  await assert.rejects(write, { code: "no_leader" });
});

test("5,000 requests for a hung mount leave a standby's stream open to another mount", async () => {
  const host = new ManualAdmission(new MemoryBudget(2 ** 30));
  let hung = 0;
  const forward = async (_: unknown, { path }: Request) =>
    path === "hung" ? new Promise(() => hung++) : "written";
  const handler = new Forwarder(
    aForwardingNode({
      paths: { loginMountOf() {}, mountOf: ({ path }: Request) => path, isTransactional: () => false },
      links: { forward },
      queues: new RequestQueues({ host, pendingWrites: () => 0 }),
    }),
  );
  for (let sent = 0; sent < 5000; sent++)
    void handler.handle(ofClient({ path: "hung", operation: "update" }));
  const other = handler.handle(ofClient({ path: "kv", operation: "update" }));
  await setImmediate();
  host.turns(100);
  assert.equal(await other, "written");
  assert.ok(hung < 3200, `${hung} were forwarded`);
});
