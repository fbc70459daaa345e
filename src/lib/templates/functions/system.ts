// Functions that use the environment, files and the clock.
import { constants } from "node:os";
import { FunctionError, SafeError } from "../function-error.ts";
import type { TemplateFiles, TemplatePorts } from "../ports.ts";
import { fromBytes, ofBuffer, toBuffer, toBytes } from "../text/byte-text.ts";
import { trimSpace } from "../text/letters.ts";
import { formatMs } from "../values/instant.ts";
import { define, defineOpen, type Functions } from "./define.ts";

const RFC3339 = "2006-01-02T15:04:05Z07:00";

export function systemFunctions(ports: TemplatePorts): Functions {
  const variable = (name: string): string | undefined => {
    const value = ports.environmentVariable(fromBytes(name));
    return value === undefined ? undefined : toBytes(value);
  };
  return {
    env: define(["string"], (name) => variable(name) ?? ""),
    mustEnv: define(["string"], (name) => {
      const value = variable(name);
      if (value) return value;
      throw new FunctionError(
        `required environment variable ${name} is empty`,
        "the environment variable is empty",
      );
    }),
    envOrDefault: define(["string", "string"], (name, otherwise) => variable(name) ?? otherwise),
    file: define(["string"], (name) => {
      const path = fromBytes(trimSpace(name));
      if (path === "") return "";
      return ofBuffer(attempt(() => ports.files.read(path)));
    }),
    timestamp: defineOpen([], "string", (...layouts) => {
      if (layouts.length > 1) {
        throw new SafeError(
          `timestamp: wrong number of arguments, expected 0 or 1, but got ${layouts.length}`,
        );
      }
      const [layout = RFC3339] = layouts;
      return layout === "unix" ? String(Math.floor(ports.nowMs() / 1000)) : formatMs(layout, ports.nowMs());
    }),
    writeToFile: defineOpen(["string", "string", "string", "string"], "string", (...texts) => {
      writeFile(ports.files, texts);
      return "";
    }),
  };
}

/** The arguments are path, user, group, permissions, optional flags, and the content. */
function writeFile(files: TemplateFiles, texts: readonly string[]): void {
  const [path = "", user = "", group = "", permissions = ""] = texts;
  const content = texts.length > 4 ? texts.at(-1) : undefined;
  const flags = texts.length === 6 ? (texts[4] ?? "") : "";
  if (content === undefined) throw new SafeError("writeToFile: the content is missing");
  if (!/^[0-7]{1,11}$/.test(permissions)) {
    throw new SafeError('writeToFile: the permissions must be octal, such as "0640"');
  }
  const text = flags.includes("newline") ? `${content}\n` : content;
  const options = {
    permissions: Number.parseInt(permissions, 8),
    user: fromBytes(user),
    group: fromBytes(group),
    appends: flags.includes("append"),
  };
  attempt(() => files.write(fromBytes(path), toBuffer(text), options));
}

/** Reports errors of the file system as template errors. */
function attempt<T>(run: () => T): T {
  try {
    return run();
  } catch (error) {
    if (error instanceof FunctionError) throw error;
    const { code } = error as NodeJS.ErrnoException;
    const reason = code && Object.hasOwn(constants.errno, code) ? `file error ${code}` : undefined;
    throw new FunctionError(toBytes(error instanceof Error ? error.message : String(error)), reason);
  }
}
