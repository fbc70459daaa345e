// A TCP proxy that loses the response to a statement that the server has executed.
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

interface Loss {
  readonly text: string;
  readonly replace: (response: Buffer) => Buffer | string;
}

export class LossyProxy implements Disposable {
  readonly #server = createServer();
  readonly #sockets = new Set<Socket>();
  #next: Loss | undefined;

  static async to(port: number): Promise<LossyProxy> {
    const proxy = new LossyProxy();
    proxy.#server.on("connection", (client) => proxy.#relay(client, connect(port, "127.0.0.1")));
    await once(proxy.#server.listen(0, "127.0.0.1"), "listening");
    return proxy;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** Applies to the next request that contains `text`. @param replace the proxy's error, before it disconnects */
  loseResponseTo(text: string, replace: Loss["replace"] = () => ""): void {
    this.#next = { text, replace };
  }

  #relay(client: Socket, server: Socket): void {
    let loss: Loss | undefined;
    for (const socket of [client, server]) this.#sockets.add(socket.setNoDelay().on("error", () => {}));
    client.on("close", () => server.destroy());
    server.on("close", () => client.end());
    client.on("data", (bytes: Buffer) => {
      if (this.#next && bytes.includes(this.#next.text)) [loss, this.#next] = [this.#next, undefined];
      server.write(bytes);
    });
    server.on("data", (bytes: Buffer) => (loss ? client.end(loss.replace(bytes)) : client.write(bytes)));
  }

  [Symbol.dispose](): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
  }
}
