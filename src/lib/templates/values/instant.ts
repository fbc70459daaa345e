// Go's time.Time.
import { fromBytes, toBytes } from "../text/byte-text.ts";
import { type CivilTime, formatTime, MONTHS, UTC, WEEKDAYS, type Zone } from "./time-layout.ts";
import { int64, NamedInteger, Struct, type TemplateFunction, type Value } from "./value.ts";

/** January 1 of the year 1, Go's zero time, in milliseconds. */
export const ZERO_TIME_MS = -62_135_596_800_000;
const DAY_MS = 86_400_000;
const RFC3339_NANO = "2006-01-02T15:04:05.999999999Z07:00";

export class Instant extends Struct {
  readonly ms: number;
  readonly zone: Zone;
  readonly nanosecond: number;

  /** @param nanosecond of the second, since `ms` is less precise */
  constructor(ms: number, zone = UTC, nanosecond = new Date(ms).getUTCMilliseconds() * 1_000_000) {
    super("time.Time", {}, { methods: methodsOf(civilTime(ms, zone, nanosecond), ms) });
    this.ms = ms;
    this.zone = zone;
    this.nanosecond = nanosecond;
  }

  format(layout: string): string {
    return toBytes(formatTime(fromBytes(layout), civilTime(this.ms, this.zone, this.nanosecond)));
  }

  override get text(): string {
    return this.format("2006-01-02 15:04:05.999999999 -0700 MST");
  }

  /** The format in JSON, YAML and TOML. */
  get rfc3339(): string {
    return this.format(RFC3339_NANO);
  }
}

/** @param layout a byte text, as the result is */
export const formatMs = (layout: string, ms: number): string => new Instant(ms).format(layout);

function civilTime(ms: number, zone: Zone, nanosecond: number): CivilTime {
  const localMs = ms + zone.offsetMinutes * 60_000;
  const date = new Date(localMs);
  const year = date.getUTCFullYear();
  const startOfYear = new Date(0).setUTCFullYear(year, 0, 1);
  return {
    zone,
    year,
    month: date.getUTCMonth() + 1,
    day: date.getUTCDate(),
    hour: date.getUTCHours(),
    minute: date.getUTCMinutes(),
    second: date.getUTCSeconds(),
    nanosecond,
    weekday: date.getUTCDay(),
    dayOfYear: Math.floor((localMs - startOfYear) / DAY_MS) + 1,
  };
}

type Whole = "year" | "day" | "hour" | "minute" | "second" | "dayOfYear";

function methodsOf(time: CivilTime, ms: number): Record<string, TemplateFunction> {
  const { zone, nanosecond, month, weekday } = time;
  const read = (part: () => Value): TemplateFunction => ({ parameters: [], call: part });
  const whole = (part: Whole): TemplateFunction => read(() => BigInt(time[part]));
  const seconds = BigInt(Math.floor(ms / 1000));
  return {
    Format: {
      parameters: ["string"],
      call: (layout) => toBytes(formatTime(fromBytes(String(layout)), time)),
    },
    String: read(() => new Instant(ms, zone, nanosecond).text),
    UTC: read(() => new Instant(ms, UTC, nanosecond)),
    IsZero: read(() => ms === ZERO_TIME_MS),
    Unix: read(() => int64(seconds)),
    UnixMilli: read(() => int64(BigInt(ms))),
    UnixNano: read(() => int64(seconds * 1_000_000_000n + BigInt(nanosecond))),
    Year: whole("year"),
    Month: read(() => new NamedInteger("time.Month", month, MONTHS[month - 1] ?? "")),
    Day: whole("day"),
    Hour: whole("hour"),
    Minute: whole("minute"),
    Second: whole("second"),
    YearDay: whole("dayOfYear"),
    Weekday: read(() => new NamedInteger("time.Weekday", weekday, WEEKDAYS[weekday] ?? "")),
  };
}
