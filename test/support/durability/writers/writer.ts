import type { HttpClient } from "#test/http-client/http-client.ts";

/** Someone who writes until the server is gone, and knows what must be there afterwards. */
export interface Writer {
  readonly name: string;
  /** Answers that a write was done. */
  readonly acknowledged: number;
  /** Writes that were cut off and turned out to be done. */
  readonly doneUnheard: number;
  /** Makes the mounts and policies that the writer needs before the first round. */
  prepare(client: HttpClient): Promise<void>;
  /** Writes until the signal, or until no response comes. @throws when a response is a rejection */
  write(client: HttpClient, stop: AbortSignal): Promise<void>;
  /** Describes each wrong record; empty when all is well. Accepts writes that were done without a response. */
  check(client: HttpClient): Promise<string[]>;
}
