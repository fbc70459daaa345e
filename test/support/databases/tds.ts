// The server's side of TDS 7.4, as far as accounts need it: https://learn.microsoft.com/en-us/openspecs/windows_protocols/ms-tds
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { TLSSocket } from "node:tls";

export const PRELOGIN = 0x12;
export const LOGIN = 0x10;
export const BATCH = 0x01;
export const TRANSACTION = 0x0e;
/** Of a request for a transaction. */
export const [BEGIN, ROLLBACK] = [5, 8];
const RESPONSE = 0x04;
const LAST = 0x01;
const HEADER_BYTES = 8;
const MAX_PAYLOAD = 4088;

export interface Message {
  readonly type: number;
  readonly payload: Buffer;
}

export function packets(type: number, payload: Buffer): Buffer {
  const all: Buffer[] = [];
  for (let at = 0; at === 0 || at < payload.length; at += MAX_PAYLOAD) {
    const part = payload.subarray(at, at + MAX_PAYLOAD);
    const header = Buffer.alloc(HEADER_BYTES);
    header.writeUInt8(type, 0);
    header.writeUInt8(at + MAX_PAYLOAD >= payload.length ? LAST : 0, 1);
    header.writeUInt16BE(HEADER_BYTES + part.length, 2);
    header.writeUInt8((all.length + 1) % 256, 6);
    all.push(header, part);
  }
  return Buffer.concat(all);
}

export function respond(stream: Duplex, ...tokens: readonly Buffer[]): void {
  stream.write(packets(RESPONSE, Buffer.concat([...tokens, done()])));
}

/** Whole messages of a stream. */
export async function* messagesOf(stream: AsyncIterable<Buffer>): AsyncGenerator<Message> {
  let bytes = Buffer.alloc(0);
  let payload = Buffer.alloc(0);
  for await (const chunk of stream) {
    bytes = Buffer.concat([bytes, chunk]);
    while (bytes.length >= HEADER_BYTES && bytes.length >= bytes.readUInt16BE(2)) {
      const [type, status, length] = [bytes.readUInt8(0), bytes.readUInt8(1), bytes.readUInt16BE(2)];
      payload = Buffer.concat([payload, bytes.subarray(HEADER_BYTES, length)]);
      bytes = bytes.subarray(length);
      if ((status & LAST) === 0) continue;
      yield { type, payload };
      payload = Buffer.alloc(0);
    }
  }
}

/** Version and encryption, which is on or not supported. */
export function preloginResponse(isSecured: boolean): Buffer {
  const version = Buffer.from([16, 0, 0, 0, 0, 0]);
  const options = Buffer.from([0, 0, 11, 0, 6, 1, 0, 17, 0, 1, 0xff]);
  return packets(RESPONSE, Buffer.concat([options, version, Buffer.from([isSecured ? 1 : 2])]));
}

/** The handshake travels in messages of PRELOGIN, all that follows outside of them. */
export function secured(socket: Socket, pair: { cert: string; key: string }): TLSSocket {
  let isWrapped = true;
  const inner = new Duplex({
    read() {},
    write(chunk: Buffer, _encoding, next) {
      socket.write(isWrapped ? packets(PRELOGIN, chunk) : chunk, () => next());
    },
  });
  let bytes = Buffer.alloc(0);
  socket.on("data", (chunk: Buffer) => {
    bytes = Buffer.concat([bytes, chunk]);
    while (isWrapped && bytes.length >= HEADER_BYTES) {
      isWrapped = bytes.readUInt8(0) === PRELOGIN;
      if (!isWrapped || bytes.length < bytes.readUInt16BE(2)) break;
      const length = bytes.readUInt16BE(2);
      inner.push(bytes.subarray(HEADER_BYTES, length));
      bytes = bytes.subarray(length);
    }
    if (isWrapped) return;
    inner.push(bytes);
    bytes = Buffer.alloc(0);
  });
  socket.on("close", () => inner.destroy());
  return new TLSSocket(inner, { isServer: true, ...pair, maxVersion: "TLSv1.2" });
}

/** Name, password and database of a LOGIN7. */
export function readLogin(payload: Buffer): { username: string; password: string; database: string } {
  const field = (at: number) => {
    const from = payload.readUInt16LE(at);
    return payload.subarray(from, from + 2 * payload.readUInt16LE(at + 2));
  };
  // Each byte of a password has its halves exchanged and some bits turned.
  const password = Buffer.from(field(44).map((byte) => ((byte ^ 0xa5) << 4) | ((byte ^ 0xa5) >> 4)));
  return {
    username: field(40).toString("utf16le"),
    password: password.toString("utf16le"),
    database: field(68).toString("utf16le"),
  };
}

/** What follows the headers of a batch or a request for a transaction. */
export function afterHeaders(payload: Buffer): Buffer {
  return payload.subarray(payload.readUInt32LE(0));
}

function shortText(value: string): Buffer {
  return Buffer.concat([Buffer.from([value.length]), Buffer.from(value, "utf16le")]);
}

function longText(value: string): Buffer {
  const length = Buffer.alloc(2);
  length.writeUInt16LE(value.length);
  return Buffer.concat([length, Buffer.from(value, "utf16le")]);
}

function sized(token: number, content: Buffer): Buffer {
  const head = Buffer.alloc(3);
  head.writeUInt8(token);
  head.writeUInt16LE(content.length, 1);
  return Buffer.concat([head, content]);
}

function done(): Buffer {
  return Buffer.concat([Buffer.from([0xfd]), Buffer.alloc(12)]);
}

export function loginAccepted(database: string): Buffer {
  const program = Buffer.concat([
    Buffer.from([1, 0x74, 0, 0, 4]),
    shortText("Fake SQL Server"),
    Buffer.alloc(4),
  ]);
  const uses = Buffer.concat([Buffer.from([1]), shortText(database), shortText("master")]);
  return Buffer.concat([sized(0xe3, uses), sized(0xad, program)]);
}

export function rejection(number: number, message: string): Buffer {
  const code = Buffer.alloc(6);
  code.writeInt32LE(number);
  code.writeUInt8(1, 4);
  code.writeUInt8(16, 5);
  return sized(
    0xaa,
    Buffer.concat([code, longText(message), shortText("fake"), shortText(""), Buffer.alloc(4)]),
  );
}

export function transactionChanged(isBegin: boolean): Buffer {
  const id = Buffer.from([8, 1, 2, 3, 4, 5, 6, 7, 8]);
  const none = Buffer.from([0]);
  return sized(0xe3, Buffer.concat([Buffer.from([isBegin ? 8 : 9]), ...(isBegin ? [id, none] : [none, id])]));
}

/** Rows of texts. */
export function table(columns: readonly string[], rows: readonly (readonly string[])[]): Buffer {
  const count = Buffer.alloc(3);
  count.writeUInt8(0x81);
  count.writeUInt16LE(columns.length, 1);
  // NVARCHAR(4000), which may be null, in a usual collation.
  const type = Buffer.from([0, 0, 0, 0, 9, 0, 0xe7, 0x40, 0x1f, 9, 4, 0xd0, 0, 0x34]);
  const head = columns.map((name) => Buffer.concat([type, shortText(name)]));
  const body = rows.map((row) => {
    const values = row.map((value) => {
      const length = Buffer.alloc(2);
      length.writeUInt16LE(2 * value.length);
      return Buffer.concat([length, Buffer.from(value, "utf16le")]);
    });
    return Buffer.concat([Buffer.from([0xd1]), ...values]);
  });
  return Buffer.concat([count, ...head, ...body]);
}
