// A real pipeline executes each forwarded request, and its response is lost.
import assert from "node:assert/strict";
import { test } from "node:test";
import { forwardTracked } from "#apps/server/request/forwarding/tracked-forwarding.ts";
import { approleEngine } from "#auth/approle/approle-engine.ts";
import { ForwardError, RelayedResponse } from "#cluster/forwarding/outcome.ts";
import type { CoreResponse } from "#core/model/core-response.ts";
import { cubbyholeEngine } from "#engines/cubbyhole/cubbyhole-engine.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { writeOutcome } from "#http-api/write-response.ts";
import { fillRandom } from "#lib/crypto/secure-random.ts";
import type { Request } from "#sdk/logical/request.ts";
import { InterruptedAfterUse } from "#sdk/logical/request-progress.ts";
import type { Proposal } from "#storage/consensus.ts";
import { EventRingReader, EventRingWriter } from "#storage/shared/event-ring.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";
import { MAX_RECEIPT_BYTES, RECEIPT_RING_BYTES, Receipts } from "#storage/shared/receipts.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { asRequest, type TestRequest } from "#test/core-harness/test-request.ts";
import { accountsCore } from "#test/effects/accounts-core.ts";
import { aForwardingNode } from "#test/forwarding/a-forwarding-node.ts";
import { wrapped, wrappingCore } from "../../../../core/wrapping/wrapping-core.ts";

const WRITE: TestRequest = { method: "POST", path: "kv/data/a", body: { data: { password: "hunter2" } } };

async function aStandby(given?: TestCore) {
  const audited: string[] = [];
  const core =
    given ??
    (await aCore({
      engines: [kvEngine, cubbyholeEngine, approleEngine],
      mounts: [
        { path: "cubbyhole/", type: "cubbyhole" },
        { path: "kv/", type: "kv", options: { version: "2" } },
        { path: "auth/approle/", type: "approle" },
      ],
      audit: {
        isEnabled: true,
        request: ({ request, operation }) => void audited.push(`request ${operation} ${request.id}`),
        response: ({ request, operation }) => void audited.push(`response ${operation} ${request.id}`),
      },
    }));
  const memory = new SharedArrayBuffer(RECEIPT_RING_BYTES);
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  for (const cell of ["leader", "term", "appliedTerm"] as const) status.set(cell, 2);
  return { core, audited, memory, status, ring: new EventRingWriter(memory) };
}

interface Loss {
  /** How many of the request's proposals commit. */
  readonly commits?: number;
  readonly response?: RelayedResponse;
  /** Default: the standby applies an entry of the next term. */
  readonly afterward?: () => void;
}

function lose(standby: Awaited<ReturnType<typeof aStandby>>, asked: TestRequest, loss: Loss = {}) {
  const { core, memory, status, ring } = standby;
  const { commits = 99, afterward = () => status.set("appliedTerm", 3) } = loss;
  const seen = { proposals: [] as Proposal[], original: undefined as CoreResponse | undefined, nowMs: 0 };
  const stop = core.consensus.intercept((proposal) => {
    if (seen.proposals.push(proposal) > commits) return { kind: "not-leader" };
    if (proposal.receipt) ring.publish([{ index: 1, logTimeMs: 0, bytes: proposal.receipt }], 1);
    return undefined;
  });
  const shortly = (callback: () => void) => {
    seen.nowMs += 500;
    setImmediate(callback);
  };
  const forward = async (_: unknown, request: Request) => {
    const handled = (async () => core.thread.pipeline.handle(request))();
    seen.original = await core.node.turns.during(handled).catch(() => undefined);
    stop();
    afterward();
    throw new ForwardError("in-log", "the connection broke", loss.response);
  };
  const receipts = new Receipts({
    self: () => 1,
    ring: new EventRingReader(memory),
    status,
    fillRandom,
    shortly,
  });
  const { pipeline } = core.thread;
  const node = aForwardingNode({
    thread: {
      status,
      clock: { monotonicMs: () => seen.nowMs },
      pause: async (ms: number) => (seen.nowMs += ms),
    },
    paths: { isTransactional: () => true, onlyReads: () => false },
    pipeline: { auditCommitted: pipeline.auditCommitted.bind(pipeline) },
    links: { receipts, forward },
  });
  return { seen, result: forwardTracked(node, { id: 2, apiAddress: "" }, asRequest(asked, core.rootToken)) };
}

const COMMITTED: Record<string, TestRequest> = {
  write: WRITE,
  "write with a warning": { ...WRITE, body: { ...WRITE.body, unknown: 1 } },
  "wrapped write": { ...WRITE, wrapTtlSeconds: 60 },
  patch: { ...WRITE, method: "PATCH" },
  delete: { method: "DELETE", path: "kv/data/a" },
  "delete of all versions": { method: "DELETE", path: "kv/metadata/a" },
  "token creation": { method: "POST", path: "auth/token/create", body: { meta: { line: "a\nb" } } },
};

