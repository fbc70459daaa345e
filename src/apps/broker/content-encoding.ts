// Searches compressed responses for credentials. Object stores return Content-Encoding as metadata, and their
// checksums and ranges cover the stored bytes, so a body is decompressed only if it has to be.
import { addAbortSignal, pipeline, Readable, Transform } from "node:stream";
import * as zlib from "node:zlib";
import type { WireResponse } from "#lib/client/transport.ts";
import { BrokerRejection } from "./broker-rejection.ts";
import type { ResponseCleaner } from "./credentials/response-cleaner.ts";

type Chunks = AsyncIterable<Buffer> | Iterable<Buffer>;
type Decoder = Transform & zlib.Zlib;
type NewDecoder = (start: Buffer) => Decoder;

/** Truncated input is no error: a range, or the start of a body, is searched as far as it goes. */
const PARTIAL = { finishFlush: zlib.constants.Z_SYNC_FLUSH };
const hasZlibHeader = ([method = 0]: Buffer): boolean => (method & 0x0f) === 8;
const DECODERS: ReadonlyMap<string, NewDecoder> = new Map<string, NewDecoder>([
  ["gzip", () => zlib.createGunzip(PARTIAL)],
  ["x-gzip", () => zlib.createGunzip(PARTIAL)],
  [
    "deflate",
    (start) => (hasZlibHeader(start) ? zlib.createInflate(PARTIAL) : zlib.createInflateRaw(PARTIAL)),
  ],
  ["br", () => zlib.createBrotliDecompress({ finishFlush: zlib.constants.BROTLI_OPERATION_FLUSH })],
  ["zstd", () => zlib.createZstdDecompress({ finishFlush: zlib.constants.ZSTD_e_flush })],
]);
/** Values that uploaders store in Content-Encoding although they compress nothing. */
const UNCOMPRESSED = /^(|identity|none|binary|[78]bit|base64|aws-chunked|utf-?8|(us-)?ascii|iso-8859-\d+)$/;
/** A decoder emits text only after later input, so the client stays this far behind the search. */
export const WITHHELD_BYTES = 1024 * 1024;

/** These announce compression of individual messages, which is not decoded. */
const MESSAGE_ENCODINGS = ["grpc-encoding", "connect-content-encoding", "sec-websocket-extensions"];

const FREE_MIB = 64;
/** Above the maximum of gzip and deflate, 1,032. Brotli and Zstandard can expand far more. */
const MAX_EXPANSION = 1100;

class MayHoldCredential extends Error {}

export interface SearchableBody {
  readonly body: Readable;
  /** Whether Content-Encoding and Content-Length no longer apply. */
  readonly isDecoded: boolean;
}

/** @throws BrokerRejection */
export function requirePlainMessages({ headers, body, channel }: WireResponse): void {
  const header = MESSAGE_ENCODINGS.find((name) => !/^(identity)?$/i.test(String(headers[name] ?? "")));
  if (header === undefined) return;
  body.destroy();
  channel?.destroy();
  throw new BrokerRejection(
    502,
    `cannot redact the response: its ${header} is not supported; disable compression`,
  );
}

/** @returns a body that hides no credential from `cleaner.stream`. @throws BrokerRejection */
export async function searchableBody(
  response: WireResponse,
  cleaner: ResponseCleaner,
  signal: AbortSignal,
): Promise<SearchableBody> {
  const { headers, body } = response;
  const newDecoder = decoderFor(response);
  if (newDecoder === undefined) return { body, isDecoded: false };
  // A body of unknown length may be a stream of events, which must not be withheld.
  const isStored = headers["content-length"] !== undefined;
  const source: AsyncIterator<Buffer> = body[Symbol.asyncIterator]();
  try {
    const start = await readStart(source, isStored ? WITHHELD_BYTES : 1);
    if (start.length === 0) return { body: Readable.from([]), isDecoded: false };
    const chunks = joined(start, source);
    // Decoding outlasts the download, so closing the connection to the host does not stop it.
    const open = (): Decoder => addAbortSignal(signal, newDecoder(start)).on("error", () => {});
    if (isStored && (await isClean(start, open(), cleaner)))
      return { body: bytesOf(whileClean(chunks, open(), cleaner)), isDecoded: false };
    const decoder = open();
    const excess = expansionMeter(decoder);
    const limited = new Transform({ transform: (text: Buffer, _, done) => done(excess(text), text) });
    return { body: pipeline(bytesOf(chunks), decoder, limited, () => {}), isDecoded: true };
  } catch (error) {
    body.destroy();
    if (error instanceof BrokerRejection) throw error;
    throw new BrokerRejection(
      502,
      "cannot redact the response: it is incomplete or does not match its Content-Encoding",
    );
  }
}

