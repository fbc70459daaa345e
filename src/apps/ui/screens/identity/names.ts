// Maps the IDs of entities and groups to names, since the API refers to them by ID only.

import { isObject, type JsonObject, listOf, objectOf, textOf } from "../../api/json.ts";
import { fetchList, fetchPage, LIST_PAGE, orEmpty } from "../../api/read.ts";
import { sendIfAllowed } from "../../state/capabilities.ts";
import { useLoaded } from "../../state/use-loaded.ts";
import type { PartOfList } from "../../state/use-pages.ts";
import { byName, fill, t } from "../../texts/texts.ts";

export type Kind = "entity" | "group";

export interface Alias {
  readonly id: string;
  readonly name: string;
  /** Path of the auth method, such as `auth/userpass/`. */
  readonly mountPath: string;
  readonly mountType: string;
  /** Of an AppRole, whose alias name is its role ID; otherwise empty. */
  readonly role?: string;
}

export interface Identity {
  readonly id: string;
  readonly name: string;
  readonly aliases: readonly Alias[];
  /** To the day; empty if none was recorded. */
  readonly lastLogin: string;
  /** Another entity has the same alias text, as those of an AppRole with a new role ID do. */
  readonly hasNamesake?: boolean;
}

export function aliasOf(given: unknown): Alias {
  const { id, name, mount_path, mount_type, metadata } = objectOf(given);
  return {
    id: textOf(id),
    name: textOf(name),
    mountPath: textOf(mount_path),
    mountType: textOf(mount_type),
    role: mount_type === "approle" ? textOf(objectOf(metadata).role_name) : "",
  };
}

export function identityOf(id: string, info: JsonObject): Identity {
  const aliases = isObject(info.alias) ? [info.alias] : listOf(info.aliases);
  const lastLogin = textOf(info.last_login_time);
  return { id, name: textOf(info.name) || id, aliases: aliases.map(aliasOf), lastLogin };
}

/** The `key_info` of a list. */
export async function infoOf(
  path: string,
  query: Readonly<Record<string, string>> = {},
): Promise<JsonObject> {
  return objectOf((await fetchList({ method: "LIST", path, query, isQuiet: true }, sendIfAllowed)).key_info);
}

/** The server orders pages by ID. Each is sorted separately, so that loaded rows stay in place. */
export async function identityPage(kind: Kind, after = "", isQuiet = true): Promise<PartOfList<Identity>> {
  const { items, next } = await fetchPage(
    { method: "LIST", path: `identity/${kind}/id`, isQuiet },
    after,
    sendIfAllowed,
  );
  return { items: forDisplay(items.map(({ key, info }) => identityOf(key, info))), next };
}

/** Reads every page. Only for questions that the API has no lookup for. */
export async function listIdentities(kind: Kind): Promise<readonly Identity[]> {
  const pages: (readonly Identity[])[] = [];
  for (let after: string | undefined = ""; after !== undefined;) {
    const { items, next }: PartOfList<Identity> = await identityPage(kind, after);
    pages.push(items);
    after = next;
  }
  return forDisplay(pages.flat().map((one) => ({ ...one, hasNamesake: false })));
}

/** Above this, pages of the list take fewer requests. */
const MAX_SINGLE_READS = 100;

/** The first page, for suggestions, and those with the given IDs. */
export async function identitiesWith(kind: Kind, ids: readonly string[]): Promise<readonly Identity[]> {
  const { items, next } = await identityPage(kind);
  if (next === undefined) return items;
  const listed = new Set(items.map(({ id }) => id));
  const missing = [...new Set(ids)].filter((id) => !listed.has(id));
  if (missing.length > MAX_SINGLE_READS) return listIdentities(kind);
  const read = await Promise.all(missing.map((id) => readIdentity(`${kind}/id/${id}`)));
  // A policy may allow the list, but not the reads.
  return read.every((one) => one !== undefined) ? [...items, ...read] : listIdentities(kind);
}

async function readIdentity(path: string): Promise<Identity | undefined> {
  const data = await orEmpty(sendIfAllowed({ method: "GET", path: `identity/${path}`, isQuiet: true }));
  return data.id ? identityOf(textOf(data.id), data) : undefined;
}

