// Reports the connections and responses of a listener to the memory budget (client-memory.ts).
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Http2ServerRequest, Http2Session } from "node:http2";
import type { Server, Socket } from "node:net";
import type { HttpSocket } from "../node-internals.ts";
import type { Delivery, WatchedResponse } from "../responses.ts";
import type { HeldConnection, UnsentResponse } from "./client-memory.ts";
import type { ThreadAdmission } from "./thread-admission.ts";

/** TLS as in `npm run bench -- scale --only connection-cost`. HTTP/2 is in addition to it. */
const BYTES = { plain: 8 * 1024, tls: 60 * 1024, http2: 8 * 1024 };
/** The objects of a request whose response is not yet sent. */
const EXCHANGE_BYTES = 8 * 1024;
/** For GOAWAY to leave. A client that does not read must not keep its socket. */
const GOODBYE_MS = 1000;

/** Call it before `queueHandshakes`, which counts a connection until its handshake begins. */
export function countClients(server: Server, admission: ThreadAdmission, hasTls: boolean): void {
  const { clients } = admission;
  /** By TCP socket, and by HTTP/2 session. */
  const connections = new WeakMap<object, HeldConnection>();
  const ofSocket = (socket: HttpSocket) => connections.get(socket._parent ?? socket);
  server.on("connection", (socket: Socket) => {
    if (socket.destroyed) return;
    const abort = (): void => void socket.destroy();
    const connection = clients.open({ dismiss: abort, abort }, hasTls ? BYTES.tls : BYTES.plain);
    connections.set(socket, connection);
    socket.once("close", () => clients.close(connection));
  });
  server.on("session", (session: Http2Session) => {
    const connection = ofSocket(session.socket);
    if (!connection) return;
    connections.set(session, connection);
    clients.grow(connection, BYTES.http2);
    connection.channel.dismiss = () => {
      session.destroy();
      admission.after(GOODBYE_MS, connection.channel.abort);
    };
  });
  server.on("request", (incoming: IncomingMessage, outgoing: WatchedResponse) => {
    const session = (incoming as unknown as Partial<Http2ServerRequest>).stream?.session;
    const connection = session ? connections.get(session) : ofSocket(incoming.socket);
    if (connection) outgoing.delivery = new CountedDelivery(admission, connection, outgoing);
  });
  // A WebSocket is never idle. Without another listener, Node treats upgrades as requests.
  if (server.listenerCount("upgrade") === 0) return;
  server.on("upgrade", ({ socket }: IncomingMessage) => {
    const connection = ofSocket(socket);
    if (connection) connection.requests++;
  });
}

class CountedDelivery implements Delivery {
  readonly #admission: ThreadAdmission;
  readonly #connection: HeldConnection;
  readonly #outgoing: ServerResponse;
  #state: "serving" | UnsentResponse | "closed" = "serving";

  constructor(admission: ThreadAdmission, connection: HeldConnection, outgoing: ServerResponse) {
    this.#admission = admission;
    this.#connection = connection;
    this.#outgoing = outgoing;
    connection.requests++;
    outgoing.on("close", () => this.#close());
  }

  begin(bytes: number): void {
    if (this.#state !== "serving") return;
    // Without an error, HTTP/2 would report a regular end.
    const abort = (): void => void this.#outgoing.destroy(new Error("the client has stopped reading"));
    this.#state = this.#admission.clients.send(this.#connection, EXCHANGE_BYTES + bytes, abort);
  }

  progress(): void {
    if (typeof this.#state === "object") this.#admission.clients.progress(this.#state);
  }

  #close(): void {
    if (this.#state === "closed") return;
    if (this.#state !== "serving") this.#admission.clients.sent(this.#state);
    this.#state = "closed";
    this.#connection.requests--;
    this.#connection.activeMs = this.#admission.monotonicMs();
  }
}
