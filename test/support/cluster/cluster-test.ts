// One interface for a test of three nodes, which runs in the simulation, or with `COFFER_REAL_CLUSTER=1` on real
// processes. Such a test may wait only for the cluster, since the simulation has its own time.
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { simulateTest } from "#test/whole-cluster/simulated-test.ts";
import { startCluster } from "./start-cluster.ts";

interface NodeRequest {
  readonly method: "GET" | "PUT" | "PATCH" | "DELETE";
  /** Below /v1/. */
  readonly path: string;
  /** Default: the root token. "": none. */
  readonly token?: string;
  readonly body?: object;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Its methods take a node's name. */
export interface ClusterUnderTest {
  readonly nodes: readonly string[];
  /** Resolves when the node is an unsealed voter again. All other nodes must be running. */
  start(node: string): Promise<void>;
  /** Sends SIGTERM, and waits for the end. */
  stop(node: string): Promise<void>;
  kill(node: string): Promise<void>;
  restart(node: string): Promise<void>;
  /** The node gets no CPU time for this long, as between SIGSTOP and SIGCONT. */
  freeze(node: string, ms: number): Promise<void>;
  /** Waits for one. */
  leader(): Promise<string>;
  apiAddress(node: string): string;
  /** @throws Error if no response arrives */
  send(node: string, request: NodeRequest): Promise<HttpResponse>;
}

export type ClusterTest = (cluster: ClusterUnderTest) => Promise<void>;

/** Each test gets a new cluster, whose nodes unseal themselves. */
export function clusterTest(name: string, run: ClusterTest): void {
  test(name, () => (process.env.COFFER_REAL_CLUSTER ? onRealProcesses(run) : simulateTest(run)));
}

async function onRealProcesses(run: ClusterTest): Promise<void> {
  await using cluster = await startCluster({ nodes: 3 });
  const nodes = cluster.nodes.map(({ name }) => name);
  const of = (node: string) => cluster.node(nodes.indexOf(node));
  await run({
    nodes,
    start: (node) =>
      of(node)
        .start()
        .then(() => cluster.whole()),
    stop: async (node) => void (await of(node).end("SIGTERM")),
    kill: async (node) => void (await of(node).end("SIGKILL")),
    restart: (node) =>
      of(node)
        .restart()
        .then(() => cluster.whole()),
    async freeze(node, ms) {
      of(node).signal("SIGSTOP");
      await delay(ms);
      of(node).signal("SIGCONT");
    },
    leader: async () => (await cluster.leader()).name,
    apiAddress: (node) => of(node).address,
    send: (node, { path, token = cluster.rootToken, headers, ...rest }) =>
      of(node).client.send({ ...rest, path: `/v1/${path}`, headers: { "X-Vault-Token": token, ...headers } }),
  });
}
