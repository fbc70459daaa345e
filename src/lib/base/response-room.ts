// How the code that builds a response asks for memory. lib/http/admission/large-responses.ts grants it.
import type { MaybePromise } from "./maybe-promise.ts";

/** Smaller responses are built within a few milliseconds, and never wait. */
export const LARGE_BYTES = 128 * 1024;
/** All larger responses are treated alike, so measuring can stop here. */
export const HUGE_BYTES = 2 * 1024 * 1024;

export interface ResponseRoom {
  /**
   * Await it before more memory is spent on the response.
   * @param bytes its approximate size so far @throws VaultError too_many_requests
   */
  grow(bytes: number, maxWaitMs?: number): MaybePromise<unknown>;
  /**
   * For a response that can be dropped and built again. @param bytes its size, or 0 while that is unknown
   * @returns a function that waits as `grow` does; undefined: the request may continue
   */
  turnFor(bytes: number): (() => Promise<unknown>) | undefined;
}
