// The meter of one thread. It also measures the thread itself: heap, garbage collection and delays of the
// event loop. The intervals of all threads end at the same moments.
import { PerformanceObserver, performance } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";
import type { Clock } from "#lib/base/clock.ts";
import { LOG_LEVELS, type Logger } from "#lib/base/logger.ts";
import type { TimerName } from "#lib/metrics/catalogue.ts";
import { Meter } from "#lib/metrics/meter.ts";
import { type GaugeReading, gauge } from "#lib/metrics/reading.ts";
import { INTERVAL_SECONDS } from "#lib/metrics/rendering/vault-json.ts";
import type { Timer } from "#lib/metrics/timer.ts";
import { alignedInterval } from "#raft/grpc/aligned-interval.ts";
import { LogSink } from "../../logging/log-sink.ts";

const ALL_BELOW = 64;
const ONE_OF = 16;

/**
 * Chooses which of many short calls are timed, since reading the clock takes as long as some of them: the
 * first 64 of a period, then one of 16. The others count with the time of the last one measured.
 */
export class Sampling {
  #left = ALL_BELOW;
  #beyond = 0;

  /** Whether to time the next call. */
  next(): boolean {
    if (this.#left > 0) {
      this.#left--;
      return true;
    }
    this.#beyond = (this.#beyond + 1) % ONE_OF;
    return this.#beyond === 0;
  }

  /** Begins a new period. */
  renew(): void {
    this.#left = ALL_BELOW;
  }
}

/** Times short, frequent calls under several names at once. Counts are exact, times are sampled. */
export class SampledTimers {
  readonly #timers: readonly Timer[];
  readonly #sampling = new Sampling();
  #lastMs = 0;

  constructor(timers: readonly Timer[]) {
    this.#timers = timers;
  }

  /** Called at the start of a call. `undefined`: this one is not timed. */
  begin(): number | undefined {
    return this.#sampling.next() ? performance.now() : undefined;
  }

  /** @param startedMs the result of `begin` */
  end(startedMs: number | undefined): void {
    if (startedMs !== undefined) this.#lastMs = performance.now() - startedMs;
    for (const timer of this.#timers) timer.observe(this.#lastMs);
  }

  /** Begins a new period. */
  renew(): void {
    this.#sampling.renew();
  }
}

const INTERVAL_MS = INTERVAL_SECONDS * 1000;
/** Often enough to notice stalls that matter, at no measurable cost. */
const LAG_PROBE_MS = 250;
/** Series of one metric for each mount: operations times status classes. */
const SERIES_OF_A_MOUNT = 28;
const MIN_SERIES = 100;
const NS_PER_MS = 1e6;
const BYTES_PER_WORD = 8;

export interface ThreadMeterOptions {
  /** `main`, `consensus`, `request-0` …: the value of the label `thread`. */
  thread: string;
  clock: Clock;
  logger: Logger;
  /** `maximum_gauge_cardinality`. */
  maxMounts: number;
}

export class ThreadMeter extends Meter {
  readonly #options: ThreadMeterOptions;
  readonly #observer: PerformanceObserver;
  readonly #stopProbe: () => void;
  readonly #sampled: SampledTimers[] = [];
  #turning: NodeJS.Timeout;
  #collections = 0;
  #collectionMs = 0;
  #before = performance.eventLoopUtilization();
  #utilization = 0;

  constructor(options: ThreadMeterOptions) {
    const { logger, maxMounts } = options;
    super({
      maxSeries: Math.max(MIN_SERIES, maxMounts * SERIES_OF_A_MOUNT),
      onFailure: (error) => logger.warn("could not compute a metric", { error: String(error) }),
    });
    this.#options = options;
    this.#observer = this.#observeCollections();
    this.#stopProbe = this.#probeLag();
    this.#turning = this.#turnLater();
    this.gauges(() => this.#ownGauges());
  }

  /** Timers for calls that are too short and too frequent to read the clock for each. */
  sampled(names: readonly TimerName[]): SampledTimers {
    const timers = new SampledTimers(names.map((name) => this.timer(name)));
    this.#sampled.push(timers);
    return timers;
  }

  close(): void {
    this.#observer.disconnect();
    this.#stopProbe();
    clearTimeout(this.#turning);
  }

  #observeCollections(): PerformanceObserver {
    const pauses = this.timer("runtime.gc_pause_ns");
    const observer = new PerformanceObserver((list) => {
      for (const { duration } of list.getEntries()) {
        pauses.observe(duration * NS_PER_MS);
        this.#collections++;
        this.#collectionMs += duration;
      }
    });
    observer.observe({ entryTypes: ["gc"] });
    return observer;
  }

  #probeLag(): () => void {
    const lag = this.timer("coffer.event_loop_lag", { thread: this.#options.thread });
    let dueMs = performance.now() + LAG_PROBE_MS;
    return alignedInterval(LAG_PROBE_MS, () => {
      const nowMs = performance.now();
      lag.observe(Math.max(0, nowMs - dueMs));
      dueMs = nowMs + LAG_PROBE_MS;
      for (const timers of this.#sampled) timers.renew();
    });
  }

  #turnLater(): NodeJS.Timeout {
    const nowMs = this.#options.clock.monotonicMs();
    const untilMs = INTERVAL_MS - (nowMs % INTERVAL_MS);
    return setTimeout(() => {
      this.turn();
      const now = performance.eventLoopUtilization();
      this.#utilization = performance.eventLoopUtilization(now, this.#before).utilization;
      this.#before = now;
      this.#turning = this.#turnLater();
    }, untilMs).unref();
  }

  #ownGauges(): GaugeReading[] {
    const { thread } = this.#options;
    const heap = getHeapStatistics();
    const allocated = "total_allocated_bytes" in heap ? Number(heap.total_allocated_bytes) : 0;
    const used = heap.used_heap_size;
    return [
      gauge("runtime.alloc_bytes", used),
      gauge("runtime.heap_objects", Math.round(used / BYTES_PER_WORD)),
      gauge("runtime.malloc_count", Math.round(allocated / BYTES_PER_WORD)),
      gauge("runtime.free_count", Math.round((allocated - used) / BYTES_PER_WORD)),
      gauge("runtime.num_goroutines", process.getActiveResourcesInfo().length),
      gauge("runtime.total_gc_pause_ns", this.#collectionMs * NS_PER_MS),
      gauge("runtime.total_gc_runs", this.#collections),
      gauge("coffer.heap_bytes", used, { thread }),
      gauge("coffer.event_loop_utilization", this.#utilization, { thread }),
    ];
  }
}

export function meterLog(meter: Meter, logger: Logger): void {
  if (!(logger instanceof LogSink)) return;
  const counters = LOG_LEVELS.map((level) => meter.counter("coffer.log_lines", { level }));
  meter.tallies(() => {
    for (const [rank, counter] of counters.entries()) counter.setTotal(logger.written[rank] ?? 0);
  });
}
