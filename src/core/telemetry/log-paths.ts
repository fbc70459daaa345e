// sys/loggers: reads and changes the log levels of this node until the next start or SIGHUP.
import type { LogLevel } from "#lib/base/logger.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { systemPath, systemReads } from "../model/system-path.ts";
import type { LoggerService } from "./telemetry-service.ts";

/** The names of log levels that Vault accepts, in any case, with or without spaces around them. */
const LEVELS: ReadonlyMap<string, LogLevel> = new Map([
  ["trace", "trace"],
  ["debug", "debug"],
  ["", "info"],
  ["notice", "info"],
  ["info", "info"],
  ["warn", "warn"],
  ["warning", "warn"],
  ["err", "error"],
  ["error", "error"],
]);

export function logLevelOf(word: string): LogLevel | undefined {
  return LEVELS.get(word.toLowerCase().trim());
}

const ALL = { level: text("trace, debug, info, warn or error.") };
const ONE = { ...ALL, name: text("Name of a logger.") };

/** Log levels are not replicated, so each node serves these paths locally. */
const HERE = { access: "token", runsOn: "asked" } as const;

export function loggerPaths(loggers: LoggerService): AnyPath<unknown>[] {
  return [
    systemPath(ALL, {
      ...HERE,
      pattern: "loggers",
      summary: "Levels of all loggers of this node.",
      operations: {
        read: systemReads(() => ({ data: Object.fromEntries(sorted(loggers)) })),
        update: systemReads(({ fields }) => void loggers.setLevel(undefined, requireLevel(fields.level))),
        delete: systemReads(() => void loggers.resetLevel(undefined)),
      },
    }),
    systemPath(ONE, {
      ...HERE,
      pattern: "loggers/:name",
      summary: "Level of one logger of this node.",
      operations: {
        read: systemReads(({ fields }) => {
          const level = loggers.levels().get(fields.name ?? "");
          return { data: level === undefined ? {} : { [fields.name ?? ""]: level } };
        }),
        update: systemReads(
          ({ fields }) =>
            void requireKnown(loggers.setLevel(fields.name, requireLevel(fields.level)), fields.name),
        ),
        delete: systemReads(({ fields }) => void requireKnown(loggers.resetLevel(fields.name), fields.name)),
      },
    }),
  ];
}

function sorted(loggers: LoggerService): [string, LogLevel][] {
  return [...loggers.levels()].sort(([a], [b]) => (a < b ? -1 : 1));
}

function requireLevel(word: string | undefined): LogLevel {
  if (word === undefined || word === "") throwInvalid("level is required");
  const level = logLevelOf(word);
  if (level === undefined) {
    throwInvalid(`invalid level provided: unknown log level: ${word}`);
  }
  return level;
}

function requireKnown(isKnown: boolean, name: string | undefined): void {
  if (!isKnown) throwInvalid(`logger ${JSON.stringify(name)} not found`);
}
