// Undocumented members of Node's HTTP classes. Review them when updating Node. `proveListMethod` checks the
// parser's at every start, and this directory's tests check the rest.
import { type IncomingMessage, type Server, ServerResponse } from "node:http";
import type { Server as NetServer, Socket } from "node:net";
import type { TLSSocket, Server as TlsServer } from "node:tls";

type Incoming = (request: IncomingMessage, keepAlive: boolean) => unknown;

interface Parser {
  onIncoming: Incoming;
  incoming?: IncomingMessage | null;
  /** The packet that is being parsed. */
  getCurrentBuffer?(): Buffer | undefined;
  remove(): void;
  initialize(
    type: number,
    resource: object,
    maxHeaderSize: number,
    lenient: number,
    connections: unknown,
  ): void;
}

export type HttpSocket = Socket & {
  parser?: Parser | null | undefined;
  /** The response in progress. */
  _httpMessage?: ServerResponse | null;
  /** Below a TLS socket. */
  _parent?: Socket;
};

type Callback = ((error?: Error | null) => void) | null;

export interface ResponseInternals {
  _header: string | null;
  _headerSent: boolean;
  _send(data: unknown, encoding: unknown, callback: Callback, byteLength?: number): boolean;
  _writeRaw(data: Uint8Array, encoding: null, callback: Callback, byteLength: number): boolean;
}

/** Node's default implementation, for subclasses that override it. */
export const baseResponse = ServerResponse.prototype as unknown as ResponseInternals;

const REQUEST_PARSER = 1;
const STRICT = 0;

/** Makes the parser forget an error. The next request gets `method`, whatever its line says. */
export function restartParser(
  parser: Parser,
  { server, maxHeaderBytes, method }: { server: Server; maxHeaderBytes: number; method: string },
): void {
  parser.remove();
  parser.initialize(REQUEST_PARSER, {}, maxHeaderBytes, STRICT, connectionsOf(server));
  const onIncoming = parser.onIncoming;
  parser.onIncoming = function (this: unknown, request, keepAlive) {
    parser.onIncoming = onIncoming;
    request.method = method;
    return onIncoming.call(this, request, keepAlive);
  };
}

/** The server's list of connections, which its timeouts use. */
function connectionsOf(server: Server): unknown {
  const symbol = Object.getOwnPropertySymbols(server).find(
    (candidate) => candidate.description === "http.server.connections",
  );
  return symbol && (server as unknown as Record<symbol, unknown>)[symbol];
}

/** A client that half-closes after its request, as `nc -N` and socat do, still gets the response. */
export function respondToHalfClosed(server: Server): void {
  Object.assign(server, { httpAllowHalfOpen: true });
}

/** Node closes the connections that `refuses` names cheaply, before it creates their sockets. */
export function refuseConnections(
  server: NetServer,
  refuses: ((address: string) => boolean) | undefined,
): void {
  Object.assign(server, { blockList: refuses && { check: refuses } });
}

/** The server's listener for a connection's errors. */
export function errorListenerOf(socket: Socket): ((error: Error) => void) | undefined {
  const found = socket.listeners("error").find((listener) => listener.name === "socketOnError");
  return found as ((error: Error) => void) | undefined;
}

type VerifiedSocket = TLSSocket & { _handle: { verifyError(): unknown }; _rejectUnauthorized: boolean };

/**
 * Lets `accepts` admit a client whose certificate OpenSSL has rejected. If it throws, or these members
 * change, the client stays rejected.
 */
export function reviewRejectedClients(server: TlsServer, accepts: (socket: TLSSocket) => boolean): void {
  function review(this: VerifiedSocket): void {
    try {
      if (this._handle.verifyError() && accepts(this)) this._rejectUnauthorized = false;
    } catch {
      this.destroy();
    }
  }
  // No other event provides the socket before Node closes it.
  server.on("keylog", (line, socket) => {
    line.fill(0);
    if (socket.listenerCount("secure", review) === 0) socket.prependListener("secure", review);
  });
}
