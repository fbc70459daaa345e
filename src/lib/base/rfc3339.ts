// Times as Go writes them (RFC3339Nano): UTC, fraction without trailing zeros.

/** Go's zero time, which Vault returns for an unset time. */
export const ZERO_TIME = "0001-01-01T00:00:00Z";

let known = { second: Number.NaN, text: "" };

/** @param timeMs milliseconds since the Unix epoch; may have a fraction */
export function formatRfc3339(timeMs: number): string {
  const second = Math.floor(timeMs / 1000);
  // Cached, since consecutive calls usually format the same second.
  if (second !== known.second) known = { second, text: new Date(second * 1000).toISOString().slice(0, -5) };
  return `${known.text}${fraction(Math.floor(timeMs) - second * 1000)}Z`;
}

function fraction(ms: number): string {
  if (ms === 0) return "";
  if (ms % 100 === 0) return `.${ms / 100}`;
  return ms % 10 === 0 ? `.${String(ms / 10).padStart(2, "0")}` : `.${String(ms).padStart(3, "0")}`;
}

const FORM = /^(\d{4})-(\d\d)-(\d\d)[Tt ](\d\d):\d\d:\d\d(?:\.\d{1,9})?(?:[Zz]|[+-]\d\d:\d\d)$/;

/** Milliseconds since the Unix epoch, or `undefined` when `text` is not an RFC3339 time. */
export function parseRfc3339(text: string): number | undefined {
  const [, year, month, day, hour] = (FORM.exec(text) ?? []).map(Number);
  if (year === undefined || month === undefined || day === undefined || hour === undefined) return undefined;
  // JavaScript reads February 30 as March 1 or 2, and 24:00 as the next day.
  const daysOfMonth = new Date(Date.UTC(2000 + (year % 400), month, 0)).getUTCDate();
  const timeMs = day > daysOfMonth || hour > 23 ? Number.NaN : Date.parse(text);
  return Number.isNaN(timeMs) ? undefined : timeMs;
}
