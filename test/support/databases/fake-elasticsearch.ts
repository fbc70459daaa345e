// The part of Elasticsearch's API that knows users and roles, with its rules for both.
import { createServer, type Server } from "node:https";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { freePort } from "../server/free-port.ts";

const ROOT = { username: "elastic", password: "root-pw" };
const NAME = /^[\x20-\x7e]{1,507}$/;
const MIN_PASSWORD = 6;

interface User {
  password: string;
  roles: string[];
}
type FakeResponse = [status: number, body: object];
const rejected = (reason: string): FakeResponse => [
  400,
  { error: { type: "validation_exception", reason }, status: 400 },
];

export class FakeElasticsearch implements AsyncDisposable {
  readonly port: number;
  readonly caPem: string;
  readonly people = new Map<string, User>([
    [ROOT.username, { password: ROOT.password, roles: ["superuser"] }],
  ]);
  readonly disabled = new WeakSet<object>();
  readonly roles = new Map<string, unknown>([["viewer", {}]]);
  readonly #server: Server;

  private constructor(port: number, { certificatePem, keyPem }: { certificatePem: string; keyPem: string }) {
    this.port = port;
    this.caPem = certificatePem;
    this.#server = createServer({ cert: certificatePem, key: keyPem }, async (request, response) => {
      let text = "";
      for await (const chunk of request) text += chunk;
      const [status, body] = this.#respond(request.method ?? "", request.url ?? "", {
        login: request.headers.authorization ?? "",
        isJson: request.headers["content-type"] === "application/json",
        text,
      });
      response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
    });
  }

  static async start(): Promise<FakeElasticsearch> {
    const pair = await makeSelfSignedCertificate({ names: ["localhost"], addresses: ["127.0.0.1"] });
    const server = new FakeElasticsearch(await freePort(), pair);
    await new Promise<void>((resolve) => server.#server.listen(server.port, "127.0.0.1", resolve));
    return server;
  }

  get origin(): string {
    return `https://127.0.0.1:${this.port}`;
  }

  get config(): Record<string, string> {
    return { plugin_name: "elasticsearch-database-plugin", url: this.origin, ca_cert: this.caPem, ...ROOT };
  }

  async users(): Promise<string[]> {
    return [...this.people.keys()].filter((name) => name !== ROOT.username).sort();
  }

  whoAmI({ username, password }: { username: string; password: string }): string {
    const user = this.people.get(username);
    if (user?.password !== password || this.disabled.has(user)) throw new Error("401");
    return username;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  #respond(
    method: string,
    url: string,
    request: { login: string; isJson: boolean; text: string },
  ): FakeResponse {
    const [, name = "", ...rest] = /^Basic (.+)$/.exec(request.login) ?? [];
    const [username = "", ...password] = Buffer.from(name, "base64").toString().split(":");
    if (rest.length > 0 || this.people.get(username)?.password !== password.join(":")) {
      return [
        401,
        { error: { type: "security_exception", reason: `unable to authenticate user [${username}]` } },
      ];
    }
    if (request.text !== "" && !request.isJson)
      return [406, { error: "Content-Type header is not supported" }];
    const [, area, kind, given, part] = url.split("/").map(decodeURIComponent);
    if (area !== "_security") return [400, { error: "no handler found for uri" }];
    if (kind === "_authenticate") return [200, { username }];
    const body = request.text === "" ? undefined : JSON.parse(request.text);
    const all: Map<string, unknown> = kind === "user" ? this.people : this.roles;
    if (method === "GET" && given === undefined) return [200, Object.fromEntries(all)];
    if (method === "GET") return all.has(given ?? "") ? [200, { [given ?? ""]: {} }] : [404, {}];
    if (method === "DELETE")
      return all.delete(given ?? "") ? [200, { found: true }] : [404, { found: false }];
    if (method !== "PUT" && method !== "POST") return [405, {}];
    if (kind === "role") return this.#putRole(given ?? "", body);
    if (part === "_disable") return this.#disable(given ?? "");
    if (body.password.length < MIN_PASSWORD)
      return rejected("passwords must be at least [6] characters long");
    if (part === "_password") return this.#change(given ?? "", body.password);
    if (!NAME.test(given ?? "") || !Array.isArray(body.roles))
      return rejected("Validation Failed: 1: roles are missing;");
    this.people.set(given ?? "", body);
    return [200, { created: true }];
  }

  #putRole(name: string, role: object): FakeResponse {
    const unknown = Object.keys(role).find(
      (key) => !["cluster", "indices", "run_as", "metadata"].includes(key),
    );
    if (unknown) return rejected(`failed to parse role [${name}]. unexpected field [${unknown}]`);
    this.roles.set(name, role);
    return [200, { role: { created: true } }];
  }

  #disable(name: string): FakeResponse {
    const user = this.people.get(name);
    if (!user) return rejected("only existing users can be disabled");
    this.disabled.add(user);
    return [200, {}];
  }

  #change(name: string, password: string): FakeResponse {
    const user = this.people.get(name);
    if (!user) return rejected("user must exist in order to change password");
    user.password = password;
    return [200, {}];
  }
}
