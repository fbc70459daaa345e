// Writes the log lines of a thread to standard error, the log file and monitors. Each thread writes directly,
// so that no thread depends on another, and with one call per line, so that lines never mix.
import { BroadcastChannel } from "node:worker_threads";
import { formatLine, type LogFormat, type LogLine } from "#lib/base/log-line.ts";
import { LOG_LEVELS, type LogFields, type Logger, type LogLevel } from "#lib/base/logger.ts";
import { LineOutput, noteOfLoss } from "#lib/logging/line-output.ts";
import type { LogFile } from "#lib/logging/log-file.ts";
import type { LoggerSlot, LogLevels } from "./log-levels.ts";

const CHANNEL = "coffer-log";
/** Maximum number of lines per second and thread. */
const MAX_LINES = 2000;
const SECOND_MS = 1000;

/** Sends log lines to the monitors on all threads, over a lazily opened channel. Reports dropped lines. */
class LogTap {
  #channel: BroadcastChannel | undefined;
  #secondMs = 0;
  #lines = 0;

  pass(line: LogLine): void {
    if (line.atMs - this.#secondMs >= SECOND_MS || line.atMs < this.#secondMs) {
      this.#secondMs = line.atMs;
      this.#lines = 0;
    }
    this.#lines++;
    if (this.#lines > MAX_LINES) return;
    const isLast = this.#lines === MAX_LINES;
    this.#post(
      isLast ? { ...line, level: "warn", message: "too many log lines to monitor", fields: {} } : line,
    );
  }

  #post(line: LogLine): void {
    if (!this.#channel) {
      this.#channel = new BroadcastChannel(CHANNEL);
      this.#channel.unref();
    }
    this.#channel.postMessage(line);
  }
}

/** Receives the lines of all threads. @returns a function that unsubscribes, to be called once */
export function listenToLog(hear: (line: LogLine) => void): () => void {
  const channel = new BroadcastChannel(CHANNEL);
  channel.onmessage = (message) => hear((message as { data: LogLine }).data);
  channel.unref();
  return () => channel.close();
}

export interface LogSinkOptions {
  format: LogFormat;
  /** Written in addition to standard error. */
  file?: LogFile | undefined;
  /** Shared by all threads. SIGHUP and sys/loggers change them. */
  levels: LogLevels;
}

export class LogSink implements Logger {
  readonly #options: LogSinkOptions;
  readonly #name: string;
  readonly #slot: LoggerSlot;
  readonly #tap: LogTap;
  readonly #output: LineOutput;
  /** How many lines this thread has written, by level as in LOG_LEVELS. */
  readonly written: number[];

  constructor(options: LogSinkOptions, name = "", root?: LogSink) {
    this.#options = options;
    this.#name = name;
    this.#slot = name === "" ? undefined : options.levels.enter(name);
    this.#tap = root ? root.#tap : new LogTap();
    this.#output = root ? root.#output : new LineOutput((lines) => noteOfLoss(lines, options.format));
    this.written = root ? root.written : LOG_LEVELS.map(() => 0);
  }

  trace(message: string, fields?: LogFields): void {
    this.#log("trace", message, fields);
  }

  debug(message: string, fields?: LogFields): void {
    this.#log("debug", message, fields);
  }

  info(message: string, fields?: LogFields): void {
    this.#log("info", message, fields);
  }

  warn(message: string, fields?: LogFields): void {
    this.#log("warn", message, fields);
  }

  error(message: string, fields?: LogFields): void {
    this.#log("error", message, fields);
  }

  named(name: string): Logger {
    return new LogSink(this.#options, this.#name === "" ? name : `${this.#name}.${name}`, this);
  }

  #log(level: LogLevel, message: string, fields: LogFields = {}): void {
    const { levels } = this.#options;
    const rank = LOG_LEVELS.indexOf(level);
    const isWritten = rank >= levels.threshold(this.#slot);
    const isMonitored = rank >= levels.monitored;
    if (!isWritten && !isMonitored) return;
    const line = { atMs: Date.now(), level, name: this.#name, message, fields };
    if (isWritten) this.#write(line, rank);
    if (isMonitored) this.#tap.pass(line);
  }

  #write(line: LogLine, rank: number): void {
    this.written[rank] = (this.written[rank] ?? 0) + 1;
    const { file, format } = this.#options;
    const text = formatLine(line, format);
    this.#output.write(text);
    file?.write(text);
  }
}
