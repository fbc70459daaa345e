// Resolves the name of a path that declares `orLowercase`, before policies see it.
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { Route } from "../model/route.ts";
import { storedAt } from "../state/mount-entry.ts";
import type { StateCache } from "../state/state-cache.ts";

export function withStoredName(route: Route, cache: StateCache): Route {
  const { mount, match } = route;
  const find = match?.path.orLowercase;
  if (!find) return route;
  const given = match.captured.get("name") ?? "";
  const name = given.toLowerCase();
  if (name === given) return route;
  const { namespace, uuid } = storedAt(mount.entry);
  const prefix = storageKey("settings", namespace, `${uuid}/`);
  const view: Pick<ReadStorageView, "read"> = { read: (kind, key) => cache.read(kind, prefix + key).value };
  if (find(view, given) || !find(view, name)) return route;
  const normalizedPath = match.path.pattern.replace(/:name\*?/, () => name);
  return { ...route, match: { ...match, captured: new Map([["name", name]]), normalizedPath } };
}

/** The path in a new lease's ID. Revoking a role's prefix must cover every spelling, even once it is gone. */
export function leasedPath(route: Route | undefined, requestPath: string): string {
  const stored = route?.match?.path.orLowercase && route.match.normalizedPath;
  return stored ? route.mount.entry.path + stored : requestPath;
}
