// Lists what was created or changed since the plan of an import, and the import would overwrite.
import { USER_DATA } from "#backup/staging/staged-store.ts";
import type { Mounts } from "#core/mounts/mounts.ts";
import { searchedNamesOf } from "#core/mounts/secret-names-path.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { type MountEntry, pathFromRoot, storedMounts } from "#core/state/mount-entry.ts";
import { compareKeys, type KvReader } from "#storage/kv-store.ts";
import type { LevelStore } from "#storage/level/level-store.ts";

interface Options {
  readonly thread: Pick<CoreResources, "store" | "cache">;
  readonly mounts: Mounts;
  /** What the import will write. */
  readonly staged: LevelStore;
  /** The versions that the plan is based on. */
  readonly base: KvReader;
}

/** More lines than an operator would read. */
const MAX_NAMES = 1000;

/** @returns paths and names, sorted */
export async function changesSincePlan({ thread, mounts, staged, base }: Options): Promise<string[]> {
  const entries = await storedMounts(thread.store, thread.cache);
  const byUuid = new Map(entries.map((entry) => [entry.uuid, entry]));
  const names = new Set<string>();
  for (const area of [...USER_DATA, "token/", "lease/"]) {
    for await (const key of sharedKeys(thread.store, staged, area)) {
      if (thread.store.get(key)?.version === base.get(key)?.version) continue;
      const name = nameOf(key, mounts, byUuid);
      if (name !== undefined) names.add(name);
      if (names.size >= MAX_NAMES) return [...names].sort();
    }
  }
  return [...names].sort();
}

/** The name that users know; `undefined`: the record is part of another one. */
function nameOf(key: string, mounts: Mounts, byUuid: ReadonlyMap<string, MountEntry>): string | undefined {
  const [area = "", , first = "", ...others] = key.split("/");
  const rest = [first, ...others].join("/");
  if (area === "policy")
    return `the ${first === "password" ? "password policy" : "policy"} ${others.join("/")}`;
  if (area === "token-role") return `the token role ${rest}`;
  if (area === "token" || area === "lease") return `${area} renewals`;
  if (area === "identity") return "entities and groups";
  const mount = byUuid.get(first);
  if (!mount) return undefined;
  const below = others.join("/");
  const names = searchedNamesOf(mounts, mount);
  if (!names) return pathFromRoot(mount) + below;
  return below.startsWith(names.storedBelow)
    ? pathFromRoot(mount) + below.slice(names.storedBelow.length)
    : undefined;
}

const PAGE = 500;

/** Keys below `prefix` that are in both stores, in the order of their bytes. */
export async function* sharedKeys(one: KvReader, other: KvReader, prefix: string): AsyncGenerator<string> {
  let after: string | undefined;
  for (;;) {
    const range = { prefix, after, limit: PAGE };
    const pages = await Promise.all([one.keys(range), other.keys(range)]);
    const [ours, theirs] = pages;
    if (ours.length === 0 || theirs.length === 0) return;
    const [, start = ""] = pages.map(([first = ""]) => first).sort(compareKeys);
    const [end = ""] = pages.map((page) => page.at(-1) ?? "").sort(compareKeys);
    if (compareKeys(end, start) < 0) {
      // One store has nothing before `start`, so the other's keys there are skipped.
      if (one.get(start) && other.get(start)) yield start;
      after = start;
    } else {
      const known = new Set(theirs);
      yield* ours.filter((key) => known.has(key));
      after = end;
    }
  }
}
