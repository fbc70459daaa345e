import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { ChaosError } from "#apps/chaos/chaos-error.ts";
import { type Request, type Requester, type Result, resultOf } from "#apps/chaos/requester.ts";
import { AUTH_METHODS, deleteOwned, MOUNTS } from "#apps/chaos/scratch/scratch-kind.ts";

const NAME = "coffer-chaos-00000000000000aa";

interface Server {
  /** The number of DELETE requests that fail, and how long each one takes. */
  readonly failures: number;
  readonly tookMs?: number;
  readonly taintedPath?: string;
  /** The deletion finishes although its request has failed. */
  readonly finishesAnyway?: boolean;
  /** Makes the server an OpenBao, which keeps deleting after a failed request until this time. */
  readonly finishesAtMs?: number;
}

function tableOf(exists: boolean): Result {
  const description = `Temporary data of "coffer chaos" (${NAME}). A later run deletes it.`;
  return resultOf(200, JSON.stringify({ data: exists ? { [`${NAME}/`]: { description } } : {} }), false);
}

/** @returns the number of DELETE requests */
async function deleteFrom(t: TestContext, server: Server, table = MOUNTS): Promise<number> {
  const { failures, tookMs = 90_000, taintedPath = `${NAME}/`, finishesAnyway = false } = server;
  const { finishesAtMs } = server;
  let [nowMs, deletes, exists] = [0, 0, true];
  t.mock.method(performance, "now", () => nowMs);
  const require = async ({ method }: Request): Promise<Result> => {
    if (method === "DELETE") {
      nowMs += tookMs;
      exists = ++deletes <= failures && !finishesAnyway;
      if (deletes <= failures) throw new ChaosError("context canceled");
    } else if (finishesAtMs !== undefined && deletes > 0) {
      nowMs += 500_000;
      exists &&= nowMs < finishesAtMs;
    }
    return tableOf(exists);
  };
  const retry = async ({ path }: Request): Promise<Result> => {
    if (path === "sys/seal-status")
      return resultOf(200, finishesAtMs === undefined ? '{"build_date":""}' : '{"commit_date":""}', false);
    const error = exists && path.startsWith(taintedPath) ? "route entry is tainted" : "unsupported path";
    return resultOf(404, JSON.stringify({ errors: [error] }), false);
  };
  await deleteOwned({ require, retry } as unknown as Requester, table, NAME, () => {});
  return deletes;
}

test("the deletion of a large secrets engine is repeated until it finishes", async (t) => {
  assert.equal(await deleteFrom(t, { failures: 3 }), 4);
});

test("the deletion of a large auth method is repeated until it finishes", async (t) => {
  assert.equal(await deleteFrom(t, { failures: 1, taintedPath: `auth/${NAME}/` }, AUTH_METHODS), 2);
});

test("a deletion that finishes after its request has failed is not repeated", async (t) => {
  assert.equal(await deleteFrom(t, { failures: 1, finishesAnyway: true }), 1);
});

test("a deletion that OpenBao continues is not repeated", async (t) => {
  assert.equal(await deleteFrom(t, { failures: 9, finishesAtMs: 1_500_000 }), 1);
});

test("a deletion that OpenBao has abandoned is restarted", async (t) => {
  assert.equal(await deleteFrom(t, { failures: 1, finishesAtMs: Number.POSITIVE_INFINITY }), 2);
});

test("a deletion that is rejected immediately fails", async (t) => {
  await assert.rejects(deleteFrom(t, { failures: 1, tookMs: 5 }), /context canceled/);
});

test("a DELETE that did not reach the server is repeated", async (t) => {
  assert.equal(await deleteFrom(t, { failures: 3, taintedPath: "other/" }), 4);
});

for (const nodes of [2, 3, 5]) {
  test(`a round-robin load balancer of ${nodes} nodes does not send every DELETE to the unresponsive one`, async (t) => {
    let [nowMs, exists] = [0, true];
    // The first DELETE follows one read, and reaches node 0.
    let turn = nodes - 1;
    t.mock.method(performance, "now", () => nowMs);
    const send = async ({ method }: Request): Promise<Result> => {
      const isLost = turn++ % nodes === 0;
      if (isLost && method === "GET") return await send({ method, path: "" });
      if (isLost) {
        nowMs += 120_000;
        throw new ChaosError("no response");
      }
      if (method === "DELETE") exists = false;
      return tableOf(exists);
    };
    await deleteOwned({ require: send, retry: send } as unknown as Requester, MOUNTS, NAME, () => {});
    assert.equal(exists, false);
  });
}

test("a deletion that the server never starts fails", async (t) => {
  await assert.rejects(deleteFrom(t, { failures: 5, taintedPath: "other/" }), /context canceled/);
});

test("a deletion fails after an hour", async (t) => {
  await assert.rejects(deleteFrom(t, { failures: 41 }), /context canceled/);
});
