import type { Mount } from "../../state/mounts.ts";
import { descriptionOf } from "../../texts/catalog.ts";

/** The description of the mount, or else that of its type. The default one of cubbyhole is no help. */
export function aboutMount({ kind, type, description }: Mount): string {
  const own = type === "cubbyhole" ? "" : description;
  return own || (descriptionOf(type, kind)?.about ?? "");
}

/** Such as "kv 2". */
export function typeText({ type, version }: Mount): string {
  return type === "kv" ? `kv ${version}` : type;
}
