// Listens on this machine for the browser that the provider redirects.
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { CliError } from "../../cli-error.ts";

export interface ProviderResponse {
  readonly state: string;
  readonly code: string;
  readonly idToken: string;
  /** Whether the provider used response_mode=form_post. */
  readonly isPosted: boolean;
}

interface Place {
  readonly listenAddress: string;
  readonly port: number;
}

const PATH = "/oidc/callback";
/** As in Vault's client. */
const TIMEOUT_MS = 120_000;
const MAX_BODY_BYTES = 1024 * 1024;

interface Arrival {
  readonly response: ProviderResponse;
  readonly browser: ServerResponse;
}

export class CallbackListener {
  readonly #server: Server;
  /** Created early: if the user is already logged in at the provider, the browser returns immediately. */
  readonly #arrival: Promise<Arrival>;

  private constructor(server: Server) {
    this.#server = server;
    this.#arrival = new Promise((resolve) => {
      server.on("request", (incoming: IncomingMessage, browser: ServerResponse) => {
        // Fails for invalid URLs and if the browser disconnects. Another request may still follow.
        const reading = readResponse(incoming).catch(() => 400);
        void reading.then((response) => {
          if (typeof response === "number") browser.writeHead(response).end();
          else resolve({ response, browser });
        });
      });
    });
  }

  /** @throws CliError when the port is taken */
  static async open({ listenAddress, port }: Place): Promise<CallbackListener> {
    const { createServer } = process.getBuiltinModule("node:http");
    const server = createServer();
    // Browsers try IPv4 and IPv6 for localhost. Vault's client listens on this address.
    const host = listenAddress === "localhost" ? "127.0.0.1" : listenAddress;
    await new Promise<void>((resolve, reject) => {
      server.once("error", reject).listen(port, host, resolve);
    }).catch((error: NodeJS.ErrnoException) => {
      const reason =
        error.code === "EADDRINUSE" ? "the port is in use: is another login in progress?" : error.message;
      throw new CliError(`Error authenticating: cannot listen on ${host}:${port}: ${reason}`, 2, error);
    });
    return new CallbackListener(server);
  }

  /**
   * @param finish gets the token; the browser then shows the result
   * @throws CliError after a timeout, or what `finish` throws
   */
  async respond<T>(finish: (response: ProviderResponse) => Promise<T>): Promise<T> {
    const { response, browser } = await this.#arrivalInTime();
    try {
      const finished = await finish(response);
      await show(browser, "You are logged in. You can close this window and go back to your terminal.");
      return finished;
    } catch (error) {
      await show(browser, "The login failed. Check your terminal for details.");
      throw error;
    }
  }

  async #arrivalInTime(): Promise<Arrival> {
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<never>((_resolve, reject) => {
      const error = new CliError("Error authenticating: timed out waiting for response from provider", 2);
      timer = setTimeout(() => reject(error), TIMEOUT_MS);
    });
    try {
      return await Promise.race([this.#arrival, late]);
    } finally {
      clearTimeout(timer);
    }
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}

/** Waits until the browser has received the page or has disconnected. */
async function show(browser: ServerResponse, message: string): Promise<void> {
  browser.writeHead(200, { "Content-Type": "text/plain; charset=utf-8", Connection: "close" });
  await new Promise<void>((resolve) => {
    browser.once("close", resolve);
    browser.end(`${message}\n`);
  });
}

/** @returns a status code if it is not a provider's response */
async function readResponse(incoming: IncomingMessage): Promise<ProviderResponse | number> {
  const { pathname, searchParams } = new URL(incoming.url ?? "/", "http://localhost");
  if (pathname !== PATH) return 404;
  const isPosted = incoming.method === "POST";
  if (!isPosted && incoming.method !== "GET") return 405;
  const fields = isPosted ? new URLSearchParams(await bodyOf(incoming)) : searchParams;
  const field = (name: string) => fields.get(name) ?? "";
  if (field("state") === "") return 400;
  return { state: field("state"), code: field("code"), idToken: field("id_token"), isPosted };
}

async function bodyOf(incoming: IncomingMessage): Promise<string> {
  const parts: Buffer[] = [];
  let length = 0;
  for await (const part of incoming as AsyncIterable<Buffer>) {
    length += part.length;
    if (length > MAX_BODY_BYTES) return "";
    parts.push(part);
  }
  return Buffer.concat(parts).toString("utf8");
}
