// Connections from load balancers with the PROXY protocol. Their header is read before TLS or HTTP begins.
import { type BlockList, isIP, type Server, type Socket } from "node:net";
import { addressList, includesAddress } from "#lib/address/cidr.ts";
import type { HttpSocket } from "./node-internals.ts";
import type { ParserError } from "./reject-connection.ts";

export interface ProxyProtocolRules {
  /** Whose header is trusted. Other peers are rejected, or served as if they had sent none. */
  readonly behavior: "use_always" | "allow_authorized" | "deny_unauthorized";
  readonly authorizedCidrs: readonly string[];
}

const clients = new WeakMap<Socket, NamedClient>();

/** The client that a load balancer named for this connection, or else the socket's peer. */
export function clientOf(socket: Socket): NamedClient {
  const named = clients.get((socket as HttpSocket)._parent ?? socket);
  return named ?? { address: socket.remoteAddress ?? "", port: socket.remotePort ?? 0 };
}

/** Hands a connection to the listeners of `server` once its header is read, or proves to be absent. */
export function readProxyHeaders(server: Server, rules: ProxyProtocolRules, timeoutMs: number): void {
  const { behavior, authorizedCidrs } = rules;
  const authorized = behavior === "use_always" ? undefined : addressList(authorizedCidrs);
  const serve = takeConnections(server);
  server.on("connection", (socket: Socket) => {
    const isAuthorized = isIncluded(authorized, socket);
    if (!isAuthorized && behavior === "deny_unauthorized") {
      socket.destroy();
      return;
    }
    awaitHeader(socket, timeoutMs, ({ client }) => {
      if (client && isAuthorized) clients.set(socket, client);
      serve(socket);
    });
  });
}

/** Detaches the connection listeners of `server`. @returns a function that calls them */
export function takeConnections(server: Server): (socket: Socket) => void {
  const listeners = server.listeners("connection");
  server.removeAllListeners("connection");
  return (socket) => {
    for (const listener of listeners) listener.call(server, socket);
  };
}

/**
 * TLS hides how a rejected connection began. So after one that was not TLS, this inspects the next: a load
 * balancer always reconnects. @param note called once for an unexpected header
 */
export function noticeProxyHeaderBeforeTls(server: Server, note: () => void, timeoutMs: number): void {
  const serve = takeConnections(server);
  let isSuspected = false;
  const suspect = ({ code }: NodeJS.ErrnoException): void => {
    isSuspected ||= code === "ERR_SSL_WRONG_VERSION_NUMBER";
  };
  server.on("tlsClientError", suspect);
  server.on("connection", (socket: Socket) => {
    if (!isSuspected) {
      serve(socket);
      return;
    }
    isSuspected = false;
    awaitHeader(socket, timeoutMs, ({ length }) => {
      if (length === 0) {
        serve(socket);
        return;
      }
      socket.destroy();
      if (server.listeners("tlsClientError").includes(suspect)) note();
      server.off("tlsClientError", suspect);
    });
  });
}

/** @param note called once for an unexpected header */
export function noticeProxyHeader(server: Server, note: () => void): void {
  const look = ({ rawPacket }: ParserError): void => {
    const header = rawPacket && readProxyHeader(rawPacket);
    if (typeof header !== "object" || header.length === 0) return;
    server.off("clientError", look);
    note();
  };
  server.on("clientError", look);
}

function isIncluded(list: BlockList | undefined, { remoteAddress = "" }: Socket): boolean {
  return list === undefined || includesAddress(list, remoteAddress);
}

