// A TLS connection of a KMIP client that asks one thing after the other.
import { once } from "node:events";
import { type ConnectionOptions, connect, type TLSSocket } from "node:tls";
import { MessageReader } from "#integrations/kmip/message/message-reader.ts";

export class KmipConnection implements Disposable {
  readonly socket: TLSSocket;
  readonly #reader = new MessageReader(1 << 20);

  private constructor(socket: TLSSocket) {
    this.socket = socket;
    socket.on("data", (chunk: Buffer) => this.#reader.add(chunk));
  }

  /** Rejects when the server does not let the client in. */
  static async open(options: ConnectionOptions): Promise<KmipConnection> {
    const socket = connect({ host: "127.0.0.1", servername: "localhost", ...options });
    await once(socket, "secureConnect");
    return new KmipConnection(socket);
  }

  /** @throws when the server ends the connection without a response */
  async ask(message: Uint8Array): Promise<Uint8Array> {
    this.socket.write(message);
    return this.next();
  }

  async next(): Promise<Uint8Array> {
    for (;;) {
      const response = this.#reader.next();
      if (response) return response;
      if (this.socket.destroyed || this.socket.readableEnded) throw new Error("the server has left");
      await Promise.race([once(this.socket, "data"), once(this.socket, "close")]);
    }
  }

  [Symbol.dispose](): void {
    this.socket.on("error", () => {});
    this.socket.destroy();
  }
}
