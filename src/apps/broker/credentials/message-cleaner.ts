// Redacts WebSocket, gRPC and AWS event streams message by message. Delivery depends only on lengths: a delay
// after a partial match would stall the protocol, and reveal the credential one character at a time.
import { Transform } from "node:stream";
import type { ResponseCleaner } from "./response-cleaner.ts";

/** The withheld end of an incomplete message. It exceeds any escaped credential of realistic size. */
const OVERLAP_BYTES = 256 * 1024;
const EMPTY: Buffer = Buffer.alloc(0);

interface Frame {
  readonly headerBytes: number;
  readonly payloadBytes: number;
  /** Takes the next part of the payload. @returns the bytes to send */
  readonly take: (part: Buffer, isLast: boolean) => Buffer[];
}

/** @returns `undefined` if the header is incomplete. @throws if it is invalid */
type ReadHeader = (bytes: Buffer) => Frame | undefined;

/** The unsent part of one message. */
class PendingMessage {
  readonly #cleaner: ResponseCleaner;
  #buffer = EMPTY;
  #length = 0;

  constructor(cleaner: ResponseCleaner) {
    this.#cleaner = cleaner;
  }

  /** @returns the redacted bytes that can be sent, if any */
  add(part: Buffer, isLast: boolean): Buffer | undefined {
    const length = this.#length + part.length;
    if (length > this.#buffer.length)
      this.#buffer = Buffer.concat([this.#buffer], Math.max(length, 2 * this.#buffer.length));
    part.copy(this.#buffer, this.#length);
    this.#length = length;
    if (!isLast && length < 2 * OVERLAP_BYTES) return undefined;
    const bytes = this.#buffer.subarray(0, length);
    this.#cleaner.redact(bytes);
    this.#length = isLast ? 0 : OVERLAP_BYTES;
    this.#buffer = isLast ? EMPTY : Buffer.from(bytes.subarray(-OVERLAP_BYTES));
    return bytes.subarray(0, length - this.#length);
  }
}

/**
 * Discards an incomplete last message, which no client could use.
 * @param acrossFrames also searches each chunk as a whole, in case the client chose the content type and
 * lengths
 */
function framedStream(readHeader: ReadHeader, acrossFrames?: ResponseCleaner): Transform {
  let rest = EMPTY;
  let frame: Frame | undefined;
  let missing = 0;
  function* outputOf(chunk: Buffer): Generator<Buffer> {
    rest = Buffer.concat([rest, chunk]);
    acrossFrames?.redact(rest);
    while (rest.length > 0) {
      if (frame === undefined) {
        frame = readHeader(rest);
        if (frame === undefined) return;
        [rest, missing] = [rest.subarray(frame.headerBytes), frame.payloadBytes];
      }
      const part = rest.subarray(0, missing);
      [rest, missing] = [rest.subarray(part.length), missing - part.length];
      yield* frame.take(part, missing === 0);
      if (missing === 0) frame = undefined;
    }
  }
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      let output: Buffer;
      try {
        output = Buffer.concat([...outputOf(chunk)]);
      } catch (error) {
        return done(error as Error);
      }
      done(null, output.length === 0 ? undefined : output);
    },
  });
}

const GRPC_HEADER_BYTES = 5;
/** Compression, the end of a Connect stream, and gRPC-Web trailers. */
const GRPC_FLAGS = 0x01 | 0x02 | 0x80;

/** gRPC, binary gRPC-Web and Connect streams share one framing. */
export function hasGrpcFraming(contentType: string): boolean {
  return /^application\/(grpc|grpc-web|connect(?=\+))\s*($|[+;])/i.test(contentType);
}

export function grpcCleaner(cleaner: ResponseCleaner): Transform {
  const message = new PendingMessage(cleaner);
  return framedStream((bytes) => {
    if (bytes.length < GRPC_HEADER_BYTES) return undefined;
    if (bytes.readUInt8(0) & ~GRPC_FLAGS) throw new Error("invalid gRPC message header");
    const unsent = [bytes.subarray(0, GRPC_HEADER_BYTES)];
    return {
      headerBytes: GRPC_HEADER_BYTES,
      payloadBytes: bytes.readUInt32BE(1),
      take: (part, isLast) => [...unsent.splice(0), message.add(part, isLast) ?? EMPTY],
    };
  }, cleaner);
}

