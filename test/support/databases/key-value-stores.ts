// etcd and Consul as processes of a test, on loopback, with their data in a folder that goes with them.
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "../server/free-port.ts";
import { PrintingProcess } from "../server/printing-process.ts";
import { until } from "../until.ts";
import { missing } from "./database-process.ts";

/** Where the gate installs it; else the one of the path. */
const CONSUL = join(homedir(), ".cache/coffer-tests/consul/bin/consul");
export const consul = existsSync(CONSUL) ? CONSUL : "consul";

export const etcdMissing = (): string | false => missing("etcd");
export const consulMissing = (): string | false => missing(consul);

interface ServerOptions {
  readonly program: string;
  readonly args: (folder: string) => string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Answers once the server can be used. */
  readonly ready: string;
}

export class KeyValueServer implements AsyncDisposable {
  readonly address: string;
  readonly port: number;
  readonly #folder: string;
  readonly #options: ServerOptions;
  #process: PrintingProcess | undefined;

  private constructor(port: number, folder: string, options: ServerOptions) {
    this.address = `http://127.0.0.1:${port}`;
    this.port = port;
    this.#folder = folder;
    this.#options = options;
  }

  /** @param more options of its command line */
  static async etcd(...more: readonly string[]): Promise<KeyValueServer> {
    const port = await freePort();
    const [client, peer] = [`http://127.0.0.1:${port}`, `http://127.0.0.1:${port + 1}`];
    const urls = [`--listen-client-urls=${client}`, `--advertise-client-urls=${client}`];
    const peers = [
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=default=${peer}`,
    ];
    return KeyValueServer.start(port, {
      program: "etcd",
      args: (folder) => [`--data-dir=${folder}`, ...urls, ...peers, ...more],
      ready: "/health",
    });
  }

  /** @param options more of its command line */
  static async consul(...options: readonly string[]): Promise<KeyValueServer> {
    const port = await freePort();
    const ports = [`-http-port=${port}`, `-server-port=${port + 1}`, `-serf-lan-port=${port + 2}`];
    const off = ["-dns-port=-1", "-grpc-port=-1", "-serf-wan-port=-1", ...options];
    const alone = ["-server", "-bootstrap-expect=1", "-bind=127.0.0.1", "-client=127.0.0.1"];
    return KeyValueServer.start(port, {
      program: consul,
      args: (folder) => ["agent", `-data-dir=${folder}`, ...alone, ...ports, ...off],
      ready: "/v1/kv/?keys&consistent",
    });
  }

  static async start(port: number, options: ServerOptions): Promise<KeyValueServer> {
    const server = new KeyValueServer(port, mkdtempSync(join(tmpdir(), "coffer-store-")), options);
    await server.startAgain();
    return server;
  }

  async startAgain(): Promise<void> {
    const { program, args, env, ready } = this.#options;
    const started = new PrintingProcess(program, args(this.#folder), { env });
    this.#process = started;
    await until(`${program} answers`, async () => {
      if (started.hasEnded) throw new Error(started.output);
      const response = await fetch(this.address + ready).catch(() => undefined);
      return response !== undefined && response.status < 500 ? true : undefined;
    });
  }

  get hasEnded(): boolean {
    return this.#process?.hasEnded !== false;
  }

  async kill(): Promise<void> {
    await this.#process?.end("SIGKILL");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