/** @throws BrokerRejection for an unknown encoding */
export function isCompressed(response: WireResponse): boolean {
  return decoderFor(response) !== undefined;
}

/** @returns `undefined` for a response that is not compressed. @throws BrokerRejection */
function decoderFor({ headers, body }: WireResponse): NewDecoder | undefined {
  const listed = String(headers["content-encoding"] ?? "")
    .toLowerCase()
    .split(",");
  const [encoding, second] = listed.map((name) => name.trim()).filter((name) => !UNCOMPRESSED.test(name));
  const isPlainTransfer = /^(chunked|identity)$/i.test(String(headers["transfer-encoding"] ?? "identity"));
  if (isPlainTransfer && encoding === undefined) return undefined;
  const decoder = isPlainTransfer && second === undefined ? DECODERS.get(encoding ?? "") : undefined;
  if (decoder !== undefined) return decoder;
  body.destroy();
  // The header's value could contain the credential.
  const header = isPlainTransfer ? "Content-Encoding" : "Transfer-Encoding";
  throw new BrokerRejection(502, `cannot redact the response: its ${header} is not supported`);
}

/** @returns a function that counts the decoder's output, and returns an error once it exceeds the limit */
function expansionMeter(decoder: Decoder): (text: Buffer) => BrokerRejection | undefined {
  let bytes = 0;
  return (text) => {
    bytes += text.length;
    if (bytes <= FREE_MIB * 2 ** 20 + MAX_EXPANSION * decoder.bytesWritten) return undefined;
    const limit = `${FREE_MIB} MiB plus ${MAX_EXPANSION} times its compressed size`;
    return new BrokerRejection(502, `cannot redact the response: it expands beyond the limit of ${limit}`);
  };
}

function bytesOf(chunks: Chunks): Readable {
  return Readable.from(chunks, { objectMode: false });
}

async function readStart(source: AsyncIterator<Buffer>, leastBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for (let bytes = 0; bytes < leastBytes;) {
    const { done, value } = await source.next();
    if (done) break;
    chunks.push(value);
    bytes += value.length;
  }
  return Buffer.concat(chunks);
}

async function* joined(start: Buffer, rest: AsyncIterator<Buffer>): AsyncGenerator<Buffer> {
  try {
    yield start;
    yield* { [Symbol.asyncIterator]: () => rest };
  } finally {
    await rest.return?.();
  }
}

async function isClean(start: Buffer, decoder: Decoder, cleaner: ResponseCleaner): Promise<boolean> {
  try {
    await Array.fromAsync(whileClean([start], decoder, cleaner));
    return true;
  } catch (error) {
    if (error instanceof MayHoldCredential) return false;
    throw error;
  }
}

/** Yields the compressed chunks. @throws MayHoldCredential before it yields a chunk that encodes one */
async function* whileClean(
  chunks: Chunks,
  decoder: Decoder,
  cleaner: ResponseCleaner,
): AsyncGenerator<Buffer> {
  const finds = cleaner.finder();
  let step = Promise.withResolvers<unknown>();
  const excess = expansionMeter(decoder);
  decoder.on("data", (text: Buffer) => {
    const error = finds(text) ? new MayHoldCredential() : excess(text);
    if (error) decoder.destroy(error);
  });
  decoder.on("close", () => step.resolve(undefined));
  const run = async (act: (done: (error?: unknown) => void) => void): Promise<void> => {
    step = Promise.withResolvers();
    if (!decoder.destroyed) act(step.resolve);
    if (!decoder.destroyed) await step.promise;
    if (decoder.errored) throw decoder.errored;
  };
  const withheld: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const chunk of chunks) {
      const before = decoder.bytesWritten;
      await run((done) => decoder.write(chunk, done));
      // Data after the end of the compressed stream was not searched.
      if (decoder.bytesWritten - before < chunk.length) throw new MayHoldCredential();
      withheld.push(chunk);
      bytes += chunk.length;
      for (let first = withheld[0]; first && bytes - first.length >= WITHHELD_BYTES; first = withheld[0]) {
        withheld.shift();
        bytes -= first.length;
        yield first;
      }
    }
    await run(() => decoder.end());
    yield* withheld;
  } finally {
    decoder.destroy();
  }
}
