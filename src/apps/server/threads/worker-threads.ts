// Starts the worker threads of the server: the file of their code, their memory limits, and V8's settings.

import { readFileSync } from "node:fs";
import { flushCompileCache } from "node:module";
import { extname } from "node:path";
import { setFlagsFromString } from "node:v8";
import { type MessagePort, type ResourceLimits, Worker } from "node:worker_threads";
import { crc32 } from "node:zlib";
import { HEAP_GROWTH } from "#lib/process/garbage-collector.ts";
import { shareDirectorySlots } from "#storage/disk/directory-slots.ts";
import { shareTurns } from "#storage/disk/in-turn.ts";
import { COMPILE_EARLY } from "./compiler-pace.ts";
import type { ThreadFailure } from "./thread-failure.ts";

/**
 * V8 fills the whole young generation (three semi-spaces) before it collects. With 4 MiB semi-spaces a
 * request costs no more CPU time than with larger ones; with 1 or 2 MiB it costs 20% more.
 */
export const YOUNG_MEMORY = {
  consensus: { maxYoungGenerationSizeMb: 12 },
  request: { maxYoungGenerationSizeMb: 12 },
  /** The log thread only writes other threads' bytes, and a key thread holds only keys. */
  log: { maxYoungGenerationSizeMb: 3 },
  key: { maxYoungGenerationSizeMb: 3 },
} satisfies Record<string, ResourceLimits>;

export const V8_SETTINGS = [
  HEAP_GROWTH,
  // Otherwise V8 treats request objects as long-lived, which costs a quarter of a read's time.
  "--no-allocation-site-pretenuring",
  COMPILE_EARLY,
  "--concurrent-turbofan-max-threads=1",
  // When idle, V8 would drop compiled code, and the next 20,000 requests would cost up to a fifth more.
  "--no-flush-bytecode",
  // Between requests, no object has a request's shapes. Collecting those would discard their compiled code.
  "--retain-maps-for-n-gc=1000000",
];

export interface SpawnedThreadOptions {
  kind: "consensus" | "request";
  /** Absent: V8's default. `--max-old-space-size` overrides both. */
  heapBytes?: number | undefined;
  workerData: object;
  transferList: readonly MessagePort[];
  /** The thread has failed or exited, even on request. May be called twice. */
  ended(error: Error): void;
}

export class SpawnedThread {
  readonly worker: Worker;
  /** Resolves when a request thread has its code, and has not touched the state yet. */
  readonly loaded: Promise<void>;
  /** Resolves when the thread is ready; never settles if it exits first. */
  readonly ready: Promise<void>;

  constructor({ kind, heapBytes, workerData, transferList, ended }: SpawnedThreadOptions) {
    shareTurns();
    shareDirectorySlots();
    const worker = new Worker(threadFile(kind), {
      workerData,
      transferList: [...transferList],
      name: `coffer-${kind}`,
      resourceLimits: {
        ...YOUNG_MEMORY[kind],
        ...(heapBytes && { maxOldGenerationSizeMb: Math.ceil(heapBytes / 2 ** 20) }),
      },
    });
    worker.on("error", (error) => ended(error instanceof Error ? error : new Error(String(error))));
    worker.on("exit", (code) => ended(new Error(`the ${kind} thread exited with code ${code}`)));
    this.worker = worker;
    const loading = Promise.withResolvers<void>();
    this.loaded = loading.promise;
    this.ready = new Promise((resolve) => {
      worker.on("message", (message: "loaded" | "ready" | ThreadFailure) => {
        if (message === "ready") resolve();
        else if (message === "loaded") loading.resolve();
        else ended(Object.assign(new Error(message.message), { stack: message.stack }));
      });
    });
  }
}

/** The bundle (scripts/build/bundle.ts) puts this module in a sibling of `threads/`, hence the `..`. */
export function threadFile(thread: "consensus" | "key" | "log" | "request"): URL {
  return new URL(`../threads/${thread}-thread${extname(import.meta.url)}`, import.meta.url);
}

/** Differs between builds, since the file names its parts by their hashes. @throws the system's error */
export function requestCodeChecksum(): number {
  return crc32(readFileSync(threadFile("request")));
}

/** The program of the processes that hold PKCS#11 modules. */
export function tokenProgram(): URL {
  return new URL(`../threads/token-process${extname(import.meta.url)}`, import.meta.url);
}

/**
 * Tunes V8 for a long-running process. As command-line flags, these would make Node recompile its own code in
 * every thread: a sixth of the start time. V8 reads them at each collection and compilation, so the main
 * thread sets them once the initial threads have loaded and cached their code.
 */
export function tuneV8(): void {
  // Code that is compiled from now on cannot be used by a process that starts without these settings.
  flushCompileCache();
  for (const setting of V8_SETTINGS) setFlagsFromString(setting);
}
