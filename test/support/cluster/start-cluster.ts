// A cluster of real node processes on loopback, initialized and with all its votes: for tests of what several nodes do.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NodeNetwork } from "#apps/chaos/local/network/node-network.ts";
import { encodeHex } from "#lib/base/bytes.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";
import {
  addressOf,
  ClusterNode,
  type ClusterNodeOptions,
  HERE,
  type Place,
  type SharedNodeOptions,
} from "./cluster-node.ts";

export interface ClusterOptions extends SharedNodeOptions {
  readonly nodes: number;
  /** In place of `launcher`. */
  readonly launcherOf?: (name: string) => string | undefined;
  /** How many of them get a vote; all by default. */
  readonly voters?: number;
  /** By default each node unseals itself, by a key in a file. */
  readonly seal?: "static" | "shamir" | OwnSeal;
  /** Of the unseal key, or of the recovery key: one of one by default. */
  readonly keys?: { readonly shares: number; readonly threshold: number };
  /** More configuration of each node, HCL. */
  readonly config?: string;
  /** Still more, of the node with this name. */
  readonly configOf?: (name: string) => string;
  /** More HCL inside of `storage "raft"` of the node with this name. */
  readonly storageOf?: (name: string) => string;
  /** The `api_addr` of the node with this name, for a listener in `configOf`. */
  readonly apiAddressOf?: (name: string) => string;
  /** A whole block of a storage that all nodes share, in place of `storage "raft"`. */
  readonly sharedStorage?: string | undefined;
  /** Nodes find each other by retry_join, unless false. */
  readonly joins?: boolean;
  /** Stands between the nodes; by default they talk without any. */
  readonly network?: NodeNetwork;
  /** Where the node with this name runs. */
  readonly placeOf?: (name: string) => Place;
  /** Environment of the node with this name. */
  readonly envOf?: (name: string) => Readonly<Record<string, string>>;
  /** With the nodes' data in folders named like them; the caller that gives a folder removes it. */
  readonly folder?: string;
}

/** HCL of a seal that unseals automatically. */
export interface OwnSeal {
  readonly hcl: string;
}

const WAIT_MS = 60_000;

interface TestClusterOptions {
  readonly folder: string;
  readonly ownsFolder: boolean;
  /** HCL that all nodes have: the seal above all. */
  readonly config: string;
}

export class TestCluster implements AsyncDisposable {
  readonly nodes: ClusterNode[];
  readonly folder: string;
  readonly #options: TestClusterOptions;
  rootToken = "";
  /** Shares of the unseal key with a Shamir seal, else of the recovery key; base64. */
  keys: readonly string[] = [];

  constructor(nodes: readonly ClusterNode[], options: TestClusterOptions) {
    this.folder = options.folder;
    this.#options = options;
    this.nodes = [...nodes];
  }

  /** One more node, which is not started yet. @param options a node with the name of another one needs a folder of its own */
  async add(
    options: Pick<ClusterNodeOptions, "storage" | "env" | "place"> &
      Partial<Pick<ClusterNodeOptions, "name" | "folder">>,
  ): Promise<ClusterNode> {
    const { folder, config } = this.#options;
    const name = `node${this.nodes.length + 1}`;
    const node = new ClusterNode({ name, folder, ...options, config, port: await freePort() });
    this.nodes.push(node);
    return node;
  }

  /** Stops all nodes. Their data are then those of nodes at other addresses, which are not started yet. */
  async move(storageOf: (name: string, ports: readonly number[]) => string): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.end("SIGTERM")));
    const ports = await Promise.all(this.nodes.map(() => freePort()));
    const { folder, config } = this.#options;
    const moved = this.nodes.map(({ name, client }, at) => {
      client[Symbol.dispose]();
      return new ClusterNode({ name, folder, config, port: ports[at] ?? 0, storage: storageOf(name, ports) });
    });
    this.nodes.splice(0, this.nodes.length, ...moved);
  }

  get running(): readonly ClusterNode[] {
    return this.nodes.filter(({ isRunning }) => isRunning);
  }

  node(at: number): ClusterNode {
    const node = this.nodes[at];
    if (!node) throw new RangeError(`there is no node ${at}`);
    return node;
  }

  /** A client of `node` that may do everything. */
  root(node: ClusterNode): HttpClient {
    return node.as(this.rootToken);
  }

  /** The node that leads and serves now; waits for one. */
  leader(): Promise<ClusterNode> {
    return until("a leader", async () => (await this.#leaders())[0], WAIT_MS);
  }

  async followers(): Promise<readonly ClusterNode[]> {
    const leader = await this.leader();
    return this.running.filter((node) => node !== leader);
  }

  /** Waits until all nodes that run are unsealed and reach the leader, and `voters` of them have a vote. */
  async whole(voters = this.nodes.length): Promise<void> {
    await until(
      `${voters} voters, unsealed`,
      async () => {
        const leader = await this.leader();
        const servers = await this.servers(leader);
        const states = await Promise.all(this.running.map(({ client }) => client.get("/v1/sys/health")));
        // 472 is a standby of a DR secondary; 474 would be one that does not reach the leader.
        const isServing = states.every(({ status }) => status === 200 || status === 429 || status === 472);
        return isServing && servers.filter(({ voter }) => voter).length === voters;
      },
      WAIT_MS,
    );
  }

  async servers(
    node: ClusterNode,
  ): Promise<{ node_id: string; address: string; leader: boolean; voter: boolean; site?: string }[]> {
    const response = await this.root(node).get("/v1/sys/storage/raft/configuration");
    return response.status === 200 ? response.json.data.config.servers : [];
  }

  async #leaders(): Promise<ClusterNode[]> {
    const found = await Promise.all(
      this.running.map(async (node) => {
        try {
          return (await node.client.get("/v1/sys/leader")).json.is_self === true ? [node] : [];
        } catch {
          return [];
        }
      }),
    );
    return found.flat();
  }

  /** The logs of all nodes, to examine a failed test. */
  get output(): string {
    return this.nodes.map(({ name, output }) => `=== ${name}\n${output}`).join("\n");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { client } of this.nodes) client[Symbol.dispose]();
    await Promise.all(this.nodes.map((node) => node.end("SIGKILL")));
    if (this.#options.ownsFolder) rmSync(this.folder, { recursive: true, force: true });
    // Raft gets along with damaged messages: no other test would see them.
    assert.doesNotMatch(this.output, /a member sent a malformed message|raft alarm: kind=malformed/);
  }
}