export function isAwsEventStream(contentType: string): boolean {
  return /^application\/vnd\.amazon\.eventstream\s*($|;)/i.test(contentType);
}

/** An event starts with its total length. AWS limits the payload to 24 MiB. */
const AWS_EVENT = { lengthBytes: 4, minBytes: 16, maxBytes: 32 * 2 ** 20 };

export function awsEventCleaner(cleaner: ResponseCleaner): Transform {
  const message = new PendingMessage(cleaner);
  return framedStream((bytes) => {
    if (bytes.length < AWS_EVENT.lengthBytes) return undefined;
    const payloadBytes = bytes.readUInt32BE(0);
    if (payloadBytes < AWS_EVENT.minBytes || payloadBytes > AWS_EVENT.maxBytes)
      throw new Error("invalid AWS event length");
    return { headerBytes: 0, payloadBytes, take: (part, isLast) => [message.add(part, isLast) ?? EMPTY] };
  }, cleaner);
}

// RFC 6455 §5.2.
const [FIN, RESERVED, OPCODE, CONTROL, MASKED, CONTINUATION] = [0x80, 0x70, 0x0f, 0x08, 0x80, 0];
const [LENGTH_16, LENGTH_64] = [126, 127];

/** Joins and splits fragments, as RFC 6455 §5.4 allows, so that a credential cannot hide across them. */
export function webSocketCleaner(cleaner: ResponseCleaner): Transform {
  const [data, control] = [new PendingMessage(cleaner), new PendingMessage(cleaner)];
  let isInMessage = false;
  let nextOpcode = CONTINUATION;
  return framedStream((bytes) => {
    const sizes = webSocketSizes(bytes);
    if (sizes === undefined) return undefined;
    const first = bytes.readUInt8(0);
    const [opcode, isFinal, isControl] = [first & OPCODE, (first & FIN) !== 0, (first & CONTROL) !== 0];
    const isValid = isControl
      ? isFinal && sizes.payloadBytes < LENGTH_16
      : isInMessage === (opcode === CONTINUATION);
    if (!isValid || first & RESERVED) throw new Error("invalid WebSocket frame");
    if (isControl) return { ...sizes, take: (part, isLast) => frameOf(first, control.add(part, isLast)) };
    if (!isInMessage) nextOpcode = opcode;
    isInMessage = !isFinal;
    const take = (part: Buffer, isLast: boolean): Buffer[] => {
      const ready = data.add(part, isFinal && isLast);
      const frame = frameOf((isFinal && isLast ? FIN : 0) | nextOpcode, ready);
      if (ready) nextOpcode = CONTINUATION;
      return frame;
    };
    return { ...sizes, take };
  });
}

function webSocketSizes(bytes: Buffer): Omit<Frame, "take"> | undefined {
  const length = bytes[1];
  if (length === undefined) return undefined;
  if (length & MASKED) throw new Error("a WebSocket server must not mask its frames");
  if (length < LENGTH_16) return { headerBytes: 2, payloadBytes: length };
  const headerBytes = length === LENGTH_16 ? 4 : 10;
  if (bytes.length < headerBytes) return undefined;
  const payloadBytes = length === LENGTH_16 ? bytes.readUInt16BE(2) : Number(bytes.readBigUInt64BE(2));
  return { headerBytes, payloadBytes };
}

function frameOf(first: number, payload: Buffer | undefined): Buffer[] {
  if (payload === undefined) return [];
  const { length } = payload;
  if (length < LENGTH_16) return [Buffer.from([first, length]), payload];
  if (length <= 0xffff) return [Buffer.from([first, LENGTH_16, length >> 8, length & 0xff]), payload];
  const header = Buffer.concat([Buffer.from([first, LENGTH_64])], 10);
  header.writeBigUInt64BE(BigInt(length), 2);
  return [header, payload];
}
