// The API paths whose writes change permissions, taken from their declarations. The search runs on a thread
// that loads no engine, so it gets them as patterns.
import type { Fields } from "#sdk/logical/fields/field.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { ActivityEvent } from "./activity-event.ts";

/** Declared patterns by `sys`, `identity`, `auth/<type>` or `secret/<type>`. */
export type AccessPaths = Readonly<Record<string, readonly string[]>>;

/** The secrets engines that have such paths. They are listed so that a search need not load every engine. */
export const ENGINES_GRANTING_ACCESS: readonly string[] = ["broker", "config", "kmip"];

export function rightsPatterns(paths: readonly AnyPath<unknown>[]): readonly string[] {
  const grantsAccess = (fields: Fields) => Object.values(fields).some((field) => field.grantsAccess);
  return paths
    .filter((path) => path.changesAccess || grantsAccess(path.fields))
    .map(({ pattern }) => pattern);
}

export function changesAccess(
  { path, mountPoint, mountType }: ActivityEvent,
  declared: AccessPaths = {},
): boolean {
  const [first = ""] = path.split("/", 1);
  const isCore = first === "sys" || first === "identity";
  const key = isCore ? first : `${first === "auth" ? "auth" : "secret"}/${mountType}`;
  if (key.startsWith("secret/") && !declared[key]) return false;
  // The vault CLI tunes auth methods at sys/mounts/auth/.
  const own = path.replace(/^sys\/mounts\/auth\//, "sys/auth/");
  const rest = own.slice(isCore ? first.length + 1 : mountPoint.length).split("/");
  // A plugin declares nothing here. Listing too many changes is safer than hiding one.
  return declared[key]?.some((pattern) => matches(pattern.split("/"), rest)) ?? true;
}

function matches(pattern: readonly string[], segments: readonly string[]): boolean {
  const restAt = pattern.findIndex((word) => word.endsWith("*"));
  const extra = segments.length - pattern.length;
  if (restAt < 0 ? extra !== 0 : extra < 0) return false;
  return pattern.every(
    (word, at) => word.startsWith(":") || word === segments[restAt >= 0 && at > restAt ? at + extra : at],
  );
}
