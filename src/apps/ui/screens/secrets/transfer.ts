// Copies and moves secrets and folders. Existing secrets are not overwritten, and nothing is deleted before
// everything is copied.
import type { FoundSecret } from "#lib/secret-files/secret-file.ts";
import { HELD, isConflict, send } from "../../api/client.ts";
import { forEachParallel } from "../../api/concurrency.ts";
import { isSame, type JsonObject } from "../../api/json.ts";
import { unless } from "../../api/read.ts";
import { confirmed, withNames } from "../../parts/confirm.tsx";
import { messageOf } from "../../parts/notice.tsx";
import { existsError } from "../../parts/safe-write.ts";
import { isAllowedNow } from "../../state/capabilities.ts";
import { findMount } from "../../state/find-mount.ts";
import type { Mount } from "../../state/mounts.ts";
import { namespace } from "../../state/namespace.ts";
import type { TransferOptions } from "../../state/use-transfer.ts";
import { fill, t } from "../../texts/texts.ts";
import {
  createSecret,
  isKv,
  type Metadata,
  readMetadata,
  readSecret,
  removeSecret,
  replaceSecret,
  type Secret,
  valuesPath,
  writeSecret,
} from "./kv.ts";
import { listAll } from "./names.ts";
import { newestOf, outdated, requireNewest, type Seen } from "./seen-secret.ts";

interface Transfer {
  readonly from: Mount;
  /** A secret, or a folder with a trailing slash. */
  readonly path: string;
  /** Including its mount. */
  readonly to: string;
  readonly moves: boolean;
  /** Also copies earlier versions. A move always includes them. */
  readonly withHistory: boolean;
}

/** Runs concurrently until done or canceled. */
async function forEachWithProgress<T>(
  items: readonly T[],
  { signal, progress }: TransferOptions,
  act: (item: T) => Promise<unknown>,
): Promise<void> {
  let done = 0;
  await forEachParallel(items, async (item) => {
    signal.throwIfAborted();
    await act(item);
    progress(++done, items.length);
  });
}

/** @returns false if the user canceled before the first write @throws Error with the path that failed */
export async function transfer(
  asked: Transfer,
  mounts: readonly Mount[],
  options: TransferOptions,
): Promise<boolean> {
  // Other engines may accept the write without storing the values.
  const found = findMount(mounts.filter(isKv), asked.to.replace(/\/$/, ""));
  if (!found) throw new Error(fill(t.noKvMount, { path: asked.to }));
  const [to] = found;
  if (asked.moves && to.type === "cubbyhole" && asked.from.type !== to.type)
    throw new Error(t.moveToCubbyhole);
  const target = asked.to.slice(to.path.length);
  const isFolder = asked.path === "" || asked.path.endsWith("/");
  const names = isFolder ? await listAll(asked.from, asked.path) : [asked.path];
  const folder = isFolder && target !== "" && !target.endsWith("/") ? `${target}/` : target;
  const goalOf = (name: string): string => (isFolder ? folder + name.slice(asked.path.length) : target);
  const goals = new Set(names.map(goalOf));
  if (!isFolder && /^$|\/$/.test(target)) throw new Error(t.nameMissing);
  // A source that is also a destination would count as copied, and a move would then delete it.
  if (to.path === asked.from.path && names.some((name) => goals.has(name))) throw new Error(t.samePath);
  if (asked.moves && !(await confirmMove(asked, to))) return false;
  const copied = new Map<string, Secret>();
  await forEachWithProgress(names, options, async (name) => {
    const secret = await copyOne(asked, name, { to, goal: goalOf(name) });
    if (secret) copied.set(name, secret);
  });
  const deleted = names.filter((name) => !copied.has(name));
  const changed = await removeUnchanged(asked.from, asked.moves ? copied : new Map(), options.signal).catch(
    (error: unknown) => {
      throw new Error(`${fill(t.copiedOnly, { to: asked.to })} ${messageOf(error)}`);
    },
  );
  const left = [
    ...(deleted.length > 0 ? [fill(t.deletedStay, { names: deleted.join(", ") })] : []),
    ...(changed.length > 0 ? [fill(t.changedStay, { names: changed.join(", ") })] : []),
  ];
  if (left.length > 0) throw new Error(left.join(" "));
  return true;
}

