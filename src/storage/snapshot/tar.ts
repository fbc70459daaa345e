// Tar archives of regular files, as streams. Short ASCII names need no PAX headers, at any file size.
import { extract, pack } from "tar-stream";
import { ArchiveError } from "../storage-errors.ts";
import { pour } from "./pour.ts";

const BLOCK_BYTES = 512;

export interface TarFile {
  readonly name: string;
  readonly size: number;
  /** Must be read to its end before the next file is requested. */
  readonly content: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/** @throws errors of `files` and their content */
export async function* packTar(
  files: AsyncIterable<TarFile>,
  modifiedMs: number,
): AsyncGenerator<Uint8Array> {
  const tar = pack();
  const fill = async (): Promise<void> => {
    for await (const { name, size, content } of files) {
      const entry = tar.entry({ name, size, mode: 0o600, mtime: new Date(modifiedMs) });
      // The archive fails with the same error.
      entry.on("error", () => {});
      await pour(content, entry);
    }
    tar.finalize();
  };
  const filled = fill().catch((error: Error) => tar.destroy(error));
  try {
    yield* tar as AsyncIterable<Uint8Array>;
  } finally {
    await filled;
  }
}

/**
 * Leaves `stream` open if the archive is rejected.
 * @throws ArchiveError for damage, truncation and anything but regular files; errors of `stream`
 */
export async function* tarFiles(stream: AsyncIterable<Uint8Array>): AsyncGenerator<TarFile> {
  const parts = stream[Symbol.asyncIterator]();
  let streamError: unknown;
  let unclaimedBytes = 0;
  const next = async (): Promise<IteratorResult<Uint8Array>> => {
    try {
      const part = await parts.next();
      if (!part.done) unclaimedBytes += part.value.length;
      return part;
    } catch (error) {
      streamError = error;
      throw error;
    }
  };
  const explained = async function* <T>(items: AsyncIterable<T>): AsyncGenerator<T> {
    try {
      yield* items;
    } catch (error) {
      throw (
        streamError ?? new ArchiveError(`the archive is truncated or damaged: ${(error as Error).message}`)
      );
    }
  };
  const tar = extract();
  void pour({ [Symbol.asyncIterator]: () => ({ next }) }, tar);
  for await (const entry of explained(tar)) {
    const { name, size, type } = entry.header;
    if (type !== "file") throw new ArchiveError("the archive contains something other than regular files");
    unclaimedBytes -= BLOCK_BYTES * (1 + Math.ceil(size / BLOCK_BYTES));
    yield { name, size, content: explained(entry as AsyncIterable<Uint8Array>) };
  }
  // The library accepts an archive that ends between two files.
  if (unclaimedBytes < 2 * BLOCK_BYTES)
    throw new ArchiveError("the archive is truncated: it has no end marker");
}
