// Writes a plugin's output to the server's log: JSON lines with their level and fields, others unchanged. The
// number of lines is limited, so that a plugin cannot fill the disk.
import type { LogFields, Logger, LogLevel } from "#lib/base/logger.ts";
import { LOG_LEVELS } from "#lib/base/logger.ts";

const MAX_LINE = 8192;
const MAX_FIELDS = 20;
/** Per interval. */
const MAX_LINES = 200;
const INTERVAL_MS = 1000;

export interface PluginLogOptions {
  readonly logger: Logger;
  monotonicMs(): number;
}

export class PluginLog {
  readonly #options: PluginLogOptions;
  #intervalMs = Number.NEGATIVE_INFINITY;
  #lines = 0;

  constructor(options: PluginLogOptions) {
    this.#options = options;
  }

  write(line: string): void {
    const nowMs = this.#options.monotonicMs();
    if (nowMs - this.#intervalMs >= INTERVAL_MS) {
      this.#intervalMs = nowMs;
      this.#lines = 0;
    }
    const lines = ++this.#lines;
    if (lines <= MAX_LINES && line.trim() !== "") this.#log(line);
    if (lines === MAX_LINES + 1) {
      const what = "the plugin prints too many lines: the rest of this second is omitted";
      this.#options.logger.warn(what, { lines: MAX_LINES });
    }
  }

  /** Reads a stream to its end. Otherwise a full pipe would block the plugin. */
  read(stream: NodeJS.ReadableStream): void {
    stream.on("data", this.lines());
    stream.on("error", () => {});
  }

  /** @returns a function that splits UTF-8 into lines. Chunks may split a character. */
  lines(): (piece: Uint8Array) => void {
    const decoder = new TextDecoder();
    let rest = "";
    return (piece) => {
      const lines = (rest + decoder.decode(piece, { stream: true })).split("\n");
      rest = (lines.pop() ?? "").slice(0, MAX_LINE);
      for (const line of lines) this.write(line.slice(0, MAX_LINE));
    };
  }

  #log(line: string): void {
    const { logger } = this.#options;
    const entry = entryOf(line);
    if (entry) logger[entry.level](entry.message, entry.fields);
    else logger.info(line);
  }
}

interface Entry {
  level: LogLevel;
  message: string;
  fields: LogFields;
}

/** `undefined`: the line is not JSON. */
function entryOf(line: string): Entry | undefined {
  if (!line.startsWith("{")) return undefined;
  try {
    const { "@level": level, "@message": message, ...rest } = JSON.parse(line) as Record<string, unknown>;
    const fields = Object.entries(rest)
      .filter(([name]) => !name.startsWith("@"))
      .slice(0, MAX_FIELDS)
      .map(([name, value]) => [name, typeof value === "object" ? JSON.stringify(value) : value]);
    return {
      level: LOG_LEVELS.find((known) => known === level) ?? "info",
      message: String(message ?? ""),
      fields: Object.fromEntries(fields) as LogFields,
    };
  } catch {
    return undefined;
  }
}
