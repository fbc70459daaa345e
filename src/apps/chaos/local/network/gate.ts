// A proxy for one port of a node. Other nodes know only its address. It rejects connections while the node is
// down, as the node's own port would.
import { connect, createServer, type Server, type Socket } from "node:net";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Link } from "./link.ts";
import { Pipe } from "./pipe.ts";

export interface GateOptions {
  readonly port: number;
  readonly targetPort: number;
  /** From the node that opened the connection to the node behind this gate, and back. */
  readonly linksOf: (dialer: Socket) => MaybePromise<readonly [Link, Link]>;
}

export class Gate {
  readonly #options: GateOptions;
  readonly #sockets = new Set<Socket>();
  readonly #pipes = new Set<Pipe>();
  #server: Server | undefined;

  constructor(options: GateOptions) {
    this.#options = options;
  }

  open(): void {
    if (this.#server) return;
    // Each direction closes separately, so a half-closed connection stays half-closed.
    const server = createServer({ allowHalfOpen: true, noDelay: true });
    server.on("connection", (socket) => void this.#accept(socket));
    // If the previous listener still holds the port, the next call retries.
    server.on("error", () => {
      this.#server = undefined;
    });
    server.listen(this.#options.port, "127.0.0.1");
    this.#server = server;
  }

  /** Established connections close with the node's. */
  reject(): void {
    this.#server?.close();
    this.#server = undefined;
  }

  close(): void {
    this.reject();
    for (const pipe of this.#pipes) pipe.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #accept(dialer: Socket): Promise<void> {
    this.#keep(dialer);
    const [there, back] = await this.#options.linksOf(dialer);
    const join = (): void => {
      if (dialer.destroyed) return;
      const node = connect({ port: this.#options.targetPort, host: "127.0.0.1", allowHalfOpen: true });
      node.setNoDelay(true);
      this.#keep(node);
      this.#pipe(dialer, node, there);
      this.#pipe(node, dialer, back);
    };
    // A cut link blocks the handshake too.
    if (there.isCut) dialer.once("close", there.whenHealed(join));
    else join();
  }

  #pipe(source: Socket, sink: Socket, link: Link): void {
    const pipe = new Pipe(source, sink, link);
    this.#pipes.add(pipe);
    sink.once("close", () => {
      pipe.close();
      this.#pipes.delete(pipe);
    });
  }

  #keep(socket: Socket): void {
    this.#sockets.add(socket);
    socket.once("close", () => this.#sockets.delete(socket));
    // The pipe passes the error on to the other end.
    socket.on("error", () => undefined);
  }
}
