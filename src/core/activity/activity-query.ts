// Selects audit log entries for an activity query.
import { isKvType } from "#sdk/logical/kv-type.ts";
import type { ActivityEvent, FoundEvent } from "./activity-event.ts";
import { type AccessPaths, changesAccess, ENGINES_GRANTING_ACCESS } from "./permission-paths.ts";

/** `secrets`: changes of kv secrets. `rights`: writes to the paths of `permission-paths.ts`. */
export const ACTIVITY_KINDS = {
  read: ({ deed }) => deed === "read",
  write: ({ deed }) => deed === "write",
  delete: ({ deed }) => deed === "delete",
  login: ({ deed }) => deed === "login",
  refused: ({ errorCode }) => REJECTIONS.has(errorCode),
  secrets: (event) => isChange(event) && isKvType(event.mountType),
  rights: (event, { rightsPaths }) => isChange(event) && changesAccess(event, rightsPaths),
  "root-tokens": ({ makesRootToken }) => makesRootToken,
} as const satisfies Record<
  string,
  (event: ActivityEvent, query: { rightsPaths?: AccessPaths | undefined }) => boolean
>;

export type ActivityKind = keyof typeof ACTIVITY_KINDS;

export interface ActivityQuery {
  /** The caller's namespace. The query covers it and its descendants. */
  readonly namespacePath: string;
  /** The IDs of that namespace and those below it, and when it was created. Absent: the root namespace. */
  readonly tenancy?:
    | { readonly ids: Readonly<Record<string, boolean>>; readonly createdAtMs: number }
    | undefined;
  /** Absent: everything. */
  readonly place?: ActivityPlace | undefined;
  /** Entity IDs, display names or their suffixes, user or AppRole names, or accessors. Empty: all callers. */
  readonly people: readonly string[];
  /** Empty: all. */
  readonly kinds: readonly ActivityKind[];
  /** For the kind `rights`. */
  readonly rightsPaths?: AccessPaths | undefined;
  readonly sinceMs: number;
  readonly beforeMs: number;
  /** The maximum number of distinct events. */
  readonly limit: number;
}

/** Path subtrees in one namespace. The path "" includes child namespaces. */
export interface ActivityPlace {
  readonly namespacePath: string;
  readonly paths: readonly string[];
}

const REJECTIONS: ReadonlySet<string> = new Set(["permission_denied", "invalid_credentials"]);

/**
 * Routine requests that clients and the web UI send about themselves, including this search. They appear only
 * when the query names their path.
 */
const OWN_AFFAIRS =
  /^(?:sys\/(?:internal|capabilities)|auth\/token\/(?:lookup|renew)-self$|identity\/access\/own\/$)/;

/** @param accessors `people`, hashed as the device hashes accessors */
export function isAsked(found: FoundEvent, query: ActivityQuery, accessors: readonly string[]): boolean {
  const { event, timeMs, accessor, roleName } = found;
  if (isOfFormerTenant(found, query)) return false;
  const { namespacePath, place, people, kinds, sinceMs, beforeMs } = query;
  if (timeMs < sinceMs || timeMs >= beforeMs || !event.namespacePath.startsWith(namespacePath)) return false;
  if (kinds.length > 0 && !kinds.some((kind) => ACTIVITY_KINDS[kind](event, query))) return false;
  const isCaller = (one: string) => one === roleName || isOf(event, one);
  if (people.length > 0 && !accessors.includes(accessor) && !people.some(isCaller)) return false;
  return place ? isAt(event, place) : !OWN_AFFAIRS.test(event.path);
}

/** A deleted namespace may have had the same path. Entries of deleted children are attributed by time. */
function isOfFormerTenant(
  { event, namespaceId = "", timeMs }: FoundEvent,
  { tenancy, namespacePath }: ActivityQuery,
): boolean {
  if (!tenancy || Object.hasOwn(tenancy.ids, namespaceId)) return false;
  return event.namespacePath === namespacePath || timeMs < tenancy.createdAtMs;
}

function isAt({ namespacePath, path }: ActivityEvent, place: ActivityPlace): boolean {
  if (place.paths.includes("") && namespacePath.startsWith(place.namespacePath))
    return !OWN_AFFAIRS.test(path);
  return namespacePath === place.namespacePath && place.paths.some((one) => isAtOrBelow(path, one));
}

function isAtOrBelow(path: string, above: string): boolean {
  return path === above || path.startsWith(above.endsWith("/") ? above : `${above}/`);
}

/** Display names begin with the mount of the login: `userpass-anna`. */
function isOf({ entityId, displayName, deed, path }: ActivityEvent, person: string): boolean {
  if (entityId === person || displayName === person || displayName.endsWith(`-${person}`)) return true;
  return deed === "login" && path.endsWith(`/login/${person}`);
}

function isChange({ deed, errorCode }: ActivityEvent): boolean {
  return errorCode === "" && (deed === "write" || deed === "delete");
}

/** Every entry of a kind contains one of these strings. */
const NEEDLES: Partial<Record<ActivityKind, readonly string[]>> = {
  delete: ['"operation":"delete"'],
  login: ['"path":"auth/', '"path":"sys/mfa/validate'],
  refused: ['"error":"'],
  rights: [
    '"path":"sys/',
    '"path":"identity/',
    '"path":"auth/',
    ...ENGINES_GRANTING_ACCESS.map((type) => `"mount_type":"${type}"`),
  ],
  "root-tokens": ['"path":"auth/', '"path":"sys/generate-root'],
};

/**
 * Strings of which each matching line contains one: a byte search is many times faster than parsing all
 * entries. Empty: any line may match.
 */
export function needlesOf(
  { place, people, kinds }: ActivityQuery,
  accessors: readonly string[],
): readonly string[] {
  const end = place && commonEnd(place.paths);
  if (end) return [inJson(end)];
  if (people.length > 0) return [...new Set([...people, ...accessors])].map((one) => `${inJson(one)}"`);
  const ofKinds = kinds.map((kind) => NEEDLES[kind]);
  return ofKinds.includes(undefined) ? [] : [...new Set(ofKinds.flatMap((needles = []) => needles))];
}

function commonEnd(texts: readonly string[]): string {
  const [first = "", ...others] = texts;
  let length = first.length;
  while (!others.every((one) => one.endsWith(first.slice(first.length - length)))) length--;
  return first.slice(first.length - length);
}

function inJson(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}
