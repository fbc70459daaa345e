// The header of a plain file in a tar archive (POSIX ustar). Sizes from 8 GiB on are written in base 256, as
// GNU tar and Go's archive/tar do it.
import { utf8 } from "#lib/base/bytes.ts";
import { ArchiveError } from "../storage-errors.ts";

export const TAR_BLOCK = 512;

export interface TarFile {
  readonly name: string;
  readonly size: number;
}

const SIZE_AT = 124;
const SUM_AT = 148;
const TYPE_AT = 156;
const PREFIX_AT = 345;
const MAX_OCTAL_SIZE = 0o77777777777;
const BASE_256 = 0x80;
const PLAIN_FILE = new Set(["0", "\0", ""]);

/** @param modifiedMs since the epoch */
export function encodeTarHeader({ name, size }: TarFile, modifiedMs: number): Uint8Array {
  const header = new Uint8Array(TAR_BLOCK);
  const put = (at: number, text: string): void => header.set(utf8(text), at);
  put(0, name);
  put(100, "0000600\0");
  put(108, "0000000\0");
  put(116, "0000000\0");
  if (size <= MAX_OCTAL_SIZE) put(SIZE_AT, `${octal(size, 11)}\0`);
  else putBase256(header, size);
  put(136, `${octal(Math.floor(modifiedMs / 1000), 11)}\0`);
  put(TYPE_AT, "0");
  put(257, "ustar\x0000");
  put(SUM_AT, `${octal(sumOf(header), 6)}\0 `);
  return header;
}

/** Header, content and padding. After the last file two empty blocks end the archive. */
export async function* encodeTarFile(
  file: TarFile,
  modifiedMs: number,
  content: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  yield encodeTarHeader(file, modifiedMs);
  yield* content;
  const padding = (TAR_BLOCK - (file.size % TAR_BLOCK)) % TAR_BLOCK;
  if (padding > 0) yield new Uint8Array(padding);
}

/** @throws ArchiveError for damage, and for anything but plain files */
function decodeTarHeader(header: Uint8Array): TarFile {
  const text = (from: number, length: number) =>
    Buffer.from(header.subarray(from, from + length))
      .toString("latin1")
      .replace(/\0.*$/s, "");
  if (sumOf(header) !== numberOf(text(SUM_AT, 8))) {
    throw new ArchiveError("the archive is damaged: a header's checksum does not match");
  }
  const prefix = text(PREFIX_AT, 155);
  const name = prefix === "" ? text(0, 100) : `${prefix}/${text(0, 100)}`;
  const type = text(TYPE_AT, 1);
  if (!PLAIN_FILE.has(type))
    throw new ArchiveError("the archive contains something other than regular files");
  return { name, size: header[SIZE_AT] === BASE_256 ? base256(header) : numberOf(text(SIZE_AT, 12)) };
}

function octal(value: number, digits: number): string {
  return value.toString(8).padStart(digits, "0");
}

function numberOf(text: string): number {
  const digits = text.trim();
  if (!/^[0-7]+$/.test(digits)) throw new ArchiveError("the archive contains an invalid header");
  return Number.parseInt(digits, 8);
}

/** The checksum's own field counts as blanks. */
function sumOf(header: Uint8Array): number {
  return header.reduce((sum, byte, at) => sum + (at >= SUM_AT && at < SUM_AT + 8 ? 0x20 : byte), 0);
}

function putBase256(header: Uint8Array, size: number): void {
  header[SIZE_AT] = BASE_256;
  new DataView(header.buffer).setBigUint64(SIZE_AT + 4, BigInt(size));
}

function base256(header: Uint8Array): number {
  const size = Number(new DataView(header.buffer, header.byteOffset).getBigUint64(SIZE_AT + 4));
  if (Number.isSafeInteger(size)) return size;
  throw new ArchiveError("the archive contains an invalid header");
}

export interface TarEntry extends TarFile {
  /** Must be read to its end before the next entry is requested. */
  readonly content: AsyncIterable<Uint8Array>;
}

/**
 * Reads a tar stream entry by entry, holding no more than one chunk.
 * @throws ArchiveError for a wrong checksum, an invalid size or truncation
 */
export async function* tarEntries(stream: AsyncIterable<Uint8Array>): AsyncGenerator<TarEntry> {
  const source = new BlockSource(stream);
  for (;;) {
    const header = await source.block();
    if (header === undefined) throw new ArchiveError("the archive has no end marker");
    if (header.every((byte) => byte === 0)) break;
    const { name, size } = decodeTarHeader(header);
    yield { name, size, content: source.content(size) };
    await source.skipPadding(size);
  }
  await source.end();
}

/** Writers pad their last record: at most this many zeros. */
const MAX_FILL_BYTES = 1024 * 1024;

/** Cuts a stream of chunks of any size into the requested lengths. */
class BlockSource {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #rest: Uint8Array = new Uint8Array(0);

  constructor(stream: AsyncIterable<Uint8Array>) {
    this.#chunks = stream[Symbol.asyncIterator]();
  }

  /** @returns `undefined` at a clean end */
  async block(): Promise<Uint8Array | undefined> {
    const parts: Uint8Array[] = [];
    for await (const part of this.content(TAR_BLOCK, "may end")) parts.push(part);
    return parts.length === 0 ? undefined : Buffer.concat(parts);
  }

  async *content(
    length: number,
    end: "must be whole" | "may end" = "must be whole",
  ): AsyncGenerator<Uint8Array> {
    let missing = length;
    while (missing > 0) {
      if (!(await this.#fill())) {
        if (end === "may end" && missing === length) return;
        throw new ArchiveError("the archive is truncated");
      }
      const part = this.#rest.subarray(0, missing);
      this.#rest = this.#rest.subarray(part.length);
      missing -= part.length;
      yield part;
    }
  }

  async skipPadding(size: number): Promise<void> {
    const padding = (TAR_BLOCK - (size % TAR_BLOCK)) % TAR_BLOCK;
    for await (const _part of this.content(padding)) {
      // Padding, which the format fills with zeros.
    }
  }

  /** Everything after the end mark is read too: only then has the unpacking stream compared its checksum. */
  async end(): Promise<void> {
    let bytes = 0;
    while (await this.#fill()) {
      bytes += this.#rest.length;
      if (bytes > MAX_FILL_BYTES || this.#rest.some((byte) => byte !== 0)) {
        throw new ArchiveError("the archive contains data after its end marker");
      }
      this.#rest = new Uint8Array(0);
    }
  }

  /** False at the end of the stream. */
  async #fill(): Promise<boolean> {
    while (this.#rest.length === 0) {
      const next = await this.#chunks.next();
      if (next.done === true) return false;
      this.#rest = next.value;
    }
    return true;
  }
}
