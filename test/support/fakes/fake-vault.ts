// A server that answers as a test tells it and remembers what it was sent.
import { readFileSync } from "node:fs";
import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type Server,
  type ServerResponse,
} from "node:http";
import { createServer as createSecureServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { Duplex } from "node:stream";

export interface FakeRequest {
  readonly method: string;
  /** As it came over the wire. */
  readonly url: string;
  readonly headers: IncomingMessage["headers"];
  readonly body: string;
}

export interface FakeResponse {
  readonly status?: number;
  readonly headers?: Record<string, string | string[]>;
  readonly json?: unknown;
  readonly text?: string;
}

/** `"hang up"` closes the connection without a response. */
export type FakeHandler = (
  request: FakeRequest,
  response: ServerResponse,
) => FakeResponse | "hang up" | undefined;

export interface FakeVaultOptions {
  readonly tls?: { readonly askForClientCertificate?: boolean; readonly maxVersion?: "TLSv1.2" };
  readonly socketPath?: string;
  /** Answer a request that asks first (`Expect: 100-continue`) without ever taking its body. */
  readonly rejectBodies?: boolean;
  /** Takes requests for a WebSocket. */
  readonly upgrade?: (incoming: IncomingMessage, channel: Duplex, head: Buffer) => void;
}

export class FakeVault implements AsyncDisposable {
  readonly requests: readonly FakeRequest[];
  readonly #server: Server;
  readonly #scheme: string;

  private constructor(server: Server, scheme: string, requests: readonly FakeRequest[]) {
    this.#server = server;
    this.#scheme = scheme;
    this.requests = requests;
  }

  static async start(handler: FakeHandler, options: FakeVaultOptions = {}): Promise<FakeVault> {
    const remembered: FakeRequest[] = [];
    const listener: RequestListener = (incoming, response) =>
      void handle(incoming, response, handler, remembered);
    const server =
      options.tls === undefined
        ? createServer(listener)
        : createSecureServer({ ...tlsOf(options.tls), maxVersion: options.tls.maxVersion }, listener);
    // Vault's idle timeout. Node's 5 s would close connections under a client on a busy machine.
    server.keepAliveTimeout = 300_000;
    if (options.rejectBodies === true) {
      server.on("checkContinue", (incoming: IncomingMessage, response: ServerResponse) => {
        respond(incoming, response, { handler, remembered, body: "" });
      });
    }
    if (options.upgrade) server.on("upgrade", options.upgrade);
    await new Promise<void>((resolve) => {
      if (options.socketPath === undefined) server.listen(0, "127.0.0.1", resolve);
      else server.listen(options.socketPath, resolve);
    });
    return new FakeVault(server, options.tls === undefined ? "http" : "https", remembered);
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  get address(): string {
    return `${this.#scheme}://127.0.0.1:${this.port}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

interface Responding {
  readonly handler: FakeHandler;
  readonly remembered: FakeRequest[];
  readonly body: string;
}

async function handle(
  incoming: IncomingMessage,
  response: ServerResponse,
  handler: FakeHandler,
  remembered: FakeRequest[],
): Promise<void> {
  let body = "";
  try {
    for await (const chunk of incoming) body += chunk;
  } catch {
    // The client gave up while sending, for example at its timeout.
    return;
  }
  respond(incoming, response, { handler, remembered, body });
}

function respond(
  incoming: IncomingMessage,
  response: ServerResponse,
  { handler, remembered, body }: Responding,
): void {
  const request = { method: incoming.method ?? "", url: incoming.url ?? "", headers: incoming.headers, body };
  remembered.push(request);
  const result = handler(request, response);
  if (result === "hang up") {
    incoming.socket.destroy();
    return;
  }
  // A handler that returns nothing writes to the response itself.
  if (result === undefined) return;
  const text = result.json === undefined ? (result.text ?? "") : JSON.stringify(result.json);
  response.writeHead(result.status ?? (text === "" ? 204 : 200), {
    "Content-Type": "application/json",
    ...result.headers,
  });
  response.end(text);
}

function tlsOf({ askForClientCertificate = false }: { askForClientCertificate?: boolean }) {
  return {
    cert: readFileSync(testFile("test-server.pem")),
    key: readFileSync(testFile("test-server.key")),
    ca: readFileSync(testFile("test-ca.pem")),
    requestCert: askForClientCertificate,
    rejectUnauthorized: askForClientCertificate,
  };
}

/** The certificates of tests: a CA, a server for localhost and 127.0.0.1, and a client. */
export function testFile(name: string): string {
  return join(import.meta.dirname, "../testdata", name);
}
