// sys/internal/ui/secrets: names and custom metadata of secrets in all mounts, for the search of the web UI.
// One request covers any number of small mounts; `after` continues after its last name.

import type { JsonObject, RawJson } from "#lib/base/json/raw-json.ts";
import { formatRfc3339, parseRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type Pause, timeSlices } from "#sdk/framework/time-slices.ts";
import { boolean, integer, text } from "#sdk/logical/fields/scalars.ts";
import type { Operation } from "#sdk/logical/operation.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { SearchedNames } from "#sdk/logical/searched-names.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { Requests } from "../model/dispatcher.ts";
import { type SystemReadCall, systemPath, systemReads } from "../model/system-path.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import type { Mounts } from "./mounts.ts";
import { type CursorCipher, decodeCursor, encodeCursor } from "./search-cursor.ts";

const FIELDS = {
  after: text("Continue here: `next` of the previous response."),
  limit: integer(
    "Maximum number of names to return. Default: 2,000; with names_only 20,000, which is also the most.",
  ),
  names_only: boolean("Omit the custom metadata. Much faster."),
  expiring: boolean("Return only secrets that have expires_at, from their index."),
  changed_since: text("Also return who has changed secrets after this time, such as 2027-02-01T08:00:00Z."),
  changed_before: text("Also return who has last changed secrets before this time."),
};
type Call = SystemReadCall<typeof FIELDS>;

const MAX_NAMES = 20_000;
const MAX_DESCRIBED = 2000;
/** Each mount costs time, even an empty one. */
const NAMES_A_MOUNT = 4;
const PAGE = 250;
/** Long names end a response early. They are object and map keys, which V8 hashes by length above 16 KiB. */
const LONG_NAME = 256;
const MAX_LONG_CHARACTERS = 2 * 2 ** 20;
/** The top 32 levels of a folder. A name can have 16,000, and each one costs a policy check. */
const TOP_LEVELS = /^(?:[^/]*\/){0,32}/;

export function secretNamesPath(mounts: Mounts, cipher: CursorCipher): AnyPath<unknown> {
  return systemPath(FIELDS, {
    pattern: "internal/ui/secrets",
    access: "self",
    summary: "Names of the secrets that the caller may list, in all mounts.",
    operations: { read: systemReads((call) => findNames(mounts, cipher, call)) },
  });
}

async function findNames(mounts: Mounts, cipher: CursorCipher, call: Call): Promise<Response> {
  const { limit = 0, names_only: areOnlyNames = false, expiring = false } = call.fields;
  const { requests, transaction, request } = call;
  const after = decodeCursor(cipher, call.fields.after ?? "");
  const changed = periodOf(call.fields);
  const most = areOnlyNames ? MAX_NAMES : MAX_DESCRIBED;
  // Hidden names do not count toward the limit: the number of pages would reveal them.
  const toShow = limit > 0 ? Math.min(limit, most) : most;
  const budget = { toShow, toCheck: MAX_NAMES, longCharacters: MAX_LONG_CHARACTERS };
  const found: Record<string, JsonObject> = Object.create(null);
  const continuedAt = (position: string): Response => ({
    data: { mounts: found, next: encodeCursor(cipher, position) },
  });
  const pause = timeSlices();
  for (const entry of await mounts.all(transaction, request.namespace)) {
    await pause();
    const names = searchedNamesOf(mounts, entry);
    const isDone = entry.path < after && !after.startsWith(entry.path);
    if (!names || isDone || !requests.reaches(entry.path)) continue;
    if (isSpent(budget)) return continuedAt(entry.path);
    const { storage, nowMs } = viewsOfMount(transaction, { ...entry, namespace: request.namespace });
    const access = new FolderAccess(requests, entry.path, names);
    const from = after.startsWith(entry.path) ? after.slice(entry.path.length) : "";
    const part = { budget, areOnlyNames, changed, expiring };
    const { last, ...shown } = await searchMount({ names, storage, nowMs, access, pause }, from, part);
    if (shown.keys.length > 0) found[entry.path] = shown;
    if (last !== undefined) return continuedAt(entry.path + last);
    budget.toCheck -= NAMES_A_MOUNT;
  }
  return { data: { mounts: found } };
}

function periodOf({ changed_since: since, changed_before: before }: Call["fields"]): Period | undefined {
  if (since === undefined && before === undefined) return undefined;
  const [fromMs, toMs] = [since, before].map((time) => time && parseRfc3339(time));
  if (since !== undefined && !fromMs) throwInvalid("changed_since: expected a time");
  if (before !== undefined && !toMs) throwInvalid("changed_before: expected a time");
  return { fromMs: Number(fromMs ?? 0), toMs: Number(toMs ?? Number.POSITIVE_INFINITY) };
}

/** `undefined`: the mount is not searchable. */
export function searchedNamesOf(
  mounts: Mounts,
  { kind, type, options }: MountEntry,
): SearchedNames | undefined {
  const engine = mounts.engineOf(kind, type);
  return (engine?.forOptions?.(options ?? {}) ?? engine)?.searchedNames;
}

interface SearchedMount {
  readonly names: SearchedNames;
  readonly storage: ReadStorageView;
  readonly nowMs: number;
  readonly access: FolderAccess;
  readonly pause: Pause;
}

