// Nodes as processes of their own, with KV mounts and an application's token.
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { Exposition } from "#test/exposition.ts";
import { fillKv } from "../kv/fill-kv.ts";
import type { KvRow } from "../kv/kv-requests.ts";
import { prepareKv } from "../kv/prepare-kv.ts";
import type { Target } from "../load/http1-client.ts";

export class AppCluster implements AsyncDisposable {
  readonly cluster: TestCluster;
  readonly token: string;
  /** How many secrets there are. */
  keys = 0;

  private constructor(cluster: TestCluster, token: string) {
    this.cluster = cluster;
    this.token = token;
  }

  /** `folder` is there, empty, and stays. @param sharedStorage the block of a storage in place of their disks */
  static async start(folder: string, nodes = 3, sharedStorage?: string): Promise<AppCluster> {
    const cluster = await startCluster({ nodes, folder, sharedStorage });
    try {
      return new AppCluster(cluster, await prepareKv(cluster.root(await cluster.leader())));
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  targetOf({ address }: ClusterNode): Target {
    return { host: "127.0.0.1", port: Number(new URL(address).port), protocol: "http1" };
  }

  /** Writes so many secrets, kv v2 unless said otherwise. */
  async fill(keys: number, rows: readonly KvRow[] = ["kv2 write"]): Promise<void> {
    const target = this.targetOf(await this.cluster.leader());
    await fillKv({ target, token: this.token, keys, rows });
    this.keys = keys;
  }

  /** How long `node` waits for a leader that it hears nothing of, as it has adapted to its surroundings. */
  async electionTimeoutMs(node: ClusterNode): Promise<number> {
    const response = await this.cluster.root(node).get("/v1/sys/metrics?format=prometheus");
    const seconds = new Exposition(response.expect(200).text).value("coffer_raft_election_timeout_seconds");
    return Math.round(seconds * 1000);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cluster[Symbol.asyncDispose]();
  }
}
