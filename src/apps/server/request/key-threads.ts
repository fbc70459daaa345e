// Starts key threads for RSA keys, bcrypt and audit log searches, and stops idle ones to save memory.
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import type { LogFindings } from "#core/activity/found-events.ts";
import type { LogQuery } from "#core/activity/search-log.ts";
import { threadFile, YOUNG_MEMORY } from "../threads/worker-threads.ts";

const IDLE_MS = 30_000;

export type KeyThreadWork =
  | { readonly bits: number }
  | { readonly password: Uint8Array; readonly bcryptHash: string }
  | { readonly log: LogQuery };

export class KeyThreads {
  readonly #idle: Worker[] = [];
  #idleTimer: NodeJS.Timeout | undefined;

  /** An RsaGenerator. */
  readonly generate = (bits: number): Promise<Uint8Array> => this.#run<Uint8Array>({ bits });

  readonly isBcryptPassword = (password: Uint8Array, bcryptHash: string): Promise<boolean> =>
    this.#run<boolean>({ password, bcryptHash });

  readonly searchLog = (log: LogQuery): Promise<LogFindings> => this.#run<LogFindings>({ log });

  /** Each call has a thread for itself, so callers limit how many there are at a time. */
  async #run<Result>(work: KeyThreadWork): Promise<Result> {
    clearTimeout(this.#idleTimer);
    const worker = this.#idle.pop() ?? this.#start();
    worker.postMessage(work);
    // A thread that fails has exited. It holds no state, so only its request fails, and not the node.
    const [result] = await once(worker, "message");
    this.#idle.push(worker);
    clearTimeout(this.#idleTimer);
    this.#idleTimer = setTimeout(() => this.close(), IDLE_MS).unref();
    return result;
  }

  #start(): Worker {
    const worker = new Worker(threadFile("key"), { name: "coffer-key", resourceLimits: YOUNG_MEMORY.key });
    // A thread can also fail after its result, when no call listens. An unhandled error would end the node.
    return worker.on("error", () => {
      if (this.#idle.includes(worker)) this.#idle.splice(this.#idle.indexOf(worker), 1);
    });
  }

  /** Stops idle threads. */
  close(): void {
    clearTimeout(this.#idleTimer);
    for (const worker of this.#idle.splice(0)) void worker.terminate();
  }
}
