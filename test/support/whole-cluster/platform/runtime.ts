// Starts the server's code on a simulated thread. Node's globals and modules lead to their simulated versions
// for the thread that is running. A module that is not listed has no exports, so nothing reaches the real machine.
import { EventEmitter } from "node:events";
import { createRequire } from "node:module";
import { basename } from "node:path";
import { cryptoModuleOf, ZLIB_MODULE } from "./crypto-module.ts";
import type { FaultPoint } from "./fault-points.ts";
import { fsModulesOf, USER_ID } from "./fs-modules.ts";
import { GRPC_MODULE, HTTP2_MODULE } from "./grpc-modules.ts";
import { levelModuleOf } from "./level.ts";
import { cloned, Port } from "./message-ports.ts";
import { netModulesOf } from "./net-modules.ts";
import { pgModuleOf } from "./pg-module.ts";
import type { Process } from "./process.ts";
import type { Program } from "./program.ts";
import { Thread, ThreadEnded } from "./thread.ts";
import { CLOCKS, PROMISE_TIMERS, TIMERS } from "./timers.ts";
import type { Cells } from "./waiters.ts";

/** These only compute. Packages are shared by all simulated threads too. */
const REAL_MODULES =
  /^node:(assert|async_hooks|buffer|events|path|stream|string_decoder|url|util)\b|^(?!node:)/;
const load = createRequire(import.meta.url);
/** Where a simulated machine has the server's files. */
export const THREADS_DIRECTORY = "/opt/coffer/src/apps/server/threads";
export const CONFIG_FILE = "/etc/coffer.hcl";
const MEMORY_BYTES = 4 * 2 ** 30;
const THREAD_START_MS = 20;

interface Start {
  readonly program: Program;
  readonly entry: string;
  readonly parentPort?: Port;
}

export function runServer(process: Process, program: Program): void {
  process.machine.files.install(`${THREADS_DIRECTORY}/request-thread.ts`, "");
  start(process.main, { program, entry: "main" });
}

function start(thread: Thread, options: Start): void {
  thread.after(thread.process.jitter(THREAD_START_MS), () => {
    const run = options.program.entries[options.entry];
    if (run === undefined) throw new Error(`${options.entry} is not simulated`);
    modules.value = modulesOf(thread, options);
    run().catch((error) => thread.fail(error));
  });
}

/** Stands in for observers of the garbage collector, and for the channel to `sys/monitor`. */
class Inert {
  observe(): void {}
  disconnect(): void {}
  postMessage(): void {}
  unref(): void {}
  close(): void {}
}

class PerThread<T> {
  readonly #first: () => T;

  constructor(first: () => T) {
    this.#first = first;
  }

