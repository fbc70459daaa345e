// Reads an audit log in chunks of whole lines: a plain file backward from any time, a compressed one forward.
// A query for the last hour thus costs the same for a log of any size.
import { closeSync, constants, createReadStream, fstatSync, openSync, readSync } from "node:fs";
import { createGunzip, gunzipSync, constants as zlib } from "node:zlib";

const PIECE_BYTES = 256 * 1024;
/** Longer entries are not parsed, and are reported as a `LongLine`. */
const MAX_LINE_BYTES = 16 * 1024 * 1024;
const HEAD_BYTES = 4096;
const NEWLINE = 0x0a;
const EMPTY = Buffer.alloc(0);

/** Replaces a line that is too long to read. */
export interface LongLine {
  /** Undefined: the line does not start with its time. */
  readonly timeMs: number | undefined;
  /** The start of the line. */
  readonly head: string;
}

function longLine(start: Buffer): LongLine {
  const head = start.subarray(0, HEAD_BYTES);
  return { timeMs: timeOfFirst(head), head: head.toString() };
}

/** @param end where a line ends @returns pieces that are valid until the next one is read */
export function* piecesBack(descriptor: number, end: number): Generator<Buffer | LongLine> {
  let space: Buffer = Buffer.allocUnsafe(2 * PIECE_BYTES);
  /** The end of a line that starts in an earlier chunk. */
  let tail: Buffer = EMPTY;
  let isTooLong = false;
  for (let to = end; to > 0;) {
    const from = Math.max(0, to - PIECE_BYTES);
    const length = to - from;
    const isLarge = length + tail.length > space.length;
    const target = isLarge ? Buffer.allocUnsafe(2 * (length + tail.length)) : space;
    tail.copy(target, length);
    space = target;
    const piece = readInto(space.subarray(0, length), descriptor, from);
    to = from;
    const begin = from === 0 ? 0 : piece.indexOf(NEWLINE) + 1;
    const whole = space.subarray(0, isTooLong ? piece.lastIndexOf(NEWLINE) + 1 : length + tail.length);
    if (from > 0 && begin === 0) {
      isTooLong ||= whole.length > MAX_LINE_BYTES;
      tail = isTooLong ? EMPTY : whole;
      continue;
    }
    if (isTooLong) yield longLine(readAt(descriptor, from + whole.length, from + whole.length + HEAD_BYTES));
    isTooLong = false;
    tail = whole.subarray(0, begin);
    if (whole.length > begin) yield whole.subarray(begin);
  }
}

/** The end of the last line that is not certainly newer than `timeMs`. */
export function endAtTime(descriptor: number, timeMs: number): number {
  const { size } = fstatSync(descriptor);
  let [low, high] = [0, size];
  while (high - low > PIECE_BYTES) {
    const middle = Math.floor((low + high) / 2);
    const found = timeAfter(descriptor, middle, size);
    // Only a known time may exclude what follows it.
    if (found === undefined || found <= timeMs) low = middle;
    else high = middle;
  }
  for (let at = high; at < size; at += PIECE_BYTES) {
    const newline = readAt(descriptor, at, Math.min(size, at + PIECE_BYTES)).indexOf(NEWLINE);
    if (newline >= 0) return at + newline + 1;
  }
  return size;
}

/** The time of the first line that starts after `from`, which may be in the middle of a long line. */
function timeAfter(descriptor: number, from: number, size: number): number | undefined {
  for (let length = PIECE_BYTES; length <= MAX_LINE_BYTES; length *= 4) {
    const piece = readAt(descriptor, from, Math.min(size, from + length));
    const newline = piece.indexOf(NEWLINE);
    const found = newline < 0 ? undefined : timeOfFirst(piece.subarray(newline + 1));
    if (found !== undefined || from + length >= size) return found;
  }
  return undefined;
}

/** @throws Error for a damaged file */
export async function* piecesOfArchive(path: string): AsyncGenerator<Buffer | LongLine> {
  const file = createReadStream(path);
  const content = createGunzip({ chunkSize: PIECE_BYTES });
  file.on("error", (error) => content.destroy(error)).pipe(content);
  try {
    yield* piecesOf(content);
  } finally {
    file.destroy();
  }
}

/** Omits a last line without a line break. */
export async function* piecesOf(content: AsyncIterable<Buffer>): AsyncGenerator<Buffer | LongLine> {
  /** The start of a line that continues in the next piece. */
  let rest: Buffer[] = [];
  let length = 0;
  for await (const piece of content) {
    const end = piece.lastIndexOf(NEWLINE) + 1;
    if (end > 0) {
      const isTooLong = length > MAX_LINE_BYTES;
      if (isTooLong) yield longLine(Buffer.concat(rest, HEAD_BYTES));
      yield isTooLong
        ? piece.subarray(piece.indexOf(NEWLINE) + 1, end)
        : Buffer.concat([...rest, piece.subarray(0, end)]);
      [rest, length] = [[], 0];
    }
    if (length <= MAX_LINE_BYTES) rest.push(piece.subarray(end));
    length += piece.length - end;
  }
}

/** For `linesOf`: finds any needle, ignoring ASCII case. Without needles, it finds every line. */
export function patternOf(needles: readonly string[]): RegExp {
  // The end of a long needle is selective enough, and V8 limits the size of a pattern.
  const escaped = (needle: string) => Buffer.from(needle).subarray(-128).toHex().replace(/../g, "\\x$&");
  return new RegExp(needles.map(escaped).join("|"), "gi");
}

/** The lines in which the pattern matches. */
export function* linesOf(piece: Buffer, pattern: RegExp): Generator<string> {
  // Latin-1 keeps the byte offsets.
  const bytes = piece.toString("latin1");
  for (let from = 0; from < piece.length;) {
    pattern.lastIndex = from;
    const hit = pattern.exec(bytes)?.index;
    if (hit === undefined) return;
    const newline = piece.indexOf(NEWLINE, hit);
    const end = newline < 0 ? piece.length : newline;
    yield piece.toString("utf8", piece.lastIndexOf(NEWLINE, hit) + 1, end);
    from = end + 1;
  }
}

const HAS_TIME = patternOf(['"time":"']);
const TIME = /"time":"([^"]{20,35})"/;

/** The time of the first whole line that has one. */
export function timeOfFirst(piece: Buffer): number | undefined {
  for (const line of linesOf(piece, HAS_TIME)) {
    const timeMs = Date.parse(TIME.exec(line)?.[1] ?? "");
    if (!Number.isNaN(timeMs)) return timeMs;
  }
  return undefined;
}

/** The time of a file's first entry. Undefined also for an unreadable file, which the search then reports. */
export function startTimeOf(path: string, isGzip: boolean): number | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, constants.O_RDONLY);
    const head = readAt(descriptor, 0, Math.min(HEAD_BYTES, fstatSync(descriptor).size));
    return timeOfFirst(isGzip ? gunzipSync(head, { finishFlush: zlib.Z_SYNC_FLUSH }) : head);
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

function readAt(descriptor: number, from: number, to: number): Buffer {
  return readInto(Buffer.allocUnsafe(to - from), descriptor, from);
}

function readInto(piece: Buffer, descriptor: number, from: number): Buffer {
  let length = 0;
  while (length < piece.length) {
    const read = readSync(descriptor, piece, length, piece.length - length, from + length);
    // The file was truncated.
    if (read === 0) return piece.fill(NEWLINE, length);
    length += read;
  }
  return piece;
}
