// Starts the worker threads of the server: the file of their code, their memory limits, and V8's settings.
import { flushCompileCache } from "node:module";
import { extname } from "node:path";
import { setFlagsFromString } from "node:v8";
import { type MessagePort, type ResourceLimits, Worker } from "node:worker_threads";

/**
 * V8 fills the whole young generation, three semi-spaces, before it collects any of it. With semi-spaces of 4
 * MiB a request costs no more processor time than with larger ones; with 1 or 2 MiB it costs a fifth more.
 */
export const YOUNG_MEMORY = {
  consensus: { maxYoungGenerationSizeMb: 12 },
  request: { maxYoungGenerationSizeMb: 12 },
  /** The log thread only writes bytes that other threads made, a key thread has only keys. */
  log: { maxYoungGenerationSizeMb: 3 },
  key: { maxYoungGenerationSizeMb: 3 },
} satisfies Record<string, ResourceLimits>;

const V8_SETTINGS = [
  // V8 lets the old generation grow to four times its live objects. 25 % costs no more time than 40.
  "--heap-growing-percent=25",
  // V8 takes objects of many requests for long-lived and keeps them: a quarter of a read's time.
  "--no-allocation-site-pretenuring",
  // Full speed after 15,000 requests instead of 50,000, with fewer compiler threads beside requests.
  "--invocation-count-for-turbofan=800",
  "--concurrent-turbofan-max-threads=1",
  // When idle, V8 would drop compiled code, and the next 20,000 requests would cost up to a fifth more.
  "--no-flush-bytecode",
];

/** A thread's only message after "ready": it has stopped and waits to be ended. */
export interface ThreadFailure {
  readonly message: string;
  readonly stack: string | undefined;
}

export interface SpawnedThreadOptions {
  kind: "consensus" | "request";
  workerData: object;
  transferList: readonly MessagePort[];
  /** The thread has failed or ended, also when it was asked to end. May be called twice. */
  ended(error: Error): void;
}

export class SpawnedThread {
  readonly worker: Worker;
  /** Settles when the thread says that it is ready. Never settles when the thread ends before that. */
  readonly ready: Promise<void>;

  constructor({ kind, workerData, transferList, ended }: SpawnedThreadOptions) {
    const worker = new Worker(threadFile(kind), {
      workerData,
      transferList: [...transferList],
      name: `coffer-${kind}`,
      resourceLimits: YOUNG_MEMORY[kind],
    });
    worker.on("error", (error) => ended(error instanceof Error ? error : new Error(String(error))));
    worker.on("exit", (code) => ended(new Error(`the ${kind} thread exited with code ${code}`)));
    this.worker = worker;
    this.ready = new Promise((resolve) => {
      worker.on("message", (message: "ready" | ThreadFailure) => {
        if (message === "ready") resolve();
        else ended(Object.assign(new Error(message.message), { stack: message.stack }));
      });
    });
  }
}

/** The bundle (scripts/build/bundle.ts) has this module in a folder beside `threads/`, hence the way by `..`. */
export function threadFile(thread: "consensus" | "key" | "log" | "request"): URL {
  return new URL(`../threads/${thread}-thread${extname(import.meta.url)}`, import.meta.url);
}

/** The program of the processes that hold PKCS#11 modules. */
export function tokenProgram(): URL {
  return new URL(`../threads/token-process${extname(import.meta.url)}`, import.meta.url);
}

/**
 * Settings for a process that serves for days. On the command line each of them would make Node compile its
 * own code anew in every thread: a sixth of a start. V8 reads them at each collection and compilation, so the
 * main thread sets them once all other threads have loaded and cached their code.
 */
export function tuneV8(): void {
  // Code that is compiled from now on cannot be used by a process that starts without these settings.
  flushCompileCache();
  for (const setting of V8_SETTINGS) setFlagsFromString(setting);
}