for (const [name, request] of Object.entries(COMMITTED)) {
  test(`a committed ${name} gets the bytes of its real response`, async () => {
    const standby = await aStandby();
    await standby.core.request(WRITE);
    const { seen, result } = lose(standby, request);
    const recovered = await writeOutcome(await result);
    assert.ok(seen.original);
    assert.deepEqual(recovered, writeOutcome(seen.original));
  });
}

test("a login with a single-use secret ID returns its token, which the receipt conceals", async () => {
  const standby = await aStandby();
  const { core } = standby;
  await core.post("auth/approle/role/app", { secret_id_num_uses: 1, role_id: "app" });
  const body = {
    role_id: "app",
    secret_id: (await core.post("auth/approle/role/app/secret-id")).data.secret_id,
  };
  const { seen, result } = lose(standby, { method: "POST", path: "auth/approle/login", body, token: null });
  const token = ((await result) as CoreResponse).auth?.clientToken ?? "";
  assert.equal((await core.post("auth/token/lookup", { token })).status, 200);
  assert.deepEqual(
    seen.proposals.map(({ receipt = [] }) => Buffer.from(receipt).includes(token)),
    [false],
  );
});

test("the standby audits a recovered response under the same request ID", async () => {
  const standby = await aStandby();
  standby.audited.length = 0;
  const { requestId } = (await lose(standby, WRITE).result) as CoreResponse;
  const pair = [`request create ${requestId}`, `response create ${requestId}`];
  assert.deepEqual(standby.audited, [...pair, ...pair]);
});

test("a committed write that the standby cannot audit gets no status that clients retry", async () => {
  const standby = await aStandby();
  const { result } = lose(standby, WRITE, { afterward: () => standby.core.node.seal() });
  await assert.rejects(result, { code: "outcome_unknown" });
});

test("a write is bound to the ticket's term, and is not committed once that ends without a receipt", async () => {
  const { seen, result } = lose(await aStandby(), WRITE, { commits: 0 });
  await assert.rejects(result, { outcome: "not-committed" });
  assert.equal(seen.proposals[0]?.term, 2);
});

/** Does what the standby does after the loss. @returns the response that the client gets */
async function complete(standby: Awaited<ReturnType<typeof aStandby>>, asked: TestRequest, commits: number) {
  const { core } = standby;
  const result = await lose(standby, asked, { commits }).result.catch((error: unknown) => {
    const consumedUse = error instanceof InterruptedAfterUse ? error.use : undefined;
    if (!consumedUse && !(error instanceof ForwardError && error.outcome === "not-committed")) throw error;
    const resent = { ...asRequest(asked, core.rootToken), consumedUse };
    return core.node.turns.during(Promise.resolve(core.thread.pipeline.handle(resent)));
  });
  return JSON.parse(Buffer.from((await writeOutcome(result)).body as Uint8Array).toString());
}

async function aToken(core: TestCore, uses: number): Promise<string> {
  return (await core.post("auth/token/create", { num_uses: uses })).auth.client_token;
}

for (const commits of [0, 1, 2, 3]) {
  test(`a write with a limited-use token runs and is charged once if ${commits} steps commit`, async () => {
    const standby = await aStandby();
    const token = await aToken(standby.core, 5);
    const { data } = await complete(standby, { ...WRITE, token }, commits);
    const { num_uses } = (await standby.core.post("auth/token/lookup", { token })).data;
    assert.deepEqual([data.version, num_uses], [1, 4]);
  });

  test(`the last use reads the cubbyhole and revokes the token if ${commits} steps commit`, async () => {
    const standby = await aStandby();
    const token = await aToken(standby.core, 2);
    await standby.core.request({ method: "POST", path: "cubbyhole/a", body: { a: "1" }, token });
    const read = { method: "GET", path: "cubbyhole/a", token } as const;
    assert.deepEqual((await complete(standby, read, commits)).data, { a: "1" });
    assert.equal((await standby.core.request(read)).status, 403);
  });

  for (const place of ["header", "body"])
    test(`an unwrap with the token in its ${place} succeeds once if ${commits} steps commit`, async () => {
      const standby = await aStandby(await wrappingCore());
      const { token } = await wrapped(standby.core);
      const given = place === "header" ? { token } : { body: { token } };
      const unwrap = { method: "POST", path: "sys/wrapping/unwrap", ...given } as const;
      assert.deepEqual((await complete(standby, unwrap, commits)).data, { pass: "s3cret" });
      assert.ok((await standby.core.request(unwrap)).status >= 400);
    });
}

for (const [path, method] of [
  ["sys/wrapping/unwrap", "POST"],
  ["cubbyhole/response", "GET"],
] as const) {
  test(`a committed ${method} of ${path} returns a secret of almost the default max_entry_size`, async () => {
    const standby = await aStandby(await wrappingCore());
    const pass = "x".repeat(1_040_000);
    await standby.core.post("kv/a", { pass });
    const { token } = await wrapped(standby.core);
    const { data } = await complete(standby, { method, path, token }, 2);
    assert.ok((data.response ? JSON.parse(data.response).data : data).pass === pass);
  });
}

