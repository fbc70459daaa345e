// File access for configuration checks. Tests replace it.
import {
  closeSync,
  constants,
  fstatSync,
  openSync,
  readdirSync,
  readSync,
  realpathSync,
  statSync,
} from "node:fs";
import { join } from "node:path";

export interface FileAccess {
  /** `undefined` when the file does not exist or may not be accessed. */
  facts(path: string): FileFacts | undefined;
  /** The whole content, up to `maxBytes`, or the reason why it cannot be read. */
  read(path: string, maxBytes: number): Uint8Array | ReadFault;
  /** The names in a directory, in any order; `undefined` when it cannot be listed. */
  list(path: string): readonly string[] | undefined;
}

export interface FileFacts {
  readonly kind: "file" | "directory" | "other";
  /** The permission bits (the lowest twelve). */
  readonly mode: number;
  readonly isOwn: boolean;
  /** A directory that is the root of a mounted file system. */
  readonly isMount: boolean;
  /** With all symbolic links resolved. */
  readonly realPath: string;
}

export type ReadFault = "missing" | "unreadable" | "too large";

export function describeReadFault(fault: ReadFault): string {
  switch (fault) {
    case "missing":
      return "does not exist";
    case "unreadable":
      return "cannot be read";
    case "too large":
      return "is too large";
  }
}

export const nodeFiles: FileAccess = { facts, read, list };

function facts(path: string): FileFacts | undefined {
  try {
    const stats = statSync(path);
    const realPath = realpathSync(path);
    return {
      kind: stats.isFile() ? "file" : stats.isDirectory() ? "directory" : "other",
      mode: stats.mode & 0o7777,
      isOwn: stats.uid === process.geteuid?.(),
      isMount: stats.isDirectory() && statSync(join(realPath, "..")).dev !== stats.dev,
      realPath,
    };
  } catch {
    return undefined;
  }
}

/** Nonblocking, so that a named pipe in place of a file cannot stall startup. */
function read(path: string, maxBytes: number): Uint8Array | ReadFault {
  let file: number;
  try {
    file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  } catch (error) {
    const isMissing = error instanceof Error && "code" in error && error.code === "ENOENT";
    return isMissing ? "missing" : "unreadable";
  }
  try {
    return fstatSync(file).isFile() ? readUpTo(file, maxBytes) : "unreadable";
  } catch {
    return "unreadable";
  } finally {
    closeSync(file);
  }
}

/** Files of /proc and pipes report size 0, so the reported size is not used. */
function readUpTo(file: number, maxBytes: number): Uint8Array | ReadFault {
  const buffer = new Uint8Array(maxBytes + 1);
  let length = 0;
  for (;;) {
    const count = readSync(file, buffer, length, buffer.length - length, null);
    length += count;
    if (length > maxBytes) return "too large";
    if (count === 0) return buffer.slice(0, length);
  }
}

function list(path: string): readonly string[] | undefined {
  try {
    return readdirSync(path);
  } catch {
    return undefined;
  }
}
