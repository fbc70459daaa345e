// Reads the files of -config and merges them into one object.
import { HclError, type HclObject, type HclString } from "#lib/base/hcl/ast.ts";
import { parseHcl } from "#lib/base/hcl/parse-hcl.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { decodeText, placeOfFault } from "#lib/base/text-file.ts";
import type { ProblemList } from "#lib/config-reader/config-problem.ts";
import { describeReadFault, type FileAccess } from "./file-access.ts";

export interface ConfigSource {
  /** The name of the file in messages. */
  readonly name: string;
  readonly text: string;
}

const LIMITS = { maxLength: 1024 * 1024, maxDepth: 32, maxItems: 10_000 };

const MAX_FILE_BYTES = 1024 * 1024;
const MAX_FILES = 256;

/** @param hasOtherSource whether there is a configuration even if the paths contain no file */
export function readConfigSources(
  paths: readonly string[],
  files: FileAccess,
  problems: ProblemList,
  hasOtherSource = false,
): readonly ConfigSource[] {
  const reject = (name: string, reason: string): undefined => {
    problems.error({ source: name, line: 0, column: 0 }, "", reason);
  };
  const found = paths.map((path) => expand(path, files, reject));
  const names = found.flatMap((group) => group ?? []);
  // Services and containers often name a directory for optional files.
  const report = names.length > 0 || hasOtherSource ? "warn" : "error";
  for (const source of paths.filter((_, at) => found[at]?.length === 0))
    problems[report]({ source, line: 0, column: 0 }, "", "contains no *.hcl or *.json file");
  if (names.length > MAX_FILES) {
    reject(paths[0] ?? "", `is one of more than ${MAX_FILES} configuration files`);
    return [];
  }
  const seen = new Set<string>();
  return names.flatMap((name) => {
    const realPath = files.facts(name)?.realPath ?? name;
    if (seen.has(realPath)) reject(name, "is given twice");
    if (seen.has(realPath)) return [];
    seen.add(realPath);
    const text = readText(name, files, reject);
    return text === undefined ? [] : [{ name, text }];
  });
}

type Reject = (name: string, reason: string) => undefined;

function expand(path: string, files: FileAccess, reject: Reject): readonly string[] | undefined {
  if (files.facts(path)?.kind !== "directory") return [path];
  const entries = files.list(path);
  if (entries === undefined) return reject(path, "cannot be read");
  return entries
    .filter((name) => /\.(?:hcl|json)$/.test(name) && !name.startsWith("."))
    .sort()
    .map((name) => `${withoutLastSlashes(path)}/${name}`)
    .filter((name) => files.facts(name)?.kind !== "directory");
}

function readText(name: string, files: FileAccess, reject: Reject): string | undefined {
  const content = files.read(name, MAX_FILE_BYTES);
  if (typeof content === "string") return reject(name, describeReadFault(content));
  return decodeText(content) ?? reject(name, `is not UTF-8 text${placeOfFault(content)}`);
}

/** Merges all sources into one object. A source that cannot be parsed is reported and skipped. */
export function parseSources(sources: readonly ConfigSource[], problems: ProblemList): HclObject {
  const position = { source: sources[0]?.name ?? "configuration", line: 0, column: 0 };
  const items = sources.flatMap(({ name, text }) => {
    try {
      return parseHcl(text, { ...LIMITS, source: name }).items;
    } catch (error) {
      if (!(error instanceof HclError)) throw error;
      problems.error(error.position, "", error.reason);
      return [];
    }
  });
  return { kind: "object", items, position };
}

export function flagValues(
  flags: Readonly<Record<string, string | undefined>>,
): ReadonlyMap<string, HclString> {
  const values = new Map<string, HclString>();
  for (const [name, value] of Object.entries(flags)) {
    if (value === undefined) continue;
    values.set(name, { kind: "string", value, position: { source: `-${name}`, line: 0, column: 0 } });
  }
  return values;
}
