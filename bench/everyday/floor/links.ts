// The floor's connections: one HTTP/2 stream over TLS each, with numbered messages and pings.
import { readFileSync } from "node:fs";
import { connect, createSecureServer, type ServerHttp2Stream } from "node:http2";
import type { Duplex } from "node:stream";
import { framed, MessageSplitter } from "#raft/grpc/wire/message-splitter.ts";

export interface FloorSettings {
  /** Node 0 leads. */
  readonly self: number;
  /** Of the API, Raft and forwarding, for each node. */
  readonly ports: readonly Readonly<Record<"api" | "raft" | "forwarding", number>>[];
  /** Shared by all nodes. It holds `tls.crt` and `tls.key`. */
  readonly folder: string;
}

export interface LinkMessage {
  readonly kind: number;
  readonly from: number;
  readonly id: number;
}

export type Send = (message: LinkMessage, bytes?: number) => void;
type Receive = (message: LinkMessage, reply: Send) => void;

const SMALLEST_BYTES = 64;
const MAX_BYTES = 65_536;

export function credentialsOf({ folder }: FloorSettings): { cert: Buffer; key: Buffer } {
  return { cert: readFileSync(`${folder}/tls.crt`), key: readFileSync(`${folder}/tls.key`) };
}

export async function acceptLinks(settings: FloorSettings, port: number, receive: Receive): Promise<void> {
  const server = createSecureServer(credentialsOf(settings)).on("stream", (stream: ServerHttp2Stream) => {
    stream.respond({ ":status": 200 });
    exchange(stream, receive);
  });
  await new Promise<void>((resolve) => server.listen(port, "127.0.0.1", resolve));
}

export function dialLink(settings: FloorSettings, port: number, pingMs: number, receive: Receive): Send {
  const session = connect(`https://127.0.0.1:${port}`, { ca: credentialsOf(settings).cert });
  setInterval(() => session.connecting || session.ping(() => {}), pingMs);
  return exchange(session.request({ ":method": "POST", ":path": "/" }), receive);
}

function exchange(stream: Duplex, receive: Receive): Send {
  const splitter = new MessageSplitter(MAX_BYTES);
  const send: Send = ({ kind, from, id }, bytes = SMALLEST_BYTES) => {
    const message = Buffer.allocUnsafe(bytes).fill(0);
    message[0] = kind;
    message[1] = from;
    message.writeUInt32BE(id, 2);
    stream.write(framed(message));
  };
  stream.on("data", (chunk: Buffer) => {
    for (const bytes of splitter.push(chunk)) {
      const view = new DataView(bytes.buffer, bytes.byteOffset);
      receive({ kind: view.getUint8(0), from: view.getUint8(1), id: view.getUint32(2) }, send);
    }
  });
  return send;
}
