// Reads the meters of all threads at a scrape. For a thread that times out, its last figures are used:
// Prometheus would take a missing counter for a restart.
import type { Reading } from "#lib/metrics/reading.ts";

export interface CollectedReadings {
  readonly readings: readonly Reading[];
  /** Threads that timed out. */
  readonly lateThreads: number;
}

export interface MeteredThread {
  readonly name: string;
  read(): Promise<Reading>;
}

export interface MeterCollectorOptions {
  /** Resolves after a time in which every healthy thread responds. */
  timeout(): Promise<void>;
}

interface MeteredThreadState {
  readonly thread: MeteredThread;
  /** The pending call, if the thread has not responded yet. It is not repeated in the meantime. */
  asked: Promise<Reading> | undefined;
  former: Reading | undefined;
}

/** Without last figures, the scrape would be partial. This stays within Prometheus's default timeout. */
const FIRST_READING_WAITS = 8;

export class MeterCollector {
  readonly #options: MeterCollectorOptions;
  readonly #threads: MeteredThreadState[] = [];
  #lateReadings = 0;
  #collecting: Promise<CollectedReadings> | undefined;

  constructor(options: MeterCollectorOptions) {
    this.#options = options;
  }

  add(thread: MeteredThread): void {
    this.#threads.push({ thread, asked: undefined, former: undefined });
  }

  /** Counted since the start. */
  get lateReadings(): number {
    return this.#lateReadings;
  }

  get threadNames(): readonly string[] {
    return this.#threads.map(({ thread }) => thread.name);
  }

  /** Simultaneous scrapes share one collection. */
  collect(): Promise<CollectedReadings> {
    this.#collecting ??= this.#collect().finally(() => {
      this.#collecting = undefined;
    });
    return this.#collecting;
  }

  async #collect(): Promise<CollectedReadings> {
    const late = new Set(this.#threads);
    const responses = this.#threads.map(async (known) => {
      await this.#read(known);
      late.delete(known);
    });
    const settled = Promise.allSettled(responses);
    let waits = 0;
    do await Promise.race([settled, this.#options.timeout()]);
    while (++waits < FIRST_READING_WAITS && this.#threads.some(({ asked, former }) => asked && !former));
    this.#lateReadings += late.size;
    return { readings: this.#threads.flatMap(({ former }) => former ?? []), lateThreads: late.size };
  }

  #read(known: MeteredThreadState): Promise<Reading> {
    known.asked ??= known.thread
      .read()
      .then((reading) => {
        known.former = reading;
        return reading;
      })
      .finally(() => {
        known.asked = undefined;
      });
    return known.asked;
  }
}
