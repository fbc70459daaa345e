// Starts the server's code on a simulated thread, and gives it the simulated versions of Node's globals and
// modules. A module that is not listed here has no exports, so nothing reaches the real machine.
import { EventEmitter } from "node:events";
import { createRequire } from "node:module";
import { basename } from "node:path";
import { cryptoModuleOf, ZLIB_MODULE } from "./crypto-module.ts";
import { fsModulesOf, USER_ID } from "./fs-modules.ts";
import { GRPC_MODULE, HTTP2_MODULE } from "./grpc-modules.ts";
import { levelModuleOf } from "./level.ts";
import { cloned, Port } from "./message-ports.ts";
import { netModulesOf } from "./net-modules.ts";
import { pgModuleOf } from "./pg-module.ts";
import type { Process } from "./process.ts";
import { type Program, THREADS_DIRECTORY } from "./program.ts";
import { Thread, ThreadEnded } from "./thread.ts";
import { clocksOf, promiseTimersOf, timersOf } from "./timers.ts";
import type { TrapSite } from "./traps.ts";
import type { Cells } from "./waiters.ts";

/** These only compute. Packages are shared by all simulated threads too. */
const REAL_MODULES =
  /^node:(assert|async_hooks|buffer|events|path|stream|string_decoder|url|util)\b|^(?!node:)/;
const load = createRequire(import.meta.url);
const MEMORY_BYTES = 4 * 2 ** 30;
const THREAD_START_MS = 20;

interface Start {
  readonly program: Program;
  readonly entry: string;
  readonly args: readonly string[];
  readonly parentPort?: Port;
}

export function runServer(process: Process, program: Program, args: readonly string[]): void {
  process.machine.files.install(`${THREADS_DIRECTORY}/request-thread.ts`, "");
  start(process.main, { program, entry: "main", args });
}

function start(thread: Thread, options: Start): void {
  thread.after(thread.process.jitter(THREAD_START_MS), () => {
    options.program.run(globalsOf(thread, options)).catch((error) => thread.fail(error));
  });
}

function globalsOf(thread: Thread, options: Start): Record<string, unknown> {
  const { hrtime, ...clocks } = clocksOf(thread);
  const simulated = { ...redirectedCallsOf(thread), entry: options.entry, meta: {}, engines: {} };
  const { fs, promises } = fsModulesOf(thread);
  const modules: Readonly<Record<string, object>> = {
    ...netModulesOf(thread),
    ...hostModulesOf(thread),
    "node:fs": fs,
    "node:fs/promises": promises,
    "node:crypto": cryptoModuleOf(thread),
    "node:zlib": ZLIB_MODULE,
    "node:http2": HTTP2_MODULE,
    "node:timers/promises": promiseTimersOf(thread),
    "node:worker_threads": workerModuleOf(thread, options),
    "node:perf_hooks": { performance: clocks.performance, PerformanceObserver: Inert },
    "node:module": {
      flushCompileCache: () => {},
      findPackageJSON: () => "/opt/coffer/package.json",
      createRequire: () => (path: string) =>
        Reflect.get(simulated.engines, path.replace(/^[./]+|\.ts$/g, ""))(),
    },
    "@grpc/grpc-js": GRPC_MODULE,
    level: levelModuleOf(thread),
    pg: pgModuleOf(thread),
  };
  const require = (name: string): unknown => modules[name] ?? (REAL_MODULES.test(name) ? load(name) : {});
  const process = Object.assign(thread.events, processOf(thread, options), {
    hrtime,
    getBuiltinModule: require,
  });
  return { ...timersOf(thread), ...clocks, process, require, simulated };
}

/** Stands in for observers of the garbage collector, and for the channel to `sys/monitor`. */
class Inert {
  observe(): void {}
  disconnect(): void {}
  postMessage(): void {}
  unref(): void {}
  close(): void {}
}

/** What program.ts puts in the place of some global functions. */
function redirectedCallsOf(thread: Thread) {
  const { waiters, random, machine } = thread.process;
  return {
    stopsAt(site: TrapSite, subject: unknown): boolean {
      if (thread.isAlive) machine.onTrapSite(thread, site, subject);
      return !thread.isAlive;
    },
    random: () => random.next() / 2 ** 32,
    notify: (cells: Cells, at: number, limit?: number) => waiters.notify(cells, at, limit),
    waitAsync: (cells: Cells, at: number, expected: number, timeoutMs?: number) =>
      waiters.wait(thread, { cells, at, expected, timeoutMs }),
    wait(cells: Cells, at: number, expected: number, timeoutMs?: number): string {
      if (cells[at] !== expected) return "not-equal";
      if (timeoutMs !== undefined) thread.world.fail(new Error("a thread blocks, which cannot be simulated"));
      thread.halt();
      throw new ThreadEnded();
    },
    timeoutSignal(ms: number): AbortSignal {
      const controller = new AbortController();
      thread.after(ms, () => controller.abort(new DOMException("The operation timed out", "TimeoutError")));
      return controller.signal;
    },
  };
}

function processOf(thread: Thread, { args }: Start) {
  const output = { write: (text: string) => thread.process.onOutput(text), on: () => {} };
  const cpuUsage = () => ({ user: 0, system: 0 });
  return {
    ...{ platform: "linux", arch: "x64", pid: 100, ppid: 1, env: {} },
    ...{ version: process.version, versions: process.versions },
    ...{ argv: ["node", "coffer", ...args], stdout: output, stderr: output, nextTick: process.nextTick },
    ...{ cpuUsage, threadCpuUsage: cpuUsage, cwd: () => "/", umask: () => 0o077, geteuid: () => USER_ID },
    constrainedMemory: () => MEMORY_BYTES,
    availableMemory: () => MEMORY_BYTES,
    getActiveResourcesInfo: () => [],
    memoryUsage: Object.assign(() => ({ rss: 0, heapUsed: 0, heapTotal: 0, external: 0 }), { rss: () => 0 }),
    exit(code: number): never {
      if (thread !== thread.process.main) thread.exit();
      else if (thread.isAlive) thread.process.exit(code);
      throw new ThreadEnded();
    },
  };
}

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

function workerModuleOf(thread: Thread, { program, args, parentPort }: Start) {
  const { process, world } = thread;
  class Worker extends EventEmitter {
    readonly #thread: Thread;
    readonly #port: Port;

    constructor(file: URL, options: { readonly workerData: unknown }) {
      super();
      const entry = basename(file.pathname, ".ts");
      const { port1, port2 } = Port.pair(world);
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
      start(worker, { program, entry, args, parentPort: port2 });
    }

    postMessage(message: unknown): void {
      this.#port.postMessage(message);
    }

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
    return Port.pair(world);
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
