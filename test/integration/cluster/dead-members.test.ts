import assert from "node:assert/strict";
import { clusterTest } from "#test/cluster/cluster-test.ts";

const RAFT = "sys/storage/raft";

clusterTest("autopilot removes a silent member only after the threshold", async (cluster) => {
  const leader = await cluster.leader();
  const silent = cluster.nodes.find((node) => node !== leader) as string;
  const cleanup = { cleanup_dead_servers: true, dead_server_last_contact_threshold: "1m", min_quorum: 3 };
  // A voter would stay, because min_quorum is at least three.
  for (const [path, body] of Object.entries({
    demote: { server_id: silent },
    "autopilot/configuration": cleanup,
  }))
    (await cluster.send(leader, { method: "PUT", path: `${RAFT}/${path}`, body })).expect(200, 204);
  for (const [silentMs, members] of [
    [20_000, 3],
    [66_000, 2],
  ] as const) {
    await cluster.freeze(silent, silentMs);
    const { data } = (await cluster.send(leader, { method: "GET", path: `${RAFT}/configuration` })).expect(
      200,
    );
    assert.equal(data.config.servers.length, members);
  }
  while ((await cluster.send(silent, { method: "GET", path: "sys/health" })).status !== 530);
});
