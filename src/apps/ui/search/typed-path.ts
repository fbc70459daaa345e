// Offers a full path as a search result, since the index has only the names that the user may list.
import { fitsInPath } from "../screens/identity/names.ts";
import { isKv } from "../screens/secrets/kv.ts";
import { isAllowed } from "../state/capabilities.ts";
import { findMount } from "../state/find-mount.ts";
import { mounts } from "../state/mounts.ts";
import { useStore } from "../state/store.ts";
import { useLoaded } from "../state/use-loaded.ts";
import { t } from "../texts/texts.ts";
import type { Found, Item } from "./find.ts";

/** @param isIndexed whether the index has finished loading */
export function useTypedPath(
  typed: string,
  { items, isSimilar }: Found,
  isIndexed: boolean,
): readonly Item[] {
  const name = typed.trim().replace(/^\/+/, "");
  const [mount, rest = ""] = findMount(useStore(mounts) ?? [], name) ?? [];
  const isPath = mount !== undefined && fitsInPath(rest.replace(/\/$/, ""));
  const list = isPath
    ? `${mount.path}${mount.version === 2 ? "metadata/" : ""}${rest}`.replace(/\/[^/]*$/, "")
    : "";
  const isDenied = useLoaded(async () => list !== "" && !(await isAllowed(list, ["list"])), [list]).value;
  if (!isPath || !(isDenied || (isIndexed && items.length === 0))) return items;
  const to = `${mount.kind === "auth" ? "access" : "secrets"}/${name}`;
  if (items.some((item) => item.to === to)) return items;
  const item: Item = { kind: isKv(mount) ? "secret" : "part", name, more: t.openByName, to };
  return isSimilar ? [item, ...items] : [...items, item];
}
