// Tracks a listener's connections and closes them at shutdown. A client that sent nothing or half a request
// must not delay it, but Node counts it as busy and does not track connections in their TLS handshake.
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { ServerHttp2Session } from "node:http2";
import { Server as NetServer, type Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import type { HttpSocket } from "./node-internals.ts";

export class OpenConnections {
  readonly #accepted = new Set<Socket>();
  /** TLS sockets after their handshake. Each wraps one of the accepted. */
  readonly #secured = new Set<TLSSocket>();
  /** Bytes read and written on each at the last call of `endSilent`. */
  #traffic = new Map<Socket, number>();

  constructor(server: NetServer) {
    server.on("connection", (socket: Socket) => keep(this.#accepted, socket));
    server.on("secureConnection", (socket: TLSSocket) => keep(this.#secured, socket));
  }

  get sockets(): Socket[] {
    return [...this.#accepted, ...this.#secured];
  }

  /**
   * Closes connections without a request in flight, and without traffic since the last call. A client that
   * has just received a response may be sending its next request.
   */
  endSilent(): void {
    const candidates = this.#withoutHttp2();
    const before = this.#traffic;
    this.#traffic = new Map(candidates.map((socket) => [socket, socket.bytesRead + socket.bytesWritten]));
    for (const socket of candidates) {
      if (!isBusy(socket) && before.get(socket) === this.#traffic.get(socket)) socket.destroy();
    }
  }

  /** Unlike Node's `closeAllConnections`, this includes WebSockets. */
  endAll(): void {
    for (const socket of this.#withoutHttp2()) socket.destroy();
  }

  #withoutHttp2(): Socket[] {
    const secured = new Set([...this.#secured].map(nameOf));
    const plain = [...this.#accepted].filter((socket) => !secured.has(nameOf(socket)));
    // HTTP/2 sessions are closed by their own message (GOAWAY).
    return [...plain, ...[...this.#secured].filter(({ alpnProtocol }) => alpnProtocol !== "h2")];
  }
}

function keep<Kept extends Socket>(all: Set<Kept>, socket: Kept): void {
  all.add(socket);
  socket.once("close", () => all.delete(socket));
}

function isBusy(socket: HttpSocket): boolean {
  return Boolean(socket._httpMessage) || socket.writableLength > 0;
}

/** A key that is equal for a TCP socket and the TLS socket that wraps it. */
function nameOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}/${remotePort}`;
}

const SWEEP_MS = 100;
const QUIET_SWEEPS = 10;
/** Half of the shutdown's deadline, which leaves the last requests time to finish. */
const MAX_LINGER_SWEEPS = 50;

/**
 * Decides when to close idle connections. Closing one fails a request that is sent at that moment, whereas a
 * response can tell its client to close. So they stay open as long as requests keep arriving on them.
 */
export class Linger {
  #sweeps = 0;
  #quietSweeps = 0;
  #isOver = false;

  requestArrived(): void {
    this.#quietSweeps = 0;
  }

  /** Called at each sweep. */
  isOver(): boolean {
    this.#isOver ||= ++this.#quietSweeps >= QUIET_SWEEPS || ++this.#sweeps >= MAX_LINGER_SWEEPS;
    return this.#isOver;
  }
}

/** A listener's open connections, which the caller keeps up to date. */
interface OpenOnListener {
  readonly connections: OpenConnections;
  /** HTTP/2 sessions. */
  readonly sessions: ReadonlySet<ServerHttp2Session>;
}

/**
 * Closes a listener that shares its port. Closing immediately would reset the connections in the kernel's
 * queue, so it keeps accepting until two event loop turns bring none.
 */
export async function drain(
  server: Server,
  { connections, sessions }: OpenOnListener,
  deadlineMs: number,
): Promise<void> {
  // Runs before the request handler, because most responses are written synchronously.
  server.prependListener("request", closeAfterwards);
  const linger = new Linger();
  server.on("request", () => linger.requestArrived());
  await untilQuiet(server);
  const closed = new Promise<void>((resolve) => {
    NetServer.prototype.close.call(server, () => resolve());
  });
  const closeSessions = (): void => {
    for (const session of sessions) if (!session.closed) session.close();
  };
  const sweep = setInterval(() => {
    // After a stall, timers run before the requests that arrived meanwhile are read.
    setImmediate(() => linger.isOver() && connections.endSilent());
    closeSessions();
  }, SWEEP_MS);
  const deadline = setTimeout(() => closeAll({ connections, sessions }), deadlineMs);
  closeSessions();
  try {
    await closed;
  } finally {
    clearInterval(sweep);
    clearTimeout(deadline);
  }
}

function closeAfterwards(_request: IncomingMessage, response: ServerResponse): void {
  response.shouldKeepAlive = false;
}

function closeAll({ connections, sessions }: OpenOnListener): void {
  connections.endAll();
  for (const session of sessions) session.destroy();
}

async function untilQuiet(server: Server): Promise<void> {
  let arrivals = 0;
  const count = (): void => {
    arrivals++;
  };
  server.on("connection", count);
  try {
    for (let quietTurns = 0; quietTurns < 2;) {
      const before = arrivals;
      await new Promise((resolve) => setImmediate(resolve));
      quietTurns = arrivals === before ? quietTurns + 1 : 0;
    }
  } finally {
    server.off("connection", count);
  }
}
