// One or more nodes of any program with Vault's command line and API: Vault, OpenBao, Coffer as it was at some commit. They keep their
// data with Raft, are unsealed, and have what the kv bench's node has.
import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { issue } from "#test/certificates/test-authority.ts";
import { HttpClient } from "#test/http-client/http-client.ts";
import { freePort } from "#test/server/free-port.ts";
import { prepareKv } from "../kv/prepare-kv.ts";
import type { Target } from "../load/http1-client.ts";

const START_MS = 60_000;
const CHECK_INTERVAL_MS = 100;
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
  /** Each node logs to `server.log` beside its configuration. */
  readonly keepsLogs?: boolean;
  /** Top-level lines for each configuration file. */
  readonly settings?: string;
  readonly env?: Readonly<Record<string, string>>;
}

interface Node {
  readonly port: number;
  readonly config: string;
  child: ChildProcess;
  readonly client: HttpClient;
}

export class VaultCluster implements AsyncDisposable {
  readonly #options: VaultClusterOptions;
  readonly #nodes: Node[] = [];
  readonly #ports: number[] = [];
  #unsealKey = "";
  /** The self-signed certificate of all listeners. Undefined: no TLS. */
  #ca: string | undefined;
  rootToken = "";
  token = "";

  private constructor(options: VaultClusterOptions) {
    this.#options = options;
  }

