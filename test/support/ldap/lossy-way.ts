// A way to a directory on which the response to the next change is lost: it has been made, and nobody knows.
import { connect, createServer, type Server, type Socket } from "node:net";
import { freePort } from "../server/free-port.ts";

/** RFC 4511 §4.6 to §4.8 and §4.12: modify, add, delete, extended. */
const CHANGES = [0x66, 0x68, 0x4a, 0x77];

export class LossyWay implements AsyncDisposable {
  readonly url: string;
  losesResponse = false;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  #directory: string;

  private constructor(server: Server, port: number, directory: string) {
    this.#server = server;
    this.#directory = directory;
    this.url = `ldap://127.0.0.1:${port}`;
  }

  static async to(url: string): Promise<LossyWay> {
    const port = await freePort();
    const server = createServer();
    const way = new LossyWay(server, port, url);
    server.on("connection", (client) =>
      way.#carry(client, connect(Number(new URL(way.#directory).port), "127.0.0.1")),
    );
    await new Promise<void>((resolve) => server.listen(port, "127.0.0.1", resolve));
    return way;
  }

  /** Another server of the same directory answers from now on. */
  leadsTo(url: string): void {
    this.#directory = url;
  }

  #carry(client: Socket, directory: Socket): void {
    let isLost = false;
    for (const [socket, other] of [
      [client, directory],
      [directory, client],
    ] as const) {
      this.#sockets.add(socket);
      socket.on("error", () => {}).on("close", () => other.destroy());
    }
    client.on("data", (bytes: Buffer) => {
      isLost = this.losesResponse && CHANGES.includes(operationOf(bytes));
      directory.write(bytes);
    });
    directory.on("data", (bytes) => {
      if (!isLost) return void client.write(bytes);
      this.losesResponse = false;
      client.destroy();
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

/** The tag behind the message's length and number. */
function operationOf(bytes: Buffer): number {
  const first = bytes[1] ?? 0;
  const numberAt = first < 0x80 ? 2 : 2 + (first & 0x7f);
  return bytes[numberAt + 2 + (bytes[numberAt + 1] ?? 0)] ?? 0;
}
