// The timers and clocks of the simulated thread that is running.
import type { ScheduledEvent } from "#test/simulation/world/virtual-time.ts";
import { Thread } from "./thread.ts";

/** A turn of the event loop. Time must pass, or a loop of immediates would stop the world. */
const TURN_MS = 0.02;
const MAX_DELAY_MS = 2 ** 31 - 1;

class Timer {
  readonly #thread = Thread.running;
  readonly #run: () => void;
  readonly #ms: number;
  readonly #repeats: boolean;
  #event: ScheduledEvent | undefined;

  constructor(run: () => void, ms: number, repeats = false) {
    this.#run = run;
    this.#ms = ms;
    this.#repeats = repeats;
    this.refresh();
  }

  refresh(): this {
    this.close();
    this.#event = this.#thread.after(this.#ms, () => {
      if (this.#repeats) this.refresh();
      this.#run();
    });
    return this;
  }

  close(): void {
    if (this.#event) this.#event.isCancelled = true;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

type Callback = (...args: unknown[]) => void;
type Abortable = { readonly signal?: AbortSignal };

/** As in Node, a delay that is out of range becomes one millisecond. */
function delayOf(ms: number): number {
  return ms >= 1 && ms <= MAX_DELAY_MS ? Math.trunc(ms) : 1;
}

const clear = (timer: Timer | undefined): void => timer?.close();

export const TIMERS = {
  setTimeout: (run: Callback, ms = 1, ...args: unknown[]) => new Timer(() => run(...args), delayOf(ms)),
  setInterval: (run: Callback, ms = 1) => new Timer(run, delayOf(ms), true),
  setImmediate: (run: Callback, ...args: unknown[]) => new Timer(() => run(...args), TURN_MS),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: clear,
};

const wait = (ms: number, value: unknown, { signal }: Abortable = {}): Promise<unknown> =>
  new Promise((resolve, reject) => {
    const abort = (): void => {
      timer.close();
      const error = new Error("The operation was aborted", { cause: signal?.reason });
      reject(Object.assign(error, { name: "AbortError", code: "ABORT_ERR" }));
    };
    const done = (): void => {
      signal?.removeEventListener("abort", abort);
      resolve(value);
    };
    const timer = new Timer(done, ms);
    if (signal?.aborted) abort();
    else signal?.addEventListener("abort", abort, { once: true });
  });

export const PROMISE_TIMERS = {
  setTimeout: (ms = 1, value?: unknown, options?: Abortable) => wait(delayOf(ms), value, options),
  setImmediate: (value?: unknown, options?: Abortable) => wait(TURN_MS, value, options),
};

const now = (): number => Thread.running.process.machine.wallMs;

export const CLOCKS = {
  now,
  Date: new Proxy(Date, {
    construct: (_, args) => Reflect.construct(Date, args.length === 0 ? [now()] : args),
  }),
  performance: {
    now: () => Thread.running.world.nowMs - Thread.running.process.startedAtMs,
    get timeOrigin() {
      return now() - this.now();
    },
    eventLoopUtilization: () => ({ idle: 1, active: 0, utilization: 0 }),
  },
  /** The machine has been up for a day. */
  hrtime: { bigint: () => BigInt(Math.round((86_400_000 + Thread.running.world.nowMs) * 1e6)) },
};
