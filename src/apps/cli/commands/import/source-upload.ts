// Tracks the upload of the old server's data, to tell a failure of the source from one of the new cluster.
import { ApiError } from "#lib/client/response.ts";
import { CliError } from "../../cli-error.ts";
import type { ImportSource } from "./import-source.ts";

const REQUEST_TIMEOUT = 408;

export class SourceUpload {
  sentBytes = 0;
  isSent = false;
  readonly #source: ImportSource;
  #isReading = false;
  #fault: Error | undefined;

  constructor(source: ImportSource) {
    this.#source = source;
  }

  async *parts(): AsyncGenerator<Uint8Array> {
    try {
      this.#isReading = true;
      for await (const part of this.#source.data()) {
        this.#isReading = false;
        yield part;
        this.#isReading = true;
        this.sentBytes += part.length;
      }
      this.#isReading = false;
      this.isSent = true;
    } catch (error) {
      this.#fault = error instanceof Error ? error : new Error(String(error));
      throw error;
    }
  }

  /** @param error of the request, which reports only a truncated or late body if the source failed */
  explain(error: unknown): unknown {
    const fault = this.#fault ?? this.#stall(error);
    return fault ? new CliError(`Error reading the old server's data: ${fault.message}`, 2, fault) : error;
  }

  #stall(error: unknown): Error | undefined {
    const cause = error instanceof CliError ? error.cause : undefined;
    if (!this.#isReading || !(cause instanceof ApiError) || cause.status !== REQUEST_TIMEOUT)
      return undefined;
    const { storageType } = this.#source;
    const origin = storageType ? `its ${storageType} storage` : "the input";
    return new Error(`timed out waiting for data from ${origin}`, { cause });
  }
}
