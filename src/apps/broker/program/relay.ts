// Relays one child process's loopback connections to a remote proxy, so that the child never sees the token.
import type { AddressInfo } from "node:net";
import { createServer, type Server, type Socket } from "node:net";
import { pipeline } from "node:stream";
import { createSecureContext } from "node:tls";
import { systemAuthorities } from "#lib/client/tls-settings.ts";
import { listen } from "#lib/http/listen.ts";
import { RELAY } from "../broker-proxy.ts";
import { dialThrough } from "../origin/dial.ts";

export interface RelayOptions {
  /** `url` includes the program's token. `ca` is PEM, trusted in addition to the system's CAs. */
  readonly proxy: { readonly url: string; readonly ca: string };
  readonly admits: (socket: Socket) => Promise<boolean>;
  readonly onRejected: (reason: string) => void;
}

export class Relay implements AsyncDisposable {
  readonly port: number;
  readonly #server: Server;
  readonly #open: ReadonlySet<Socket>;

  private constructor(server: Server, open: ReadonlySet<Socket>) {
    this.#server = server;
    this.#open = open;
    this.port = (server.address() as AddressInfo).port;
  }

  static async start({ proxy, admits, onRejected }: RelayOptions): Promise<Relay> {
    const { url, ca } = proxy;
    // One context serves all connections: loading the system's CAs takes milliseconds.
    const secureContext = url.startsWith("https:")
      ? createSecureContext({ ca: [...systemAuthorities(), ca] })
      : undefined;
    const open = new Set<Socket>();
    const closing = new AbortController();
    const server = createServer({ noDelay: true, allowHalfOpen: true }, async (socket) => {
      open.add(socket);
      const fail = (): void => void socket.destroy();
      socket.once("close", () => open.delete(socket));
      socket.on("error", fail);
      try {
        if (!(await admits(socket))) throw new Error("the connection is from another user");
        const tunnel = await dialThrough({ url, secureContext, signal: closing.signal }, RELAY);
        pipeline(socket, tunnel, () => {});
        pipeline(tunnel, socket, () => {});
      } catch (error) {
        onRejected((error as Error).message);
        fail();
      }
    });
    // A tunnel that the proxy has not confirmed would keep the process alive.
    server.once("close", () => closing.abort());
    await listen(server, { host: "127.0.0.1", port: 0 });
    return new Relay(server, open);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve));
    for (const socket of this.#open) socket.destroy();
    await closed;
  }
}