/** Configured nodes, which are not started yet. */
export async function prepareNodes(options: ClusterOptions): Promise<TestCluster> {
  const folder = options.folder ?? mkdtempSync(join(tmpdir(), "coffer-cluster-"));
  const ports = await Promise.all(Array.from({ length: options.nodes }, () => freePort()));
  const config = `${sealOf(options, folder)}\n${options.config ?? ""}`;
  const placeOf = (at: number): Place => options.placeOf?.(`node${at + 1}`) ?? HERE;
  const others = ports.map((port, at) =>
    retryJoin(port, placeOf(at).host, options.hasTls ? join(folder, "tls.crt") : undefined),
  );
  const joins = options.joins === false ? "" : others.join("\n");
  const nodes = ports.map((port, at) => {
    const name = `node${at + 1}`;
    const reachedAt = options.network?.admit(name, port + 1);
    const env = options.envOf?.(name) ?? {};
    const storage = `${joins}\n${options.storageOf?.(name) ?? ""}`;
    const own = `${config}\n${options.configOf?.(name) ?? ""}`;
    const place = placeOf(at);
    return new ClusterNode({
      ...options,
      launcher: options.launcherOf?.(name) ?? options.launcher,
      name,
      folder,
      port,
      config: own,
      storage,
      reachedAt,
      apiAddress: options.apiAddressOf?.(name),
      env,
      place,
    });
  });
  options.network?.attach(nodes);
  return new TestCluster(nodes, { folder, ownsFolder: options.folder === undefined, config });
}

/** Node processes that run and are in no cluster yet. */
export async function startNodes(options: ClusterOptions): Promise<TestCluster> {
  const cluster = await prepareNodes(options);
  try {
    await Promise.all(cluster.nodes.map((node) => node.start()));
  } catch (error) {
    await cluster[Symbol.asyncDispose]();
    throw error;
  }
  return cluster;
}

/** A cluster whose nodes are all unsealed voters. */
export async function startCluster(options: ClusterOptions): Promise<TestCluster> {
  const cluster = await startNodes(options);
  try {
    await initialize(cluster, options);
    await cluster.whole(options.voters);
    return cluster;
  } catch (error) {
    const { output } = cluster;
    await cluster[Symbol.asyncDispose]();
    throw new Error(`the cluster did not come up: ${(error as Error).message}\n${output}`, { cause: error });
  }
}

/** Initializes the first node; the others join automatically, with a Shamir seal once they are given the keys. */
export async function initialize(
  cluster: TestCluster,
  { seal, keys }: Pick<ClusterOptions, "seal" | "keys">,
): Promise<void> {
  const { shares, threshold } = keys ?? { shares: 1, threshold: 1 };
  const isShamir = seal === "shamir";
  const options = isShamir
    ? { secret_shares: shares, secret_threshold: threshold }
    : { recovery_shares: shares, recovery_threshold: threshold };
  const made = (await cluster.node(0).client.put("/v1/sys/init", options)).expect(200).json;
  cluster.rootToken = made.root_token;
  cluster.keys = isShamir ? made.keys_base64 : made.recovery_keys_base64;
  if (isShamir) for (const node of cluster.running) await unseal(cluster, node);
}

/** With the keys of a Shamir seal, as soon as the node knows which cluster they are for. */
export async function unseal(cluster: TestCluster, node: ClusterNode): Promise<void> {
  await until(
    `${node.name} takes the unseal keys`,
    async () => {
      for (const key of cluster.keys) {
        const response = await node.client.put("/v1/sys/unseal", { key });
        if (response.status === 200 && response.json.sealed === false) return true;
      }
      return undefined;
    },
    WAIT_MS,
  );
}

function sealOf({ seal = "static" }: ClusterOptions, folder: string): string {
  if (seal === "shamir") return "";
  if (seal !== "static") return seal.hcl;
  const path = join(folder, "seal.key");
  writeFileSync(path, `${encodeHex(secureRandom.bytes(32))}\n`, { mode: 0o600 });
  return sealConfig(path);
}

function sealConfig(keyFile: string): string {
  return `seal "static" {
  current_key_id = "test"
  current_key    = "file://${keyFile}"
}`;
}

export function retryJoin(port: number, host = HERE.host, caFile?: string): string {
  const trust = caFile ? `\n leader_ca_cert_file = "${caFile}"` : "";
  return `retry_join {\n leader_api_addr = "${addressOf(port, host, !!caFile)}"${trust}\n }`;
}
