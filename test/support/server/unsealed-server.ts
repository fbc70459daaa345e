// A server process with an initialized, unsealed cluster of one node, and a client that may do everything.
import { readFileSync } from "node:fs";
import { HttpClient } from "#test/http-client/http-client.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { until } from "#test/until.ts";
import { type ServerOptions, ServerProcess } from "./server-process.ts";

interface Keys {
  rootToken: string;
  /** Base64. */
  unsealKey: string;
}

export class UnsealedServer implements AsyncDisposable {
  readonly process: ServerProcess;
  readonly rootToken: string;
  readonly unsealKey: string;
  /** With the root token. */
  readonly root: HttpClient;
  /** Without a token. */
  readonly anybody: HttpClient;

  private constructor(process: ServerProcess, { rootToken, unsealKey }: Keys, anybody: HttpClient) {
    this.process = process;
    this.rootToken = rootToken;
    this.unsealKey = unsealKey;
    this.anybody = anybody;
    this.root = anybody.with({ token: rootToken });
  }

  static async start(options: ServerOptions = {}): Promise<UnsealedServer> {
    const process = await ServerProcess.start(options);
    try {
      const anybody = clientOf(process);
      const { root_token: rootToken, keys_base64: keys } = (await initialise(anybody)).expect(200).json;
      const server = new UnsealedServer(process, { rootToken, unsealKey: keys[0] }, anybody);
      await server.unseal();
      return server;
    } catch (error) {
      await process[Symbol.asyncDispose]();
      throw error;
    }
  }

  async seal(): Promise<void> {
    (await this.root.put("/v1/sys/seal")).expect(204);
  }

  async unseal(): Promise<void> {
    const response = await this.anybody.put("/v1/sys/unseal", { key: this.unsealKey });
    if (response.expect(200).json.sealed) throw new Error("one key did not unseal");
    await this.active();
  }

  /** Resolves when the node leads and serves: after a kill it looks through its state first. */
  async active(): Promise<void> {
    await until("the node serves", async () => (await this.anybody.get("/v1/sys/health")).status === 200);
  }

  /** A new process over the same data, unsealed. */
  async restart(signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
    await this.process.restart(signal);
    await this.unseal();
  }

  /** A client with the given token. */
  as(token: string): HttpClient {
    return this.anybody.with({ token });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.root[Symbol.dispose]();
    this.anybody[Symbol.dispose]();
    await this.process[Symbol.asyncDispose]();
  }
}

/** Without a token. */
export function clientOf({ address, caFile }: ServerProcess): HttpClient {
  return new HttpClient({ address, ca: caFile && readFileSync(caFile) });
}

/** Asks again while nothing was executed, as every client does: a busy machine may be without a leader for a moment. */
function initialise(anybody: HttpClient): Promise<HttpResponse> {
  return until("a new cluster", async () => {
    const response = await anybody.put("/v1/sys/init", { secret_shares: 1, secret_threshold: 1 });
    return response.status === 503 ? undefined : response;
  });
}
