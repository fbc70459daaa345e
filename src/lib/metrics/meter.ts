// All instruments of one thread. The same name and labels give the same handle, which callers keep.
// Cardinality is bounded: labels never hold values that a client chooses freely, and excess series for
// user-created names (mounts, policies) are merged and counted as dropped.
import { type CounterName, HISTOGRAMS, type HistogramName, type TimerName } from "./catalogue.ts";
import { Counter } from "./counter.ts";
import { Histogram } from "./histogram.ts";
import { type GaugeReading, type Labels, type Reading, seriesKey } from "./reading.ts";
import { NO_TALLY, Timer } from "./timer.ts";

interface Series<N extends string, I> {
  readonly name: N;
  readonly labels: Labels;
  readonly instrument: I;
}

type SeriesFilter = (name: string, labels: Labels) => boolean;

interface SeriesSetOptions<N extends string, I> {
  make(name: N): I;
  /** Maximum series per name; the excess is merged. */
  maxOfName: number;
  /** A series was requested that is not kept. */
  onDropped(): void;
}

/** The value of every label of the series that collects the excess. */
const OTHERS = "(others)";

/** The instruments of one kind, by name and labels. */
class SeriesSet<N extends string, I> {
  readonly #options: SeriesSetOptions<N, I>;
  readonly #series = new Map<string, Series<N, I>>();
  readonly #counts = new Map<N, number>();

  constructor(options: SeriesSetOptions<N, I>) {
    this.#options = options;
  }

  of(name: N, labels: Labels): I {
    const known = this.#series.get(seriesKey(name, labels));
    if (known) return known.instrument;
    const count = this.#counts.get(name) ?? 0;
    if (count < this.#options.maxOfName) return this.#add(name, labels, count);
    this.#options.onDropped();
    const others = Object.fromEntries(Object.keys(labels).map((label) => [label, OTHERS]));
    return this.#series.get(seriesKey(name, others))?.instrument ?? this.#add(name, others, count);
  }

  remove(isObsolete: SeriesFilter): void {
    for (const [key, { name, labels }] of this.#series) {
      if (!isObsolete(name, labels)) continue;
      this.#series.delete(key);
      const left = (this.#counts.get(name) ?? 0) - 1;
      if (left > 0) this.#counts.set(name, left);
      else this.#counts.delete(name);
    }
  }

  [Symbol.iterator](): IterableIterator<Series<N, I>> {
    return this.#series.values();
  }

  #add(name: N, labels: Labels, count: number): I {
    const instrument = this.#options.make(name);
    this.#series.set(seriesKey(name, labels), { name, labels, instrument });
    this.#counts.set(name, count + 1);
    return instrument;
  }
}

/** Per name and thread, like `maximum_gauge_cardinality`. */
const MAX_SERIES = 500;
/** A timer's quantiles cover between one and two times this many intervals. */
const INTERVALS_OF_A_HISTOGRAM = 3;
const NO_LABELS: Labels = {};

export type GaugeSource = () => Iterable<GaugeReading>;

export interface MeterOptions {
  /** Maximum series per name. */
  maxSeries?: number;
  /** A gauge or tally could not be computed: it is left out, all others are shown. */
  onFailure?: (error: unknown) => void;
}

export class Meter {
  readonly #counters: SeriesSet<CounterName, Counter>;
  readonly #timers: SeriesSet<TimerName, Timer>;
  readonly #histograms: SeriesSet<HistogramName, Histogram>;
  readonly #gaugeSources: GaugeSource[] = [];
  readonly #tallies: (() => void)[] = [];
  readonly #onFailure: (error: unknown) => void;
  #intervals = 0;

  constructor({ maxSeries: maxOfName = MAX_SERIES, onFailure = () => {} }: MeterOptions = {}) {
    this.#onFailure = onFailure;
    const onDropped = (): void => dropped.add();
    this.#counters = new SeriesSet({ maxOfName, onDropped, make: () => new Counter() });
    this.#timers = new SeriesSet({ maxOfName, onDropped, make: () => new Timer() });
    this.#histograms = new SeriesSet({
      maxOfName,
      onDropped,
      make: (name: HistogramName) => new Histogram(HISTOGRAMS[name].bounds),
    });
    const dropped = this.counter("coffer.metrics_dropped_series");
  }

  counter(name: CounterName, labels = NO_LABELS): Counter {
    return this.#counters.of(name, labels);
  }

  timer(name: TimerName, labels = NO_LABELS): Timer {
    return this.#timers.of(name, labels);
  }

  histogram(name: HistogramName, labels = NO_LABELS): Histogram {
    return this.#histograms.of(name, labels);
  }

  /** Handles of the removed series must not be used again. */
  remove(isObsolete: SeriesFilter): void {
    for (const set of [this.#counters, this.#timers, this.#histograms]) set.remove(isObsolete);
  }

  /** Gauges that are computed at each reading. */
  gauges(source: GaugeSource): void {
    this.#gaugeSources.push(source);
  }

  /** Copies counts that are kept elsewhere into counters, before each reading. */
  tallies(collect: () => void): void {
    this.#tallies.push(collect);
  }

  /** Closes the current interval. Called every ten seconds, on all threads together. */
  turn(): void {
    this.#collectTallies();
    this.#intervals++;
    const ages = this.#intervals % INTERVALS_OF_A_HISTOGRAM === 0;
    for (const { instrument } of this.#counters) instrument.turn();
    for (const { instrument } of this.#timers) instrument.turn(ages);
  }

  read(): Reading {
    this.#collectTallies();
    const isFirst = this.#intervals === 0;
    return {
      gauges: this.#readGauges(),
      counters: Array.from(this.#counters, ({ name, labels, instrument }) => ({
        name,
        labels,
        total: instrument.total,
        inInterval: isFirst ? instrument.sinceInterval : instrument.lastInterval,
      })),
      timers: Array.from(this.#timers, ({ name, labels, instrument }) => ({
        name,
        labels,
        count: instrument.count,
        sum: instrument.sum,
        recent: instrument.recent,
        tally: isFirst ? instrument.tally : (instrument.lastTally ?? NO_TALLY),
      })),
      histograms: Array.from(this.#histograms, ({ name, labels, instrument }) => ({
        name,
        labels,
        counts: instrument.counts.slice(),
        sum: instrument.sum,
      })),
    };
  }

  #collectTallies(): void {
    for (const collect of this.#tallies) this.#carefully(collect);
  }

  #readGauges(): GaugeReading[] {
    const found: GaugeReading[] = [];
    for (const source of this.#gaugeSources) this.#carefully(() => found.push(...source()));
    return found;
  }

  #carefully(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.#onFailure(error);
    }
  }
}
