// Two members over real TLS.
import assert from "node:assert/strict";
import { test } from "node:test";
import { MemberCalls } from "#apps/server/request/members/member-calls.ts";
import { type MemberHandlers, pathOf } from "#apps/server/request/members/member-methods.ts";
import { MemberService } from "#apps/server/request/members/member-service.ts";
import { serveOldMember } from "#apps/server/request/members/previous-release.ts";
import { ForwardError, RelayedResponse } from "#cluster/forwarding/outcome.ts";
import { decodeRequest, encodeRequest } from "#cluster/forwarding/wire/forwarded-request.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { GrpcSession } from "#raft/grpc/wire/grpc-session.ts";
import { aCluster } from "#test/conditions/observed-clusters.ts";
import { aRequest } from "#test/forwarding/a-request.ts";
import { aForwardingPair, keyOf } from "#test/forwarding/forwarding-pair.ts";

/** @param isOld the receiver lacks the methods, and serves the requests of a 0.7.0 member instead */
async function aPair(given: Partial<MemberHandlers>, isOld = false, callerProves = keyOf("barrier")) {
  const handlers = given as MemberHandlers;
  const pair = await aForwardingPair({
    callerProves,
    async serve(_, encoded) {
      const { status, body } = (await serveOldMember(handlers, encoded)) ?? assert.fail("a client's request");
      const fields = { status, body: body as Uint8Array, contentType: undefined, headers: {} };
      return { response: new RelayedResponse(fields), isNotExecuted: false };
    },
    ...(!isOld && { methods: (streams) => new MemberService(handlers, streams, { error() {} } as never) }),
  });
  const calls = new MemberCalls(pair.links, { monotonicMs: () => performance.now() });
  const call = (name: keyof MemberHandlers, request: object, timeoutMs = 20_000) =>
    calls.call(pair.leader.id, name, request as never, timeoutMs);
  return Object.assign(pair, { call });
}

const LINEAGE = { clusterId: "c", lineageId: "l" };
const REPLACED = [{ id: "k", forkIndex: 2 ** 40, terms: [{ index: 1, term: 1 }], atMs: 5, by: "a" }];
const QUERY = {
  namespacePath: "",
  people: ["a"],
  entityIds: { e: true },
  kinds: [],
  sinceMs: 0,
  beforeMs: 9,
};

for (const isOld of [false, true]) {
  const member = isOld ? "a 0.7.0 member" : "a member";
  for (const [name, request, response] of [
    ["Figures", {}, { requests: 0, requestMs: 1.5, forwarded: 2, freeBytes: 2 ** 40, storedBytes: 4 }],
    ["Conditions", {}, { conditions: [{ name: "sealed", cause: "", sinceMs: 0, mayNotReturn: true }] }],
    [
      "SearchActivity",
      { ...QUERY, limit: 5, rightsPaths: { sys: ["policy/:name"] } },
      { events: [{ event: { path: "x".repeat(2_000_000), errorCode: "" }, times: [1] }], gaps: [] },
    ],
    [
      "FailoverStep",
      { kind: "lead", pledge: "p", lineage: { ...LINEAGE, replaced: REPLACED }, changes: "" },
      { lineage: LINEAGE, end: { index: 0, term: 0, terms: [] }, isLeading: false, leaderHeardMsAgo: 0 },
    ],
  ] as const)
    test(`${name} carries its request to ${member}, and the response back`, async (t) => {
      const handler = t.mock.fn(async (_: object) => response);
      await using pair = await aPair({ [name]: handler }, isOld);
      assert.partialDeepStrictEqual(await pair.call(name, request), response);
      assert.deepEqual(handler.mock.calls[0]?.arguments, [request]);
    });

  for (const verdict of [{ isAdmitted: true }, { isAdmitted: false }, {}])
    test(`${member} judges a large body: ${JSON.stringify(verdict)}`, async () => {
      const Admits = async ({ request }: { request: Uint8Array }) =>
        decodeRequest(request)?.operation === "patch" ? verdict : assert.fail("the operation was lost");
      await using pair = await aPair({ Admits }, isOld);
      const request = encodeRequest(aRequest({ operation: "patch" }));
      assert.deepEqual(await pair.call("Admits", { request }), verdict);
    });
}

for (const [what, thrown, expected] of [
  ["a rejection", new VaultError("invalid_request", "no"), VaultError],
  ["a step that may be repeated", new VaultError("not_executed", "later"), ForwardError],
  // A failover would otherwise leave its site halted.
  ["a failure, which is no rejection", new TypeError("bug"), Error],
] as const)
  test(`the caller recognizes ${what}`, async () => {
    await using pair = await aPair({ FailoverStep: () => Promise.reject(thrown) });
    await assert.rejects(
      pair.call("FailoverStep", { kind: "look" }),
      (error: Error) => error.constructor === expected,
    );
  });

test("a question for the leader is abandoned once another node leads", async () => {
  await using pair = await aPair({ Admits: () => new Promise(() => {}) });
  pair.lead({ id: 33, apiAddress: "" });
  await assert.rejects(pair.call("Admits", { request: new Uint8Array() }), ForwardError);
  assert.deepEqual(pair.losses, ["another node is the leader now"]);
});

test("a call that gets no response times out", async () => {
  await using pair = await aPair({ Figures: () => new Promise(() => {}) });
  await assert.rejects(pair.call("Figures", {}, 1), ForwardError);
});

test("nothing is sent to a member without the same root key", async () => {
  await using pair = await aPair({ Figures: () => assert.fail("it was called") }, false, keyOf("other"));
  await assert.rejects(pair.call("Figures", {}), { outcome: "not-executed" });
});

test("a member's certificate is not enough, even while that member has proved itself elsewhere", async () => {
  await using pair = await aPair({ Conditions: async () => ({ conditions: [], cluster: aCluster() }) });
  await pair.call("Conditions", {});
  const session = new GrpcSession({ socket: await pair.dial(), maxMessageBytes: 1000, onClose() {} });
  const never = new Promise<void>(() => {});
  for (const metadata of [{}, { "coffer-proof": "ab".repeat(32) }])
    assert.equal((await session.unary(pathOf("Conditions"), new Uint8Array(), never, { metadata })).code, 7);
  session.destroy();
});
