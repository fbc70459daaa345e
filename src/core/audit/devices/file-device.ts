// A file as an audit device. Every thread appends whole lines in one write, so lines never mix. Writes are
// synchronous: they reach the page cache in microseconds and share no thread pool. If the disk hangs, so does
// this thread's heartbeat, and another node leads.
import { constants, type Stats } from "node:fs";
import { dirname } from "node:path";
import { makeDirectories } from "#lib/base/make-directories.ts";
import type { AuditDevice } from "../audit-device.ts";
import type { FileRotation } from "./file-rotation.ts";
import { type AuditFiles, lineStart, repairTornLine } from "./torn-line.ts";

export interface FileDeviceOptions {
  mode: number;
  /** Leave the permissions of an existing file. */
  keepsMode: boolean;
  prefix: string;
  files: AuditFiles;
  rotation: FileRotation | undefined;
  monotonicMs(): number;
  /** The file was renamed without a signal, and a new one was created. */
  onRemoved(path: string): void;
  /** Checked each time the file is opened. @throws VaultError when this node's rules forbid it */
  admit(): string;
}

interface OpenFile {
  path: string;
  descriptor: number;
  dev: number;
  ino: number;
  /** When the name was last seen to refer to this file. */
  seenAtMs: number;
  /** When the file was last seen to have any name. */
  linkedAtMs: number;
}

// O_NONBLOCK: a pipe without a reader must not block the thread before the check for a regular file.
const FLAGS =
  constants.O_RDWR |
  constants.O_APPEND |
  constants.O_CREAT |
  constants.O_NOFOLLOW |
  constants.O_NONBLOCK |
  constants.O_NOCTTY;
/** A file that was renamed without a signal is noticed within this time. */
const RENAMED_WITHIN_MS = 1000;
/** Interval of the deletion check. Entries in between are lost, but checking each write would be slow. */
const DELETED_WITHIN_MS = 50;
/** After a full disk, the device is ready again only with at least this much free space. */
const MIN_ROOM_BYTES = 1024 * 1024;
const NEWLINE = Buffer.from("\n");

const OWNER_READ_WRITE = 0o600;

/** The first write creates the file and succeeds, but other threads and restarts could not open it. */
export function modeProblem(
  { path, mode }: { readonly path: string; readonly mode: number },
  isRoot = process.geteuid?.() === 0,
): string | undefined {
  if (isRoot || (mode & OWNER_READ_WRITE) === OWNER_READ_WRITE) return undefined;
  return `cannot reopen ${path}: "mode" must let the owner read and write, like "0600"`;
}

/** @param chmod called if the file needs another mode. @throws Error if a device cannot use the file */
export function checkAuditFile(
  found: Pick<Stats, "isFile" | "mode">,
  { mode, keepsMode }: Pick<FileDeviceOptions, "mode" | "keepsMode">,
  chmod: () => void,
): void {
  if (!found.isFile()) throw new Error("it is not a regular file");
  if (keepsMode || (found.mode & 0o7777) === mode) return;
  try {
    chmod();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EPERM") throw error;
    throw new Error('its mode cannot be changed (EPERM): change its owner, or set the mode option to "0000"');
  }
}

export class FileDevice implements AuditDevice {
  readonly releasesLines = true;
  readonly #options: FileDeviceOptions;
  #file: OpenFile | undefined;
  /** The end of the file is an incomplete line that could not be repaired. */
  #needsNewline = false;
  #wasFull = false;

  constructor(options: FileDeviceOptions) {
    this.#options = options;
  }

  append(lines: Uint8Array): void {
    let file = this.#current();
    if (this.#options.rotation?.rotate(file.path, file.descriptor)) {
      this.close();
      file = this.#current();
    }
    if (lines.length === 0 && this.#wasFull) this.#expectRoom(file);
    const bytes = this.#needsNewline ? Buffer.concat([NEWLINE, lines]) : lines;
    let written = 0;
    try {
      while (written < bytes.length) {
        written += this.#write(file, bytes.subarray(written));
      }
      this.#needsNewline = false;
      this.#wasFull &&= lines.length === 0;
    } catch (error) {
      this.#wasFull = error instanceof Error && "code" in error && error.code === "ENOSPC";
      this.#repair(file, bytes.subarray(0, written));
      throw error;
    }
  }

  reopen(): void {
    this.close();
  }

  close(): void {
    const file = this.#file;
    this.#file = undefined;
    if (file) this.#options.files.closeSync(file.descriptor);
  }

  /** A full disk accepts an empty append: the node would seem healthy, lead, and lose entries again. */
  #expectRoom({ path }: OpenFile): void {
    const { bavail, bsize } = this.#options.files.statfsSync(path);
    if (bavail * bsize < MIN_ROOM_BYTES) throw new Error("the disk is still full");
  }

  #write({ descriptor }: OpenFile, bytes: Uint8Array): number {
    const written = this.#options.files.writeSync(descriptor, bytes, 0, bytes.length);
    if (written === 0) throw new Error("the file cannot grow");
    return written;
  }

  #current(): OpenFile {
    const { monotonicMs, onRemoved } = this.#options;
    const nowMs = monotonicMs();
    const file = this.#file;
    const place = file && this.#placeOf(file, nowMs);
    if (file && place === "same") return file;
    this.close();
    this.#file = this.#open(nowMs);
    if (place === "gone") onRemoved(this.#file.path);
    return this.#file;
  }

  /** Whether the name still refers to the open file. */
  #placeOf(file: OpenFile, nowMs: number): "same" | "moved" | "gone" {
    const { files } = this.#options;
    if (nowMs - file.linkedAtMs < DELETED_WITHIN_MS) return "same";
    const isLinked = files.fstatSync(file.descriptor).nlink > 0;
    file.linkedAtMs = nowMs;
    if (isLinked && nowMs - file.seenAtMs < RENAMED_WITHIN_MS) return "same";
    const found = files.lstatSync(file.path, { throwIfNoEntry: false });
    if (!found) return "gone";
    if (found.ino !== file.ino || found.dev !== file.dev) return "moved";
    file.seenAtMs = nowMs;
    return "same";
  }

  #open(nowMs: number): OpenFile {
    const { files, mode } = this.#options;
    const path = this.#options.admit();
    makeDirectories(files, dirname(path), 0o700);
    const descriptor = files.openSync(path, FLAGS, mode);
    try {
      const { dev, ino } = this.#inspect(descriptor);
      return { path, descriptor, dev, ino, seenAtMs: nowMs, linkedAtMs: nowMs };
    } catch (error) {
      files.closeSync(descriptor);
      throw error;
    }
  }

  #inspect(descriptor: number): { dev: number; ino: number } {
    const { files, mode } = this.#options;
    const found = files.fstatSync(descriptor);
    checkAuditFile(found, this.#options, () => files.fchmodSync(descriptor, mode));
    // A power loss may have cut the last line short.
    const last = Buffer.alloc(1);
    const isRead = found.size > 0 && files.readSync(descriptor, last, 0, 1, found.size - 1) === 1;
    this.#needsNewline = isRead && !last.equals(NEWLINE);
    return found;
  }

  /** A write to a full disk may leave an incomplete line. Lines of other threads must not continue it. */
  #repair({ path, descriptor }: OpenFile, written: Uint8Array): void {
    const torn = written.subarray(lineStart(written));
    if (torn.length === 0) {
      this.#needsNewline = this.#needsNewline && written.length === 0;
      return;
    }
    const { files, prefix } = this.#options;
    try {
      this.#needsNewline = !repairTornLine({ files, path, descriptor, torn, prefix });
    } catch {
      this.#needsNewline = true;
    }
  }
}