/** As `findIdentity`, also beyond the first page. @param loaded may omit the one whose screen is open */
export async function lookUpIdentity(
  kind: Kind,
  loaded: readonly Identity[],
  typed: string,
): Promise<Identity | undefined> {
  if (loaded.length + 1 < LIST_PAGE) return findIdentity(loaded, typed);
  const named = fitsInPath(typed) ? await readIdentity(`${kind}/name/${typed}`) : undefined;
  return named?.name === typed ? named : findIdentity(await listIdentities(kind), typed);
}

function forDisplay(all: readonly Identity[]): readonly Identity[] {
  const counts = new Map<string, number>();
  for (const name of all.map(displayName)) counts.set(name, (counts.get(name) ?? 0) + 1);
  return all
    .map((one) => ({ ...one, hasNamesake: counts.get(displayName(one)) !== 1 }))
    .sort((a, b) => byName(displayName(a), displayName(b)));
}

/** @param ids those whose names the screen shows */
export function useIdentities(kind: Kind, ids: readonly string[] = []) {
  const first = useLoaded(() => identityPage(kind), [kind]);
  const wanted = first.value?.next === undefined ? [] : ids;
  const more = useLoaded(
    async () => (wanted.length > 0 ? identitiesWith(kind, wanted) : undefined),
    [kind, wanted],
  );
  return { value: more.value ?? first.value?.items, error: first.error };
}

export function nameIn(all: readonly Identity[] | undefined, id: string): string {
  const found = all?.find((one) => one.id === id);
  return found ? displayName(found) : id;
}

/** The generated name of an entity that was created by its first login. */
const GENERATED_NAME = /^entity_[\da-f]+$/;

/** Names other than the displayed one. */
export function otherNames(identity: Identity): readonly string[] {
  const { name, aliases } = identity;
  // A role gets another entity with each role ID, and only their names differ.
  const names = GENERATED_NAME.test(name) && !aliases[0]?.role ? [] : [name];
  const shown = [displayName({ ...identity, hasNamesake: false }), identity.hasNamesake && name];
  return [...names, ...aliases.map(aliasText)].filter((text) => !shown.includes(text));
}

/** Entities are shown with the user names of their logins. */
export function displayName({ name, aliases: [alias], hasNamesake }: Identity): string {
  if (!GENERATED_NAME.test(name) || !alias) return name;
  return hasNamesake ? `${aliasText(alias)} (${name})` : aliasText(alias);
}

/**
 * @param typed name of the entity or group, or an alias with its auth method
 * @throws Error for an alias without its auth method: the same name at another one is another user.
 * Also for the name of an AppRole that has several entities.
 */
export function findIdentity(all: readonly Identity[], typed: string): Identity | undefined {
  const named = all.find((one) => one.name === typed || (one.hasNamesake && displayName(one) === typed));
  if (named) return named;
  const found = all.filter(({ aliases }) => aliases.some((alias) => isSameAlias(aliasText(alias), typed)));
  if (found.length > 1) throw ambiguousError(found.map(({ name }) => name));
  const meant = found[0] ? [] : all.flatMap(({ aliases }) => aliases).filter(({ name }) => name === typed);
  if (meant.length > 0) throw ambiguousError(meant.map(aliasText));
  return found[0];
}

/** Aliases are case-insensitive, and auth methods list their users in lowercase. */
export function isSameAlias(one: string | undefined, other: string): boolean {
  return one?.toLowerCase() === other.toLowerCase();
}

export function ambiguousError(names: readonly string[]): Error {
  return new Error(fill(t.enterFullName, { names: names.join(", ") }));
}

/** Whether a name stays the same in a URL. The browser or the server drops empty and relative segments. */
export function fitsInPath(name: string): boolean {
  return !/(^|\/)\.{0,2}(\/|$)/.test(name);
}

/** For example "ann @ userpass". */
export function aliasText({ name, mountPath, role }: Pick<Alias, "name" | "mountPath" | "role">): string {
  return `${role || name} @ ${mountPath.replace(/^auth\//, "").replace(/\/$/, "")}`;
}
