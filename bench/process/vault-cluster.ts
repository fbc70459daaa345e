// A test cluster of any program with Vault's command line and API, such as Vault, OpenBao or an earlier Coffer,
// prepared for a benchmark: unsealed, and with KV mounts and an application's token.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { issue } from "#test/certificates/test-authority.ts";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { initialize, prepareNodes, type TestCluster, unseal } from "#test/cluster/start-cluster.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { until } from "#test/until.ts";
import { prepareKv } from "../kv/prepare-kv.ts";
import type { Target } from "../load/http1-client.ts";

const START_MS = 60_000;
const DAY_MS = 86_400_000;

export interface VaultClusterOptions {
  /** Such as `vault`, `bao` or `bin/coffer`. */
  readonly program: string;
  /** Is there and stays. */
  readonly folder: string;
  readonly nodes?: number;
  /** With TLS and a file audit device, as in production. */
  readonly isDeployed?: boolean;
  /** With `isDeployed`, leaves out the audit device. */
  readonly isUnaudited?: boolean;
  /** The other nodes start with `join`. One node takes writes much faster than three. */
  readonly startsAlone?: boolean;
  /** The audit device writes to a pipe, as in a container. */
  readonly auditsToStdout?: boolean;
  /** Members address each other by names in this domain, which must resolve to 127.0.0.1. */
  readonly domain?: string;
  /** The nodes log to `server.log` in the folder. */
  readonly keepsLogs?: boolean;
  /** Top-level lines for each configuration file. */
  readonly settings?: string;
  readonly env?: Readonly<Record<string, string>>;
}

export class VaultCluster implements AsyncDisposable {
  readonly #cluster: TestCluster;
  /** The self-signed certificate of all listeners. Undefined: no TLS. */
  readonly #ca: string | undefined;
  /** The nodes that have joined. */
  readonly #nodes: ClusterNode[] = [];
  token = "";

  private constructor(cluster: TestCluster, ca: string | undefined) {
    this.#cluster = cluster;
    this.#ca = ca;
  }

