// What the threads that listen on one port need in order to act as one listener.
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Http2ServerRequest } from "node:http2";
import type { Server, Socket } from "node:net";

/** A client with fewer requests, such as a pod that starts, would gain nothing from another handshake. */
const BUSY_REQUESTS = 16;
/** Vault's Go client. Node's `fetch` fails requests after a GOAWAY, and httpx even loses their responses. */
const SURVIVES_GOAWAY = "Go-http-client/2.0";

/** Limits the connections of all threads together. @param open their count, in shared memory */
export function limitConnections(server: Server, limit: number, open: Int32Array): void {
  // Node reads this for each new connection, and drops it without creating a socket.
  Object.defineProperty(server, "maxConnections", { get: () => (Atomics.load(open, 0) < limit ? limit : 0) });
  const closed = (): void => void Atomics.sub(open, 0, 1);
  server.on("connection", (socket: Socket) => {
    Atomics.add(open, 0, 1);
    socket.on("close", closed);
  });
}

/** The kernel assigns a connection to a thread once, so a new thread gets only clients that reconnect. */
export class Rebalancing {
  /** The requests since `begin`, by socket or HTTP/2 session. */
  #requests: WeakMap<object, number> | undefined;

  /** Each of these sockets and sessions is asked to reconnect once it proves to be busy. */
  begin(connections: readonly object[]): void {
    this.#requests = new WeakMap(connections.map((connection) => [connection, 0]));
  }

  /** Must precede the response. Requests that have arrived are completed. */
  noteRequest(incoming: IncomingMessage, outgoing: ServerResponse): void {
    if (this.#requests === undefined) return;
    const session = (incoming as unknown as Partial<Http2ServerRequest>).stream?.session;
    const connection = session ?? incoming.socket;
    const earlier = this.#requests.get(connection);
    if (earlier === undefined) return;
    if (earlier + 1 < BUSY_REQUESTS) this.#requests.set(connection, earlier + 1);
    else if (!session) outgoing.shouldKeepAlive = false;
    else if (incoming.headers["user-agent"] === SURVIVES_GOAWAY) session.close();
  }
}
