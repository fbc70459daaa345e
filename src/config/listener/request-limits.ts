// Limits for requests to a listener: size, duration, and the structure of JSON before it is parsed.
import type { HclValue } from "#lib/base/hcl/ast.ts";
import { toText } from "#lib/base/hcl/convert-hcl.ts";
import { DEFAULT_JSON_LIMITS, type JsonLimits } from "#lib/base/json/json-limits.ts";
import { type SettingBounds, toByteSize } from "#lib/config-reader/convert-value.ts";
import { type KeyTable, used } from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";

export type RequestLimits = SettingsOf<typeof readRequestLimits>;

export type HttpTimeouts = SettingsOf<typeof readHttpTimeouts>;

export const REQUEST_LIMIT_KEYS = {
  max_request_size: used("Maximum request body size, up to 1 GiB; 0 uses the default, -1 the maximum.", {
    defaultValue: '"32MiB"',
  }),
  max_request_duration: used("Maximum request duration.", {
    defaultValue: "default_max_request_duration",
  }),
  max_request_json_memory: used("Maximum estimated memory of a parsed JSON body.", {
    defaultValue: "34078720",
  }),
  max_request_json_strings: used("Maximum JSON strings, including keys.", {
    defaultValue: "100000",
  }),
  max_json_depth: used("Maximum JSON nesting depth.", { defaultValue: "500" }),
  max_json_string_value_length: used("Maximum JSON string length.", {
    defaultValue: '"1MiB"',
  }),
  max_json_object_entry_count: used("Maximum JSON object entries.", { defaultValue: "10000" }),
  max_json_array_element_count: used("Maximum JSON array elements.", {
    defaultValue: "10000",
  }),
  max_json_token: used("Maximum JSON tokens.", { defaultValue: "500000" }),
  http_idle_timeout: used("Keep-alive idle timeout.", {
    defaultValue: '"5m"',
  }),
  http_read_header_timeout: used("Timeout for reading request headers.", { defaultValue: '"10s"' }),
  http_read_timeout: used("Timeout for reading the whole request.", { defaultValue: '"30s"' }),
  http_write_timeout: used("Timeout for writing the response; 0 disables it.", {
    defaultValue: "0",
  }),
} satisfies KeyTable;

type RequestLimitKey = keyof typeof REQUEST_LIMIT_KEYS;

const MIB = 1024 * 1024;
const MAX_BODY = 1024 * MIB;
const MAX_MS = 24 * 3_600_000;

export function readRequestLimits(stanza: Stanza<RequestLimitKey>, defaultDurationMs: number) {
  const durationMs = stanza.durationMs("max_request_duration", upTo(MAX_MS));
  return {
    maxRequestBytes: orDefault(stanza.number("max_request_size", upTo(MAX_BODY), toBodySize), 32 * MIB),
    maxRequestDurationMs: orDefault(durationMs, defaultDurationMs),
    json: readJsonLimits(stanza),
  };
}

/** In Vault, a negative size disables the limit. */
function toBodySize(value: HclValue): number {
  return /^-[1-9]\d*$/.test(toText(value)) ? Number.POSITIVE_INFINITY : toByteSize(value);
}

function readJsonLimits(stanza: Stanza<RequestLimitKey>): Readonly<JsonLimits> {
  const limits = DEFAULT_JSON_LIMITS;
  const count = (key: RequestLimitKey, defaultValue: number, max: number): number =>
    orDefault(stanza.integer(key, { min: 0, ...upTo(max) }), defaultValue);
  const size = (key: RequestLimitKey, defaultValue: number, max: number): number =>
    orDefault(stanza.byteSize(key, upTo(max)), defaultValue);
  return {
    maxMemoryBytes: size("max_request_json_memory", limits.maxMemoryBytes, 4 * MAX_BODY),
    maxStrings: count("max_request_json_strings", limits.maxStrings, 10_000_000),
    // The JSON parser is recursive, and its stack allows some thousand levels.
    maxDepth: count("max_json_depth", limits.maxDepth, 2000),
    maxStringBytes: size("max_json_string_value_length", limits.maxStringBytes, MAX_BODY),
    maxObjectEntries: count("max_json_object_entry_count", limits.maxObjectEntries, 10_000_000),
    maxArrayElements: count("max_json_array_element_count", limits.maxArrayElements, 10_000_000),
    maxTokens: count("max_json_token", limits.maxTokens, 100_000_000),
  };
}

export function readHttpTimeouts(stanza: Stanza<RequestLimitKey>) {
  const time = (key: RequestLimitKey): number | undefined => stanza.durationMs(key, upTo(MAX_MS));
  return {
    /** Between two requests of one connection. */
    idleMs: orDefault(time("http_idle_timeout"), 300_000),
    readHeaderMs: orDefault(time("http_read_header_timeout"), 10_000),
    readMs: orDefault(time("http_read_timeout"), 30_000),
    /** 0: no limit. */
    writeMs: time("http_write_timeout") ?? 0,
  };
}

function upTo(max: number): SettingBounds {
  return { max, isCapped: true };
}

/** As in Vault, 0 selects the default and never means "no limit". */
function orDefault(value: number | undefined, defaultValue: number): number {
  return value === undefined || value === 0 ? defaultValue : value;
}
