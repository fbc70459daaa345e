// The event loop of a simulation. It runs one event at a time, with all promise callbacks that follow from
// it, so at any moment exactly one simulated thread is running.
import type { EventEmitter } from "node:events";
import { crc32 } from "node:zlib";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { Trace } from "#test/simulation/world/trace.ts";
import { Violation } from "#test/simulation/world/violation.ts";
import { VirtualTime } from "#test/simulation/world/virtual-time.ts";
import { Thread } from "./thread.ts";

/** Node runs ticks and microtasks between two immediates, so a batch needs only one turn of its loop. */
const BATCH = 512;
/** Far more than a run needs. A server that retries without a pause would take minutes to reach a timeout. */
const EVENT_LIMIT = { atOnce: 200_000, perMs: 4 };

export class World {
  readonly seed: number;
  readonly time = new VirtualTime();
  readonly trace: Trace;
  events = 0;
  #failure: { readonly error: unknown } | undefined;

  constructor(seed: number, keepsLines = false) {
    this.seed = seed;
    this.trace = new Trace(keepsLines);
  }

  get nowMs(): number {
    return this.time.nowMs;
  }

  /** Each name has its own source, so that leaving out one action does not shift the draws of others. */
  random(name: string): SeededRandom {
    return new SeededRandom(crc32(`${this.seed} ${name}`));
  }

  note(text: string): void {
    this.trace.text(text);
    this.trace.line(() => `${(this.nowMs / 1000).toFixed(3).padStart(8)} ${text}`);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.time.after(ms, resolve));
  }

  /** Ends the run. The first failure counts. */
  fail(error: unknown): void {
    this.#failure ??= { error };
  }

  /** Runs events until `story` has ended. It may wait only for events of this world. @throws its failure */
  async run(story: () => Promise<void>): Promise<void> {
    let isOver = false;
    const uncaught = (error: unknown): void =>
      Thread.current ? Thread.current.fail(error) : this.fail(error);
    const step = (): void => {
      if (isOver || this.#failure) return;
      Thread.current = undefined;
      const event = this.time.next(Number.MAX_SAFE_INTEGER);
      if (event === undefined) {
        this.fail(new Error("the story waits for something that cannot happen"));
        return;
      }
      this.events++;
      this.trace.number(event.atMs);
      void event.run();
    };
    const release = takeUncaughtErrors(uncaught);
    this.time.after(0, () =>
      story().then(
        () => {
          isOver = true;
        },
        (error) => this.fail(error),
      ),
    );
    while (!isOver && !this.#failure) {
      for (let count = 0; count < BATCH; count++) setImmediate(step);
      await new Promise((resolve) => setImmediate(resolve));
      if (this.events > EVENT_LIMIT.atOnce + EVENT_LIMIT.perMs * this.nowMs)
        this.fail(new Violation("no node spins", `${this.events} events in ${Math.round(this.nowMs)} ms`));
    }
    release();
    if (this.#failure) throw this.#failure.error;
  }
}

/** They belong to simulated threads, so the test runner must not see them. @returns a function that undoes this */
function takeUncaughtErrors(listener: (error: unknown) => void): () => void {
  const events: EventEmitter = process;
  const others = ["uncaughtException", "unhandledRejection"].map(
    (name) => [name, events.listeners(name)] as const,
  );
  for (const [name] of others) events.removeAllListeners(name).on(name, listener);
  return () => {
    for (const [name, listeners] of others) {
      events.off(name, listener);
      for (const other of listeners) events.on(name, other as () => void);
    }
  };
}
