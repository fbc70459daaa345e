// Recent items for the search: those of this tab, then secrets from earlier visits.
import { useEffect } from "preact/hooks";
import { isKv } from "../screens/secrets/kv.ts";
import { bookmarks, loadBookmarks } from "../state/bookmarks.ts";
import { findMount } from "../state/find-mount.ts";
import { mounts } from "../state/mounts.ts";
import { place } from "../state/place.ts";
import { Store, useStore } from "../state/store.ts";
import type { Item } from "./find.ts";

const MAX_PLACES = 8;

const recentPlaces = new Store<readonly Item[]>([]);

/** Newest first. */
export function useRecent(): readonly Item[] {
  const here = useStore(recentPlaces);
  const { recent = [] } = useStore(bookmarks) ?? {};
  useEffect(() => void loadBookmarks(), []);
  const earlier = recent.map((name): Item => ({ kind: "secret", name, more: "", to: `secrets/${name}` }));
  return [...here, ...earlier.filter(({ to }) => !here.some((one) => one.to === to))].slice(0, MAX_PLACES);
}

export function recordOpened(item: Item): void {
  const others = recentPlaces.value.filter(({ to, name }) => to !== item.to || name !== item.name);
  recentPlaces.set([item, ...others].slice(0, MAX_PLACES));
}

/** Secrets and roles, however they were opened; no folders and lists. */
place.subscribe(() => {
  const [area, ...rest] = place.value.segments;
  const name = rest.join("/");
  if (area !== "secrets" || name === "" || name.endsWith("/")) return;
  const mount = findMount(mounts.value ?? [], name)?.[0];
  recordOpened({ kind: mount && !isKv(mount) ? "page" : "secret", name, more: "", to: `secrets/${name}` });
});
