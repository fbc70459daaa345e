// The metrics of a thread at one moment, as plain data: sent to the thread that serves a scrape.
import type { RecentBuckets } from "./buckets.ts";
import type { CounterName, GaugeName, HistogramName, TimerName } from "./catalogue.ts";
import { addTallies, type IntervalTally } from "./timer.ts";

export type Labels = Readonly<Record<string, string>>;

export interface GaugeReading {
  readonly name: GaugeName;
  readonly labels: Labels;
  readonly value: number;
}

export function gauge(name: GaugeName, value: number, labels: Labels = {}): GaugeReading {
  return { name, labels, value };
}

interface CounterReading {
  readonly name: CounterName;
  readonly labels: Labels;
  readonly total: number;
  /** The sum of the last whole interval. */
  readonly inInterval: number;
}

export interface TimerReading {
  readonly name: TimerName;
  readonly labels: Labels;
  readonly count: number;
  readonly sum: number;
  readonly recent: RecentBuckets;
  /** Covers the last whole interval. */
  readonly tally: IntervalTally;
}

export interface HistogramReading {
  readonly name: HistogramName;
  readonly labels: Labels;
  readonly counts: Float64Array;
  readonly sum: number;
}

export interface Reading {
  readonly gauges: readonly GaugeReading[];
  readonly counters: readonly CounterReading[];
  readonly timers: readonly TimerReading[];
  readonly histograms: readonly HistogramReading[];
}

/** One key for a name and its labels, whatever their order. */
export function seriesKey(name: string, labels: Labels): string {
  const names = Object.keys(labels);
  if (names.length === 0) return name;
  return `${name}\n${names
    .sort()
    .map((label) => `${label}=${labels[label]}`)
    .join("\n")}`;
}

// Merges the readings of all threads: counts and measurements add up, and so do gauges with the same labels
// (a gauge that belongs to one thread has a label for it).
export function mergeReadings(readings: readonly Reading[]): Reading {
  return {
    gauges: merge(
      readings.map(({ gauges }) => gauges),
      addGauges,
    ),
    counters: merge(
      readings.map(({ counters }) => counters),
      addCounters,
    ),
    timers: merge(
      readings.map(({ timers }) => timers),
      addTimers,
    ),
    histograms: merge(
      readings.map(({ histograms }) => histograms),
      addHistograms,
    ),
  };
}

function merge<T extends { name: string; labels: Labels }>(
  lists: readonly (readonly T[])[],
  add: (a: T, b: T) => T,
): T[] {
  const merged = new Map<string, T>();
  for (const list of lists) {
    for (const series of list) {
      const key = seriesKey(series.name, series.labels);
      const before = merged.get(key);
      merged.set(key, before === undefined ? series : add(before, series));
    }
  }
  return [...merged.values()];
}

function addGauges(a: GaugeReading, b: GaugeReading): GaugeReading {
  return { ...a, value: a.value + b.value };
}

function addCounters(a: CounterReading, b: CounterReading): CounterReading {
  return { ...a, total: a.total + b.total, inInterval: a.inInterval + b.inInterval };
}

function addTimers(a: TimerReading, b: TimerReading): TimerReading {
  return {
    ...a,
    count: a.count + b.count,
    sum: a.sum + b.sum,
    recent: addBuckets(a.recent, b.recent),
    tally: addTallies(a.tally, b.tally),
  };
}

function addHistograms(a: HistogramReading, b: HistogramReading): HistogramReading {
  return { ...a, counts: a.counts.map((count, at) => count + (b.counts[at] ?? 0)), sum: a.sum + b.sum };
}

function addBuckets(a: RecentBuckets, b: RecentBuckets): RecentBuckets {
  if (a.counts.length === 0) return b;
  if (b.counts.length === 0) return a;
  const firstBucket = Math.min(a.firstBucket, b.firstBucket);
  const end = Math.max(a.firstBucket + a.counts.length, b.firstBucket + b.counts.length);
  const counts = new Uint32Array(end - firstBucket);
  for (const { firstBucket: first, counts: more } of [a, b]) {
    more.forEach((count, at) => {
      const place = first - firstBucket + at;
      counts[place] = (counts[place] ?? 0) + count;
    });
  }
  return { firstBucket, counts };
}
