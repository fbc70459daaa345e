// Repairs an incomplete line at the end of a log, which a write to a full disk has left. The line is
// overwritten in place, which needs no space, so that entries appended after it start on a new line.
import fs, { constants } from "node:fs";

const NEWLINE = 0x0a;
/** How far back from its end the file is searched: more than other threads can append in the meantime. */
const SEARCH_BYTES = 4 * 1024 * 1024;
const ENTRY_START = '{"time":"';
const MARK = ',"type":"incomplete"}\n';
const TIME_MEMBER = /^\{"time":"[^"]{1,40}"/;

export interface TornLine {
  files: AuditFiles;
  path: string;
  /** Opened with O_APPEND, the descriptor cannot write in the middle. */
  descriptor: number;
  torn: Uint8Array;
  prefix: string;
}

/** Offset of the incomplete last line; the length of `bytes` if there is none. */
export function lineStart(bytes: Uint8Array): number {
  return bytes.lastIndexOf(NEWLINE) + 1;
}

/** @returns false when the torn line is not at the expected position */
export function repairTornLine(line: TornLine): boolean {
  const { files, path } = line;
  const writable = files.openSync(path, constants.O_RDWR | constants.O_NOFOLLOW);
  try {
    const at = isSameFile(line, writable) ? find(line, writable) : undefined;
    if (at === undefined) return false;
    const mark = markOf(line.torn, line.prefix);
    return files.writeSync(writable, mark, 0, mark.length, at) === mark.length;
  } finally {
    files.closeSync(writable);
  }
}

function isSameFile({ files, descriptor }: TornLine, other: number): boolean {
  const a = files.fstatSync(descriptor);
  const b = files.fstatSync(other);
  return a.ino === b.ino && a.dev === b.dev;
}

function find({ files, torn, prefix }: TornLine, descriptor: number): number | undefined {
  const { size } = files.fstatSync(descriptor);
  const start = Math.max(0, size - torn.length - SEARCH_BYTES);
  const buffer = Buffer.alloc(size - start);
  const tail = buffer.subarray(0, files.readSync(descriptor, buffer, 0, buffer.length, start));
  for (let at = tail.lastIndexOf(torn); at >= 0; at = at === 0 ? -1 : tail.lastIndexOf(torn, at - 1)) {
    if (isCutAt(tail, at, torn.length, prefix) && (at > 0 || start === 0)) return start + at;
  }
  return undefined;
}

/** Intact lines may share these bytes. The torn one is followed by a new entry or the end of the file. */
function isCutAt(tail: Buffer, at: number, length: number, prefix: string): boolean {
  if (at > 0 && tail[at - 1] !== NEWLINE) return false;
  const next = Buffer.from(prefix + ENTRY_START);
  const behind = tail.subarray(at + length, at + length + next.length);
  return behind.length === 0 || behind.equals(next);
}

/** A same-length replacement: a JSON entry with the original time if it fits, otherwise spaces. */
function markOf(torn: Uint8Array, prefix: string): Uint8Array {
  const text = Buffer.from(torn).toString("latin1");
  const time = text.startsWith(prefix) ? TIME_MEMBER.exec(text.slice(prefix.length))?.[0] : undefined;
  const start = prefix + (time ?? "");
  const isRoomy = time !== undefined && start.length + MARK.length <= text.length;
  const mark = isRoomy ? start + MARK.padStart(text.length - start.length) : "\n".padStart(text.length);
  return Buffer.from(mark, "latin1");
}

/** The file system of audit devices: node:fs, or a double that fails. Synchronous: see FileDevice. */
export type AuditFiles = Pick<
  typeof fs,
  | "openSync"
  | "writeSync"
  | "readSync"
  | "closeSync"
  | "fstatSync"
  | "lstatSync"
  | "statfsSync"
  | "fchmodSync"
  | "mkdirSync"
  | "readdirSync"
  | "renameSync"
  | "unlinkSync"
  | "statSync"
  | "readlinkSync"
  | "realpathSync"
>;

export const NODE_AUDIT_FILES: AuditFiles = fs;
