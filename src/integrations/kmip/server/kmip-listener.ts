// A KMIP listener: mutual TLS and one message at a time. It does not interpret messages.
import type { Socket } from "node:net";
import { createServer, type SecureContextOptions, type Server, type TLSSocket } from "node:tls";
import type { Connection } from "#lib/base/connection.ts";
import { peerOf } from "#lib/http/client-connection.ts";
import { listen } from "#lib/http/listen.ts";
import { canSharePorts } from "#lib/process/platform.ts";
import { MessageReader } from "../message/message-reader.ts";
import { writeRejection } from "../message/messages.ts";
import { KmipRejection } from "../message/rejection.ts";

export interface KmipListenerOptions {
  readonly host: string;
  readonly port: number;
  readonly tls: SecureContextOptions;
  /** Replaces OpenSSL's verification of the client's chain. The client may have sent no certificate. */
  readonly verify?: ((client: Connection) => Promise<boolean>) | undefined;
  readonly limits?: Partial<KmipLimits>;
  /** `undefined`: the outcome is unknown, and the connection closes without a response. */
  respond(message: Uint8Array, client: Connection): Promise<Uint8Array | undefined>;
  rejected(reason: string, client: Connection): void;
}

export interface KmipLimits {
  readonly connections: number;
  readonly messageBytes: number;
  readonly handshakeMs: number;
  /** For the rest of a partial message, and for the client to read a response. */
  readonly messageMs: number;
  /** Between two messages. */
  readonly idleMs: number;
}

const LIMITS: KmipLimits = {
  connections: 4096,
  // A message must fit into a log entry after another encoding.
  messageBytes: 512 * 1024,
  handshakeMs: 10_000,
  messageMs: 30_000,
  idleMs: 600_000,
};

export class KmipListener {
  readonly #options: KmipListenerOptions;
  readonly #limits: KmipLimits;
  readonly #server: Server;
  /** Whether each is busy with a message. */
  readonly #open = new Map<TLSSocket, boolean>();
  /** TCP connections, including those that have not completed a handshake. */
  readonly #accepted = new Set<Socket>();

  constructor(options: KmipListenerOptions) {
    this.#options = options;
    this.#limits = { ...LIMITS, ...options.limits };
    this.#server = createServer({
      ...options.tls,
      requestCert: true,
      rejectUnauthorized: options.verify === undefined,
      handshakeTimeout: this.#limits.handshakeMs,
      noDelay: true,
      keepAlive: true,
    });
    this.#server.maxConnections = this.#limits.connections;
    this.#server.on("connection", (socket: Socket) => {
      this.#accepted.add(socket);
      socket.once("close", () => this.#accepted.delete(socket));
    });
    this.#server.on("secureConnection", (socket) => {
      // A handshake may complete after the listener has closed.
      if (this.#server.listening) void this.#serve(socket);
      else socket.destroy();
    });
    this.#server.on("tlsClientError", (error, socket) => {
      if (this.#server.listening) options.rejected(reasonOf(error, socket), peerOf(socket));
      // Node only reports a handshake timeout, and leaves the connection open.
      socket.destroy();
    });
  }

  /** Nodes on one machine share the port if they can. @returns the port. @throws if it is in use */
  async listen(): Promise<number> {
    const { host, port } = this.#options;
    return listen(this.#server, { ...(host !== "" && { host }), port, reusePort: await canSharePorts() });
  }

  /** Stops accepting connections. Pending messages are served until the deadline. */
  async close(deadlineMs: number): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve));
    for (const [socket, isBusy] of this.#open) if (!isBusy) socket.destroy();
    const deadline = setTimeout(() => {
      for (const socket of this.#open.keys()) socket.destroy();
    }, deadlineMs);
    await Promise.all(this.#open.keys().map((socket) => new Promise((done) => socket.once("close", done))));
    clearTimeout(deadline);
    for (const socket of this.#accepted) socket.destroy();
    await closed;
  }

  async #admits(socket: TLSSocket, client: Connection): Promise<boolean> {
    const { verify, rejected } = this.#options;
    if (verify === undefined || (await verify(client).catch(() => false))) return true;
    const reason = socket.authorizationError ?? "no valid chain to a CA of this listener";
    rejected(client.clientCertificate ? String(reason) : "no client certificate", client);
    return false;
  }

  async #serve(socket: TLSSocket): Promise<void> {
    const client = peerOf(socket);
    const endMs = socket.getPeerX509Certificate()?.validToDate.getTime() ?? 0;
    const reader = new MessageReader(this.#limits.messageBytes);
    this.#open.set(socket, false);
    // A transport error only closes the connection.
    socket.on("error", () => socket.destroy());
    socket.once("close", () => this.#open.delete(socket));
    socket.setTimeout(this.#limits.idleMs, () => socket.destroy());
    let late: NodeJS.Timeout | undefined;
    try {
      if (!(await this.#admits(socket, client))) return;
      // The last response may still be unsent when the loop ends.
      for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
        reader.add(chunk);
        for (let message = reader.next(); message; message = reader.next()) {
          clearTimeout(late);
          late = undefined;
          if (Date.now() > endMs || !(await this.#respond(socket, message, client))) return;
        }
        if (reader.isWaiting) late ??= setTimeout(() => socket.destroy(), this.#limits.messageMs);
      }
    } catch (error) {
      if (error instanceof KmipRejection) socket.write(writeRejection(error, Math.floor(Date.now() / 1000)));
    } finally {
      clearTimeout(late);
      socket.destroySoon();
    }
  }

  /** @returns whether the connection stays open */
  async #respond(socket: TLSSocket, message: Uint8Array, client: Connection): Promise<boolean> {
    this.#open.set(socket, true);
    const response = await this.#options.respond(message, client);
    if (!response || socket.destroyed) return false;
    const late = setTimeout(() => socket.destroy(), this.#limits.messageMs);
    await new Promise((written) => socket.write(response, written));
    clearTimeout(late);
    if (this.#open.has(socket)) this.#open.set(socket, false);
    return this.#server.listening;
  }
}

/** For a certificate that fails verification, Node reports only ECONNRESET as the error. */
function reasonOf(error: Error & { readonly code?: string }, socket: TLSSocket): string {
  return String(socket.authorizationError ?? error.code ?? error.message);
}
