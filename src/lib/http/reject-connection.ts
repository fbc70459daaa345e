// Rejects requests that never reach the app. After a parse error nothing on the connection can be trusted, so
// it gets one response and is closed.
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { RequestError } from "@hono/node-server";
import type { HttpSocket } from "./node-internals.ts";
import { PLAIN_BACKSLASH } from "./request-target.ts";
import { hasOwnLimits } from "./streamed-body.ts";

/** Node's code for a request that did not arrive in time. */
const TOO_LATE = "ERR_HTTP_REQUEST_TIMEOUT";

const HEADERS = { "Cache-Control": "no-store", "Content-Type": "application/json" };

type Rejection = readonly [status: number, phrase: string, message: string];

const REJECTIONS: Readonly<Record<string, Rejection>> = {
  HPE_HEADER_OVERFLOW: [431, "Request Header Fields Too Large", "request headers are too large"],
  HPE_CHUNK_EXTENSIONS_OVERFLOW: [413, "Payload Too Large", "chunk extensions are too large"],
  [TOO_LATE]: [408, "Request Timeout", "the request took too long to arrive"],
  HPE_INVALID_METHOD: [400, "Bad Request", "unsupported operation"],
};
const MALFORMED: Rejection = [400, "Bad Request", "malformed request"];
/** The text of Go's server, which clients look for. */
const PLAIN_ON_TLS: Rejection = [400, "Bad Request", "Client sent an HTTP request to an HTTPS server."];
const CONNECT: Rejection = [405, "Method Not Allowed", "unsupported operation"];
/** How long a client that is still sending has to read the response. */
const LINGER_MS = 2000;

/** The error of Node's HTTP parser. */
export interface ParserError extends Error {
  code?: string;
  /** The packet at which it stopped; `bytesParsed` is the position in it. */
  rawPacket?: Buffer;
  bytesParsed?: number;
}

/** The headers and body that report a rejection. */
export type RejectionFormat = (message: string) => {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
};

const asApiError: RejectionFormat = (message) => ({ headers: HEADERS, body: bodyOf(message) });

/** A broken parser reports an error with every further packet; only the first gets a response. */
const rejected = new WeakSet<Socket>();

/** Responds to an unparsable request, if the client speaks HTTP, and closes the connection. */
export function rejectConnection(
  error: ParserError,
  socket: HttpSocket,
  format: RejectionFormat = asApiError,
): void {
  const { code } = error;
  if (rejected.has(socket) || (code === TOO_LATE && isUploading(socket))) return;
  rejected.add(socket);
  // Clients open connections in advance, and could mistake this response for that of their next request.
  if (code === TOO_LATE && socket.bytesRead === 0) {
    socket.destroy();
    return;
  }
  if (code === "ERR_SSL_HTTP_REQUEST" && socket._parent) {
    say(PLAIN_ON_TLS, socket._parent, format);
    return;
  }
  const isHttp = code !== undefined && (code.startsWith("HPE_") || code === TOO_LATE);
  if (!isHttp || !socket.writable) {
    socket.destroy();
    return;
  }
  inTurn(rejectionOf(error), socket, format);
}

/** An upload is only limited by the silence between its chunks (streamed-body.ts). */
function isUploading({ parser }: HttpSocket): boolean {
  return parser?.incoming ? hasOwnLimits(parser.incoming) : false;
}

/** Input that does not begin with a letter is another protocol, such as TLS on a plaintext port. */
function rejectionOf({ code = "", rawPacket, bytesParsed = 0 }: ParserError): Rejection {
  const stoppedAt = rawPacket?.[bytesParsed] ?? 0;
  const isWord = stoppedAt >= 0x41 && stoppedAt <= 0x5a;
  return code === "HPE_INVALID_METHOD" && !isWord ? MALFORMED : (REJECTIONS[code] ?? MALFORMED);
}

/** Node detaches the socket of a CONNECT request, so the response is written manually. */
export function rejectConnect({ httpVersionMajor }: IncomingMessage, place: Socket | ServerResponse): void {
  if (httpVersionMajor === 1) say(CONNECT, place as Socket, asApiError);
  else rejectStream(CONNECT, place as ServerResponse);
}

/** Closes only the HTTP/2 stream; its connection stays open. */
function rejectStream([status, , message]: Rejection, outgoing: ServerResponse): void {
  outgoing.writeHead(status, HEADERS);
  outgoing.end(bodyOf(message));
}

/** Writes the rejection after the connection's earlier responses, never in the middle of one. */
function inTurn(rejection: Rejection, socket: HttpSocket, format: RejectionFormat): void {
  const responding = socket._httpMessage;
  const receiving = socket.parser?.incoming;
  const isBodyAtFault = receiving && !receiving.complete;
  // The app has rejected the request already. TLS may still hold that response behind its own writes.
  if (isBodyAtFault && responding?.req === receiving && responding.writableEnded) {
    endAfterWrites(socket, "");
    return;
  }
  if (isBodyAtFault ? responding?.req !== receiving || responding.headersSent : !socket.writable) {
    socket.destroy();
    return;
  }
  if (!responding || isBodyAtFault) {
    say(rejection, socket, format);
    return;
  }
  // Node's own listener runs first: `_httpMessage` is the next response by then, if there is one.
  responding.once("finish", () => inTurn(rejection, socket, format));
}

function say([status, phrase, message]: Rejection, socket: Socket, format: RejectionFormat): void {
  const { headers, body } = format(message);
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  endAfterWrites(
    socket,
    `HTTP/1.1 ${status} ${phrase}\r\n${lines.join("")}` +
      `Date: ${new Date().toUTCString()}\r\nContent-Length: ${body.length}\r\nConnection: close\r\n\r\n${body}`,
  );
}

function endAfterWrites(socket: Socket, last: string): void {
  const deadline = setTimeout(() => socket.destroy(), LINGER_MS);
  socket.once("close", () => clearTimeout(deadline));
  // Node removes its error listener from a detached socket, so a reset would crash the process.
  socket.on("error", () => socket.destroy());
  socket.end(last);
}

function bodyOf(message: string): string {
  return `{"errors":[${JSON.stringify(message)}]}\n`;
}

/** `Expect` with anything but 100-continue (RFC 9110 §10.1.1). */
export function rejectExpectation(_incoming: IncomingMessage, outgoing: ServerResponse): void {
  const body = bodyOf("unsupported expectation");
  outgoing.writeHead(417, { ...HEADERS, "Content-Length": body.length, Connection: "close" });
  outgoing.end(body);
}

/** The Hono adapter's errors for Host headers and targets that do not form a URL. */
const MALFORMED_URLS: Readonly<Record<string, string>> = {
  "Backslash in request path": PLAIN_BACKSLASH,
  "Invalid host header": "invalid Host header",
};

/** The response to a request that the Hono adapter rejected: the same as the app would give. */
export function respondToMalformed(error: unknown): Response {
  const isRejection = error instanceof RequestError;
  const message = isRejection ? (MALFORMED_URLS[error.message] ?? "malformed request") : "internal error";
  return new Response(bodyOf(message), { status: isRejection ? 400 : 500, headers: HEADERS });
}
