// Which part of a node answers a request while the node's state changes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { RequestHandler, type RequestHandlerOptions } from "#apps/server/request/request-handler.ts";

test("a request that finds the node sealed is answered so, even if the node is unsealed at that moment", async () => {
  let looks = 0;
  // Another thread unseals it after the first look.
  const barrier = { isSealed: true };
  Object.defineProperty(barrier, "isSealed", { get: () => looks++ === 0 });
  const pipeline = {
    respondSealed: async () => "sealed",
    handle: () => assert.fail("nobody has proved that this node's state is the latest"),
  };
  const life = new RequestHandler({
    thread: { barrier, status: {}, consensus: {} },
    parts: { pipeline, paths: { ofSystem: () => undefined } },
    data: {},
    forwarding: {},
  } as unknown as RequestHandlerOptions);
  assert.equal(await life.serve({} as never, { respond: () => undefined } as never), "sealed");
});
