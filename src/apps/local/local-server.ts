// Runs one node of a local cluster as a separate process with a log file.
import { type ChildProcess, spawn } from "node:child_process";
import { appendFileSync, closeSync, openSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { programDirectory } from "#config/installation.ts";
import { isJsonObject } from "#lib/client/json-text.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { exitCause } from "./exit-cause.ts";
import type { LocalNode } from "./local-settings.ts";

const LAUNCHER = join(programDirectory(), "bin/coffer");
/** On a busy machine a start can take a minute. A node that exits is detected immediately. */
const START_MS = 120_000;
const CHECK_INTERVAL_MS = 50;
/** These override the generated configuration, and could give a node a real server's data or identity. */
const SERVER_VARIABLE =
  /^(VAULT|BAO)_((RAFT|STATIC_SEAL)_.*|SEAL_TYPE|(API|REDIRECT|ADVERTISE|CLUSTER)_ADDR)$/;

interface NodeHealth {
  initialized: boolean;
  sealed: boolean;
}

interface StartOptions {
  /** Default: this program. */
  readonly launcher?: string | undefined;
  /** Gives the node a separate process group, so that it outlives Ctrl-C until its parent stops it. */
  readonly ignoresCtrlC?: boolean;
}

export class LocalServer {
  readonly node: LocalNode;
  #child: ChildProcess;
  /** Where the output of the current process begins. */
  #logOffset = 0;
  readonly client: VaultClient;

  readonly #options: StartOptions;

  private constructor(node: LocalNode, options: StartOptions) {
    this.node = node;
    this.#options = options;
    this.#child = this.#spawn();
    this.client = new VaultClient({ address: node.apiAddress, retries: 0, timeoutMs: 5000 });
  }

  static start(node: LocalNode, options: StartOptions = {}): LocalServer {
    return new LocalServer(node, options);
  }

  restart(): void {
    this.#child = this.#spawn();
  }

  #spawn(): ChildProcess {
    this.#logOffset = statSync(this.node.logPath, { throwIfNoEntry: false })?.size ?? 0;
    return spawnNode(this.node, this.#options);
  }

  /** For requests that are not repeated. Giving up on initialization would lose the cluster's keys. */
  get setupClient(): VaultClient {
    return this.client.with({ timeoutMs: START_MS });
  }

  get name(): string {
    return this.node.name;
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  get isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  get ended(): Promise<void> {
    return new Promise((resolve) => {
      if (this.isRunning) this.#child.once("exit", () => resolve());
      else resolve();
    });
  }

  /** Waits until `isReady` accepts the health. @throws Error with the cause if the node exits */
  async waitFor(isReady: (health: NodeHealth) => boolean): Promise<NodeHealth> {
    const deadline = Date.now() + START_MS;
    for (;;) {
      const health = await this.#health();
      if (health && isReady(health)) return health;
      if (!this.isRunning)
        throw new Error(`${this.node.name} exited: ${this.exitCause()}; see ${this.node.logPath}`);
      if (Date.now() > deadline)
        throw new Error(
          `${this.node.name} is not ready after ${START_MS / 1000} s; see ${this.node.logPath}`,
        );
      await new Promise((resolve) => setTimeout(resolve, CHECK_INTERVAL_MS));
    }
  }

  /** @returns the leader's address as soon as the node knows it. @throws Error after a timeout */
  async waitForLeader(): Promise<string> {
    const deadline = Date.now() + START_MS;
    for (;;) {
      const response = await this.setupClient.json({ method: "GET", path: "sys/leader" });
      if (isJsonObject(response) && response.leader_address !== "") return String(response.leader_address);
      if (Date.now() > deadline)
        throw new Error(`${this.node.name} found no leader; see ${this.node.logPath}`);
      await new Promise((resolve) => setTimeout(resolve, CHECK_INTERVAL_MS));
    }
  }

  async #health(): Promise<NodeHealth | undefined> {
    try {
      const response = await this.client.json({ method: "GET", path: "sys/seal-status" });
      return response as unknown as NodeHealth;
    } catch {
      return undefined;
    }
  }

  exitCause(): string {
    const cause = exitCause(readFileSync(this.node.logPath).toString("utf8", this.#logOffset));
    return this.#child.signalCode ? `${cause} (${this.#child.signalCode})` : cause;
  }

  stop(): void {
    this.signal("SIGTERM");
  }

  signal(signal: NodeJS.Signals): void {
    if (this.isRunning) this.#child.kill(signal);
  }

  /** Resolves when the process has exited. */
  kill(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    this.signal(signal);
    return this.ended;
  }
}

/** Also writes the node's process id to a file beside its configuration, for users who want to kill it. */
function spawnNode(
  node: LocalNode,
  { launcher = LAUNCHER, ignoresCtrlC = false }: StartOptions,
): ChildProcess {
  const log = openSync(node.logPath, "a", 0o600);
  // The node exits when this channel closes (apps/server/server-command.ts). Nothing is sent on it.
  const stdio: ("ignore" | "ipc" | number)[] = ["ignore", log, log, "ipc"];
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !SERVER_VARIABLE.test(name)));
  const options = { stdio, env: { ...env, COFFER_TRIAL: "1" }, detached: ignoresCtrlC };
  const child = spawn(launcher, ["server", `-config=${node.configPath}`], options);
  // A program that cannot be executed then appears as a node that exited, with the reason in its log.
  child.once("error", ({ message }) => appendFileSync(node.logPath, `${message}\n`));
  closeSync(log);
  writeFileSync(node.pidPath, `${child.pid}\n`, { mode: 0o600 });
  return child;
}
