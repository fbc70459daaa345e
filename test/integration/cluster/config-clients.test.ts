// Clients of Apollo's protocol wait at standbys for changes of their settings, also while the leader is killed.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { until } from "#test/until.ts";

const PLACE = "shop/default/application";
const POLICY = 'path "config/data/shop/*" { capabilities = ["read"] }';

/** Asks as Apollo's clients do: it reads the settings when it is told of a change, and then waits for the next one. */
class WaitingClient {
  readonly values: string[] = [];
  readonly numbers: number[] = [];
  readonly #address: string;
  #isOver = false;

  constructor({ address }: ClusterNode) {
    this.#address = `${address}/v1/config/apollo`;
  }

  async run(): Promise<void> {
    while (!this.#isOver) {
      const notificationId = this.numbers.at(-1) ?? -1;
      const notifications = JSON.stringify([{ namespaceName: "application", notificationId }]);
      const query = new URLSearchParams({ appId: "shop", cluster: "default", notifications });
      const response = await fetch(`${this.#address}/notifications/v2?${query}`);
      if (response.status !== 200) continue;
      const [news] = (await response.json()) as [{ notificationId: number }];
      const read = await fetch(`${this.#address}/configs/${PLACE}`);
      if (read.status !== 200) continue;
      this.numbers.push(news.notificationId);
      this.values.push(((await read.json()) as { configurations: { value: string } }).configurations.value);
    }
  }

  stop(): void {
    this.#isOver = true;
  }
}

async function release(cluster: TestCluster, node: ClusterNode, value: number): Promise<void> {
  const root = cluster.root(node);
  (await root.put(`/v1/config/items/${PLACE}/value`, { value })).expect(204);
  (await root.put(`/v1/config/releases/${PLACE}`, {})).expect(200);
}

test("each release reaches clients that wait at standbys within a second, once and in order, also after the leader was killed", async () => {
  await using cluster = await startCluster({ nodes: 3 });
  const leader = await cluster.leader();
  const followers = await cluster.followers();
  const [first] = followers;
  assert.ok(first);
  const root = cluster.root(leader);
  (await root.put("/v1/sys/mounts/config", { type: "config" })).expect(204);
  (await root.put("/v1/sys/policies/acl/shop", { policy: POLICY })).expect(204);
  (await root.put("/v1/config/apps/shop", { anonymous_policies: ["shop"] })).expect(204);
  (await root.put("/v1/config/namespaces/shop/application", {})).expect(204);
  await release(cluster, leader, 0);
  const clients = followers.map((node) => new WaitingClient(node));
  const running = clients.map((client) => client.run());
  const have = (value: number) =>
    until(`all clients have ${value}`, async () =>
      clients.every(({ values }) => values.at(-1) === String(value)) ? true : undefined,
    );
  await have(0);
  const delaysMs: number[] = [];
  for (let value = 1; value <= 6; value++) {
    if (value === 4) await leader.end("SIGKILL");
    await release(cluster, first, value);
    const releasedMs = performance.now();
    await have(value);
    delaysMs.push(performance.now() - releasedMs);
  }
  for (const client of clients) client.stop();
  await release(cluster, first, 7);
  await Promise.all(running);
  for (const { values, numbers } of clients) {
    assert.deepEqual(values, ["0", "1", "2", "3", "4", "5", "6", "7"]);
    assert.deepEqual(
      numbers,
      [...new Set(numbers)].sort((a, b) => a - b),
    );
  }
  assert.ok(Math.max(...delaysMs) < 1000, `milliseconds: ${delaysMs.map(Math.round)}`);
});