/** Closes connections whose header is malformed or late. */
function awaitHeader(socket: Socket, timeoutMs: number, begin: (header: ProxyHeader) => void): void {
  let bytes = Buffer.alloc(0);
  const end = (): void => void socket.destroy();
  const late = setTimeout(end, timeoutMs);
  const stop = (): void => {
    clearTimeout(late);
    socket.off("readable", read).off("end", end).off("error", end).off("close", stop);
  };
  const read = (): void => {
    for (let chunk = socket.read(); chunk !== null; chunk = socket.read())
      bytes = Buffer.concat([bytes, chunk]);
    const header = bytes.length === 0 ? "incomplete" : readProxyHeader(bytes);
    if (header === "incomplete") return;
    stop();
    if (header === "malformed") {
      end();
      return;
    }
    if (bytes.length > header.length) socket.unshift(bytes.subarray(header.length));
    begin(header);
  };
  socket.on("readable", read).on("end", end).on("error", end).on("close", stop);
}

interface NamedClient {
  readonly address: string;
  readonly port: number;
}

interface ProxyHeader {
  /** 0: the connection begins without a header. */
  readonly length: number;
  /** `undefined` if the proxy connects for itself, as in a health check, or does not know the client. */
  readonly client: NamedClient | undefined;
}

const NO_HEADER: ProxyHeader = { length: 0, client: undefined };
const TEXT_START = Buffer.from("PROXY ");
const BINARY_START = Buffer.from("\r\n\r\n\0\r\nQUIT\n");
/** The longest version 1 header, including its line break. */
const MAX_TEXT_BYTES = 107;
const BINARY_HEAD_BYTES = 16;

/** @param bytes the first ones of a connection. @returns "incomplete" if more are needed */
export function readProxyHeader(bytes: Buffer): ProxyHeader | "incomplete" | "malformed" {
  for (const [start, read] of [
    [TEXT_START, readText],
    [BINARY_START, readBinary],
  ] as const) {
    const common = Math.min(bytes.length, start.length);
    if (!bytes.subarray(0, common).equals(start.subarray(0, common))) continue;
    return common < start.length ? "incomplete" : read(bytes);
  }
  return NO_HEADER;
}

function readText(bytes: Buffer): ProxyHeader | "incomplete" | "malformed" {
  const end = bytes.subarray(0, MAX_TEXT_BYTES).indexOf("\r\n");
  if (end < 0) return bytes.length < MAX_TEXT_BYTES ? "incomplete" : "malformed";
  const length = end + 2;
  const [, family = "", address = "", , port = ""] = bytes.toString("latin1", 0, end).split(" ");
  if (family === "UNKNOWN") return { length, client: undefined };
  const version = { TCP4: 4, TCP6: 6 }[family];
  if (isIP(address) !== version || !/^\d{1,5}$/.test(port)) return "malformed";
  return Number(port) > 65_535 ? "malformed" : { length, client: { address, port: Number(port) } };
}

/** Values of byte 13 (command and version) and byte 14 (family and transport). */
const LOCAL = 0x20;
const PROXY = 0x21;
const TCP4 = 0x11;
const TCP6 = 0x21;

function readBinary(bytes: Buffer): ProxyHeader | "incomplete" | "malformed" {
  if (bytes.length < BINARY_HEAD_BYTES) return "incomplete";
  const command = bytes[12];
  if (command !== LOCAL && command !== PROXY) return "malformed";
  const length = BINARY_HEAD_BYTES + bytes.readUInt16BE(14);
  if (bytes.length < length) return "incomplete";
  const addresses = bytes.subarray(BINARY_HEAD_BYTES, length);
  const family = bytes[13];
  // Other families have no address that could be a client's.
  if (command === LOCAL || (family !== TCP4 && family !== TCP6)) return { length, client: undefined };
  const size = family === TCP4 ? 4 : 16;
  // Source and destination, then their ports.
  if (addresses.length < 2 * size + 4) return "malformed";
  const address = family === TCP4 ? addresses.subarray(0, size).join(".") : groupsOf(addresses);
  return { length, client: { address, port: addresses.readUInt16BE(2 * size) } };
}

function groupsOf(address: Buffer): string {
  return Array.from({ length: 8 }, (_, at) => address.readUInt16BE(2 * at).toString(16)).join(":");
}
