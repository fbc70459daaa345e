// Opens the log of the process: standard error, and a file if one is configured.
import { join } from "node:path";
import type { LogOptions } from "#config/log.ts";
import type { Logger } from "#lib/base/logger.ts";
import { LogFile } from "#lib/logging/log-file.ts";
import { LogRotation } from "#lib/logging/log-rotation.ts";
import { systemClock } from "../system-clock.ts";
import type { SharedMemory } from "../threads/shared-memory.ts";
import { LogLevels } from "./log-levels.ts";
import { LogSink } from "./log-sink.ts";

/** If the configuration names a directory, the file is created there. */
const DEFAULT_NAME = "vault.log";

export type ThreadLogOptions = Readonly<ReturnType<typeof threadLogOptions>>;

export function threadLogOptions({ format, file }: LogOptions) {
  return { format, file: file?.endsWith("/") ? join(file, DEFAULT_NAME) : file };
}

export function openLog({ format, file }: ThreadLogOptions, memory: SharedMemory): LogSink {
  return new LogSink({
    format,
    file: file === undefined ? undefined : new LogFile(file, memory.logFile),
    levels: new LogLevels(memory.logLevels),
  });
}

export interface RunningLog {
  logger: Logger;
  /** SIGHUP. */
  reload(options: LogOptions): void;
  close(): void;
}

/** Called on the main thread. @throws the system's error when the log file cannot be opened */
export function startLogging(memory: SharedMemory, options: LogOptions): RunningLog {
  const levels = new LogLevels(memory.logLevels);
  levels.configure(options.level);
  const threadOptions = threadLogOptions(options);
  const logger = openLog(threadOptions, memory);
  const { file } = threadOptions;
  const rotation =
    file === undefined
      ? undefined
      : new LogRotation({
          path: file,
          memory: memory.logFile,
          limits: options,
          logger,
          wallMs: () => systemClock.wallMs(),
        });
  return {
    logger,
    reload({ level }) {
      levels.configure(level);
      rotation?.reopen();
    },
    close: () => rotation?.close(),
  };
}
