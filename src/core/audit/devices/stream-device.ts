// Standard output as an audit device. If its reader stops, requests must not hang, nor memory fill up.
import { type AuditDevice, BacklogError, type Scheduler } from "../audit-device.ts";
import { Backlog, unlessStalled } from "./backlog.ts";

/** A stream that does not split chunks, and reports errors to `done`. See DescriptorSink. */
export interface ByteSink {
  write(bytes: Uint8Array, done: (error?: Error | null) => void): unknown;
  /** Changes whenever the reader takes bytes, of any thread. */
  readonly progress: number;
}

/** A write cannot be canceled, so lines that have timed out stay queued until the reader returns. */
const MAX_LATE_BYTES = 8 * 1024 * 1024;
/** A container runtime on a saturated host can pause for several seconds. */
const STALL_MS = 10_000;

export class StreamDevice implements AuditDevice {
  readonly releasesLines = true;
  readonly #sink: ByteSink;
  readonly #scheduler: Scheduler;
  readonly #backlog = new Backlog((lines) => this.#write(lines));
  #lateBytes = 0;
  #isClosed = false;

  constructor(sink: ByteSink, scheduler: Scheduler) {
    this.#sink = sink;
    this.#scheduler = scheduler;
  }

  append(lines: Uint8Array, decided?: Promise<unknown>): Promise<void> {
    if (this.#isClosed) return Promise.reject(new Error("the device is closed"));
    return this.#backlog.append(lines, decided);
  }

  async #write(lines: Uint8Array): Promise<void> {
    if (this.#lateBytes > MAX_LATE_BYTES)
      throw new BacklogError(`more than ${MAX_LATE_BYTES} bytes are waiting to be read`);
    let lateBytes = 0;
    const written = new Promise<void>((resolve, reject) => {
      this.#sink.write(lines, (error) => {
        this.#lateBytes -= lateBytes;
        if (error) reject(error);
        else resolve();
      });
    });
    await unlessStalled(written, {
      scheduler: this.#scheduler,
      timeoutMs: STALL_MS,
      progress: () => this.#sink.progress,
      stalled: () => {
        lateBytes = lines.length;
        this.#lateBytes += lateBytes;
        return new BacklogError(`the output was not read for ${STALL_MS} ms`);
      },
    });
  }

  /** Standard output cannot be reopened. */
  reopen(): void {}

  /** The stream belongs to the process. */
  close(): void {
    this.#isClosed = true;
  }
}