  /** The first node leads. */
  static async start(options: VaultClusterOptions): Promise<VaultCluster> {
    const cluster = new VaultCluster(options);
    try {
      if (options.isDeployed) cluster.#ca = await writeCertificate(options.folder);
      while (cluster.#ports.length < (options.nodes ?? 1)) cluster.#ports.push(await freePort());
      await cluster.#add(0);
      await cluster.#initialize();
      if (!options.startsAlone) await cluster.join();
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Starts the nodes after the first, and waits until they serve. */
  async join(timeoutMs = START_MS): Promise<void> {
    while (this.#nodes.length < this.#ports.length) {
      const node = await this.#add(this.#nodes.length);
      await this.#unseal(node);
      await until(node.client, "/v1/sys/health?standbyok=true", 200, timeoutMs);
    }
  }

  async stop(index: number, signal: NodeJS.Signals): Promise<void> {
    const { child } = this.#node(index);
    if (hasExited(child)) return;
    const exited = new Promise((resolve) => child.once("exit", resolve));
    child.kill(signal);
    await exited;
  }

  /** Deletes the data of a stopped node. */
  erase(index: number): void {
    const directory = join(dirname(this.#node(index).config), "data");
    rmSync(directory, { recursive: true });
    mkdirSync(directory, { mode: 0o700 });
  }

  /** Starts and unseals a stopped node. */
  async restart(index: number): Promise<void> {
    const node = this.#node(index);
    node.child = this.#spawn(node.config);
    await until(node.client, "/v1/sys/seal-status", 200);
    await this.#unseal(node);
  }

  /** The number of nodes whose process has exited. */
  get exited(): number {
    return this.#nodes.filter(({ child }) => hasExited(child)).length;
  }

  get pids(): number[] {
    return this.#nodes.map(({ child }) => child.pid ?? 0);
  }

  get addresses(): string[] {
    return this.#nodes.map(({ port }) => addressOf(port, this.#ca !== undefined));
  }

  /** Restarts and unseals nodes that exited, and waits until one may fail again. @returns the leader's process ID */
  async recover(): Promise<number> {
    const deadline = Date.now() + 3 * START_MS;
    while (Date.now() < deadline) {
      await delay(5 * CHECK_INTERVAL_MS);
      const leaders = await Promise.all(this.#nodes.map((node) => this.#revive(node).catch(() => undefined)));
      const leader = this.#nodes[leaders.indexOf(true)];
      if (leader === undefined || leaders.includes(undefined)) continue;
      const { data } = await leader.client
        .with({ token: this.rootToken })
        .get("/v1/sys/storage/raft/autopilot/state");
      if (data?.healthy && data.failure_tolerance > 0) return leader.child.pid ?? 0;
    }
    throw new Error(`the cluster of ${this.#options.program} did not recover`);
  }

  /** @returns whether the node is the leader. @throws Error until it serves */
  async #revive(node: Node): Promise<boolean> {
    if (hasExited(node.child)) node.child = this.#spawn(node.config);
    await node.client.put("/v1/sys/unseal", { key: this.#unsealKey });
    return (await node.client.get("/v1/sys/health")).expect(200, 429).status === 200;
  }

  #spawn(config: string): ChildProcess {
    const { program, env, keepsLogs, auditsToStdout } = this.#options;
    const logging = keepsLogs ? `-log-file=${join(dirname(config), "server.log")}` : "-log-level=error";
    const child = spawn(program, ["server", `-config=${config}`, logging], {
      stdio: ["ignore", auditsToStdout ? "pipe" : "ignore", "ignore"],
      env: { ...process.env, ...env },
    });
    child.stdout?.resume();
    return child;
  }

  /** The Raft term, which each election increases. */
  async term(): Promise<number> {
    using root = this.root;
    const { servers, leader } = (await root.get("/v1/sys/storage/raft/autopilot/state")).expect(200).data;
    return servers[leader].last_term;
  }

  get #auditPath(): string | undefined {
    if (!this.#options.isDeployed || this.#options.isUnaudited) return undefined;
    return this.#options.auditsToStdout ? "stdout" : join(this.#options.folder, "audit.log");
  }

  /** The leader. */
  get target(): Target {
    return this.targetOf(0);
  }

  targetOf(index: number): Target {
    return {
      host: "127.0.0.1",
      port: this.#nodes[index]?.port ?? 0,
      protocol: "http1",
      ...(this.#ca && { ca: this.#ca }),
    };
  }

  /** Asks the leader with the root token. */
  get root(): HttpClient {
    return this.#node(0).client.with({ token: this.rootToken });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const [index, { client }] of this.#nodes.entries()) {
      client[Symbol.dispose]();
      await this.stop(index, "SIGKILL");
    }
  }

  #node(index: number): Node {
    const node = this.#nodes[index];
    if (node === undefined) throw new TypeError(`node ${index} has not started`);
    return node;
  }

  /** As in a StatefulSet, the first node has `retry_join` too, which affects its number of threads. */
  async #add(index: number): Promise<Node> {
    const { program, isDeployed, domain, settings = "" } = this.#options;
    const folder = join(this.#options.folder, `node${index}`);
    const port = this.#ports[index] ?? 0;
    const leaderPort = this.#ports[index === 0 ? 1 : 0];
    mkdirSync(join(folder, "data"), { recursive: true, mode: 0o700 });
    const config = join(folder, "server.hcl");
    const tlsFolder = isDeployed ? this.#options.folder : undefined;
    writeFileSync(
      config,
      configText({ folder, port, leaderPort, tlsFolder, domain, auditPath: this.#auditPath }) + settings,
    );
    const child = this.#spawn(config);
    const gone = new Promise<never>((_, reject) => {
      child.once("error", reject);
      child.once("exit", () => reject(new Error(`${program} ended`)));
    });
    gone.catch(() => {});
    const client = new HttpClient({ address: addressOf(port, this.#ca !== undefined), ca: this.#ca });
    const node = { port, config, child, client };
    this.#nodes.push(node);
    await Promise.race([gone, until(client, "/v1/sys/seal-status", 200)]);
    return node;
  }

  /** A node that is about to join accepts no key before its leader has responded. */
  async #unseal({ client, child }: Node): Promise<void> {
    const unseal = () => client.put("/v1/sys/unseal", { key: this.#unsealKey }).catch(() => undefined);
    while ((await unseal())?.status !== 200) {
      if (hasExited(child)) throw new Error(`${this.#options.program} exited`);
      await delay(CHECK_INTERVAL_MS);
    }
  }

  async #initialize(): Promise<void> {
    const first = this.#node(0);
    const made = await first.client.put("/v1/sys/init", { secret_shares: 1, secret_threshold: 1 });
    const { keys_base64, root_token } = made.expect(200).json;
    this.rootToken = root_token;
    this.#unsealKey = keys_base64[0];
    await this.#unseal(first);
    await until(first.client, "/v1/sys/health", 200);
    using root = this.root;
    if (this.#auditPath) await this.#requireAudit(root);
    this.token = await prepareKv(root);
    // A new kv v2 mount answers 400 until it has prepared itself.
    await until(root, "/v1/v2/config", 200);
  }

  /** OpenBao accepts audit devices only in its configuration file, and Vault only through the API. */
  async #requireAudit(root: HttpClient): Promise<void> {
    const isEnabled = async (): Promise<boolean> =>
      Object.keys((await root.get("/v1/sys/audit")).expect(200).json.data ?? {}).length > 0;
    if (await isEnabled()) return;
    const options = { file_path: this.#auditPath };
    (await root.put("/v1/sys/audit/file", { type: "file", options })).expect(200, 204);
  }
}

function hasExited({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode !== null || signalCode !== null;
}

async function until(client: HttpClient, path: string, status: number, timeoutMs = START_MS): Promise<void> {
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    const response = await client.get(path).catch(() => undefined);
    if (response?.status === status) return;
    if (Date.now() > deadline) throw new Error(`the server does not answer ${path} with ${status}`);
    await delay(CHECK_INTERVAL_MS);
  }
}

function addressOf(port: number, hasTls: boolean): string {
  return `${hasTls ? "https" : "http"}://127.0.0.1:${port}`;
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

interface NodeSettings {
  readonly folder: string;
  readonly port: number;
  readonly leaderPort: number | undefined;
  /** Holds the certificate. Undefined: no TLS. */
  readonly tlsFolder: string | undefined;
  readonly domain: string | undefined;
  readonly auditPath: string | undefined;
}

function configText({ folder, port, leaderPort, tlsFolder, domain, auditPath }: NodeSettings): string {
  const hasTls = tlsFolder !== undefined;
  const trust = hasTls ? `leader_ca_cert_file = "${tlsFolder}/tls.crt"` : "";
  const join =
    leaderPort && `retry_join {\n leader_api_addr = "${addressOf(leaderPort, hasTls)}"\n ${trust}\n }`;
  const tls = `tls_cert_file = "${tlsFolder}/tls.crt"\n  tls_key_file = "${tlsFolder}/tls.key"`;
  // An OpenBao node whose device differs from the leader's neither serves reads nor leads.
  const audit = `audit "file" "file" {\n  options { file_path = "${auditPath}" }\n}`;
  return `api_addr = "${addressOf(port, hasTls)}"
cluster_addr = "https://${domain ? `node${port}.${domain}` : "127.0.0.1"}:${port + 1}"
disable_mlock = true
storage "raft" {
  path = "${folder}/data"
  node_id = "${port}"
  ${join ?? ""}
}
listener "tcp" {
  address = "127.0.0.1:${port}"
  cluster_address = "127.0.0.1:${port + 1}"
  ${hasTls ? tls : "tls_disable = true"}
}
${auditPath ? audit : ""}
`;
}
