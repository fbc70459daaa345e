// The way of a server to AWS, which can end at any call: before AWS hears of it, or when AWS has done it and nobody is told.
import { once } from "node:events";
import { createServer, type IncomingMessage, request, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";

export interface Cut {
  /** Such as `CreateUser`. */
  readonly action: string;
  /** Only calls about users whose names begin so. */
  readonly user?: string;
  /** AWS has done it, and the response is lost. */
  readonly isHeard: boolean;
}

interface Armed extends Cut {
  end(): Promise<void>;
}

export class RoadToAws implements AsyncDisposable {
  readonly #server: Server;
  readonly #target: URL;
  #cut: Armed | undefined;

  private constructor(target: string) {
    this.#target = new URL(target);
    this.#server = createServer((incoming, response) => void this.#pass(incoming, response));
  }

  static async start(target: string): Promise<RoadToAws> {
    const road = new RoadToAws(target);
    road.#server.listen(0, "127.0.0.1");
    await once(road.#server, "listening");
    return road;
  }

  get origin(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Ends the next such call, which gets no response. @param end happens at that moment. @returns when it has */
  async cut(at: Cut, end: () => Promise<void>): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.#cut = { ...at, end: () => end().then(resolve, reject) };
    await promise;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, "close");
  }

  async #pass(incoming: IncomingMessage, result: ServerResponse): Promise<void> {
    const body = Buffer.concat(await incoming.toArray());
    const cut = this.#takeCut(new URLSearchParams(body.toString()));
    if (cut && !cut.isHeard) {
      await cut.end();
      result.destroy();
      return;
    }
    // Host is signed, so all headers stay.
    const { method, url: path, headers } = incoming;
    const { hostname: host, port } = this.#target;
    const passed = request({ host, port, method, path, headers });
    passed.on("error", () => result.destroy());
    passed.on("response", async (response) => {
      const content = Buffer.concat(await response.toArray());
      if (cut) {
        await cut.end();
        result.destroy();
      } else result.writeHead(response.statusCode ?? 502, response.headers).end(content);
    });
    passed.end(body);
  }

  #takeCut(parameters: URLSearchParams): Armed | undefined {
    const cut = this.#cut;
    const isMeant =
      cut?.action === parameters.get("Action") &&
      (parameters.get("UserName") ?? "").startsWith(cut?.user ?? "");
    if (isMeant) this.#cut = undefined;
    return isMeant ? cut : undefined;
  }
}
