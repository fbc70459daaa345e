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
  readIfAllowed,
  readTarget,
  type TargetWrite,
  withDoubles,
} from "./export-item.ts";
import { type KnownFields, omittedSettings } from "./exported-settings.ts";

const EARLY = ["max_versions", "custom_metadata"];
const LATE = ["cas_required", "delete_version_after"];
const DEFAULT_MAX_VERSIONS = 10;
const FIELDS: KnownFields = {
  handled: [
    ...EARLY,
    ...LATE,
    ..."versions current_version oldest_version current_metadata_version".split(" "),
    ..."created_time updated_time last_updated_by".split(" "),
  ],
  omitted: ["metadata_cas_required"],
};

export async function* versionedSecrets(route: ExportRoute): AsyncGenerator<ExportItem> {
  const { source, path, isNew } = route;
  const config = isNew ? dataOf(await source.read(`${path}config`)) : {};
  yield* omittedSettings(path, config, FIELDS);
  const settings = { kind: "settings", what: `the settings of ${path}` };
  // Set before the secrets, or versions get lost. Settings that block or delete writes come last.
  if (config.max_versions)
    yield { ...settings, writes: [put(`${path}config`, { max_versions: config.max_versions })] };
  const mountLimit = isNew
    ? Number(config.max_versions ?? 0)
    : yield* settingsOfExistingMount(route, settings);
  for await (const name of pathsBelow(source, `${path}metadata/`)) {
    const metadata = dataOf(await source.read(`${path}metadata/${name}`));
    yield* omittedSettings(`the secret ${path}${name}`, metadata, FIELDS);
    const there = await readTarget(route, `${path}metadata/${name}`);
    // A limit below the mount's has no effect, and Coffer would reject it.
    const effective =
      Number(metadata.max_versions) < mountLimit ? { ...metadata, max_versions: 0 } : metadata;
    const item: ExportItem | undefined =
      typeof there === "string"
        ? { kind: "secrets", what: `the secret ${path}${name}`, reason: there }
        : await secretAt(route, { name, metadata: effective, there }, mountLimit);
    if (item?.earlierVersions !== undefined && hasScheduledDeletion(metadata))
      yield {
        kind: "settings",
        what: `the scheduled deletion of versions of ${path}${name}`,
        reason: "the API cannot set a deletion time: delete them manually on the target server",
      };
    if (item) yield item;
  }
  const late = given(config, LATE);
  if (late) yield { ...settings, writes: [put(`${path}config`, late)] };
}

function hasScheduledDeletion({ versions }: JsonObject): boolean {
  return Object.values(objectOf(versions))
    .map((version) => objectOf(version))
    .some(({ deletion_time, destroyed }) => !destroyed && Date.parse(String(deletion_time)) > Date.now());
}

/**
 * Only raises `max_versions`. Any other change could block writes to the mount or delete its data.
 * @returns the resulting `max_versions`, or the lowest possible one if it is unknown
 */
async function* settingsOfExistingMount(
  { source, target, path }: ExportRoute,
  item: Pick<ExportItem, "kind" | "what">,
): AsyncGenerator<ExportItem, number> {
  const config = await readIfAllowed(source, `${path}config`);
  const there = await readIfAllowed(target, `${path}config`);
  yield* omittedSettings(path, config ?? {}, FIELDS);
  if (!config || !there) {
    yield { ...item, reason: `a token may not read ${path}config, so the target may keep fewer versions` };
    return 1;
  }
  const [wanted, kept] = [maxVersionsOf(config), maxVersionsOf(there)];
  if (wanted > kept)
    yield {
      ...item,
      replaces: `max_versions=${kept}`,
      writes: [put(`${path}config`, { max_versions: wanted })],
    };
  const missing = given(config, LATE, there);
  if (missing)
    yield {
      ...item,
      reason: `the secrets engine exists: set ${Object.keys(missing).join(" and ")} manually`,
    };
  return wanted > kept ? wanted : Number(there.max_versions ?? 0);
}

