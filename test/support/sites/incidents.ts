// What may happen during a partition, before a DR failover: at the primary, which keeps running, and at the
// DR secondary.

import { SeededRandom } from "#lib/base/seeded-random.ts";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import type { TestCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { until } from "#test/until.ts";

export interface Partition {
  readonly cluster: TestCluster;
  /** With a root token, at the primary's leader. */
  readonly primary: HttpClient;
  readonly secondaries: readonly ClusterNode[];
  /** Taken before the partition. */
  readonly snapshot: Uint8Array;
}

/** The lowest `dead_server_last_contact_threshold`, and a round of autopilot after it. */
const CLEANUP_MS = 75_000;

export const INCIDENTS = {
  rotate: ({ primary }) => writeUntilTaken(primary, "/v1/sys/rotate", {}),
  "rotate-root": ({ primary }) => writeUntilTaken(primary, "/v1/sys/rotate/root", {}),
  async rekey({ primary, cluster }) {
    const path = "/v1/sys/rotate/recovery";
    const { nonce } = (await primary.put(`${path}/init`, { secret_shares: 1, secret_threshold: 1 })).expect(
      200,
    ).data;
    (await primary.put(`${path}/update`, { nonce, key: cluster.keys[0] })).expect(200);
  },
  async "remove-peer"({ primary, secondaries }) {
    for (const { name } of secondaries)
      await writeUntilTaken(primary, "/v1/sys/storage/raft/remove-peer", { server_id: name });
  },
  async autopilot({ primary }) {
    const config = { cleanup_dead_servers: true, min_quorum: 3, dead_server_last_contact_threshold: "1m" };
    await writeUntilTaken(primary, "/v1/sys/storage/raft/autopilot/configuration", config);
    const untilMs = performance.now() + CLEANUP_MS;
    await until("autopilot's threshold has passed", () => performance.now() > untilMs, 2 * CLEANUP_MS);
  },
  async restore({ primary, snapshot }) {
    const path = "/v1/sys/storage/raft/snapshot-force";
    (await primary.send({ method: "POST", path, body: snapshot })).expect(204);
    await writeUntilTaken(primary, "/v1/kv/restored", { is: true });
  },
  async restart({ secondaries }) {
    await Promise.all(secondaries.map((node) => node.end("SIGKILL")));
    await Promise.all(secondaries.map((node) => node.start()));
  },
} satisfies Record<string, (partition: Partition) => Promise<void>>;

export type Incident = keyof typeof INCIDENTS;

/**
 * @param named separated by commas; "": the seed chooses some, in any order
 * @throws RangeError for an unknown name
 */
export function incidentsOf(named: string, seed: number): Incident[] {
  const all = Object.keys(INCIDENTS) as Incident[];
  if (named !== "") {
    return named.split(",").map((name) => {
      const found = all.find((one) => one === name);
      if (!found) throw new RangeError(`--incidents: expected some of ${all.join(", ")}`);
      return found;
    });
  }
  const random = new SeededRandom(seed);
  const chosen = all.filter(() => random.chance(0.6)).map((name) => ({ name, order: random.next() }));
  return chosen.sort((a, b) => a.order - b.order).map(({ name }) => name);
}
