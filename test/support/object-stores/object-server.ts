// What the fakes of object stores share: a server for bytes, and objects whose versions change with each write.
import { once } from "node:events";
import { createServer, type IncomingHttpHeaders, type Server } from "node:http";
import type { AddressInfo } from "node:net";

export interface ObjectRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

export interface ObjectResponse {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array | string;
}

export interface KeptObject {
  readonly version: string;
  readonly value: Uint8Array;
}

export class ObjectServer implements AsyncDisposable {
  readonly objects = new Map<string, KeptObject>();
  readonly #server: Server;
  #versions = 1_700_000_000_000_000;

  private constructor(server: Server) {
    this.#server = server;
  }

  static async start(respond: (request: ObjectRequest) => ObjectResponse): Promise<ObjectServer> {
    const server = createServer(async (incoming, response) => {
      const { method = "", headers } = incoming;
      const url = new URL(incoming.url ?? "", `http://${headers.host}`);
      const {
        status,
        headers: sent,
        body,
      } = respond({ method, url, headers, body: Buffer.concat(await incoming.toArray()) });
      response.writeHead(status, sent).end(body);
    });
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    return new ObjectServer(server);
  }

  get address(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** @returns its version */
  keep(name: string, value: Uint8Array): string {
    const version = String(this.#versions++);
    this.objects.set(name, { version, value });
    return version;
  }

  /** In ascending order. */
  namesFrom(prefix: string, first: string): string[] {
    return [...this.objects.keys()].filter((name) => name.startsWith(prefix) && name >= first).sort();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, "close");
  }
}
