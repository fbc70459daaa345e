// Reads the storage, seals and limits from the configuration of the old server.
import { parseSources, readConfigSources } from "#config/files/config-sources.ts";
import { nodeFiles } from "#config/files/file-access.ts";
import type { HclObject, HclValue } from "#lib/base/hcl/ast.ts";
import { HclError } from "#lib/base/hcl/ast.ts";
import { HclReader } from "#lib/base/hcl/hcl-block.ts";
import { typedBlocks } from "#lib/base/hcl/typed-blocks.ts";
import { formatProblem, ProblemList } from "#lib/config-reader/config-problem.ts";
import { CliError } from "../../cli-error.ts";
import type { StorageSettings } from "./storages/storage-settings.ts";

export interface OldConfig {
  /** `undefined`: not configured. */
  readonly storage: { readonly type: string; readonly settings: StorageSettings } | undefined;
  /** The seal blocks alone, as JSON; `undefined`: the server needs unseal keys. */
  readonly seal: string | undefined;
  /** Settings that restrict clients, for the cluster to compare with its own. */
  readonly limits: {
    readonly ttls: Readonly<Record<string, string>>;
    readonly lockouts: Readonly<Record<string, Readonly<Record<string, string>>>>;
  };
}

/** @param path of a file or directory @throws CliError */
export function readOldConfig(path: string): OldConfig {
  const problems = new ProblemList();
  const object = parseSources(readConfigSources([path], nodeFiles, problems), problems);
  const [problem] = problems.of("error");
  if (problem) throw new CliError(`Error reading the old server's configuration: ${formatProblem(problem)}`);
  try {
    return configIn(object);
  } catch (error) {
    if (!(error instanceof HclError)) throw error;
    throw new CliError(`Error reading the old server's configuration: ${path}: ${error.message}`, 1, error);
  }
}

function configIn(object: HclObject): OldConfig {
  const reader = new HclReader(object);
  // `backend` is the legacy name of `storage`.
  const [storage] = [...reader.blocks("storage", 1), ...reader.blocks("backend", 1)];
  const seals = reader
    .blocks("seal", 1)
    .map(({ labels: [type = ""], object: block }) => ({ type, settings: textsIn(block) }))
    .filter(({ type, settings }) => type !== "shamir" && settings.get("disabled") !== "true");
  const ttls = [...textsIn(object)].filter(([name]) => /^(?:default|max)_lease_ttl$/.test(name));
  const lockouts = new Map<string, Record<string, string>>();
  for (const {
    labels: [method = ""],
    object: block,
  } of typedBlocks(reader.blocks("user_lockout"))) {
    lockouts.set(method, { ...lockouts.get(method), ...Object.fromEntries(textsIn(block)) });
  }
  return {
    limits: { ttls: Object.fromEntries(ttls), lockouts: Object.fromEntries(lockouts) },
    storage: storage && { type: storage.labels[0] ?? "", settings: textsIn(storage.object) },
    seal:
      seals.length === 0
        ? undefined
        : JSON.stringify({
            seal: seals.map(({ type, settings }) => ({ [type]: Object.fromEntries(settings) })),
          }),
  };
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
