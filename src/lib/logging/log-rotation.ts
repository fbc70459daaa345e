// Rotates the log file by size or age, and deletes the oldest files. Runs only on the main thread.
import { closeSync, openSync, readdirSync, renameSync, statSync, unlinkSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import type { Logger } from "#lib/base/logger.ts";

export interface RotationLimits {
  /** The size at which the file is rotated; `undefined`: no limit. */
  readonly rotateBytes: number | undefined;
  readonly rotateMs: number;
  /** How many old files are kept; `undefined` for all. */
  readonly rotateMaxFiles: number | undefined;
}

const CHECK_INTERVAL_MS = 1000;
/** The delay before a failed rotation is retried, since each failure is itself logged. */
const RETRY_MS = 60_000;
const OWNER_ONLY = 0o600;

export interface LogRotationOptions {
  path: string;
  /** Counts rotations. The LogFile of each thread watches it. */
  memory: SharedArrayBuffer;
  limits: RotationLimits;
  logger: Logger;
  wallMs(): number;
}

export class LogRotation {
  readonly #options: LogRotationOptions;
  readonly #generation: Int32Array;
  readonly #timer: NodeJS.Timeout;
  #sinceMs: number;
  #failedAtMs = Number.NEGATIVE_INFINITY;

  /** @throws the system's error when the file cannot be opened: a server must not start without its log */
  constructor(options: LogRotationOptions) {
    this.#options = options;
    this.#generation = new Int32Array(options.memory);
    closeSync(openSync(options.path, "a", OWNER_ONLY));
    this.#sinceMs = options.wallMs();
    this.#timer = setInterval(() => this.rotateIfDue(), CHECK_INTERVAL_MS);
    this.#timer.unref();
  }

  rotateIfDue(): void {
    const { path, limits, logger, wallMs } = this.#options;
    const nowMs = wallMs();
    const size = sizeOf(path);
    const isLarge = limits.rotateBytes !== undefined && size >= limits.rotateBytes;
    // The clock may have been set back.
    const isOld = Math.abs(nowMs - this.#sinceMs) >= limits.rotateMs;
    if ((!isLarge && !isOld) || Math.abs(nowMs - this.#failedAtMs) < RETRY_MS) return;
    try {
      if (size > 0) renameSync(path, this.#asideName());
      this.#sinceMs = nowMs;
      if (size === 0) return;
      this.reopen();
      this.#prune();
    } catch (error) {
      this.#failedAtMs = nowMs;
      logger.error("the log file cannot be rotated", { reason: (error as Error).message });
    }
  }

  /** Makes all threads open the file again, since another program may have renamed it (SIGHUP). */
  reopen(): void {
    Atomics.add(this.#generation, 0, 1);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  /** The names have a fixed width, so that sorting them sorts by time. */
  #asideName(): string {
    const { folder, stem, extension } = this.#parts;
    const sequence = Atomics.load(this.#generation, 0).toString().padStart(6, "0");
    return join(folder, `${stem}-${this.#options.wallMs()}${sequence}${extension}`);
  }

  #prune(): void {
    const { rotateMaxFiles } = this.#options.limits;
    if (rotateMaxFiles === undefined) return;
    const { folder, stem, extension } = this.#parts;
    const aside = readdirSync(folder)
      .filter((name) => name.startsWith(`${stem}-`) && name.endsWith(extension))
      .filter((name) => /^\d{19}$/.test(name.slice(stem.length + 1, name.length - extension.length)))
      .sort();
    for (const name of aside.slice(0, Math.max(0, aside.length - rotateMaxFiles))) {
      unlinkSync(join(folder, name));
    }
  }

  get #parts(): { folder: string; stem: string; extension: string } {
    const { path } = this.#options;
    const extension = extname(path);
    return { folder: dirname(path), stem: basename(path, extension), extension };
  }
}

/** 0 also when the file cannot be accessed, for instance on a lost network file system. */
function sizeOf(path: string): number {
  try {
    return statSync(path).size;
  } catch {
    return 0;
  }
}
