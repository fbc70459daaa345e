// The port through which durable logs reach a disk: synchronous, small, and exact about what survives a power
// loss, so that one implementation is node:fs and another a simulated disk that loses everything that a real
// one may lose.

/** `create`: must not exist, for reading and writing. `write`: must exist, for reading and writing. */
export type OpenMode = "create" | "write" | "read";

/** Every method throws only DiskError when the disk fails. */
export interface Disk {
  open(path: string, mode: OpenMode): DiskFile;

  exists(path: string): boolean;

  /** Creates `path`, whose parent must exist, for the owner alone. Durable once its parent is synced. */
  makeDirectory(path: string): void;

  /** Unordered names in a directory, without `.` and `..`. */
  list(directory: string): string[];

  /** Replaces `to` if it exists. Durable, like `open(…, "create")` and `unlink`, after `syncDirectory`. */
  rename(from: string, to: string): void;

  unlink(path: string): void;

  /** Makes creations, renames and removals of names in `directory` durable. */
  syncDirectory(directory: string): void;
}

/**
 * An open file. Offsets and lengths are bytes. Every method throws only DiskError when the disk fails. The
 * effects of `write` and `truncate` may be lost, whole or in part and in any order, until `sync` returns.
 */
export interface DiskFile {
  readonly path: string;

  size(): number;

  /** Fills `target` from `offset`; returns the number of bytes read, fewer only at the file's end. */
  read(target: Uint8Array, offset: number): number;

  /** Writes all `parts` consecutively from `offset`. If it throws, any of them may have been written. */
  write(parts: readonly Uint8Array[], offset: number): void;

  /** Shortens the file, or extends it with zeros. */
  truncate(size: number): void;

  /** fdatasync: content and size are durable afterwards; the name is not (see `Disk.syncDirectory`). */
  sync(): void;

  close(): void;
}

/** A failed disk operation. Names the operation, the file, and the operating system's error code. */
export class DiskError extends Error {
  readonly operation: string;
  readonly path: string;
  /** Like `EIO`, `ENOSPC`, `ENOENT`. */
  readonly errno: string;

  constructor(operation: string, path: string, errno: string) {
    super(`${operation} of ${path} failed: ${errno}`);
    this.name = "DiskError";
    this.operation = operation;
    this.path = path;
    this.errno = errno;
  }
}
