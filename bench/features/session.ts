// One client of one server. `prepare` and `mount` use the root token at the leader, and are not timed. All other
// calls go through the measured interface with an administrator's token.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import type { HttpClient } from "#test/http-client/http-client.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { VaultCluster } from "../process/vault-cluster.ts";
import { Unavailable } from "./row.ts";

type Json = HttpResponse["json"];

interface SessionOptions {
  readonly program: string;
  readonly folder: string;
  /** The program that makes the calls. False: HTTP. */
  readonly cli: string | false;
  readonly isStandby: boolean;
}

interface CallOptions {
  /** Replaces `read`, `write`, `list` or `delete` and the path. */
  readonly cli?: readonly string[];
  /** The CLI's standard input. Default: the body. */
  readonly input?: string;
}

const COMMANDS = { GET: "read", PUT: "write", PATCH: "patch", LIST: "list", DELETE: "delete" };
const ADMIN_POLICY = `path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list", "sudo"] }`;

export class Session implements AsyncDisposable {
  /** Owns the counterparts that rows start. */
  readonly services = new AsyncDisposableStack();
  /** The certificate of both the server and the client. */
  readonly ca: string;
  /** Make the CLI present it. */
  readonly certificateFlags: readonly string[];
  readonly root: HttpClient;
  /** The total time of all timed calls, without building requests and parsing responses. */
  waitedMs = 0;
  readonly #cluster: VaultCluster;
  readonly #client: HttpClient;
  readonly #cli: string | false;
  readonly #env: NodeJS.ProcessEnv;
  readonly #prepared = new Map<unknown, Promise<unknown>>();
  #seed = "";
  #draws = 0;

  private constructor(cluster: VaultCluster, token: string, { folder, cli, isStandby }: SessionOptions) {
    const address = cluster.addresses[isStandby ? 1 : 0] ?? "";
    const [certificate, key] = [join(folder, "tls.crt"), join(folder, "tls.key")];
    this.#cluster = cluster;
    this.ca = readFileSync(certificate, "utf8");
    this.certificateFlags = [`-client-cert=${certificate}`, `-client-key=${key}`];
    this.root = this.services.use(cluster.root);
    const identity = { cert: this.ca, key: readFileSync(key, "utf8") };
    this.#client = this.services.use(this.root.with({ address, token, identity }));
    this.#cli = cli;
    this.#env = {
      ...{ PATH: process.env.PATH, HOME: folder, VAULT_FORMAT: "json" },
      ...{ VAULT_ADDR: address, VAULT_TOKEN: token, VAULT_CACERT: certificate },
    };
  }

  static async start(options: SessionOptions): Promise<Session> {
    const { program, folder, isStandby } = options;
    const cluster = await VaultCluster.start({ program, folder, nodes: isStandby ? 3 : 1, isDeployed: true });
    try {
      using root = cluster.root;
      (await root.put("/v1/sys/policies/acl/admin", { policy: ADMIN_POLICY })).expect(200, 204);
      const { auth } = (await root.put("/v1/auth/token/create", { policies: ["admin"] })).expect(200).json;
      if (isStandby) await cluster.recover();
      return new Session(cluster, auth.client_token, options);
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  reseed(seed: string): void {
    this.#seed = seed;
    this.#draws = 0;
  }

  /** Derived from the seed, so every server gets the same inputs. */
  text(length: number, outputEncoding: "hex" | "base64" = "hex"): string {
    const outputLength = outputEncoding === "hex" ? length / 2 : length;
    return hash("shake256", `${this.#seed} ${this.#draws++}`, { outputLength, outputEncoding });
  }

  /** For preparations that several rows share. */
  once<T>(prepare: (session: Session) => Promise<T>): Promise<T> {
    return this.#prepared.getOrInsertComputed(prepare, () => prepare(this)) as Promise<T>;
  }

  async prepare(path: string, body: object = {}): Promise<Json> {
    const response = (await this.root.put(`/v1/${path}`, body)).expect(200, 204);
    return response.status === 200 ? response.json : undefined;
  }

  /** At a path of the type's name. @throws Unavailable */
  async mount(kind: "mounts" | "auth", type: string): Promise<void> {
    const response = await this.root.put(`/v1/sys/${kind}/${type}`, { type });
    if (response.text.includes("plugin not found")) throw new Unavailable(`a program lacks ${type}`);
    response.expect(200, 204);
  }

  read(path: string, options?: CallOptions): Promise<Json> {
    return this.call("GET", path, undefined, options);
  }

  write(path: string, body: object, options?: CallOptions): Promise<Json> {
    return this.call("PUT", path, body, options);
  }

  async list(path: string, options?: CallOptions): Promise<string[]> {
    const listed = await this.call("LIST", path, undefined, options);
    return this.#cli ? listed : listed.data.keys;
  }

  /** @returns the parsed response, if it is JSON @throws Error unless the call succeeds */
  async call(
    method: keyof typeof COMMANDS,
    path: string,
    body?: object,
    options: CallOptions = {},
  ): Promise<Json> {
    const json = body && Buffer.from(JSON.stringify(body));
    const words = options.cli ?? [COMMANDS[method], path, ...(json ? ["-"] : [])];
    const startedMs = performance.now();
    const output = await (this.#cli
      ? this.#run(this.#cli, words, options.input ?? json)
      : this.#send(method, path, json));
    this.waitedMs += performance.now() - startedMs;
    const text = output.toString();
    return /^[[{]/.test(text) ? JSON.parse(text) : text;
  }

  async #send(method: string, path: string, body: Buffer | undefined): Promise<Buffer> {
    const headers = method === "PATCH" ? { "Content-Type": "application/merge-patch+json" } : {};
    const target =
      method === "LIST" ? { method: "GET", path: `/v1/${path}?list=true` } : { method, path: `/v1/${path}` };
    const response = await this.#client.send({ ...target, body, headers });
    if (!response.isDone) assert.fail(`${method} ${path}: ${response.status} ${response.text}`);
    return response.bytes;
  }

  async #run(program: string, words: readonly string[], input: string | Buffer | undefined): Promise<Buffer> {
    const running = promisify(execFile)(program, words, {
      env: this.#env,
      encoding: "buffer",
      maxBuffer: 1e8,
    });
    // A command that takes no input may exit before it is written.
    running.child.stdin?.on("error", () => {}).end(input);
    return (await running).stdout;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cluster[Symbol.asyncDispose]();
    await this.services.disposeAsync();
  }
}