  get value(): T {
    return Thread.running.locals.getOrInsertComputed(this, this.#first) as T;
  }

  set value(value: T) {
    Thread.running.locals.set(this, value);
  }
}

const modules = new PerThread<Readonly<Record<string, object>>>(() => ({}));

function modulesOf(thread: Thread, options: Start): Record<string, object> {
  const { fs, promises } = fsModulesOf(thread);
  return {
    ...netModulesOf(thread),
    ...hostModulesOf(thread),
    "node:fs": fs,
    "node:fs/promises": promises,
    "node:crypto": cryptoModuleOf(thread),
    "node:worker_threads": workerModuleOf(thread, options),
    "node:module": {
      flushCompileCache: () => {},
      findPackageJSON: () => "/opt/coffer/package.json",
      createRequire: () => (path: string) => options.program.engines[path.replace(/^[./]+|\.ts$/g, "")]?.(),
    },
    level: levelModuleOf(thread),
    pg: pgModuleOf(thread),
  };
}

/** These are the same for all threads, or ask which one is running. */
const SHARED_MODULES: Readonly<Record<string, object>> = {
  "node:zlib": ZLIB_MODULE,
  "node:http2": HTTP2_MODULE,
  "node:timers/promises": PROMISE_TIMERS,
  "node:perf_hooks": { performance: CLOCKS.performance, PerformanceObserver: Inert },
  "@grpc/grpc-js": GRPC_MODULE,
};

function requireModule(name: string): unknown {
  if (name in modules.value) return delegating(() => modules.value[name] as object);
  return SHARED_MODULES[name] ?? (REAL_MODULES.test(name) ? load(name) : {});
}

/** Functions look up their target at each call, because a module may keep one, as `promisify` does. */
function delegating(target: () => object): object {
  const module = {};
  for (const name in target()) {
    const get = () => Reflect.get(target(), name);
    const isFunction = /^[a-z]/.test(name) && typeof get() === "function";
    const value = (...args: unknown[]) => Reflect.apply(get(), target(), args);
    Object.defineProperty(module, name, { enumerable: true, ...(isFunction ? { value } : { get }) });
  }
  return module;
}

/** What program.ts puts in the place of some global functions. */
const SIMULATED = {
  meta: {},
  now: CLOCKS.now,
  perThread: <T>(first: () => T) => new PerThread(first),
  stopsAt(point: FaultPoint, subject: unknown): boolean {
    const thread = Thread.running;
    if (thread.isAlive) thread.process.machine.onFaultPoint(thread, point, subject);
    return !thread.isAlive;
  },
  sharedStore: () => Thread.running.process.machine.connectToBackend?.(Thread.running),
  random: () => Thread.running.process.random.next() / 2 ** 32,
  notify: (cells: Cells, at: number, limit?: number) =>
    Thread.running.process.waiters.notify(cells, at, limit),
  waitAsync: (cells: Cells, at: number, expected: number, timeoutMs?: number) =>
    Thread.running.process.waiters.wait(Thread.running, { cells, at, expected, timeoutMs }),
  wait(cells: Cells, at: number, expected: number, timeoutMs?: number): string {
    const thread = Thread.running;
    if (cells[at] !== expected) return "not-equal";
    // No time can pass while the log thread waits for disk space, so the space appears at once.
    if (timeoutMs !== undefined && thread.process.machine.files.freeSome()) return "timed-out";
    if (timeoutMs !== undefined) thread.world.fail(new Error("a thread blocks, which cannot be simulated"));
    thread.halt();
    throw new ThreadEnded();
  },
  timeoutSignal(ms: number): AbortSignal {
    const controller = new AbortController();
    Thread.running.after(ms, () =>
      controller.abort(new DOMException("The operation timed out", "TimeoutError")),
    );
    return controller.signal;
  },
};

const OUTPUT = { write: (text: string) => Thread.running.process.onOutput(text), on: () => {} };
const cpuUsage = () => ({ user: 0, system: 0 });
const PROCESS = {
  ...Object.fromEntries(
    ["on", "once", "off", "emit", "removeListener", "listenerCount"].map((name) => [
      name,
      (...args: unknown[]) => Reflect.get(Thread.running.events, name).apply(Thread.running.events, args),
    ]),
  ),
  ...{ platform: "linux", arch: "x64", pid: 100, ppid: 1, env: {} },
  ...{ version: process.version, versions: process.versions, hrtime: CLOCKS.hrtime },
  ...{ argv: ["node", "coffer", `-config=${CONFIG_FILE}`], stdout: OUTPUT, stderr: OUTPUT },
  ...{ cpuUsage, threadCpuUsage: cpuUsage, cwd: () => "/", umask: () => 0o077, geteuid: () => USER_ID },
  nextTick: process.nextTick,
  getBuiltinModule: requireModule,
  constrainedMemory: () => MEMORY_BYTES,
  availableMemory: () => MEMORY_BYTES,
  getActiveResourcesInfo: () => [],
  memoryUsage: Object.assign(() => ({ rss: 0, heapUsed: 0, heapTotal: 0, external: 0 }), { rss: () => 0 }),
  exit(code: number): never {
    const thread = Thread.running;
    if (thread !== thread.process.main) thread.exit();
    else if (thread.isAlive) thread.process.exit(code);
    throw new ThreadEnded();
  },
};

export const GLOBALS = {
  ...TIMERS,
  ...{ Date: CLOCKS.Date, performance: CLOCKS.performance, fetch: undefined },
  ...{ process: PROCESS, require: requireModule, simulated: SIMULATED },
};

function hostModulesOf({ process: { machine } }: Thread) {
  const heap = { used_heap_size: 0, total_heap_size: 0, heap_size_limit: MEMORY_BYTES, external_memory: 0 };
  return {
    "node:os": {
      ...{ hostname: () => machine.name, type: () => "Linux", tmpdir: () => "/tmp", homedir: () => "/" },
      ...{ totalmem: () => MEMORY_BYTES, freemem: () => MEMORY_BYTES, availableParallelism: () => 4 },
      networkInterfaces: () => ({}),
    },
    "node:v8": { setFlagsFromString: () => {}, getHeapStatistics: () => heap },
  };
}

function workerModuleOf(thread: Thread, { program, parentPort }: Start) {
  const { process } = thread;
  class Worker extends EventEmitter {
    readonly #thread: Thread;
    readonly #port: Port;

    constructor(file: URL, options: { readonly workerData: unknown }) {
      super();
      const entry = basename(file.pathname, ".ts");
      const { port1, port2 } = Port.pair();
      const worker = new Thread(process, entry);
      if (!thread.isAlive) worker.halt();
      this.#thread = worker;
      this.#port = port1.on("message", (message) => this.emit("message", message));
      port2.once("closing", () => worker.after(1, () => worker.exit()));
      worker.onEnd = (error) =>
        thread.after(1, () => {
          if (error !== undefined) this.emit("error", error);
          this.emit("exit", error === undefined ? 0 : 1);
        });
      worker.data = cloned(options.workerData);
      start(worker, { program, entry, parentPort: port2 });
    }

    postMessage(message: unknown): void {
      this.#port.postMessage(message);
    }

    unref(): void {}

    terminate(): Promise<number> {
      this.#thread.exit();
      return thread.later(2, () => 1);
    }
  }
  const request = (name: string, ...rest: unknown[]) =>
    process.locks.request(
      thread,
      name,
      rest.length > 1 ? (rest[0] as object) : {},
      rest.at(-1) as () => unknown,
    );
  function MessageChannel() {
    return Port.pair();
  }
  return {
    ...{
      Worker,
      MessageChannel,
      BroadcastChannel: Inert,
      workerData: thread.data,
      parentPort,
      locks: { request },
    },
    receiveMessageOnPort: (port: Port) => port.receive(),
    getEnvironmentData: (key: unknown) => process.environmentData.get(key),
    setEnvironmentData: (key: unknown, value: unknown) => process.environmentData.set(key, value),
  };
}