function confirmMove({ from, path, to }: Transfer, destination: Mount): Promise<boolean> {
  const loss =
    from.version === 2 ? (destination.version === 2 ? t.moveLosesDeleted : t.moveLosesHistory) : "";
  return confirmed(`${fill(t.moveQuestion, { path: from.path + path, to })} ${loss}`, t.move);
}

/** @returns the secrets that changed after they were copied, which are not deleted */
async function removeUnchanged(
  from: Mount,
  copied: ReadonlyMap<string, Secret>,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const changed: string[] = [];
  await forEachParallel(copied, async ([name, secret]) => {
    signal.throwIfAborted();
    const now = await readSecret(from, name);
    if (now?.version === secret.version && isSame(now.data, secret.data)) await removeSecret(from, name);
    else if (now) changed.push(name);
  });
  return changed;
}

/** Copies that this page began and did not finish. Any other existing secret is never written to. */
const unfinished = new Set<string>();

/** @returns the copied version; `undefined` for a deleted secret, which is not copied */
async function copyOne(
  { from, withHistory, moves }: Transfer,
  name: string,
  { to, goal }: { to: Mount; goal: string },
): Promise<Secret | undefined> {
  const newest = await readSecret(from, name);
  if (!newest?.data) return undefined;
  const metadata = await readMetadata(from, name);
  // A move deletes the old secret, so its earlier versions must be copied, too.
  const takesAll = (withHistory || moves) && to.version === 2;
  const earlier = (takesAll ? (metadata?.versions ?? []) : [])
    .filter(({ number, deleted, isDestroyed }) => number !== newest.version && !deleted && !isDestroyed)
    .toReversed();
  const values: JsonObject[] = [];
  for (const { number } of earlier) {
    const secret = await readSecret(from, name, number);
    if (secret?.data) values.push(secret.data);
  }
  values.push(newest.data);
  const settings = to.version === 2 ? metadata && settingsOf(metadata) : undefined;
  const copied = await countCopied(to, goal, values, settings);
  if (copied === values.length) return newest;
  const id = JSON.stringify([namespace.value, from.path + name, to.path + goal]);
  if (copied !== undefined && !unfinished.has(id)) throw existsError(to.path + goal);
  unfinished.add(id);
  // Written before the values, since it contains the number of versions to keep.
  if (copied === undefined && Object.keys(settings ?? {}).length > 0)
    await send({
      method: "POST",
      path: `${to.path}metadata/${goal}`,
      body: { ...settings, metadata_cas: 0 },
    });
  for (const [at, data] of [...values.entries()].slice(copied)) {
    await writeSecret(to, goal, data, to.version === 2 ? at : undefined);
  }
  unfinished.delete(id);
  return newest;
}

/**
 * @returns how many of the versions an earlier transfer has written; `undefined` if nothing is at this path
 * @throws Error if the secret there differs in its settings or in any version
 */
async function countCopied(
  to: Mount,
  goal: string,
  values: readonly JsonObject[],
  settings: JsonObject | undefined,
): Promise<number | undefined> {
  const metadata = await readMetadata(to, goal);
  if (!metadata) {
    const there = to.version === 1 && (await readSecret(to, goal));
    if (there && !isSame(there.data, values[0])) throw existsError(to.path + goal);
    return there ? 1 : undefined;
  }
  let isCopy = metadata.current <= values.length && (!settings || isSame(settingsOf(metadata), settings));
  for (const { number } of metadata.versions)
    isCopy &&= isSame((await readSecret(to, goal, number))?.data, values[number - 1]);
  if (!isCopy) throw existsError(to.path + goal);
  return metadata.current;
}

/** Omits defaults, so that copying a plain secret needs no permission to write metadata. */
function settingsOf(metadata: Metadata): JsonObject {
  const { custom, maxVersions, deleteAfter, casRequired, metadataCasRequired } = metadata;
  return {
    ...(Object.keys(custom).length > 0 && { custom_metadata: custom }),
    ...(maxVersions > 0 && { max_versions: maxVersions }),
    ...(!/^(0s)?$/.test(deleteAfter) && { delete_version_after: deleteAfter }),
    ...(casRequired && { cas_required: true }),
    ...(metadataCasRequired && { metadata_cas_required: true }),
  };
}

