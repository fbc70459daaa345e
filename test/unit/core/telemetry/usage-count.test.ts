import assert from "node:assert/strict";
import { test } from "node:test";
import { UsageCount, type UsageFigures } from "#core/telemetry/usage-count.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

async function countedIn({ node, thread }: TestCore): Promise<UsageFigures> {
  const counted = Promise.withResolvers<UsageFigures>();
  const counting = new AbortController();
  const count = new UsageCount({
    store: node.disk.store,
    barrier: thread.barrier,
    cache: thread.cache,
    secretsOf: () => undefined,
    periodMs: 0,
    expiryEpsilonMs: 3_600_000,
    expiryBuckets: 100,
    logTimeMs: () => node.clock.logTimeMs(),
    monotonicMs: () => node.clock.monotonicMs(),
    pause: async () => {},
    logger: node.logger,
    onCounted(_, usage) {
      counting.abort();
      counted.resolve(usage);
    },
  });
  await count.run(counting.signal);
  return counted.promise;
}

test("tokens count in the namespace to which they belong", async () => {
  const core = await aCore({ namespaces: ["shop/", "shop/tills/", "bank/"] });
  for (const [at, ttl] of Object.entries({ "": "1h", "shop/": "1h", "shop/tills/": "2h" }))
    await core.post(`${at}auth/token/create`, { policies: ["till"], ttl });
  const usage = await countedIn(core);
  const tokens = [...usage.tokens].map(([namespace, counts]) => [namespace, counts.get("")]);
  // The other one of the root made these.
  const expected = { root: 2, shop: 1, "shop/tills": 1, bank: 0 };
  assert.deepEqual(Object.fromEntries(tokens), expected);
  assert.equal(usage.tokensByPolicy.get("shop/tills")?.get("till"), 1);
  assert.equal(usage.tokensByAuth.get("shop")?.get("token"), 1);
  const ending = [...usage.endingByTime].map(([namespace, times]) => [namespace, times.size]);
  assert.deepEqual(Object.fromEntries(ending), { root: 1, shop: 1, "shop/tills": 1 });
});