function maxVersionsOf(config: JsonObject): number {
  return Number(config.max_versions ?? 0) || DEFAULT_MAX_VERSIONS;
}

interface ExistingSecret {
  /** Its metadata on the target. */
  readonly there: JsonObject;
  /** The target mount's `max_versions`; 0: not set. */
  readonly mountLimit: number;
  readonly addedCount: number;
}

/** The `max_versions` to write so that an existing secret loses no version; 0: no change. */
function safeMaxVersions(metadata: JsonObject, { there, mountLimit, addedCount }: ExistingSecret): number {
  const limitOf = ({ max_versions }: JsonObject): number =>
    Math.max(Number(max_versions ?? 0), mountLimit) || DEFAULT_MAX_VERSIONS;
  const needed = Object.keys(objectOf(there.versions)).length + addedCount;
  if (addedCount > 0 && needed > Math.max(limitOf(metadata), limitOf(there))) return needed;
  if (limitOf(metadata) < limitOf(there)) return 0;
  return Number(metadata.max_versions ?? 0) || (needed > limitOf(there) ? limitOf(metadata) : 0);
}

/** The named settings that are set, and that differ from those `there`. */
function given(
  settings: JsonObject,
  names: readonly string[],
  there: JsonObject = {},
): JsonObject | undefined {
  const set = names.filter((name) => {
    const text = contentText(settings[name] || {});
    return text !== "{}" && text !== '"0s"' && text !== contentText(there[name] ?? null);
  });
  return set.length === 0 ? undefined : Object.fromEntries(set.map((name) => [name, settings[name] ?? null]));
}

/** The content as text; `undefined`: deleted or destroyed. */
type Version = string | undefined;

/** One-sided, so that a target with exact numbers still receives changes beyond a double's precision. */
function isCopy(there: Version, version: Version): boolean {
  if (there === undefined || version === undefined) return there === version;
  return there === version || there === withDoubles(version);
}

interface ListedSecret {
  readonly name: string;
  readonly metadata: JsonObject;
  /** Its metadata on the target. */
  readonly there: JsonObject | undefined;
}

/** `undefined`: the target already has the same latest version and metadata. */
async function secretAt(
  { source, target, path }: ExportRoute,
  { name, metadata, there }: ListedSecret,
  mountLimit: number,
): Promise<ExportItem | undefined> {
  const numbers = Object.keys(objectOf(metadata.versions)).map(Number);
  const read = (number: number) => versionAt(source, `${path}data/${name}`, number);
  numbers.sort((a, b) => a - b);
  const newest = numbers.at(-1);
  const newestThere = there && (await versionAt(target, `${path}data/${name}`, 0));
  const last = newest === undefined ? undefined : await read(newest);
  const item = { kind: "secrets", what: `the secret ${path}${name}` };
  const current = Number(there?.current_version ?? 0);
  // An interrupted export can also leave the target without a readable newest version.
  if (there && isCopy(newestThere, last) && (last !== undefined || current >= numbers.length)) {
    const max_versions = safeMaxVersions(metadata, { there, mountLimit, addedCount: 0 });
    const changed = given({ ...metadata, max_versions }, [...EARLY, ...LATE], there);
    return (
      changed && {
        ...item,
        replaces: "different metadata",
        writes: [put(`${path}metadata/${name}`, changed)],
      }
    );
  }
  const versions: Version[] = [];
  for (const number of numbers.slice(0, -1)) versions.push(await read(number));
  if (newest !== undefined) versions.push(last);
  // An earlier export has already written it.
  const known =
    there && newestThere !== undefined ? versions.findLastIndex((one) => isCopy(newestThere, one)) + 1 : 0;
  const added = versions.slice(known);
  const limit = there && {
    max_versions: safeMaxVersions(metadata, { there, mountLimit, addedCount: added.length }),
  };
  const [early, late] = [given({ ...metadata, ...limit }, EARLY), given(metadata, LATE)];
  return {
    ...item,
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