  /** The first node leads. */
  static async start(options: VaultClusterOptions): Promise<VaultCluster> {
    const { program, folder, nodes = 1, isDeployed, domain, settings = "", env = {} } = options;
    const ca = isDeployed ? await writeCertificate(folder) : undefined;
    const auditPath = options.auditsToStdout ? "stdout" : join(folder, "audit.log");
    const isAudited = isDeployed && !options.isUnaudited;
    // An OpenBao node whose device differs from the leader's neither serves reads nor leads.
    const audit = isAudited ? `audit "file" "file" {\n  options { file_path = "${auditPath}" }\n}` : "";
    const prepared = await prepareNodes({
      ...{ nodes, folder, domain, launcher: program, hasTls: isDeployed, seal: "shamir" },
      // As in a StatefulSet, the first node has `retry_join` too, which affects its number of threads.
      joins: nodes > 1,
      config: `disable_mlock = true\n${audit}\n${settings}`,
      flags: [options.keepsLogs ? `-log-file=${join(folder, "server.log")}` : "-log-level=error"],
      envOf: () => env,
      maxOutputLength: 100_000,
    });
    const cluster = new VaultCluster(prepared, ca);
    try {
      await cluster.#initialize(isAudited ? auditPath : undefined);
      if (!options.startsAlone) await cluster.join();
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Starts the nodes after the first, and waits until they serve. */
  async join(timeoutMs = START_MS): Promise<void> {
    for (const node of this.#cluster.nodes.slice(this.#nodes.length)) {
      await this.#add(node);
      await this.#giveKey(node);
      await untilOk(node.client, "/v1/sys/health?standbyok=true", timeoutMs);
    }
  }

  async stop(index: number, signal: NodeJS.Signals): Promise<void> {
    await this.#cluster.node(index).end(signal);
  }

  /** Deletes the data of a stopped node. */
  erase(index: number): void {
    this.#cluster.node(index).loseDisk();
  }

  /** Starts a stopped node, and gives it the unseal key. */
  async restart(index: number): Promise<void> {
    const node = this.#cluster.node(index);
    await node.start();
    await this.#giveKey(node);
  }

  /** The number of nodes whose process has exited. */
  get exited(): number {
    return this.#nodes.length - this.#cluster.running.length;
  }

  get pids(): number[] {
    return this.#nodes.map(({ pid }) => pid);
  }

  get addresses(): string[] {
    return this.#nodes.map(({ address }) => address);
  }

  get rootToken(): string {
    return this.#cluster.rootToken;
  }

  /** Restarts and unseals nodes that exited, and waits until one may fail again. @returns the leader's process ID */
  recover(): Promise<number> {
    const recovered = async (): Promise<number | undefined> => {
      for (const node of this.#nodes) {
        if (!node.isRunning) await node.start();
        await unseal(this.#cluster, node);
      }
      await this.#cluster.whole();
      const leader = await this.#cluster.leader();
      const { data } = await this.#cluster.root(leader).get("/v1/sys/storage/raft/autopilot/state");
      return data?.healthy && data.failure_tolerance > 0 ? leader.pid : undefined;
    };
    return until("the cluster recovers", recovered, 3 * START_MS, 500);
  }

  /** The Raft term, which each election increases. */
  async term(): Promise<number> {
    using root = this.root;
    const { servers, leader } = (await root.get("/v1/sys/storage/raft/autopilot/state")).expect(200).data;
    return servers[leader].last_term;
  }

  /** The leader. */
  get target(): Target {
    return this.targetOf(0);
  }

  targetOf(index: number): Target {
    return {
      host: "127.0.0.1",
      port: Number(new URL(this.#cluster.node(index).address).port),
      protocol: "http1",
      ...(this.#ca && { ca: this.#ca }),
    };
  }

  /** Asks the leader with the root token. */
  get root(): HttpClient {
    return this.#cluster.root(this.#cluster.node(0));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cluster[Symbol.asyncDispose]();
  }

  async #add(node: ClusterNode): Promise<void> {
    // Vault does not create it.
    mkdirSync(node.dataDirectory, { recursive: true, mode: 0o700 });
    this.#nodes.push(node);
    await node.start();
  }

  /** A node that is about to join accepts no key before its leader has responded. */
  async #giveKey({ name, client }: ClusterNode): Promise<void> {
    const give = () => client.put("/v1/sys/unseal", { key: this.#cluster.keys[0] });
    await until(`${name} takes the unseal key`, async () => (await give()).status === 200);
  }

  async #initialize(auditPath: string | undefined): Promise<void> {
    await this.#add(this.#cluster.node(0));
    await initialize(this.#cluster, { seal: "shamir" });
    using root = this.root;
    await untilOk(root, "/v1/sys/health");
    // OpenBao accepts audit devices only in its configuration file, and Vault only through the API.
    if (auditPath && Object.keys((await root.get("/v1/sys/audit")).expect(200).json.data ?? {}).length === 0)
      (await root.put("/v1/sys/audit/file", { type: "file", options: { file_path: auditPath } })).expect(
        200,
        204,
      );
    this.token = await prepareKv(root);
    // A new kv v2 mount responds with 400 until it has prepared itself.
    await untilOk(root, "/v1/v2/config");
  }
}

async function untilOk(client: HttpClient, path: string, timeoutMs = START_MS): Promise<void> {
  await until(path, async () => (await client.get(path)).status === 200, timeoutMs);
}

/** @returns the certificate */
export async function writeCertificate(folder: string): Promise<string> {
  const { pem, keyPem } = await issue({
    isCa: true,
    names: [
      { type: "ip", value: "127.0.0.1" },
      { type: "dns", value: "localhost" },
    ],
    notBefore: new Date(Date.now() - DAY_MS),
    notAfter: new Date(Date.now() + 365 * DAY_MS),
  });
  writeFileSync(join(folder, "tls.crt"), pem);
  writeFileSync(join(folder, "tls.key"), keyPem, { mode: 0o600 });
  return pem;
}
