// Parses JSON without losing digits of numbers: a secret must not change when it is read and written back.

/** `JSON.rawJSON` and the source text of values, which browsers added between 2023 and 2025. */
interface JsonWithSource {
  rawJSON?(text: string): unknown;
  isRawJSON?(value: unknown): boolean;
}

const { rawJSON, isRawJSON } = JSON as unknown as JsonWithSource;

/**
 * Matches numbers that may lose digits. Most responses have none, and are then parsed ten times faster.
 * The seconds of a time do not match, since there is no quote before their colon.
 */
const DOUBTFUL = /(?:^|"\s*:|[,[\s])(?:-0|-?\d{16}|-?\d+[.eE])/;

export function parseJson(text: string): unknown {
  if (!DOUBTFUL.test(text)) return JSON.parse(text);
  return JSON.parse(text, function keep(_, value: unknown, context?: { source?: string }) {
    const source = context?.source;
    if (typeof value !== "number" || source === undefined || String(value) === source) return value;
    return rawJSON ? rawJSON(source) : value;
  } as (key: string, value: unknown) => unknown);
}

export type JsonObject = Readonly<Record<string, unknown>>;

export function isObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !isRawJSON?.(value);
}

export function objectOf(value: unknown): JsonObject {
  return isObject(value) ? value : {};
}

/** For keys that users choose, which may be `__proto__` or `constructor`. */
export function ownValue(data: JsonObject, name: string): unknown {
  return Object.hasOwn(data, name) ? data[name] : undefined;
}

export function textOf(value: unknown): string {
  if (typeof value === "string") return value;
  return value === undefined || value === null ? "" : JSON.stringify(value);
}

export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

export function textsOf(value: unknown): readonly string[] {
  return listOf(value).map(textOf);
}

export function numberOf(value: unknown): number {
  return typeof value === "number" ? value : Number(textOf(value)) || 0;
}

export function isSame(one: unknown, other: unknown): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}
