// Consul and Nomad, as far as they make, tell and delete tokens: with the paths, members and rejections of the real ones.
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";

export interface FakeToken {
  readonly AccessorID: string;
  readonly SecretID: string;
  readonly [more: string]: unknown;
}

type FakeResponse = readonly [status: number, body: unknown];

abstract class FakeTokenServer implements AsyncDisposable {
  readonly token = "administrator";
  /** By accessor. */
  readonly tokens = new Map<string, FakeToken>();
  /** The response to the next creation is lost. */
  losesResponse = false;
  /** Answers to reads end in their middle. */
  cutsResponses = false;
  readonly #server: Server;

  constructor() {
    this.#server = createServer((incoming, outgoing) => void this.#serve(incoming, outgoing));
  }

  async listen(): Promise<this> {
    await new Promise<void>((resolve) => this.#server.listen(0, "127.0.0.1", resolve));
    return this;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  protected abstract readonly header: string;
  protected abstract respond(method: string, url: URL, body: Record<string, unknown>): FakeResponse;

  protected make(AccessorID: string, members: object): FakeToken {
    const made = { ...members, AccessorID, SecretID: crypto.randomUUID() };
    this.tokens.set(AccessorID, made);
    return made;
  }

  async #serve(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const sent = await text(incoming);
    const { method = "", url = "", headers } = incoming;
    const isKnown = headers[this.header] === this.token;
    const [status, body] = isKnown
      ? this.respond(method, new URL(url, this.url), sent === "" ? {} : JSON.parse(sent))
      : [403, "ACL not found"];
    if (this.losesResponse && method !== "GET" && method !== "DELETE") {
      this.losesResponse = false;
      outgoing.destroy();
      return;
    }
    const response = typeof body === "string" ? body : JSON.stringify(body);
    outgoing.writeHead(status).end(this.cutsResponses && method === "GET" ? response.slice(0, -1) : response);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

export class FakeConsul extends FakeTokenServer {
  protected readonly header = "x-consul-token";
  readonly policies = new Set(["reader"]);

  protected respond(method: string, { pathname }: URL, body: Record<string, unknown>): FakeResponse {
    const accessor = pathname.slice("/v1/acl/token/".length);
    if (method === "PUT" && pathname === "/v1/acl/token") {
      const { AccessorID, Policies = [] } = body;
      const unknown = (Policies as { Name: string }[]).find(({ Name }) => !this.policies.has(Name));
      if (unknown) return [500, `No such ACL policy with name "${unknown.Name}"`];
      const { ServiceIdentities = [] } = body;
      const wrong = (ServiceIdentities as { ServiceName: string }[]).find(
        (one) => !/^[\w-]+$/.test(one.ServiceName),
      );
      if (wrong) return [500, `Service identity "${wrong.ServiceName}" has an invalid name.`];
      if (this.tokens.has(String(AccessorID))) return [500, "Invalid Token: AccessorID is already in use"];
      return [200, this.make(String(AccessorID), body)];
    }
    if (method === "DELETE") return [200, String(this.tokens.delete(accessor) || true)];
    if (accessor === "self") return [200, { AccessorID: "self" }];
    return this.tokens.has(accessor) ? [200, this.tokens.get(accessor)] : [403, "ACL not found"];
  }
}

export class FakeNomad extends FakeTokenServer {
  protected readonly header = "x-nomad-token";

  protected respond(
    method: string,
    { pathname, searchParams }: URL,
    body: Record<string, unknown>,
  ): FakeResponse {
    if (method === "POST" && pathname === "/v1/acl/token") return [200, this.make(crypto.randomUUID(), body)];
    if (method === "GET" && pathname === "/v1/acl/tokens") {
      const [, name] = /^Name == "([^"]+)"$/.exec(searchParams.get("filter") ?? "") ?? [];
      return [
        200,
        this.tokens
          .values()
          .toArray()
          .filter(({ Name }) => Name === name),
      ];
    }
    const isDeleted = method === "DELETE" && this.tokens.delete(pathname.slice("/v1/acl/token/".length));
    return isDeleted ? [200, ""] : [404, "ACL token not found"];
  }
}
