// Reads the storage, seals and limits from the configuration of the old server.

import { join } from "node:path";
import { type ConfigSource, parseSources, readConfigSources } from "#config/files/config-sources.ts";
import { nodeFiles } from "#config/files/file-access.ts";
import { parseBoolean } from "#lib/base/boolean-text.ts";
import type { HclItem, HclObject, HclValue } from "#lib/base/hcl/ast.ts";
import { HclError } from "#lib/base/hcl/ast.ts";
import { HclReader } from "#lib/base/hcl/hcl-block.ts";
import { typedBlocks } from "#lib/base/hcl/typed-blocks.ts";
import { formatProblem, ProblemList } from "#lib/config-reader/config-problem.ts";
import { CliError } from "../../cli-error.ts";
import { mergedLimits, type ServerLimits } from "./old-limits.ts";
import type { StorageSettings } from "./storages/storage-settings.ts";

interface OldStorage {
  readonly file: string;
  readonly type: string;
  readonly settings: StorageSettings;
}

export interface OldConfig {
  /** Several if the files of a directory disagree: Vault uses the one that the file system lists last. */
  readonly storages: readonly OldStorage[];
  /** The seal blocks alone, as JSON; `undefined`: the server needs unseal keys. */
  readonly seal: string | undefined;
  /** Settings that restrict clients, for the cluster to compare with its own. */
  readonly limits: ServerLimits;
}

/** @param paths of files or directories, in the order of the old server's flags @throws CliError */
export function readOldConfig(...paths: readonly string[]): OldConfig {
  const problems = new ProblemList();
  const groups = [...new Set(paths)].map((path) =>
    readConfigSources([path, ...hiddenFilesIn(path)], nodeFiles, problems),
  );
  const object = parseSources(groups.flat(), problems);
  const [problem] = problems.of("error");
  if (problem) throw new CliError(`Error reading the old server's configuration: ${formatProblem(problem)}`);
  try {
    const storages = groups.map(storagesIn).findLast((found) => found.length > 0) ?? [];
    const limits = mergedLimits(groups.flat().map(limitsIn));
    return { storages, limits, seal: sealIn(withLowercaseNames(object)) };
  } catch (error) {
    if (!(error instanceof HclError)) throw error;
    const reason = `${paths.join(", ")}: ${error.message}`;
    throw new CliError(`Error reading the old server's configuration: ${reason}`, 1, error);
  }
}

/** Unlike Coffer, Vault also loads hidden files, except editors' lock files. */
function hiddenFilesIn(directory: string): string[] {
  return (nodeFiles.list(directory) ?? [])
    .filter((name) => /^\.(?!#)/.test(name) && /\.(?:hcl|json)$/.test(name))
    .map((name) => join(directory, name))
    .filter((path) => nodeFiles.facts(path)?.kind === "file");
}

function objectIn(source: ConfigSource): HclObject {
  return withLowercaseNames(parseSources([source], new ProblemList()));
}

/** Each file's storage, without duplicates. */
function storagesIn(sources: readonly ConfigSource[]): OldStorage[] {
  const found = new Map<string, OldStorage>();
  for (const source of sources) {
    const reader = new HclReader(objectIn(source));
    // `backend` is the legacy name of `storage`.
    const [block] = [...reader.blocks("storage", 1), ...reader.blocks("backend", 1)];
    if (!block) continue;
    const storage = { file: source.name, type: block.labels[0] ?? "", settings: textsIn(block.object) };
    found.set(JSON.stringify([storage.type, [...storage.settings].sort()]), storage);
  }
  return [...found.values()];
}

/** Vault matches the names of its settings and blocks in any case. */
function withLowercaseNames(object: HclObject): HclObject {
  const items = object.items.map(({ keys: [first, ...labels], ...item }): HclItem => {
    return { ...item, keys: [{ ...first, name: first.name.toLowerCase() }, ...labels] };
  });
  return { ...object, items };
}

function sealIn(object: HclObject): string | undefined {
  const reader = new HclReader(object);
  // Vault also accepts seals under these legacy names.
  const seals = ["seal", "hsm", "kms"]
    .flatMap((name) => reader.blocks(name, 1))
    .map(({ labels: [type = ""], object: block }) => ({ type, settings: textsIn(block) }))
    .filter(({ type, settings }) => type !== "shamir" && settings.get("disabled") !== "true")
    .map(({ type, settings }) => ({ [type]: Object.fromEntries(settings) }));
  return seals.length === 0 ? undefined : JSON.stringify({ seal: seals });
}

function limitsIn(source: ConfigSource): ServerLimits {
  const object = objectIn(source);
  const ttls = [...textsIn(object)].filter(([name]) => /^(?:default|max)_lease_ttl$/.test(name));
  // Within a file, a block replaces an earlier one for the same auth method.
  const lockouts = typedBlocks(new HclReader(object).blocks("user_lockout")).map(
    ({ labels: [method = ""], object: block }) =>
      [method, Object.fromEntries(textsIn(withLowercaseNames(block)))] as const,
  );
  const deniesSlashes =
    parseBoolean(textsIn(object).get("deny_slash_in_templated_paths") || "false") !== false;
  return { ttls: Object.fromEntries(ttls), lockouts: Object.fromEntries(lockouts), deniesSlashes };
}

/** A block's attributes, without nested lists and blocks. */
function textsIn({ items }: HclObject): Map<string, string> {
  const pairs = items.map(({ keys: [{ name }], value }) => [name, textOf(value)] as const);
  return new Map(pairs.filter((pair): pair is [string, string] => pair[1] !== undefined));
}

function textOf(value: HclValue): string | undefined {
  if (value.kind === "string") return value.value;
  if (value.kind === "number") return value.text;
  return value.kind === "boolean" ? String(value.value) : undefined;
}
