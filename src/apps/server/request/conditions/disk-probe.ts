// Finds out whether an idle node's disk would take a write. A write of no bytes changes nothing, but waits on
// a frozen file system and cannot begin on a read-only one. A flush also waits for the device.
import { open } from "node:fs/promises";

const OF_THE_DISK: readonly unknown[] = ["EROFS", "EIO"];

export class DiskProbe {
  /** The code with which the disk rejected the last probe. */
  error: string | undefined;
  readonly #path: string;
  readonly #nowMs: () => number;
  #running: { readonly done: Promise<void>; readonly sinceMs: number } | undefined;

  /** @param path an existing file on the disk */
  constructor(path: string, nowMs: () => number) {
    this.#path = path;
    this.#nowMs = nowMs;
  }

  get waitMs(): number {
    return this.#running ? this.#nowMs() - this.#running.sinceMs : 0;
  }

  /** Joins a probe in progress, so that a hung disk holds only one thread of the pool. Never rejects. */
  run(depth: "file system" | "device"): Promise<void> {
    this.#running ??= { done: this.#probe(depth), sinceMs: this.#nowMs() };
    return this.#running.done;
  }

  async #probe(depth: "file system" | "device"): Promise<void> {
    try {
      await using file = await open(this.#path, "r+");
      await file.write(new Uint8Array(1), 0, 0, 0);
      if (depth === "device") await file.datasync();
      this.error = undefined;
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      this.error = OF_THE_DISK.includes(code) ? code : undefined;
    } finally {
      this.#running = undefined;
    }
  }
}
