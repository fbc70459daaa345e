// Reads state.bin from chunks of any size; holds no more than a chunk and a record.
import { concatBytes } from "#lib/base/bytes.ts";
import type { Write } from "../kv-store.ts";
import { ArchiveError } from "../storage-errors.ts";
import {
  FORMAT_BYTES,
  formatOf,
  type Piece,
  type ReadPiece,
  readFirstFormat,
  readFrame,
} from "./content-records.ts";
import { CONTENT_FORMAT } from "./state-content.ts";

/** Encrypted as stored, without a version. */
export type ContentRecord = Write & { readonly value: Uint8Array };

export class ContentReader {
  #parts: Uint8Array[] = [];
  #held = 0;
  /** Bytes that must have arrived before anything more can be read. */
  #needed = FORMAT_BYTES;
  #read: ReadPiece | undefined;
  #logTimeMs: number | undefined;
  #records = 0;
  #isEnded = false;

  /** Log time when the snapshot was taken. */
  get logTimeMs(): number {
    return this.#logTimeMs ?? 0;
  }

  get records(): number {
    return this.#records;
  }

  get isEnded(): boolean {
    return this.#isEnded;
  }

  /** The records that are complete by now. Values share memory with the chunks. @throws ArchiveError */
  take(chunk: Uint8Array): ContentRecord[] {
    const found: ContentRecord[] = [];
    for (let rest = chunk; rest.length > 0;) {
      // Only a record that spans two chunks is copied.
      const part = this.#held > 0 ? rest.subarray(0, this.#needed - this.#held) : rest;
      rest = rest.subarray(part.length);
      this.#parts.push(part);
      this.#held += part.length;
      if (this.#held >= this.#needed)
        this.#readAll(this.#held === part.length ? part : concatBytes(...this.#parts), found);
    }
    return found;
  }

  #readAll(bytes: Uint8Array, found: ContentRecord[]): void {
    this.#read ??= formatOf(bytes);
    let at = 0;
    this.#needed = 0;
    while (!this.#isEnded) {
      const piece = pieceAt(this.#read, bytes, at);
      if (piece.kind === "cut") {
        this.#needed = piece.needed;
        break;
      }
      at = piece.end;
      if (piece.kind === "record") found.push(this.#record(piece));
      else if (piece.kind === "start") this.#start(piece);
      else this.#end(piece);
    }
    if (this.#isEnded && at < bytes.length) throw new ArchiveError("state.bin contains data after its end");
    this.#parts = [bytes.subarray(at)];
    this.#held = bytes.length - at;
  }

  /** @throws ArchiveError unless the content was complete */
  end(): void {
    if (!this.#isEnded) throw new ArchiveError("state.bin is truncated");
  }

  #start({ format, logTimeMs }: Piece & { kind: "start" }): void {
    if (this.#logTimeMs !== undefined) throw new ArchiveError("state.bin has two headers");
    if (format < 1 || format > CONTENT_FORMAT) {
      throw new ArchiveError(`state.bin has format ${format}, which this version does not support: upgrade`);
    }
    this.#logTimeMs = logTimeMs;
    this.#read = format === 1 ? readFirstFormat : readFrame;
  }

  #record({ key, value }: Piece & { kind: "record" }): ContentRecord {
    if (this.#logTimeMs === undefined) throw new ArchiveError("state.bin is not a Coffer state file");
    this.#records++;
    return { key, value };
  }

  #end({ records }: Piece & { kind: "end" }): void {
    if (records !== this.#records) throw new ArchiveError("records are missing in state.bin");
    this.#isEnded = true;
  }
}

/** The byte reader reports a damaged number as a RangeError, which callers would take for a server fault. */
function pieceAt(read: ReadPiece, bytes: Uint8Array, at: number): ReturnType<ReadPiece> {
  try {
    return read(bytes, at);
  } catch (error) {
    throw error instanceof RangeError ? new ArchiveError(`state.bin is damaged: ${error.message}`) : error;
  }
}
