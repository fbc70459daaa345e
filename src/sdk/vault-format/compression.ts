// Vault compresses some of its larger records: the first byte names the method.
import { gunzipSync } from "node:zlib";
import { unsnapStream } from "./snappy.ts";

const GZIP = 0x47;
const SNAPPY = 0x53;
/**
 * Identity buckets and mount tables are the largest records, at a few megabytes. Decompressing and parsing
 * one blocks the request thread.
 */
const MAX_BYTES = 16 * 1024 * 1024;

/** The record as it was before its compression. @throws Error for a damaged or oversized stream */
export function decompressed(record: Uint8Array): Uint8Array {
  if (record[0] === GZIP) return gunzipped(record.subarray(1));
  return record[0] === SNAPPY ? unsnapStream(record.subarray(1), MAX_BYTES) : record;
}

function gunzipped(stream: Uint8Array): Uint8Array {
  try {
    return gunzipSync(stream, { maxOutputLength: MAX_BYTES });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_BUFFER_TOO_LARGE") throw error;
    throw new RangeError(`a compressed record exceeds the limit of ${MAX_BYTES} bytes`);
  }
}
