// Streams the audit logs of `policy test`.
import { createReadStream, existsSync, globSync } from "node:fs";
import { stat } from "node:fs/promises";
import { pipeline } from "node:stream";
import { createGunzip } from "node:zlib";
import type { AuditLog } from "#apps/policy-test/replay.ts";
import { encodingOf } from "#lib/base/text-file.ts";
import { CliError } from "../../cli-error.ts";
import { fileFault } from "../../input/text.ts";
import { megabytes } from "../../output/progress.ts";

/** No text starts with this control character, and a pipe may deliver the second magic byte later. */
const GZIP_FIRST_BYTE = 0x1f;
const ENCODING_SAMPLE_BYTES = 16;
const BAR_WIDTH = 20;

export function failToRead(path: string): (error: Error) => never {
  return (error) => {
    throw new CliError(`Error reading ${path}: ${fileFault(error)}`, 1, error);
  };
}

export class AuditLogs {
  /** Each opens its file when it is first read. */
  readonly contents: AuditLog[] = [];
  /** Infinite with a pipe. */
  #totalBytes = 0;
  #readBytes = 0;

  /** @param name a file, a glob, or `-`. @throws CliError */
  async add(name: string): Promise<void> {
    // A shell does not expand a glob after `-audit-log=`.
    const matches = name === "-" || existsSync(name) ? [] : globSync(name).sort();
    for (const path of matches.length > 0 ? matches : [name]) {
      const found = path === "-" ? undefined : await stat(path).catch(failToRead(path));
      this.#totalBytes += found?.isFile() ? found.size : Number.POSITIVE_INFINITY;
      this.contents.push({
        file: path === "-" ? "standard input" : path,
        content: inUtf8(this.#uncompressed(path)),
      });
    }
  }

  get progress(): string {
    const [read, total] = [this.#readBytes, this.#totalBytes];
    if (!Number.isFinite(total) || read >= total) return `Replaying: ${megabytes(read)}`;
    const bar = "#".repeat(Math.floor((BAR_WIDTH * read) / total)).padEnd(BAR_WIDTH);
    return `Replaying: [${bar}] ${megabytes(read)} of ${megabytes(total)}`;
  }

  async *#uncompressed(path: string): AsyncGenerator<Buffer> {
    const rest = this.#counted(path === "-" ? process.stdin : createReadStream(path));
    try {
      const { done, value: first } = await rest.next();
      if (done) return;
      const all = prepended(first, rest);
      // The loop over the last stream receives any error of the pipeline.
      yield* first[0] === GZIP_FIRST_BYTE ? pipeline(all, createGunzip(), () => {}) : all;
    } catch (error) {
      throw new CliError(fileFault(error as Error), 1, error as Error);
    }
  }

  async *#counted(source: AsyncIterable<Buffer>): AsyncGenerator<Buffer, undefined> {
    for await (const chunk of source) {
      this.#readBytes += chunk.length;
      yield chunk;
    }
  }
}

async function* inUtf8(content: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  for await (const chunk of content) {
    decoder ??= new TextDecoder(encodingOf(chunk.subarray(0, ENCODING_SAMPLE_BYTES)));
    yield decoder.encoding === "utf-8" ? chunk : Buffer.from(decoder.decode(chunk, { stream: true }));
  }
}

async function* prepended(first: Buffer, rest: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  yield first;
  yield* rest;
}
