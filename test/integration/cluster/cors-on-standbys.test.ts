import assert from "node:assert/strict";
import { test } from "node:test";
import { startCluster } from "#test/cluster/start-cluster.ts";

test("a standby applies CORS settings as soon as their change is acknowledged", async () => {
  await using cluster = await startCluster({ nodes: 2 });
  const root = cluster.root(await cluster.leader());
  const [standby] = await cluster.followers();
  assert.ok(standby);
  for (let round = 0; round < 20; round++) {
    const origin = `https://app-${round}.example`;
    await root.put("/v1/sys/config/cors", { allowed_origins: origin });
    const response = await fetch(`${standby.address}/v1/sys/seal-status`, { headers: { origin } });
    assert.equal(response.headers.get("access-control-allow-origin"), origin, await response.text());
  }
});
