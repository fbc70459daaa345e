// An agent with listeners in front of a fake server.
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { WebSocket, WebSocketServer } from "ws";
import { Agent } from "#apps/agent/agent.ts";
import type { AgentSettings } from "#apps/agent/settings/agent-settings.ts";
import { agentSettings } from "#test/agent-settings.ts";
import { type FakeRequest, FakeVault } from "#test/fakes/fake-vault.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

export interface Asked {
  readonly path: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

interface Received {
  readonly status: number;
  readonly text: string;
  readonly cache: unknown;
  readonly cookies: readonly string[] | undefined;
  readonly headers: IncomingMessage["headers"];
}

export class Pod implements AsyncDisposable {
  readonly folder = mkdtempSync(join(tmpdir(), "coffer-listener-"));
  readonly vault: FakeVault;
  readonly ended: Promise<number>;
  readonly #agent: Agent;
  readonly #ofLogin: string;

  private constructor(vault: FakeVault, more: (folder: string) => string, ofLogin: string) {
    this.vault = vault;
    this.#ofLogin = ofLogin;
    writeFileSync(join(this.folder, "token"), "own-token");
    this.#agent = new Agent(this.#settings(more(this.folder)), recordingLogger());
    this.ended = this.#agent.run();
  }

  #settings(more: string): AgentSettings {
    return agentSettings(
      this.folder,
      `vault { address = "${this.vault.address}" }
       auto_auth { method "token_file" { ${this.#ofLogin} config { token_file_path = "${this.folder}/token" } } }
       ${more}`,
    );
  }

  reload(more: string): Promise<void> {
    return this.#agent.reload(this.#settings(more));
  }

  /** An agent whose login fails. */
  static async withoutLogin(more: (folder: string) => string): Promise<Pod> {
    const rejectsLogin = (request: FakeRequest) => respond(request, "own-token");
    const pod = new Pod(await FakeVault.start(rejectsLogin), more, "");
    await until("its listener", () => existsSync(join(pod.folder, "api")) || undefined);
    return pod;
  }

  static async open(more: (folder: string) => string, ofLogin = ""): Promise<Pod> {
    const pod = new Pod(await FakeVault.start(responder(), { upgrade: greet }), more, ofLogin);
    await until(
      "it has a token",
      () => pod.vault.requests.some(({ url }) => url.includes("lookup")) || undefined,
    );
    return pod;
  }

  /** Through a socket in the pod's folder. */
  ask(socket: string, { path, method = "GET", headers = {}, body }: Asked) {
    return new Promise<Received>((resolve, reject) => {
      const options = { socketPath: join(this.folder, socket), path, method, headers };
      const outgoing = request(options, async (response) => {
        let text = "";
        for await (const chunk of response) text += chunk;
        const { "x-cache": cache, "set-cookie": cookies } = response.headers;
        resolve({ status: response.statusCode ?? 0, text, cache, cookies, headers: response.headers });
      });
      outgoing.once("error", reject);
      outgoing.end(body);
    });
  }

  /** The messages to a program that follows the server's events, and the code that ends them. */
  follow(socket: string, path: string) {
    const followed = new WebSocket(`ws+unix:${join(this.folder, socket)}:${path}`);
    return new Promise<{ heard: string[]; end: number | undefined }>((resolve) => {
      const heard: string[] = [];
      followed.on("message", (text) => heard.push(String(text)));
      followed.on("close", (end) => resolve({ heard, end }));
      followed.on("unexpected-response", (_, { statusCode }) => resolve({ heard, end: statusCode }));
      followed.on("error", () => {});
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#agent.stop("SIGTERM");
    await this.vault[Symbol.asyncDispose]();
    rmSync(this.folder, { recursive: true });
  }
}

/** The server's end of a WebSocket. */
function greet(incoming: IncomingMessage, channel: Duplex, head: Buffer): void {
  if (incoming.url?.includes("denied")) {
    channel.end("HTTP/1.1 403 Forbidden\r\nContent-Length: 2\r\n\r\n{}");
    return;
  }
  new WebSocketServer({ noServer: true }).handleUpgrade(incoming, channel, head, (socket) => {
    socket.send(String(incoming.headers["x-vault-token"]));
    socket.close(1012);
  });
}

/** Each path with `failing`, `sealed` or `election` fails once. */
function responder() {
  const asked = new Set<string>();
  let revokedToken = "none";
  return (request: FakeRequest) => {
    const { url } = request;
    if (url.endsWith("/revoke-self")) revokedToken = String(request.headers["x-vault-token"]);
    if (url === "/v1/sys/health") return { status: 503, json: {} };
    if (url.includes("election") && !asked.has(url)) {
      asked.add(url);
      const json = { errors: ["local node not active but active cluster node not found"] };
      return { status: 500, headers: { "Retry-After": "0" }, json };
    }
    const failure = url.includes("failing") ? 500 : url.includes("sealed") ? 503 : undefined;
    if (failure === undefined || asked.has(url)) return respond(request, revokedToken);
    asked.add(url);
    return { status: failure, headers: { "Retry-After": "0" }, json: { errors: ["try again"] } };
  };
}

const COOKIES = {
  "Set-Cookie": ["a=1; Path=/", "b=2, 3"],
  Connection: "keep-alive, X-Hop",
  "X-Hop": "of this connection",
  "X-End": "of the server",
};

function respond({ url, method, headers, body }: FakeRequest, revokedToken: string) {
  if (headers["x-vault-token"] === revokedToken) return { status: 403, json: { errors: ["invalid token"] } };
  if (url.includes("/lookup")) return { json: { data: { id: "a-token", accessor: "a", ttl: 0 } } };
  if (url.includes("renew-self")) return { json: { auth: { client_token: "a-token", lease_duration: 60 } } };
  if (url.includes("cookies")) return { headers: COOKIES, json: {} };
  if (url.includes("creds")) return { json: { lease_id: "db/1", lease_duration: 3600, renewable: true } };
  const status = url.includes("denied") ? 403 : 200;
  const namespace = headers["x-vault-namespace"];
  return { status, json: { url, method, token: headers["x-vault-token"], body, namespace } };
}

export const FORCE = 'api_proxy { use_auto_auth_token = "force" }';
export const unix = (folder: string, name: string, more = ""): string =>
  `listener "unix" { address = "${folder}/${name}" ${more} }\n`;
