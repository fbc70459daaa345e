// The API path of a kv secret. Resources may write its key with or without mount and `data/`.
import { withoutSlashes } from "#lib/base/slashes.ts";
import type { Store } from "../access/external-access.ts";

export function kvPath(
  { mount, isVersion2 }: Pick<Store, "mount" | "isVersion2">,
  key: string,
  endpoint: "data" | "metadata",
): string {
  const plain = withoutSlashes(key);
  if (mount === undefined) {
    if (!isVersion2) return plain;
    const [first = "", ...rest] = plain.replace("/data/", "/").split("/");
    return [first, endpoint, ...rest].join("/");
  }
  const inside = plain.startsWith(`${mount}/`) ? plain.slice(mount.length + 1) : plain;
  if (!isVersion2) return [mount, inside].filter((part) => part !== "").join("/");
  const name = inside === plain ? inside : inside.replace(/^data\//, "");
  return [mount, endpoint, name].filter((part) => part !== "").join("/");
}
