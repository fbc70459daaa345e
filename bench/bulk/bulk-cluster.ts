// Three nodes of any server that hold the data of the bulk benchmark, and the conditions that its rows wait for.
import { createReadStream, createWriteStream, existsSync, statSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { until } from "#test/until.ts";
import { Load } from "../load/load.ts";
import { VaultCluster } from "../process/vault-cluster.ts";
import { addNamespaces } from "../scale/add-namespaces.ts";

export interface BulkPlan {
  readonly secrets: number;
  readonly tokens: number;
  readonly namespaces: number;
  readonly expiring: number;
  readonly hasClient: boolean;
  /** How long reads are timed before an expiry. */
  readonly calmMs: number;
}

export const NODES = [0, 1, 2];
export const FILL_CONNECTIONS = 256;
const TIMEOUT_MS = 1_800_000;
const POLL_MS = 50;
const TELEMETRY = 'telemetry {\n  prometheus_retention_time = "1h"\n  disable_hostname = true\n}\n';

export class BulkCluster implements AsyncDisposable {
  readonly servers: VaultCluster;
  readonly plan: BulkPlan;
  readonly #snapshotFile: string;
  readonly #clients = new Map<number, HttpClient>();

  private constructor(servers: VaultCluster, folder: string, plan: BulkPlan) {
    this.servers = servers;
    this.plan = plan;
    this.#snapshotFile = join(folder, "saved.snap");
  }

  static async start(program: string, folder: string, plan: BulkPlan): Promise<BulkCluster> {
    const options = { isDeployed: true, isUnaudited: true, startsAlone: true, settings: TELEMETRY };
    const servers = await VaultCluster.start({ program, folder, nodes: NODES.length, ...options });
    const cluster = new BulkCluster(servers, folder, plan);
    try {
      await cluster.#fill();
      await servers.join(TIMEOUT_MS);
      await cluster.whole();
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  async #fill(): Promise<void> {
    const { target, rootToken: token } = this.servers;
    const { secrets, tokens, namespaces } = this.plan;
    if (namespaces > 0) await addNamespaces(this.root(0), namespaces);
    for (const [path, body, keys] of [
      ["v2/data/app/{n}", { data: { value: "x".repeat(1000) } }, secrets],
      ["auth/token/create-orphan", { policies: ["app"], ttl: "24h" }, tokens],
    ] as const) {
      console.error(`sending ${keys} requests to ${path}`);
      const request = { method: "POST", path: `/v1/${path}`, body: JSON.stringify(body), token } as const;
      using load = await Load.open({ target, connections: FILL_CONNECTIONS, request, keys });
      await load.each();
    }
  }

  /** The cluster disposes of it. */
  root(node: number): HttpClient {
    return this.#clients.getOrInsertComputed(node, () =>
      this.servers.root.with({ address: this.servers.addresses[node] ?? "" }),
    );
  }

  /** @param stopped the number of nodes that were stopped on purpose. Any other exit fails the wait */
  async until(what: string, look: () => Promise<boolean>, stopped = 0): Promise<void> {
    const hasLostNode = (): boolean => this.servers.exited > stopped;
    await until(what, async () => hasLostNode() || (await look()), TIMEOUT_MS, POLL_MS);
    if (hasLostNode()) throw new Error(`a node exited while waiting for ${what}`);
  }

  async leader(): Promise<number> {
    let leader = -1;
    await this.until("a leader", async () => {
      const healths = await Promise.all(NODES.map((node) => this.root(node).get("/v1/sys/health")));
      leader = healths.findIndex(({ status }) => status === 200);
      return leader >= 0;
    });
    return leader;
  }

  /** Waits until each node is unsealed and has applied what the leader has applied now. */
  async caughtUp(): Promise<void> {
    const applied = async (node: number): Promise<number> =>
      (await this.root(node).get("/v1/sys/leader")).expect(200).json.raft_applied_index;
    const index = await applied(await this.leader());
    for (const node of NODES) {
      await this.until(`node ${node} to catch up`, async () => {
        (await this.root(node).get("/v1/sys/health?standbyok=true")).expect(200);
        return (await applied(node)) >= index;
      });
    }
  }

  /** Waits until all nodes vote and have caught up. */
  async whole(): Promise<void> {
    await this.until("three voters", async () => {
      const response = await this.root(await this.leader()).get("/v1/sys/storage/raft/configuration");
      const { servers } = response.expect(200).data.config;
      return servers.filter(({ voter }: { voter: boolean }) => voter).length === NODES.length;
    });
    await this.caughtUp();
  }

  /** @returns its size in bytes */
  async saveSnapshot(node: number): Promise<number> {
    await pipeline(await this.#snapshotRequest(node), createWriteStream(this.#snapshotFile));
    return statSync(this.#snapshotFile).size;
  }

  /** @returns the file of the last snapshot, which is saved now if there is none */
  async savedSnapshot(): Promise<string> {
    if (!existsSync(this.#snapshotFile)) await this.saveSnapshot(await this.leader());
    return this.#snapshotFile;
  }

  async restoreSnapshot(node: number, file: string): Promise<void> {
    (await this.#snapshotRequest(node, file)).resume();
  }

  /** Streams, because a snapshot can have gigabytes. */
  async #snapshotRequest(node: number, upload?: string): Promise<IncomingMessage> {
    const { addresses, target, rootToken } = this.servers;
    const method = upload ? "POST" : "GET";
    const options = { method, ca: target.ca, agent: false, headers: { "X-Vault-Token": rootToken } };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const outgoing = request(`${addresses[node]}/v1/sys/storage/raft/snapshot`, options, resolve);
      outgoing.on("error", reject);
      if (upload) pipeline(createReadStream(upload, { highWaterMark: 2 ** 20 }), outgoing).catch(reject);
      else outgoing.end();
    });
    if (response.statusCode === (upload ? 204 : 200)) return response;
    throw new Error(`${method} of a snapshot returned ${response.statusCode}: ${await text(response)}`);
  }

  stop(): Promise<void> {
    for (const client of this.#clients.values()) client[Symbol.dispose]();
    return this.servers[Symbol.asyncDispose]();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}
