// Writes a snapshot archive as a stream: a tar of meta.json, state.bin, their sums, and a seal over the sums,
// in gzip's frame without compression, since ciphertext does not compress. The size of state.bin comes before
// its content, so the state, which is a fixed snapshot, is read twice.
import type { Readable } from "node:stream";
import { createGzip } from "node:zlib";
import { encodeHex, utf8 } from "#lib/base/bytes.ts";
import { sha256Stream } from "#lib/crypto/sha256.ts";
import type { RawRecord } from "../state/applied-state.ts";
import { type ArchiveMeta, encodeMeta } from "./archive-format.ts";
import { encodeSums } from "./archive-sums.ts";
import { pour } from "./pour.ts";
import { META, SEALED_SUMS, STATE, SUMS } from "./read-archive.ts";
import {
  CONTENT_END_BYTES,
  CONTENT_HEADER_BYTES,
  contentSize,
  encodeContentEnd,
  encodeContentHeader,
  encodeContentRecords,
} from "./state-content.ts";
import { packTar, type TarFile } from "./tar.ts";

/** A fixed snapshot of the state; disposed when the archive is written or abandoned. */
export interface ArchivedState extends AsyncDisposable {
  readonly id: string;
  readonly index: number;
  readonly term: number;
  readonly logTimeMs: number;
  /** The records of the state for the archive; the same on each call. */
  pages(): AsyncIterable<readonly RawRecord[]>;
}

/** The combined effect of the log entries that follow a state. */
export interface LogTail {
  /** Of the last entry, like `term`. */
  readonly index: number;
  readonly term: number;
  readonly logTimeMs: number;
  /** `undefined`: the key is deleted. */
  readonly writes: ReadonlyMap<string, Uint8Array | undefined>;
}

export interface WriteArchiveOptions extends Pick<ArchiveMeta, "clockOffset"> {
  readonly state: ArchivedState;
  readonly createdMs: number;
  /** Proves that a holder of the root key wrote the sums. */
  readonly seal: (sums: string) => string;
}

const CHUNK_BYTES = 256 * 1024;

/** The archive; destroy it if you do not read it to its end. */
export function writeArchive(options: WriteArchiveOptions): Readable {
  const gzip = createGzip({ level: 0, chunkSize: CHUNK_BYTES });
  void pour(packTar(filesOf(options), options.createdMs), gzip);
  return gzip;
}

async function* filesOf({
  state,
  createdMs,
  clockOffset,
  seal,
}: WriteArchiveOptions): AsyncGenerator<TarFile> {
  await using _closedAtTheEnd = state;
  const { id, index, term } = state;
  const stateBytes = await sizeOf(state);
  const sums = new Map<string, string>();
  const hashed = async function* (name: string, content: Iterable<Uint8Array> | AsyncIterable<Uint8Array>) {
    const hash = sha256Stream();
    for await (const part of content) {
      hash.update(part);
      yield part;
    }
    sums.set(name, encodeHex(hash.digest()));
  };
  const meta = utf8(encodeMeta({ id, index, term, stateBytes, createdMs, clockOffset }));
  yield { name: META, size: meta.length, content: hashed(META, [meta]) };
  yield { name: STATE, size: stateBytes, content: hashed(STATE, contentOf(state)) };
  const list = encodeSums(sums);
  for (const [name, text] of [
    [SUMS, list],
    [SEALED_SUMS, seal(list)],
  ] as const) {
    const content = utf8(text);
    yield { name, size: content.length, content: [content] };
  }
}

async function sizeOf(state: ArchivedState): Promise<number> {
  let bytes = CONTENT_HEADER_BYTES + CONTENT_END_BYTES;
  for await (const page of state.pages()) bytes += contentSize(page);
  return bytes;
}

async function* contentOf(state: ArchivedState): AsyncGenerator<Uint8Array> {
  let records = 0;
  yield encodeContentHeader(state.logTimeMs);
  for await (const page of state.pages()) {
    records += page.length;
    yield encodeContentRecords(page);
  }
  yield encodeContentEnd(records);
}
