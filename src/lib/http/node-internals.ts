// Undocumented members of Node's HTTP classes. Review them when updating Node. `proveListMethod` checks the
// parser's at every start, and this directory's tests check the rest.
import { type IncomingMessage, type Server, ServerResponse } from "node:http";
import type { Server as NetServer, Socket } from "node:net";
import type { TLSSocket, Server as TlsServer } from "node:tls";

type Incoming = (request: IncomingMessage, keepAlive: boolean) => unknown;

/** @returns how many bytes the parser has taken, or its error */
export type Parse = (packet: Buffer) => number | (Error & { bytesParsed?: number });

/** May replace the parser's result for a packet before Node acts on it. */
type Review = (socket: HttpSocket, packet: Buffer, result: number | Error, parse: Parse) => number | Error;

interface Parser {
  readonly socket: HttpSocket;
  execute: Parse;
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

/** Reports each request whose offer to change the protocol is ignored, while its packet is being parsed. */
export function onDeclinedUpgrade(server: Server, declined: (incoming: IncomingMessage) => void): void {
  const deciding = server as Server & { shouldUpgradeCallback(incoming: IncomingMessage): boolean };
  const { shouldUpgradeCallback } = deciding;
  deciding.shouldUpgradeCallback = (incoming) => {
    const isAccepted = shouldUpgradeCallback.call(server, incoming);
    if (!isAccepted) declined(incoming);
    return isAccepted;
  };
}

function nativeParse(parser: Parser): Parse {
  return (packet) => Object.getPrototypeOf(parser).execute.call(parser, packet);
}

/** For packets that JavaScript passes to the parser. Node reuses parsers, so this outlasts the connection. */
export function reviewFedPackets(parser: Parser, review: Review): void {
  if (Object.hasOwn(parser, "execute")) return;
  const parse = nativeParse(parser);
  parser.execute = (packet) => review(parser.socket, packet, parse(packet), parse);
}

/** For packets that the parser reads from the socket itself, until the connection closes. */
export function reviewConsumedPackets(parser: Parser, review: Review): void {
  const { kOnExecute } = parser.constructor as unknown as { kOnExecute: number };
  const callbacks = parser as unknown as Record<number, ((result: number | Error) => void) | null>;
  const onExecute = callbacks[kOnExecute];
  if (!onExecute) return;
  callbacks[kOnExecute] = (result) => {
    const packet = parser.getCurrentBuffer?.() ?? Buffer.alloc(0);
    const reviewed = review(parser.socket, packet, result, nativeParse(parser));
    // Node asks for the packet again, and further parsing has made the parser forget it.
    parser.getCurrentBuffer = () => packet;
    try {
      onExecute(reviewed);
    } finally {
      delete parser.getCurrentBuffer;
    }
  };
}

const PLAIN_REQUEST = Buffer.from("GET / HTTP/1.1\r\n\r\n");

/** Parses a request that nobody sees. A restart would start the header timeout on an idle connection. */
export function leaveUpgradeMode({ parser }: HttpSocket, parse: Parse): void {
  if (!parser) return;
  const { onIncoming, incoming = null } = parser;
  parser.onIncoming = () => 0;
  parse(PLAIN_REQUEST);
  Object.assign(parser, { onIncoming, incoming });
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
