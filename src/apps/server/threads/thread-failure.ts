// How a worker thread ends after an error of its own.
import { parentPort } from "node:worker_threads";

/** A thread's only message after "ready": it has stopped and waits to be terminated. */
export interface ThreadFailure {
  readonly message: string;
  readonly stack?: string | undefined;
}

/**
 * Passes the error to the main thread, which exits the process, and blocks forever. An exit would close this
 * thread's connections before the other members know of the crash, and they would resend its requests.
 */
export function haltThread({ message, stack }: ThreadFailure): void {
  parentPort?.postMessage({ message, stack } satisfies ThreadFailure);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
}

/** Anything can be thrown. */
export function failureOf(thrown: unknown): ThreadFailure {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}
