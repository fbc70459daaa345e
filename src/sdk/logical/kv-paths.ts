// The API of kv version 2 has secrets below data/ and their names below metadata/. `vault kv` commands omit
// these segments, so they are often forgotten in policies, where they are required.

interface Mount {
  readonly path: string;
  /** Of kv. */
  readonly version: 1 | 2;
}

/** These segments below the mount select the type of access. */
export const KINDS = [
  "data/",
  "metadata/",
  "delete/",
  "undelete/",
  "destroy/",
  "subkeys/",
  "detailed-metadata/",
];

/** @returns the mount and the rest of a path without such a segment, if it needs one */
export function withoutEndpoint(
  path: string,
  mounts: readonly Mount[],
): readonly [mount: string, rest: string] | undefined {
  const mount = mounts.find(({ path: at, version }) => version === 2 && path.startsWith(at));
  if (!mount) return undefined;
  const rest = path.slice(mount.path.length);
  const [word = ""] = rest.split("/");
  if (rest === "" || word === "+" || word === "config") return undefined;
  const begins = word.endsWith("*") ? word.slice(0, -1) : `${word}/`;
  return KINDS.some((kind) => kind.startsWith(begins)) ? undefined : [mount.path, rest];
}

const FOR_NAMES: readonly string[] = ["list", "scan"];

/** Converts the path of a `vault kv` command to an API path. */
export function apiPathOf(path: string, capability: string, mounts: readonly Mount[]): string {
  const plain = path.replace(/^\/(v1\/)?/, "");
  const isListing = FOR_NAMES.includes(capability);
  // The server authorizes a list request with a trailing slash.
  const full = isListing ? plain.replace(/\/?$/, "/") : plain;
  if (isListing && mounts.some((one) => one.version === 2 && one.path === full)) return `${full}metadata/`;
  const [mount, rest] = withoutEndpoint(full, mounts) ?? [];
  return mount === undefined ? full : `${mount}${isListing ? "metadata/" : "data/"}${rest}`;
}

interface LostRule {
  readonly line: number;
  readonly path: string;
  /** The path that was probably intended. */
  readonly better: string;
}

const RULE = /^\s*path\s+"([^"]+)"/;

/** Finds rules that match no secret, because a segment is missing. */
export function lostRules(text: string, mounts: readonly Mount[]): readonly LostRule[] {
  return text.split("\n").flatMap((line, at) => {
    const path = RULE.exec(line)?.[1] ?? "";
    const [mount, rest] = withoutEndpoint(path, mounts) ?? [];
    return mount === undefined ? [] : [{ line: at + 1, path, better: `${mount}data/${rest}` }];
  });
}