/** A write that has consumed one of the token's two uses, and nothing else. */
async function anInterruptedWrite() {
  const standby = await aStandby();
  const { core } = standby;
  const token = await aToken(core, 2);
  const { use } = await lose(standby, { ...WRITE, token }, { commits: 1 }).result.catch((error) => error);
  const resume = async (presented = token) => {
    const request = { ...asRequest(WRITE, presented), consumedUse: use };
    return await core.node.turns.during(Promise.resolve(core.thread.pipeline.handle(request)));
  };
  return { core, token, resume };
}

test("a resumed request is served although another one has used up the token", async () => {
  const { core, token, resume } = await anInterruptedWrite();
  await core.request({ ...WRITE, token });
  await resume();
  assert.equal((await core.get("kv/metadata/a")).data.current_version, 2);
});

test("a resumed request is denied if its token was revoked", async () => {
  const { core, token, resume } = await anInterruptedWrite();
  await core.post("auth/token/revoke", { token });
  await assert.rejects(resume(), { code: "permission_denied" });
});

test("a consumed use is not valid with another token", async () => {
  const { core, resume } = await anInterruptedWrite();
  await assert.rejects(resume(await aToken(core, 2)), { code: "permission_denied" });
});

test("a use is not resumed while the ticket's term may still commit the request", async () => {
  const standby = await aStandby();
  const write = { ...WRITE, token: await aToken(standby.core, 5) };
  const error = await lose(standby, write, { commits: 1, afterward: () => {} }).result.catch(
    (cause) => cause,
  );
  assert.deepEqual([error.code, error instanceof InterruptedAfterUse], ["outcome_unknown", false]);
});

const CREDENTIALS: TestRequest = { method: "GET", path: "app/creds/a" };

for (const commits of [0, 2]) {
  test(`a request for credentials creates one account if ${commits} steps commit`, async () => {
    const { core, server } = await accountsCore();
    const { lease_id, data } = await complete(await aStandby(core), CREDENTIALS, commits);
    assert.match(lease_id, /^app\/creds\/a\//);
    assert.deepEqual([...server.accounts.values()], [data.password]);
  });
}

for (const [name, asked] of Object.entries({
  "a request for credentials": CREDENTIALS,
  "a query, which writes nothing before its call,": { method: "POST", path: "app/check/a" },
} as const)) {
  test(`${name} is not resent once its external call may have begun`, async () => {
    const { core } = await accountsCore();
    await assert.rejects(lose(await aStandby(core), asked, { commits: 1 }).result, {
      code: "outcome_unknown",
    });
  });
}

test("a request that only the standby considers transactional is not resent once it has begun", async () => {
  const withMfa = { ...WRITE, headers: { "x-vault-mfa": "duo" } };
  await assert.rejects(lose(await aStandby(), withMfa, { commits: 1 }).result, { code: "outcome_unknown" });
});

const LARGEST_RECEIPT = { index: 9, logTimeMs: 0, bytes: new Uint8Array(MAX_RECEIPT_BYTES) };

test("the largest receipt leaves no gap in the ring", async () => {
  const standby = await aStandby();
  standby.ring.publish([LARGEST_RECEIPT], 9);
  assert.ok(new EventRingReader(standby.memory).holds(0));
});

for (const gap of ["a state transfer", "an overflow"]) {
  test(`a missing receipt proves nothing after ${gap}`, async () => {
    const standby = await aStandby();
    const afterward = () => {
      if (gap === "a state transfer") standby.ring.reset(9);
      else standby.ring.publish(Array(5).fill(LARGEST_RECEIPT), 9);
      standby.status.set("appliedTerm", 3);
    };
    await assert.rejects(lose(standby, WRITE, { afterward }).result, { outcome: "in-log" });
  });
}

for (const [what, leader, waitMs] of [
  ["the leader stays", 2, 2000],
  ["no leader is elected", 0, 12_000],
] as const) {
  test(`the outcome is unknown after ${waitMs} ms if ${what}`, async () => {
    const standby = await aStandby();
    const { seen, result } = lose(standby, WRITE, {
      commits: 0,
      afterward: () => standby.status.set("leader", leader),
    });
    await assert.rejects(result, { outcome: "in-log" });
    assert.equal(seen.nowMs, waitMs);
  });
}

test("a deposed leader's 409 reaches the client only if the log proves nothing", async () => {
  const response = new RelayedResponse({ status: 409, contentType: undefined, headers: {}, body: undefined });
  const resultOf = async (loss: Loss) => lose(await aStandby(), WRITE, { ...loss, response }).result;
  assert.equal((await writeOutcome(await resultOf({}))).status, 200);
  await assert.rejects(resultOf({ commits: 0 }), { outcome: "not-committed" });
  assert.equal(await resultOf({ commits: 0, afterward: () => {} }), response);
});

test("a request that was queued for a leader keeps its ticket although an election has begun", async () => {
  const standby = await aStandby();
  standby.status.set("leader", 0);
  assert.equal((await complete(standby, WRITE, 1)).data.version, 1);
});
