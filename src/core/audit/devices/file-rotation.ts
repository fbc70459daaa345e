// Rotates an audit file by size. Only full files are renamed, so a thread that still has one open finds it
// full too, and reopens the path. Entries that it writes in between stay in the renamed file.
import type { Stats } from "node:fs";
import { basename, dirname, join } from "node:path";
import { parseByteSize } from "#lib/base/byte-size.ts";
import type { Clock } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { DeviceRequest } from "../device-record.ts";
import type { AuditFiles } from "./torn-line.ts";

export interface RotationLimits {
  readonly maxBytes: number;
  /** Rotated files to keep; 0 keeps all. */
  readonly maxFiles: number;
}

export interface FileRotationOptions extends RotationLimits {
  readonly files: AuditFiles;
  /** From `makeLock`, and shared by all threads. */
  readonly lock: SharedArrayBuffer;
  readonly clock: Pick<Clock, "wallMs" | "monotonicMs">;
  readonly logger: Pick<Logger, "warn">;
}

/** Catches a missing unit, which would create a file for each request. */
const MIN_BYTES = 64 * 1024;
const RETRY_MS = 60_000;
const SUFFIX = /^\.(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\d\.\d{3}Z)$/;

/** @returns a message if the options are invalid; `undefined`: no rotation */
export function readRotation(options: DeviceRequest["options"]): RotationLimits | string | undefined {
  const { rotate_bytes: size = "", rotate_max_files: count = "" } = options;
  const maxBytes = parseByteSize(size);
  if (maxBytes === 0) return undefined;
  if (typeof maxBytes === "string" || maxBytes < MIN_BYTES)
    return '"rotate_bytes" must be a size of at least 64KiB, such as "100MiB"';
  if (!/^\d*$/.test(count)) return '"rotate_max_files" must be a whole number, or 0 to keep all files';
  return { maxBytes, maxFiles: Number(count) };
}

export class FileRotation {
  readonly #options: FileRotationOptions;
  readonly #lock: Int32Array;
  #retryAtMs = Number.NEGATIVE_INFINITY;
  /** A new limit cannot wait for the next rotation: on a full volume, there is none. */
  #needsPruning: boolean;

  constructor(options: FileRotationOptions) {
    this.#options = options;
    this.#lock = new Int32Array(options.lock);
    this.#needsPruning = options.maxFiles > 0;
  }

  static makeLock(): SharedArrayBuffer {
    return new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT);
  }

  /** Renames the open file if it is full. @returns whether any thread has renamed it */
  rotate(path: string, descriptor: number): boolean {
    const { files, maxBytes, clock, logger } = this.#options;
    const open = files.fstatSync(descriptor);
    const isFull = open.size >= maxBytes;
    if (!isFull && !this.#needsPruning) return false;
    // Without the lock, a second thread could rename the new file. No thread waits for it.
    if (clock.monotonicMs() >= this.#retryAtMs && Atomics.compareExchange(this.#lock, 0, 0, 1) === 0) {
      try {
        try {
          if (isFull && this.#isAt(path, open)) this.#archive(path);
        } finally {
          // A full volume can fail the rename too.
          this.#prune(path);
        }
      } catch (error) {
        // A file that grows is better than failed requests.
        this.#retryAtMs = clock.monotonicMs() + RETRY_MS;
        logger.warn("cannot rotate the audit file", { file: path, error: String(error) });
      } finally {
        Atomics.store(this.#lock, 0, 0);
      }
    }
    return isFull && !this.#isAt(path, open);
  }

  #isAt(path: string, { dev, ino }: Stats): boolean {
    const found = this.#options.files.lstatSync(path, { throwIfNoEntry: false });
    return found?.ino === ino && found.dev === dev;
  }

  #archive(path: string): void {
    const { files, clock } = this.#options;
    const earlier = this.#archivesOf(path);
    // Names stay unique and in order when the clock goes back.
    const time = new Date(Math.max(clock.wallMs(), (earlier[0]?.timeMs ?? 0) + 1));
    files.renameSync(path, `${path}.${time.toISOString().replace(/[-:]/g, "")}`);
  }

  #prune(path: string): void {
    const { files, maxFiles } = this.#options;
    if (maxFiles > 0) for (const old of this.#archivesOf(path).slice(maxFiles)) files.unlinkSync(old.path);
    this.#needsPruning = false;
  }

  /** Newest first. Files with other suffixes belong to the operator or to logrotate. */
  #archivesOf(path: string): { path: string; timeMs: number }[] {
    const [directory, name] = [dirname(path), basename(path)];
    return this.#options.files
      .readdirSync(directory)
      .filter((entry) => entry.startsWith(name) && SUFFIX.test(entry.slice(name.length)))
      .map((entry) => ({
        path: join(directory, entry),
        timeMs: Date.parse(entry.slice(name.length).replace(SUFFIX, "$1-$2-$3:$4:$5")),
      }))
      .filter(({ timeMs }) => !Number.isNaN(timeMs))
      .sort((a, b) => b.timeMs - a.timeMs);
  }
}
