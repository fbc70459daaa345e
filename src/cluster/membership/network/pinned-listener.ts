// Accepts connections of other nodes over mutual TLS 1.3. The caller's pin decides whether it is a member,
// and so which gRPC services it can call. Every membership change rechecks all connections.
import { createServer, type Server, type Socket } from "node:net";
import { createServer as createTlsServer, type TLSSocket, type Server as TlsServer } from "node:tls";
import {
  experimental,
  type Server as GrpcServer,
  ServerCredentials,
  ServerInterceptingCall,
  type ServerInterceptor,
} from "@grpc/grpc-js";
import { bindHost } from "#lib/address/host-port.ts";
import type { Clock } from "#lib/base/clock.ts";
import { NO_SESSION_TICKETS } from "#lib/crypto/tls-hardening.ts";
import { canSharePorts } from "#lib/process/platform.ts";
import { type Caller, setCaller } from "#raft/grpc/caller.ts";
import {
  AcceptedConnections,
  DEFAULT_LISTENER_LIMITS,
  HandshakeLimiter,
  type ListenerLimits,
} from "./connection-limits.ts";
import { type NodeCredentials, presentedCertificate } from "./node-credentials.ts";
import { type Rejection, RejectionLog } from "./rejection-log.ts";

export interface PinnedListenerOptions {
  /** An empty host stands for every interface. */
  readonly address: { readonly host: string; readonly port: number };
  /** Other threads listen on the same port. */
  readonly isShared: boolean;
  readonly credentials: NodeCredentials;
  /** The member that has the pin now, if any. */
  readonly memberOf: (pin: string) => number | undefined;
  readonly services: { readonly members: GrpcServer; readonly strangers: GrpcServer | undefined };
  readonly clock: Clock;
  /** Called for rejected connections, once per source and reason. */
  readonly rejected: (rejection: Rejection) => void;
  readonly limits?: Partial<ListenerLimits>;
}

export class PinnedListener {
  readonly #options: PinnedListenerOptions;
  readonly #handshakes: HandshakeLimiter;
  readonly #rejections: RejectionLog;
  readonly #connections: AcceptedConnections;
  readonly #tls: TlsServer;
  readonly #server: Server;
  #isClosing = false;

  constructor(options: PinnedListenerOptions) {
    const limits = { ...DEFAULT_LISTENER_LIMITS, ...options.limits };
    const nowMs = (): number => options.clock.monotonicMs();
    this.#options = options;
    this.#handshakes = new HandshakeLimiter(limits, nowMs);
    this.#rejections = new RejectionLog(options.rejected, nowMs);
    this.#connections = new AcceptedConnections(limits);
    this.#tls = this.#makeTls(limits);
    // A separate TCP server accepts connections, so that no TLS handshake begins over the limit.
    this.#server = createServer({ noDelay: true }, (socket) => this.#arrived(socket));
  }

  /** @returns the port */
  async listen(): Promise<number> {
    const { address, isShared } = this.#options;
    const reusePort = isShared && (await canSharePorts());
    return new Promise((resolve, reject) => {
      // Later errors concern single connections that could not be accepted.
      this.#server.on("error", reject);
      this.#server.listen({ host: bindHost(address.host), port: address.port, reusePort }, () => {
        const bound = this.#server.address();
        resolve(typeof bound === "object" && bound !== null ? bound.port : address.port);
      });
    });
  }

  get rejections(): number {
    return this.#rejections.rejections;
  }

  /** Open connections by caller, and handshakes under way. */
  get open(): { readonly members: number; readonly strangers: number; readonly handshakes: number } {
    return { ...this.#connections.counts, handshakes: this.#handshakes.underWay };
  }

  /** After a membership change, closes the connections whose caller's status has changed. */
  rejudge(): void {
    this.#connections.cut(({ pin, member }) => this.#options.memberOf(pin) !== member);
  }

  /** Applies to later handshakes. */
  setCredentials({ keyPem, certificatePem }: NodeCredentials): void {
    this.#tls.setSecureContext({ ...CONTEXT, key: keyPem, cert: certificatePem });
  }

  async close(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    // The port is closed with its last connection: no new one may be admitted, and a silent one would stay
    // open until its handshake times out.
    this.#handshakes.close();
    this.#isClosing = true;
    this.#connections.cut(() => true);
    await closed;
  }

  #makeTls({ handshakeMs }: ListenerLimits): TlsServer {
    const { keyPem, certificatePem } = this.#options.credentials;
    const server = createTlsServer({
      ...CONTEXT,
      key: keyPem,
      cert: certificatePem,
      requestCert: true,
      // Certificates are self-signed: the pin decides, in #callerOn.
      rejectUnauthorized: false,
      ALPNProtocols: ["h2"],
      handshakeTimeout: handshakeMs,
    });
    server.on("secureConnection", (socket) => this.#secured(socket));
    server.on("tlsClientError", (error, socket) => {
      this.#reject(socket, error.message === "" ? "the handshake failed" : error.message);
    });
    return server;
  }

  #arrived(socket: Socket): void {
    // A reset before or during the handshake needs no handling.
    socket.on("error", () => {});
    if (!this.#isClosing && this.#handshakes.admit(socket)) this.#tls.emit("connection", socket);
    else socket.destroy();
  }

  #secured(socket: TLSSocket): void {
    socket.on("error", () => {});
    this.#handshakes.done(socket);
    const { services } = this.#options;
    const caller = this.#callerOn(socket);
    if (typeof caller === "string") {
      this.#reject(socket, caller);
      return;
    }
    const service = caller.member === undefined ? services.strangers : services.members;
    if (service === undefined) {
      this.#reject(socket, "its certificate does not belong to a member");
      return;
    }
    if (caller.member !== undefined && socket.remoteAddress !== undefined)
      this.#handshakes.memberAt(socket.remoteAddress);
    this.#connections.add(socket, caller);
    injectInto(service, socket, caller);
  }

  /** @returns the caller, or why the connection is rejected */
  #callerOn(socket: TLSSocket): Caller | string {
    if (socket.alpnProtocol !== "h2") return "it does not speak HTTP/2";
    const certificate = presentedCertificate(socket, this.#options.clock.wallMs());
    if (certificate.kind === "missing") return "it presents no certificate";
    if (certificate.kind === "expired") return "its certificate has expired";
    return { pin: certificate.pin, member: this.#options.memberOf(certificate.pin) };
  }

  #reject(socket: TLSSocket, reason: string): void {
    this.#handshakes.done(socket);
    if (!this.#isClosing) this.#rejections.rejected({ source: socket.remoteAddress ?? "unknown", reason });
    socket.destroy();
  }
}

const CONTEXT = { minVersion: "TLSv1.3", secureOptions: NO_SESSION_TICKETS } as const;

/** To grpc-js the connection is a plain one: TLS is done already. */
const PLAIN = ServerCredentials.createInsecure();

/** Hands an accepted connection to a gRPC server. */
function injectInto(server: GrpcServer, socket: TLSSocket, caller: Caller): void {
  const named = experimental.createServerCredentialsWithInterceptors(PLAIN, [callerInterceptor(caller)]);
  const injector = server.createConnectionInjector(named);
  socket.once("close", () => injector.destroy());
  injector.injectConnection(socket);
}

/** Names the caller in the metadata of every call: grpc-js itself gives a handler only an address. */
function callerInterceptor(caller: Caller): ServerInterceptor {
  return (_method, call) =>
    new ServerInterceptingCall(call, {
      start(next) {
        next({
          onReceiveMetadata(metadata, pass) {
            setCaller(metadata, caller);
            pass(metadata);
          },
        });
      },
    });
}
