// A snapshot to upload. It is read more than once: for the check, and again after each redirect.
import { createReadStream } from "node:fs";
import { type FileHandle, open, unlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { CliError } from "../../cli-error.ts";
import { fileFault } from "../../input/text.ts";
import { temporaryPath } from "../../temporary-path.ts";
import { findFile } from "./snapshot-file.ts";

const CHUNK_BYTES = 64 * 1024;

export class SnapshotSource implements AsyncDisposable {
  readonly size: number;
  /** Progress of the latest `read`. */
  bytesRead = 0;
  readonly #file: FileHandle;

  private constructor(file: FileHandle, size: number) {
    this.#file = file;
    this.size = size;
  }

  /** @throws CliError */
  static async open(path: string): Promise<SnapshotSource> {
    const found = await findFile(path, 2);
    const isPipe = found.isFIFO() || found.isSocket();
    if (!found.isFile() && !isPipe)
      throw new CliError(`Error opening snapshot file: ${path} is not a file or a pipe`, 2);
    const file = await (isPipe ? copyOfPipe(path) : open(path, "r")).catch((error: Error) => {
      const action = isPipe ? `copy ${path} to ${tmpdir()} (TMPDIR)` : `open ${path}`;
      throw new CliError(`Error opening snapshot file: ${action}: ${fileFault(error)}`, 2, error);
    });
    return new SnapshotSource(file, (await file.stat()).size);
  }

  read(): Readable {
    return Readable.from(this.#chunks(), { objectMode: false });
  }

  /** Destroying a stream of `node:fs` would close the file for later reads. */
  async *#chunks(): AsyncGenerator<Uint8Array> {
    for (let position = 0; ;) {
      const { buffer, bytesRead } = await this.#file.read(Buffer.alloc(CHUNK_BYTES), { position });
      if (bytesRead === 0) return;
      position += bytesRead;
      this.bytesRead = position;
      yield buffer.subarray(0, bytesRead);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#file.close();
  }
}

/** The copy has no name, so it disappears however the process exits. */
async function copyOfPipe(path: string): Promise<FileHandle> {
  const temporary = temporaryPath(join(tmpdir(), "coffer-snapshot"));
  const file = await open(temporary, "wx+", 0o600);
  try {
    await unlink(temporary);
    // Standard input cannot be reopened if it is a socket, or another user's pipe, as in a container.
    await writeFile(file, path === "/dev/stdin" ? process.stdin : createReadStream(path));
    return file;
  } catch (error) {
    await file.close();
    throw error;
  }
}
