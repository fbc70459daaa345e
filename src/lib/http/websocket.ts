// WebSockets (RFC 6455) on a listener. The package `ws` does the handshake and reads what clients send;
// messages to them are framed here, so that many clients can be sent the same bytes.
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { type WebSocket, WebSocketServer } from "ws";
import type { TakeChannel } from "./upgrade.ts";

export interface SocketListener {
  /** The socket is writable again. */
  drained(): void;
  /** A pong arrived. */
  responded(): void;
  closed(): void;
}

/** The server's end of a connection on which clients only listen. */
export class MessageSocket {
  readonly #socket: WebSocket;
  readonly #channel: Duplex;

  constructor(socket: WebSocket, channel: Duplex) {
    this.#socket = socket;
    this.#channel = channel;
    // An error closes the connection, and the listener is notified of that.
    socket.on("error", () => {});
  }

  attend({ drained, responded, closed }: SocketListener): void {
    this.#channel.on("drain", drained);
    this.#socket.on("pong", responded);
    this.#socket.once("close", closed);
  }

  /** @param frames from `textFrames`. @returns false if the caller should wait until it has drained */
  write(frames: Uint8Array): boolean {
    return this.#socket.readyState !== this.#socket.OPEN || this.#channel.write(frames);
  }

  ping(text: string): void {
    if (this.#socket.readyState === this.#socket.OPEN) this.#socket.ping(text);
  }

  close(code: number, reason: string): void {
    this.#socket.close(code, reason);
  }

  destroy(): void {
    this.#socket.terminate();
  }
}

const FINAL_TEXT = 0x81;

/** Frames each string as one server message (RFC 6455 §5.2). */
export function textFrames(texts: readonly string[]): Uint8Array {
  return Buffer.concat(
    texts.flatMap((text) => {
      const body = Buffer.from(text);
      return [frameHead(body.length), body];
    }),
  );
}

function frameHead(length: number): Buffer {
  if (length < 126) return Buffer.from([FINAL_TEXT, length]);
  const isShort = length < 0x1_0000;
  const head = Buffer.alloc(isShort ? 4 : 10);
  head.writeUInt16BE((FINAL_TEXT << 8) | (isShort ? 126 : 127));
  if (isShort) head.writeUInt16BE(length, 2);
  else head.writeUIntBE(length, 4, 6);
  return head;
}

/** Event subscribers send no data. */
const MAX_RECEIVED_BYTES = 4096;

const sockets = new WebSocketServer({
  noServer: true,
  clientTracking: false,
  perMessageDeflate: false,
  maxPayload: MAX_RECEIVED_BYTES,
});

/** Does the handshake, then gives the socket to `take`. */
export function asWebSocket(incoming: IncomingMessage, take: (socket: MessageSocket) => void): TakeChannel {
  return (channel, head) =>
    sockets.handleUpgrade(incoming, channel, head, (socket) => take(new MessageSocket(socket, channel)));
}