/** All secrets below a folder, by relative path. */
export async function exportFolder(
  mount: Mount,
  folder: string,
  options: TransferOptions,
): Promise<Record<string, JsonObject>> {
  const names = await listAll(mount, folder);
  const found = new Map<string, JsonObject>();
  await forEachWithProgress(names, options, async (name) => {
    const secret = await readSecret(mount, name);
    if (secret?.data) found.set(name, secret.data);
  });
  return Object.fromEntries(
    names.flatMap((name) => {
      const data = found.get(name);
      return data ? [[name.slice(folder.length), data]] : [];
    }),
  );
}

export interface Rejected {
  readonly path: string;
  readonly error: unknown;
}

/** By path; `undefined` for a secret that the user may not read. */
export type Replaced = ReadonlyMap<string, Seen | undefined>;

/** Reads the secrets that an import would replace, for its preview. */
export async function readReplaced(
  mount: Mount,
  paths: readonly string[],
  signal: AbortSignal,
): Promise<Replaced> {
  const found = new Map<string, Seen | undefined>();
  await forEachParallel(paths, async (path) => {
    signal.throwIfAborted();
    const mayRead = await isAllowedNow(valuesPath(mount, path), ["read"]);
    const secret = mayRead ? await unless([403, HELD], readSecret(mount, path)) : undefined;
    const metadata = secret ? undefined : await unless([403, HELD], readMetadata(mount, path));
    found.set(path, secret ?? (metadata && newestOf(metadata)));
  });
  return found;
}

async function replaceSeen(mount: Mount, { path, data }: FoundSecret, seen: Seen | undefined): Promise<void> {
  if (!seen) return replaceSecret(mount, path, data);
  await requireNewest({ mount, path }, seen, t.changedBeforeImport);
  await writeSecret(mount, path, data, seen.version).catch((error: unknown) => {
    throw isConflict(error) ? outdated({ mount, path }, t.changedBeforeImport) : error;
  });
}

interface ImportOptions extends TransferOptions {
  /** The existing secrets that the user chose to replace. Others that exist are rejected. */
  readonly replaced: Replaced;
}

/**
 * @param secrets with paths below the mount
 * @returns the secrets that were not written; `undefined` if the user canceled before the first write
 */
export async function importInto(
  mount: Mount,
  secrets: readonly FoundSecret[],
  options: ImportOptions,
): Promise<readonly Rejected[] | undefined> {
  const { replaced } = options;
  const fullName = (path: string): string => mount.path + path;
  // Version 1 has no check-and-set and keeps no earlier values.
  const atRisk = new Set<string>();
  await forEachWithProgress(mount.version === 1 ? secrets : [], options, async ({ path }) => {
    if (replaced.has(path) || !(await isAllowedNow(fullName(path), ["read"]))) atRisk.add(path);
  });
  const question = withNames(t.overwriteQuestion, [...atRisk].sort().map(fullName));
  if (atRisk.size > 0 && !(await confirmed(question, t.replaceValue))) return undefined;
  const write = async (secret: FoundSecret): Promise<void> => {
    const { path, data } = secret;
    if (replaced.has(path)) await replaceSeen(mount, secret, replaced.get(path));
    else if (!(await createSecret(mount, path, data, () => atRisk.has(path))))
      throw new Error(fill(t.notAllRead, { mounts: fullName(path) }));
  };
  const rejected: Rejected[] = [];
  await forEachWithProgress(secrets, options, (secret) =>
    write(secret).catch((error: unknown) => rejected.push({ path: fullName(secret.path), error })),
  );
  return rejected;
}

/** Deletes secrets with all their versions. */
export function removeAll(mount: Mount, names: readonly string[], options: TransferOptions): Promise<void> {
  return forEachWithProgress(names, options, (name) => removeSecret(mount, name));
}
