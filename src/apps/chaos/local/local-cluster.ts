// Three temporary nodes on this machine, with the proxies and disks that faults act on.
import { mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { LocalServer } from "#apps/local/local-server.ts";
import { LOCAL_HOST, localSettings, prepareFiles, readLine } from "#apps/local/local-settings.ts";
import { initialize } from "#apps/local/root-token.ts";
import { assertPortsFree } from "#apps/server/main/process.ts";
import { Secret } from "#lib/base/secret.ts";
import { type JsonObject, objectOf, objectsIn } from "#lib/client/json-text.ts";
import type { Query } from "#lib/client/server-address.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { randomBelow } from "#lib/crypto/secure-random.ts";
import { ChaosError } from "../chaos-error.ts";
import { pause } from "../pause.ts";
import { NodeNetwork } from "./network/node-network.ts";
import { SmallDisks } from "./small-disks.ts";
import { NODE_NAMES } from "./work-directory.ts";

export interface LocalClusterOptions {
  readonly directory: string;
  /** Default: a free one. */
  readonly port: number | undefined;
  /** Without proxies, nodes notice a killed peer as they do in production. */
  readonly hasProxies: boolean;
  readonly hasSmallDisks: boolean;
  /** The program that the first node runs. */
  readonly previousRelease: string | undefined;
  /** Configuration blocks in place of the static seal and of Raft storage. */
  readonly seal?: string | undefined;
  readonly storage?: string | undefined;
  readonly interrupted: AbortSignal;
}

/** Each node uses three ports, and its proxies the next two. Nodes are ten ports apart. */
const PORTS = 25;
/** Below the range of outgoing connections. */
const FREE_PORTS = { first: 10_000, count: 21_000 };
const PORT_ATTEMPTS = 20;
const RECOVERY_MS = 120_000;
const POLL_MS = 100;
const STATUS_TIMEOUT_MS = 1000;

export class LocalCluster implements AsyncDisposable {
  readonly network = new NodeNetwork();
  readonly disks: SmallDisks;
  readonly nodes: LocalServer[] = [];
  /** The nodes whose files this run has corrupted. */
  readonly corrupted = new Set<LocalServer>();
  readonly #options: LocalClusterOptions;
  #rootToken = "";

  private constructor(options: LocalClusterOptions) {
    this.#options = options;
    this.disks = new SmallDisks(options.directory, options.hasSmallDisks ? NODE_NAMES : []);
  }

  /** @throws ChaosError */
  static async start(options: LocalClusterOptions): Promise<LocalCluster> {
    const cluster = new LocalCluster(options);
    try {
      await cluster.#start();
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw new ChaosError(`the local cluster did not start: ${(error as Error).message}`);
    }
  }

  async #start(): Promise<void> {
    const { directory, hasProxies, previousRelease, seal, storage } = this.#options;
    const port = await choosePort(this.#options.port);
    const advertise = hasProxies ? (name: string, own: number) => this.network.admit(name, own) : undefined;
    const settings = localSettings({
      data: directory,
      nodes: NODE_NAMES.length,
      port,
      advertise,
      seal,
      storage,
    });
    mkdirSync(settings.directory, { mode: 0o700 });
    prepareFiles(settings);
    for (const [index, node] of settings.nodes.entries()) {
      // The oldest release initializes the cluster, so that no newer data format is in use.
      const launcher = index === 0 ? previousRelease : undefined;
      this.nodes.push(LocalServer.start(node, { launcher, ignoresCtrlC: true }));
    }
    this.network.attach(this.nodes);
    await Promise.all(this.nodes.map((node) => node.waitFor(() => true)));
    await initialize(settings, (this.nodes[0] as LocalServer).client.with({ timeoutMs: RECOVERY_MS }));
    this.#rootToken = readLine(settings.rootTokenPath) ?? "";
    await this.healthy();
  }

  /** A client with the root token. */
  root(node: LocalServer): VaultClient {
    return node.client.with({ token: Secret.ofText(this.#rootToken) });
  }

  /** Resolves when the node accepts requests. Does nothing if it is running. */
  async start(node: LocalServer): Promise<void> {
    if (node.isRunning) return;
    node.restart();
    await node.waitFor(() => true).catch((error: Error) => Promise.reject(new ChaosError(error.message)));
  }

  /** @throws ChaosError if the node does not shut down */
  async terminate(node: LocalServer): Promise<void> {
    const exited = new AbortController();
    void node.kill("SIGTERM").then(() => exited.abort());
    await pause(RECOVERY_MS, exited.signal);
    if (node.isRunning) throw new ChaosError(`${node.name} still runs ${RECOVERY_MS / 1000} s after SIGTERM`);
  }

  runsPreviousRelease(node: LocalServer): boolean {
    return this.#options.previousRelease !== undefined && node === this.nodes[0];
  }

  dataDirectory(node: LocalServer): string {
    return join(this.#options.directory, node.name);
  }

  /** Keeps the directory itself, which may be a mount point. */
  eraseData(node: LocalServer): void {
    const directory = this.dataDirectory(node);
    for (const name of readdirSync(directory))
      rmSync(join(directory, name), { recursive: true, force: true });
  }

  /** @returns `undefined` if no node claims to be the leader right now */
  async leader(timeoutMs = STATUS_TIMEOUT_MS): Promise<LocalServer | undefined> {
    const claims = this.nodes.map(async (node) => {
      const response = await node.client.with({ timeoutMs }).json({ method: "GET", path: "sys/leader" });
      if (objectOf(response).is_self !== true) throw new Error("not the leader");
      return node;
    });
    return await Promise.any(claims).catch(() => undefined);
  }

  /** Waits until all nodes are unsealed voters that reach the leader. @throws ChaosError */
  async healthy(): Promise<void> {
    const { interrupted } = this.#options;
    const deadlineMs = performance.now() + RECOVERY_MS;
    while (!(await this.#isHealthy()) && !interrupted.aborted) {
      const exited = this.nodes.find(({ isRunning }) => !isRunning);
      if (exited) throw new ChaosError(`${exited.name} exited: ${exited.exitCause()}`);
      if (performance.now() > deadlineMs)
        throw new ChaosError(`the cluster is not healthy after ${RECOVERY_MS / 1000} s`);
      await pause(POLL_MS);
    }
  }

  async #isHealthy(): Promise<boolean> {
    const query = [["standbyok", "true"]] as const;
    const states = await Promise.all(this.nodes.map((node) => this.#read(node, "sys/health", query)));
    const leader = states.includes(undefined) ? undefined : await this.leader();
    const { data } = (leader && (await this.#read(leader, "sys/storage/raft/configuration"))) ?? {};
    const servers = objectsIn(objectOf(objectOf(data).config).servers);
    return servers.filter(({ voter }) => voter).length === this.nodes.length;
  }

  async #read(node: LocalServer, path: string, query?: Query): Promise<JsonObject | undefined> {
    const client = this.root(node).with({ timeoutMs: STATUS_TIMEOUT_MS });
    return await client.json({ method: "GET", path, query }).then(objectOf, () => undefined);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill("SIGKILL")));
    for (const { client } of this.nodes) client.close();
    this.network[Symbol.dispose]();
    this.disks[Symbol.dispose]();
  }
}

async function choosePort(given: number | undefined): Promise<number> {
  for (let attempt = 1; ; attempt++) {
    const first = given ?? FREE_PORTS.first + randomBelow(FREE_PORTS.count);
    try {
      await assertPortsFree(
        Array.from({ length: PORTS }, (_, at) => ({ host: LOCAL_HOST, port: first + at })),
      );
      return first;
    } catch (error) {
      if (given !== undefined || attempt === PORT_ATTEMPTS) throw error;
    }
  }
}
