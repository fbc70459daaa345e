// A program's own log: level, format, file and rotation.
import type { HclValue } from "#lib/base/hcl/ast.ts";
import { toText, unfit } from "#lib/base/hcl/convert-hcl.ts";
import type { LogLevel } from "#lib/base/logger.ts";
import { type KeyTable, overriddenBy, used } from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";

export type FileLogOptions = SettingsOf<typeof readFileLog>;

export type LogOptions = SettingsOf<typeof readLog>;

export const FILE_LOG_KEYS = {
  log_level: used('"trace", "debug", "info", "warn" or "error".', {
    defaultValue: '"info"',
    flag: "log-level",
    reloads: true,
    fileWinsOnReload: true,
    ...overriddenBy("LOG_LEVEL"),
  }),
  log_format: used('"standard" or "json".', {
    defaultValue: '"standard"',
    flag: "log-format",
    ...overriddenBy("LOG_FORMAT"),
  }),
  log_file: used("Additional log file.", { flag: "log-file" }),
  log_rotate_bytes: used("Rotate the log file at this size; 0 means no limit.", {
    defaultValue: "0",
    flag: "log-rotate-bytes",
  }),
  log_rotate_duration: used("Time after which the log file is rotated.", {
    defaultValue: '"24h"',
    flag: "log-rotate-duration",
  }),
  log_rotate_max_files: used("Number of rotated files to keep; 0 keeps all, -1 none.", {
    defaultValue: "0",
    flag: "log-rotate-max-files",
  }),
} satisfies KeyTable;

export const LOG_KEYS = {
  ...FILE_LOG_KEYS,
  log_requests_level: used('Log level for completed requests, or "off".', {
    defaultValue: '"off"',
    reloads: true,
  }),
} satisfies KeyTable;

type LogKey = keyof typeof LOG_KEYS;

/** Names of levels, with Vault's synonyms. */
const LEVELS: ReadonlyMap<string, LogLevel> = new Map([
  ["trace", "trace"],
  ["debug", "debug"],
  ["info", "info"],
  ["notice", "info"],
  ["warn", "warn"],
  ["warning", "warn"],
  ["error", "error"],
  ["err", "error"],
]);

export function readLog(stanza: Stanza<LogKey>) {
  return {
    ...readFileLog(stanza),
    /** The level at which completed requests are logged; `undefined` for none. */
    requestsLevel: asLevel(stanza.value("log_requests_level", toLevelOrOff)),
  };
}

export function readFileLog(stanza: Stanza<keyof typeof FILE_LOG_KEYS>) {
  const rotateBytes = stanza.byteSize("log_rotate_bytes");
  const maxFiles = stanza.integer("log_rotate_max_files", { min: -1, max: 100_000 }) ?? 0;
  return {
    level: asLevel(stanza.value("log_level", toLevelWord)) ?? "info",
    format: stanza.wordOf("log_format", ["standard", "json"] as const) ?? "standard",
    /** Written in addition to standard output. A name that ends in a slash is a directory. */
    file: stanza.word("log_file"),
    rotateBytes: rotateBytes === 0 ? undefined : rotateBytes,
    rotateMs: stanza.durationMs("log_rotate_duration", { min: 60_000, isZeroUnset: true }) ?? 86_400_000,
    rotateMaxFiles: maxFiles === 0 ? undefined : Math.max(0, maxFiles),
  };
}

function toLevelWord(value: HclValue): string {
  const word = toText(value).trim().toLowerCase();
  if (word !== "" && !LEVELS.has(word))
    throw unfit(value, 'must be "trace", "debug", "info", "warn" or "error"');
  return word;
}

function toLevelOrOff(value: HclValue): string {
  const word = toText(value).trim().toLowerCase();
  return word === "off" ? word : toLevelWord(value);
}

function asLevel(word: string | undefined): LogLevel | undefined {
  return word === undefined ? undefined : LEVELS.get(word);
}
