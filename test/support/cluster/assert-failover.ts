import assert from "node:assert/strict";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { until } from "#test/until.ts";

const WAIT_MS = 120_000;

interface KillableNode {
  readonly root: HttpClient;
  kill(): unknown;
}

/** Kills the leader of a new cluster. Every other node must then accept writes, and have the earlier data. */
export async function assertFailover(nodes: readonly KillableNode[]): Promise<void> {
  const { root } = await leaderOf(nodes);
  const allVote = async (): Promise<boolean> => {
    const { servers } = (await root.get("/v1/sys/storage/raft/configuration")).expect(200).data.config;
    return servers.filter(({ voter }: { voter: boolean }) => voter).length === nodes.length;
  };
  await until("all nodes vote", allVote, WAIT_MS);
  (await root.put("/v1/sys/mounts/failover", { type: "kv" })).expect(200, 204);
  (await root.put("/v1/failover/before", { value: "kept" })).expect(204);

  const leader = await leaderOf(nodes);
  await leader.kill();
  for (const { root } of nodes.filter((node) => node !== leader)) {
    const write = async () => (await root.put("/v1/failover/after", { value: "new" })).expect(204);
    await until("a write after the failover", write, WAIT_MS);
    assert.deepEqual((await root.get("/v1/failover/before")).expect(200).data, { value: "kept" });
  }
}

function leaderOf(nodes: readonly KillableNode[]): Promise<KillableNode> {
  const find = async (): Promise<KillableNode | undefined> => {
    const healths = await Promise.all(nodes.map(({ root }) => root.get("/v1/sys/health")));
    return nodes[healths.findIndex(({ status }) => status === 200)];
  };
  return until("a leader", find, WAIT_MS);
}