/** What remains for one response, across all mounts. */
interface Budget {
  toShow: number;
  toCheck: number;
  longCharacters: number;
}

function isSpent({ toShow, toCheck, longCharacters }: Budget): boolean {
  return toShow <= 0 || toCheck <= 0 || longCharacters <= 0;
}

interface Part {
  readonly budget: Budget;
  readonly areOnlyNames: boolean;
  readonly changed: Period | undefined;
  readonly expiring: boolean;
}

interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

type Found = {
  keys: string[];
  custom_metadata: Record<string, RawJson>;
  /** Those of `custom_metadata` whose current version is deleted, so that their dates no longer apply. */
  deleted?: string[];
  changes?: Record<string, JsonObject>;
};

/** @returns the names that the caller may list, and the last name that was checked if there may be more */
async function searchMount(
  mount: SearchedMount,
  from: string,
  part: Part,
): Promise<Found & { last: string | undefined }> {
  const { names, storage, access, pause } = mount;
  const found: Found = { keys: [], custom_metadata: Object.create(null) };
  if (part.changed) found.changes = Object.create(null);
  const { budget } = part;
  const below = part.expiring ? names.expiring?.storedBelow : names.storedBelow;
  for (let after = from, size = PAGE; below && size === PAGE;) {
    const page = await storage.scan(below, { after, limit: PAGE });
    for (const stored of page) {
      if (isSpent(budget)) return { ...found, last: after };
      budget.toCheck--;
      if (stored.length > LONG_NAME) budget.longCharacters -= stored.length;
      await pause();
      after = stored;
      const name = part.expiring ? expiringName(mount, stored) : stored;
      if (name && access.shows(name)) addName(found, name, mount, part);
    }
    size = page.length;
  }
  return { ...found, last: undefined };
}

/** Being in the index is metadata, so it is hidden from callers who may only list the secret. */
function expiringName(mount: SearchedMount, entry: string): string | undefined {
  const name = mount.names.expiring?.nameAt(mount, entry);
  return name && mount.access.mayReadMetadata(name) ? name : undefined;
}

function addName(found: Found, name: string, mount: SearchedMount, part: Part): void {
  const { budget, areOnlyNames, changed } = part;
  found.keys.push(name);
  budget.toShow--;
  if (areOnlyNames || !mount.access.mayReadMetadata(name)) return;
  const metadata = mount.names.metadata?.of(mount.storage, name);
  if (!metadata) return;
  const { custom, changedMs } = metadata;
  if (custom) found.custom_metadata[name] = custom;
  if (custom && metadata.isDeleted(mount.nowMs)) {
    found.deleted ??= [];
    found.deleted.push(name);
  }
  if (found.changes && changed && changedMs >= changed.fromMs && changedMs < changed.toMs)
    found.changes[name] = { time: formatRfc3339(changedMs), by: metadata.changedBy() ?? null };
}

type Shows = (key: string) => boolean;

/** A name is shown only to callers who would also find it by a list of its folder, or a scan above. */
export class FolderAccess {
  readonly #requests: Requests;
  readonly #mount: string;
  readonly #names: SearchedNames;
  readonly #listed = new Map<string, Shows | undefined>();
  readonly #scanned = new Map<string, readonly Shows[]>();

  constructor(requests: Requests, mount: string, names: SearchedNames) {
    this.#requests = requests;
    this.#mount = mount;
    this.#names = names;
  }

  mayList(folder: string): boolean {
    return this.#list(folder) !== undefined || this.#scans(folder).length > 0;
  }

  /** @param name from the root of the mount; may be a folder */
  shows(name: string): boolean {
    const folder = parentOf(name);
    return (
      this.#list(folder)?.(name.slice(folder.length)) || this.#scans(folder).some((shows) => shows(name))
    );
  }

  mayReadMetadata(name: string): boolean {
    const { metadata } = this.#names;
    return (
      metadata !== undefined &&
      this.#requests.check({ operation: "read", path: this.#mount + metadata.readAt(name) })
    );
  }

  #list(folder: string): Shows | undefined {
    if (!this.#listed.has(folder)) this.#listed.set(folder, this.#filterOf("list", folder));
    return this.#listed.get(folder);
  }

  /** The allowed scans of the folder and of those above it. They take names from the root of the mount. */
  #scans(folder: string): readonly Shows[] {
    const known = this.#scanned.get(folder);
    if (known) return known;
    const top = TOP_LEVELS.exec(folder)?.[0] ?? "";
    if (top.length < folder.length) return this.#scans(top);
    const shows = this.#filterOf("scan", folder);
    const above = folder === "" ? [] : this.#scans(parentOf(folder));
    const scans = shows ? [...above, (name: string) => shows(name.slice(folder.length))] : above;
    this.#scanned.set(folder, scans);
    return scans;
  }

  #filterOf(operation: Operation, folder: string): Shows | undefined {
    return this.#requests.listed({ operation, path: this.#mount + this.#names.listedAt(folder) });
  }
}

function parentOf(name: string): string {
  return name.slice(0, name.slice(0, -1).lastIndexOf("/") + 1);
}
