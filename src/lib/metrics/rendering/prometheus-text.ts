// Prometheus' text format and OpenMetrics, written by prom-client. Vault's timers are summaries in
// milliseconds; Coffer's own follow the conventions: seconds, and counters that end in `_total`.
import { quantileOf } from "../buckets.ts";
import { describe, HISTOGRAMS } from "../catalogue.ts";
import type { HistogramReading, Labels, Reading, TimerReading } from "../reading.ts";
import { type Exposure, isOwn } from "./exposure.ts";

export type TextFormat = "prometheus" | "openmetrics";

interface Sample {
  labels: Record<string, string>;
  value: number;
  metricName?: string;
}

/** What prom-client calls a metric with its values, as one process gives it to another. */
interface Family {
  name: string;
  help: string;
  type: "gauge" | "counter" | "summary" | "histogram";
  aggregator: "sum";
  values: Sample[];
}

const QUANTILES = [0.5, 0.9, 0.99];
const MS_PER_SECOND = 1000;

/** Families written per event loop turn, so that a long scrape does not delay requests. */
const FAMILIES_OF_A_TURN = 64;
/** The last line of OpenMetrics. */
const END = "# EOF\n";

export async function prometheusText(reading: Reading, exposure: Exposure, format: TextFormat) {
  // Loaded at a thread's first scrape: loading takes longer than everything else here.
  const { AggregatorRegistry, Registry } = await import("prom-client");
  const families = familiesOf(reading, exposure, format);
  const contentType =
    format === "openmetrics" ? Registry.OPENMETRICS_CONTENT_TYPE : Registry.PROMETHEUS_CONTENT_TYPE;
  let text = "";
  for (let from = 0; from < families.length; from += FAMILIES_OF_A_TURN) {
    const part = families.slice(from, from + FAMILIES_OF_A_TURN);
    const registry = AggregatorRegistry.aggregate([part]);
    registry.setContentType(contentType);
    for (const { name } of part) text += `${await registry.getSingleMetricAsString(name)}\n`;
    await new Promise((resolve) => setImmediate(resolve));
  }
  return { contentType, text: text + (format === "openmetrics" ? END : "") };
}

function familiesOf(reading: Reading, exposure: Exposure, format: TextFormat): Family[] {
  const families = new Families(exposure, format);
  for (const { name, labels, value } of reading.gauges) families.add("gauge", name, [{ labels, value }]);
  for (const { name, labels, total } of reading.counters) {
    families.add("counter", name, [{ labels, value: total }]);
  }
  for (const timer of reading.timers) families.add("summary", timer.name, summaryOf(timer));
  for (const histogram of reading.histograms) families.add("histogram", histogram.name, bucketsOf(histogram));
  return families.sorted();
}

interface Line {
  labels: Labels;
  value: number;
  suffix?: "_sum" | "_count" | "_bucket";
  /** The label that the format itself requires. */
  place?: { quantile: string } | { le: string };
}

class Families {
  readonly #exposure: Exposure;
  readonly #format: TextFormat;
  readonly #families = new Map<string, Family>();

  constructor(exposure: Exposure, format: TextFormat) {
    this.#exposure = exposure;
    this.#format = format;
  }

  add(type: Family["type"], name: string, lines: readonly Line[]): void {
    const dotted = this.#exposure.nameOf(name);
    if (dotted === undefined) return;
    const textName = textNameOf(dotted, type, this.#format);
    const family = this.#families.get(textName) ?? this.#begin(textName, name, type);
    for (const { labels, value, suffix, place } of lines) {
      family.values.push({
        labels: { ...this.#exposure.labelsOf(name, labels), ...place },
        value,
        ...(suffix !== undefined && { metricName: textName + suffix }),
      });
    }
  }

  sorted(): Family[] {
    return [...this.#families.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  #begin(textName: string, name: string, type: Family["type"]): Family {
    const family: Family = { name: textName, help: describe(name), type, aggregator: "sum", values: [] };
    this.#families.set(textName, family);
    return family;
  }
}

/** Replaces disallowed characters with underscores. @param dotted includes the prefix */
export function textNameOf(dotted: string, type: Family["type"], format: TextFormat): string {
  const name = dotted.replace(/[^a-zA-Z0-9_:]/g, "_");
  if (!isOwn(dotted)) return name;
  // In OpenMetrics the suffix belongs to the samples, and prom-client adds it.
  if (type === "counter") return format === "openmetrics" ? name : `${name}_total`;
  return type === "summary" ? `${name}_seconds` : name;
}

function summaryOf({ name, labels, recent, count, sum }: TimerReading): Line[] {
  const unit = isOwn(name) ? MS_PER_SECOND : 1;
  const hasRecent = recent.counts.length > 0;
  return [
    ...(hasRecent ? QUANTILES : []).map((quantile) => ({
      labels,
      value: quantileOf(recent, quantile) / unit,
      place: { quantile: String(quantile) },
    })),
    { labels, value: sum / unit, suffix: "_sum" as const },
    { labels, value: count, suffix: "_count" as const },
  ];
}

function bucketsOf({ name, labels, counts, sum }: HistogramReading): Line[] {
  const bounds: readonly number[] = HISTOGRAMS[name].bounds;
  let cumulative = 0;
  const lines: Line[] = Array.from(counts, (count, at) => {
    cumulative += count;
    return { labels, value: cumulative, suffix: "_bucket", place: { le: String(bounds[at] ?? "+Inf") } };
  });
  return [...lines, { labels, value: sum, suffix: "_sum" }, { labels, value: cumulative, suffix: "_count" }];
}
