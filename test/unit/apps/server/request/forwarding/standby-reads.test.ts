import assert from "node:assert/strict";
import { test } from "node:test";
import { StandbyReads } from "#apps/server/request/forwarding/standby-reads.ts";
import type { CoreResponse } from "#core/model/core-response.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { type ErrorCode, VaultError } from "#lib/base/vault-error.ts";
import { faultText } from "#lib/http/app.ts";
import type { Request } from "#sdk/logical/request.ts";
import { aForwardingNode } from "#test/forwarding/a-forwarding-node.ts";
import { aRequest } from "#test/forwarding/a-request.ts";

const RESPONSE = { requestId: "1" } as CoreResponse;

const DEFAULTS = {
  isReady: () => true,
  isRead: () => true,
  gate: (): MaybePromise<boolean> => Promise.resolve(true),
  staleMs: (): number | undefined => undefined,
  countStale: (_outcome: string) => {},
  knowsLeader: () => true,
  nowMs: () => 0,
  generation: () => 1,
  serve: async (_: Request): Promise<CoreResponse | undefined> => RESPONSE,
  failed: (_text: string) => {},
};

function aStandby(given: Partial<typeof DEFAULTS> = {}): StandbyReads {
  const world = { ...DEFAULTS, ...given };
  const cells = {
    generation: world.generation,
    leader: () => +world.knowsLeader(),
    auditBlocked: () => +!world.isReady(),
  };
  return new StandbyReads(
    aForwardingNode({
      data: { readsOnStandbys: true },
      thread: {
        status: { get: (cell: keyof typeof cells) => cells[cell]() },
        clock: { monotonicMs: world.nowMs },
        consensus: { followerGate: world.gate },
        logger: { error: (_: string, { error }: { error: string }) => world.failed(error) },
      },
      paths: { isReadOfAnyNode: world.isRead },
      pipeline: { readAsFollower: world.serve },
      links: { meter: { staleRead: world.countStale } },
      confirmed: { staleMs: world.staleMs() },
    }),
  );
}

const rejecting = (code: ErrorCode) => aStandby({ serve: () => Promise.reject(new VaultError(code, "no")) });
const aRead = (more: Partial<Request> = {}): Request => {
  const { wrapTtlSeconds, ...request } = aRequest({ operation: "read" });
  return { ...request, ...more };
};
const withHeader = (name: string, value: string): Request =>
  aRead({ headers: { get: (asked) => (asked === name ? value : undefined), names: () => [name] } });

test("a read is served once the leader has confirmed the state, and never before", async () => {
  const order: string[] = [];
  const standby = aStandby({
    gate: async () => {
      order.push("confirmed");
      return true;
    },
    serve: async () => {
      order.push("served");
      return RESPONSE;
    },
  });
  assert.equal(await standby.respond(aRead()), RESPONSE);
  assert.deepEqual(order, ["confirmed", "served"]);
  const alone = aStandby({ gate: () => false, serve: () => assert.fail("it would be old") });
  assert.equal(await alone.respond(aRead()), undefined);
});

test("a rejection that depends only on state is local; the leader decides all others", async () => {
  await assert.rejects(async () => rejecting("invalid_request").respond(aRead()), {
    code: "invalid_request",
  });
  for (const code of ["permission_denied", "audit_failed", "sealed", "not_executed"] as const)
    assert.equal(await rejecting(code).respond(aRead()), undefined, code);
});

test("a fault of this node is logged, and the leader responds", async () => {
  const failures: unknown[] = [];
  const fault = new Error("a table is damaged");
  const standby = aStandby({ serve: () => Promise.reject(fault), failed: (error) => failures.push(error) });
  assert.equal(await standby.respond(aRead()), undefined);
  assert.deepEqual(failures, [faultText(fault)]);
});

test("a response is dropped when a snapshot has replaced the state meanwhile", async () => {
  let generation = 1;
  const standby = aStandby({
    generation: () => generation,
    serve: async () => {
      generation++;
      return RESPONSE;
    },
  });
  assert.equal(await standby.respond(aRead()), undefined);
});

test("after a read that waited in vain the next ones do not wait, for a while", async () => {
  let nowMs = 0;
  let asked = 0;
  const standby = aStandby({
    gate: async () => {
      asked++;
      return false;
    },
    nowMs: () => nowMs,
  });
  for (let turn = 0; turn < 3; turn++) assert.equal(await standby.respond(aRead()), undefined);
  assert.equal(asked, 1);
  nowMs = 1000;
  await standby.respond(aRead());
  assert.equal(asked, 2);
});

test("clients that ask for the leader, or want their response wrapped, get it from there", async () => {
  const standby = aStandby();
  assert.equal(await standby.respond(aRead()), RESPONSE);
  assert.equal(await standby.respond(aRead({ wrapTtlSeconds: 60 })), undefined);
  assert.equal(await standby.respond(withHeader("x-vault-forward", "active-node")), undefined);
  assert.equal(await standby.respond(withHeader("x-vault-no-request-forwarding", "true")), undefined);
  assert.equal(await aStandby({ isReady: () => false }).respond(aRead()), undefined);
});

test("at a disconnected site, responses report their age; requests that need the leader wait", async () => {
  const cut = aStandby({ isReady: () => false, gate: () => false, staleMs: () => 61_001 });
  assert.deepEqual((await cut.respond(aRead()))?.headers, { Age: "62" });
  assert.equal(await cut.respond(aRead({ wrapTtlSeconds: 60 })), undefined);
  const isWrite = aStandby({ isReady: () => false, isRead: () => false, staleMs: () => 61_001 });
  assert.equal(await isWrite.respond(aRead()), undefined);
});

test("while stale reads are served and no leader is known, other requests fail immediately", async () => {
  const standby = aStandby({ isRead: () => false, knowsLeader: () => false, staleMs: () => 6000 });
  await assert.rejects(async () => standby.respond(aRead()), { code: "no_leader" });
});

test("a stale read that waits for a leader is tried once", async () => {
  const ages: unknown[] = [];
  const standby = aStandby({
    staleMs: () => 6000,
    serve: async ({ staleSeconds }) => void ages.push(staleSeconds),
  });
  const request = aRead();
  await standby.respond(request);
  await standby.respondStale(request);
  assert.deepEqual(ages, [6]);
});

test("stale reads are counted by outcome, and current ones are not", async () => {
  const outcomes: string[] = [];
  const countStale = (outcome: string) => void outcomes.push(outcome);
  await aStandby({ countStale }).respond(aRead());
  await aStandby({ countStale, staleMs: () => 6000 }).respond(aRead());
  await aStandby({ countStale, staleMs: () => 6000, serve: async () => undefined }).respond(aRead());
  assert.deepEqual(outcomes, ["served", "rejected"]);
});

test("the rejection of a stale read has the age too", async () => {
  const serve = () => Promise.reject(new VaultError("invalid_request", "no"));
  const standby = aStandby({ serve, staleMs: () => 6000 });
  await assert.rejects(async () => standby.respond(aRead()), { message: "no", headers: { Age: "6" } });
});
