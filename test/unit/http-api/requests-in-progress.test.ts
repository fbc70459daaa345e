import assert from "node:assert/strict";
import { test } from "node:test";
import { ThreadAdmission } from "#lib/http/admission/thread-admission.ts";
import { MemoryBudget } from "#lib/queues/memory-budget.ts";
import { aFront, echo } from "#test/http/front.ts";
import { HttpClient } from "#test/http-client/http-client.ts";
import { until } from "#test/until.ts";

test("once requests in progress fill the memory budget, all but probes get 429 until work ends", async () => {
  const slow = Promise.withResolvers<void>();
  await using front = await aFront({
    app: { admission: new ThreadAdmission(new MemoryBudget(36 * 1024)) },
    handle: (request) => (request.path === "slow" ? slow.promise.then(() => echo(request)) : echo(request)),
  });
  using client = new HttpClient({ address: `http://127.0.0.1:${front.port}` });
  const pending = [1, 2].map(() => client.put("/v1/slow", { value: "x".repeat(10_000) }));
  await until("both are in progress", () => front.requests[1]);
  assert.match((await client.get("/v1/other")).expect(429).json.errors[0], /overloaded.*limit of 1 MiB/);
  assert.equal(front.requests.length, 2);
  (await client.get("/v1/sys/health")).expect(200);
  slow.resolve();
  await Promise.all(pending);
  (await client.get("/v1/other")).expect(200);
});
