// Unpacks a gzip stream with a limit on the ratio of output to input.
import { createGunzip } from "node:zlib";
import { ArchiveError } from "../storage-errors.ts";
import { pour } from "./pour.ts";

const CHUNK_BYTES = 256 * 1024;
/** Ciphertext does not compress; names and zeros do, by far less than this. */
const MAX_RATIO = 100;
const FREE_BYTES = 64 * 1024 * 1024;
/** Backup software may compress archives again. */
const MAX_LAYERS = 3;
const TAR_BLOCK = 512;
const TAR_MARK_AT = 257;

/**
 * Yields the tar inside any layers of gzip, or none: browsers and `curl --compressed` unpack it in transit.
 * @throws ArchiveError for input that is not an archive, is truncated, or is a bomb; errors of the stream
 */
export async function* unpacked(packed: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const read = { bytes: 0 };
  let bytes = 0;
  for await (const chunk of withoutLayers(counted(packed, read), 0)) {
    bytes += chunk.length;
    if (bytes > FREE_BYTES && bytes > MAX_RATIO * read.bytes) {
      const limit = `it expands to more than ${MAX_RATIO} times its size`;
      throw new ArchiveError(limit, { isTooLarge: true });
    }
    yield chunk;
  }
}

async function* counted(
  stream: AsyncIterable<Uint8Array>,
  read: { bytes: number },
): AsyncGenerator<Uint8Array> {
  for await (const chunk of stream) {
    read.bytes += chunk.length;
    yield chunk;
  }
}

async function* withoutLayers(
  stream: AsyncGenerator<Uint8Array>,
  layers: number,
): AsyncGenerator<Uint8Array> {
  try {
    const start = await startOf(stream);
    const whole = followed(start, stream);
    const isTar = start.toString("latin1", TAR_MARK_AT, TAR_MARK_AT + 5) === "ustar";
    const isGzip = start[0] === 0x1f && start[1] === 0x8b;
    if (isTar || (layers > 0 && !isGzip) || layers === MAX_LAYERS) yield* whole;
    else yield* withoutLayers(gunzipped(whole), layers + 1);
  } finally {
    await stream.return(undefined);
  }
}

/** Reads enough bytes to detect the format, unless the stream is shorter. */
async function startOf(stream: AsyncGenerator<Uint8Array>): Promise<Buffer> {
  let start = Buffer.alloc(0);
  while (start.length < TAR_BLOCK) {
    const { done, value } = await stream.next();
    if (done) break;
    start = Buffer.concat([start, value]);
  }
  return start;
}

async function* followed(start: Uint8Array, rest: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield start;
  yield* rest;
}

async function* gunzipped(compressed: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const gunzip = createGunzip({ chunkSize: CHUNK_BYTES });
  void pour(compressed, gunzip);
  try {
    for await (const chunk of gunzip as AsyncIterable<Uint8Array>) yield chunk;
  } catch (error) {
    throw isOfZlib(error) ? new ArchiveError(`it is not a complete gzip stream: ${error.message}`) : error;
  } finally {
    gunzip.destroy();
  }
}

function isOfZlib(error: unknown): error is Error & { code: string } {
  return error instanceof Error && "code" in error && String(error.code).startsWith("Z_");
}
