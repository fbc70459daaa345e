// UI texts. en.json has the English ones; every other language has a file with the same keys.
import en from "./en.json";
import { language, locale } from "./language.ts";

export type Texts = typeof en;

/** As built by scripts/build/build-ui.ts. */
interface Translation {
  /** In the order of en.json, since its keys would be a quarter of the file. */
  readonly texts: readonly string[];
  readonly catalog: Readonly<Record<string, string>>;
}

async function load(): Promise<Texts> {
  if (language === "en") return en;
  try {
    const response = await fetch(`/ui/texts-${language}-VERSION.json`);
    const { texts, catalog } = (await response.json()) as Translation;
    const entries = Object.entries(en).map(([key, text], index) => [key, texts[index] ?? text]);
    return { ...Object.fromEntries(entries), ...catalog };
  } catch {
    // A node of another version does not have this file.
    return en;
  }
}

/** Loaded before the rest of the UI, since many modules read their texts only once. */
export const t: Texts = await load();

/** Search also matches English words. */
export const english: Texts = en;

/** Replaces placeholders such as `{name}`. */
export function fill(text: string, values: Readonly<Record<string, string | number>>): string {
  return text.replace(/\{(\w+)\}/g, (whole, name: string) => String(values[name] ?? whole));
}

/** Formatters are created on first use, because that is slow. */
function once<T>(make: () => T): () => T {
  let made: T | undefined;
  return () => {
    made ??= make();
    return made;
  };
}

const collator = once(() => new Intl.Collator(locale, { numeric: true }));
const numbers = once(() => new Intl.NumberFormat(locale, { maximumFractionDigits: 1 }));
const dateFormat = once(() => new Intl.DateTimeFormat(locale, { dateStyle: "medium", timeStyle: "short" }));
const months = once(
  () => new Intl.DateTimeFormat(locale, { month: "long", year: "numeric", timeZone: "UTC" }),
);
const days = once(() => new Intl.DateTimeFormat(locale, { dateStyle: "medium" }));
const instants = once(() => new Intl.DateTimeFormat(locale, { dateStyle: "medium", timeStyle: "medium" }));
const relativeFormat = once(() => new Intl.RelativeTimeFormat(locale, { numeric: "auto" }));
const clocks = once(() => new Intl.DateTimeFormat(locale, { timeStyle: "medium", hourCycle: "h23" }));

/** Natural sort order: "node-2" before "node-10". */
export function byName(one: string, other: string): number {
  return collator().compare(one, other);
}

export function numberText(value: number): string {
  return numbers().format(value);
}

export function momentText(rfc3339: string): string {
  const ms = Date.parse(rfc3339);
  return Number.isNaN(ms) ? rfc3339 : dateFormat().format(ms);
}

/** With seconds. */
export function instantText(rfc3339: string): string {
  const ms = Date.parse(rfc3339);
  return Number.isNaN(ms) ? rfc3339 : instants().format(ms);
}

const STEPS = [
  ["second", 60],
  ["minute", 60],
  ["hour", 24],
  ["day", 30],
  ["month", 12],
  ["year", Number.POSITIVE_INFINITY],
] as const;

export function agoText(rfc3339: string): string {
  let amount = (Date.parse(rfc3339) - Date.now()) / 1000;
  if (Number.isNaN(amount)) return rfc3339;
  for (const [unit, size] of STEPS) {
    if (Math.abs(amount) < size) return relativeFormat().format(Math.round(amount), unit);
    amount /= size;
  }
  return rfc3339;
}

export function monthText(rfc3339: string): string {
  return months().format(Date.parse(rfc3339));
}

const TWO_DAYS_MS = 2 * 86_400_000;

/** Appended to a date without a time, which then lasts until the end of that day in the user's time zone. */
export const END_OF_DAY = "T23:59:59";

/** For example "in 3 hours", or the date if it is farther away or has no time. */
export function whenText(rfc3339: string): string {
  const ms = Date.parse(rfc3339);
  const isDay = rfc3339.endsWith(END_OF_DAY) || Math.abs(ms - Date.now()) > TWO_DAYS_MS;
  // East of UTC, the last second of a UTC day is already the next day.
  return isDay ? days().format(Date.parse(rfc3339.replace(/(T23:59:59)Z$/, "$1"))) : agoText(rfc3339);
}

/** Converts 3661 to "1 h 1 min 1 s". @param isShort omits the smaller units, for a countdown */
export function lengthText(seconds: number, isShort = false): string {
  const [days, hours] = [Math.floor(seconds / 86_400), Math.floor(seconds / 3600) % 24];
  const [minutes, rest] = [Math.floor(seconds / 60) % 60, Math.floor(seconds) % 60];
  const parts = [
    [t.unitDays, days],
    [t.unitHours, hours],
    [t.unitMinutes, minutes],
    [t.unitSeconds, rest],
  ] as const;
  const first = parts.findIndex(([, count]) => count > 0);
  if (first < 0) return fill(t.unitSeconds, { count: 0 });
  return parts
    .slice(first, isShort ? first + (first < 2 ? 2 : 1) : undefined)
    .filter(([, count]) => count > 0)
    .map(([unit, count]) => fill(unit, { count }))
    .join(" ");
}

const UNITS = ["B", "KB", "MB", "GB", "TB"];

export function sizeText(bytes: number): string {
  const power = Math.min(UNITS.length - 1, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  const amount = bytes / 1000 ** power;
  return `${numberText(amount < 10 && power > 0 ? amount : Math.round(amount))} ${UNITS[power]}`;
}

/** @param seconds since 1970 */
export function clockText(seconds: number): string {
  return clocks().format(seconds * 1000);
}
