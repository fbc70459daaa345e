// Exports KV v2 secrets with all remaining versions, in order. The API cannot set version numbers, so
// destroyed placeholders stand in for dropped or deleted versions.
import { isJsonObject, type JsonObject, objectOf, parseJson } from "#lib/client/json-text.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import {
  contentText,
  dataOf,
  type ExportItem,
  type ExportRoute,
  pathsBelow,
  put,
  type TargetWrite,
} from "./export-item.ts";

export async function* versionedSecrets(route: ExportRoute): AsyncGenerator<ExportItem> {
  const { source, path, isNew } = route;
  const config = isNew ? dataOf(await source.read(`${path}config`)) : {};
  const settings = { kind: "settings", what: `the settings of ${path}` };
  // Set before the secrets, or versions get lost. Settings that block or delete writes come last.
  if (config.max_versions)
    yield { ...settings, writes: [put(`${path}config`, { max_versions: config.max_versions })] };
  for await (const name of pathsBelow(source, `${path}metadata/`)) {
    const item = await secretAt(route, name);
    if (item) yield item;
  }
  const late = given(config, LATE);
  if (late) yield { ...settings, writes: [put(`${path}config`, late)] };
}

const EARLY = ["max_versions", "custom_metadata"];
const LATE = ["cas_required", "delete_version_after"];

function given(settings: JsonObject, names: readonly string[]): JsonObject | undefined {
  const set = names.filter((name) => settings[name] && settings[name] !== "0s");
  return set.length === 0 ? undefined : Object.fromEntries(set.map((name) => [name, settings[name] ?? null]));
}

/** The content as text; `undefined`: deleted or destroyed. */
type Version = string | undefined;

/** `undefined`: the target already has the same latest version. */
async function secretAt(
  { source, target, path, isNew }: ExportRoute,
  name: string,
): Promise<ExportItem | undefined> {
  const metadata = dataOf(await source.read(`${path}metadata/${name}`));
  const there = isNew ? undefined : (await target.read(`${path}metadata/${name}`))?.data;
  const numbers = Object.keys(objectOf(metadata.versions)).map(Number);
  const read = (number: number) => versionAt(source, `${path}data/${name}`, number);
  numbers.sort((a, b) => a - b);
  const newest = numbers.at(-1);
  const newestThere = there && (await versionAt(target, `${path}data/${name}`, 0));
  const last = newest === undefined ? undefined : await read(newest);
  if (there && newestThere === last) return undefined;
  const versions: Version[] = [];
  for (const number of numbers.slice(0, -1)) versions.push(await read(number));
  if (newest !== undefined) versions.push(last);
  // An earlier export has already written it.
  const known = there && newestThere !== undefined ? versions.lastIndexOf(newestThere) + 1 : 0;
  const added = versions.slice(known);
  const current = Number(there?.current_version ?? 0);
  const [early, late] = [given(metadata, EARLY), given(metadata, LATE)];
  return {
    kind: "secrets",
    what: `the secret ${path}${name}`,
    ...(there && known === 0 && { replaces: "a different value, which is kept as an earlier version" }),
    earlierVersions: Math.max(0, added.length - 1),
    writes: [
      ...(early ? [put(`${path}metadata/${name}`, early)] : []),
      ...added.flatMap((version, at) => writesOf(version, { path, name, number: current + at + 1 })),
      ...(late ? [put(`${path}metadata/${name}`, late)] : []),
    ],
  };
}

/** @param number 0: the newest one */
async function versionAt(client: VaultClient, path: string, number: number): Promise<Version> {
  const query = number === 0 ? [] : ([["version", String(number)]] as const);
  const { data } = dataOf(await client.read(path, query));
  return isJsonObject(data) ? contentText(data) : undefined;
}

interface Place {
  readonly path: string;
  readonly name: string;
  /** The version's number on the target. */
  readonly number: number;
}

function writesOf(version: Version, { path, name, number }: Place): TargetWrite[] {
  const data = version === undefined ? {} : (parseJson(version) as JsonObject);
  // Check-and-set satisfies `cas_required` and detects concurrent writes.
  const write = put(`${path}data/${name}`, { data, options: { cas: number - 1 } });
  return version === undefined ? [write, put(`${path}destroy/${name}`, { versions: [number] })] : [write];
}
