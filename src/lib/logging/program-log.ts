// The log of a program with one thread: lines on standard error, and in a file if one is configured.
import { formatLine } from "#lib/base/log-line.ts";
import { LOG_LEVELS, type LogFields, type Logger, type LogLevel } from "#lib/base/logger.ts";
import { LineOutput, noteOfLoss } from "./line-output.ts";
import { LOG_FILE_BYTES, LogFile } from "./log-file.ts";
import type { RotationLimits } from "./log-rotation.ts";
import { LogRotation } from "./log-rotation.ts";

export type ProgramLogSettings =
  LogStyle | (LogStyle & RotationLimits & { readonly file: string | undefined });

interface LogStyle {
  readonly level: LogLevel;
  readonly format: "standard" | "json";
}

/** From the flags -log-level and -log-format. @throws Error for a level that does not exist */
export function logSettingsOf(level = "info", format = "standard"): LogStyle {
  const found = LOG_LEVELS.find((one) => one === level.toLowerCase());
  if (found === undefined) throw new Error(`-log-level must be ${LOG_LEVELS.join(", ")}`);
  return { level: found, format: format === "json" ? "json" : "standard" };
}

interface OpenedFile {
  readonly file: LogFile;
  readonly rotation: LogRotation;
}

export class ProgramLog implements Logger, Disposable {
  readonly #name: string;
  #settings: ProgramLogSettings;
  #opened: OpenedFile | undefined;
  readonly #output = new LineOutput((lines) => noteOfLoss(lines, this.#settings.format));
  readonly trace = this.#at("trace");
  readonly debug = this.#at("debug");
  readonly info = this.#at("info");
  readonly warn = this.#at("warn");
  readonly error = this.#at("error");

  /** @throws the system's error when the log file cannot be opened */
  constructor(settings: ProgramLogSettings, name: string) {
    this.#name = name;
    this.#settings = settings;
    this.#opened = this.#open(settings);
  }

  /** Applies new settings and reopens the file, which may have moved. On error the old file stays in use. */
  reload(settings: ProgramLogSettings = this.#settings): void {
    const opened = this.#open(settings);
    this[Symbol.dispose]();
    this.#settings = settings;
    this.#opened = opened;
  }

  named(): Logger {
    return this;
  }

  [Symbol.dispose](): void {
    this.#opened?.rotation.close();
    this.#opened?.file.close();
    this.#opened = undefined;
  }

  #open(settings: ProgramLogSettings): OpenedFile | undefined {
    if (!("file" in settings) || settings.file === undefined) return undefined;
    const { file, ...limits } = settings;
    const path = file.endsWith("/") ? `${file}${this.#name}.log` : file;
    const memory = new SharedArrayBuffer(LOG_FILE_BYTES);
    const rotation = new LogRotation({ path, memory, limits, logger: this, wallMs: Date.now });
    return { file: new LogFile(path, memory), rotation };
  }

  #at(level: LogLevel): (message: string, fields?: LogFields) => void {
    return (message, fields = {}) => {
      if (LOG_LEVELS.indexOf(level) < LOG_LEVELS.indexOf(this.#settings.level)) return;
      const line = { atMs: Date.now(), level, name: this.#name, message, fields };
      const text = formatLine(line, this.#settings.format);
      this.#output.write(text);
      this.#opened?.file.write(text);
    };
  }
}
