import { open, rm, stat, truncate } from "node:fs/promises";
import { join } from "node:path";
import { randomBytes } from "#lib/crypto/secure-random.ts";

const NAME = "reserve";
/** The file grows in steps, so that it does not delay other disk operations. */
const STEP_BYTES = 8 * 1024 * 1024;
const SLICE_BYTES = 1024 * 1024;

/** A file that takes up space in the data directory, and shrinks when others have filled the disk. */
export class ReserveFile {
  readonly #path: string;
  /** Random, since file systems that compress would store zeros in no space. */
  #filling: Uint8Array | undefined;

  constructor(dataDirectory: string) {
    this.#path = join(dataDirectory, NAME);
  }

  /** Its size in bytes; 0 if it does not exist. */
  async size(): Promise<number> {
    return stat(this.#path).then(
      ({ size }) => size,
      () => 0,
    );
  }

  /** Shrinks the file in one step, or grows it by one increment. @throws the system's error on a full disk */
  async resize(from: number, to: number): Promise<void> {
    if (to === 0) await rm(this.#path, { force: true });
    else if (to < from) await truncate(this.#path, to);
    else await this.#grow(Math.min(to - from, STEP_BYTES));
  }

  async #grow(bytes: number): Promise<void> {
    this.#filling ??= randomBytes(SLICE_BYTES);
    await using file = await open(this.#path, "a", 0o600);
    for (let left = bytes; left > 0; left -= SLICE_BYTES) {
      await file.write(this.#filling, 0, Math.min(left, SLICE_BYTES));
    }
  }
}
