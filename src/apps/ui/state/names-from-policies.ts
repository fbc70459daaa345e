// Paths in the session's own policies, which lead to secrets in folders that may not be listed.
import { isObject, type JsonObject, objectOf, textsOf } from "../api/json.ts";
import { dataAt } from "../api/read.ts";
import { session } from "../api/session.ts";
import { FRESH_MS } from "./capabilities.ts";
import type { Mount } from "./mounts.ts";
import { namespace } from "./namespace.ts";

/** With its token, since another user may log in without a reload. */
let loaded: { token: string | undefined; atMs: number; data: Promise<JsonObject> } | undefined;

/** Policy paths are relative to the token's namespace. `inside` is the current namespace, relative to it. */
async function ownRules(): Promise<{ data: JsonObject; inside: string }> {
  const { token, home = "" } = session.value ?? {};
  const atMs = performance.now();
  if (!loaded || loaded.token !== token || atMs - loaded.atMs >= FRESH_MS) {
    const current = { token, atMs, data: dataAt("sys/internal/ui/resultant-acl", { at: home }) };
    loaded = current;
    // Does not cache failures, such as those during an election.
    current.data.catch(() => {
      if (loaded === current) loaded = undefined;
    });
  }
  return { data: await loaded.data, inside: namespace.value.slice(home.length) };
}

/** The rules for paths at, above and below an API path. */
async function rulesAround(path: string): Promise<{ isRoot: boolean; rules: readonly JsonObject[] }> {
  const { data, inside } = await ownRules();
  const folder = inside + path;
  const rules = Object.entries({ ...objectOf(data.exact_paths), ...objectOf(data.glob_paths) }).flatMap(
    ([of, rule]) => (folder.startsWith(of) || of.startsWith(folder) ? [objectOf(rule)] : []),
  );
  return { isRoot: data.root === true, rules };
}

/** Whether lists at and below an API path are known to have no key filter. */
export async function listsAllNames(path: string): Promise<boolean> {
  const { isRoot, rules } = await rulesAround(path);
  // The response omits rules with `+`, so finding no rule proves nothing.
  return isRoot || (rules.length > 0 && !rules.some((rule) => rule.list_scan_response_keys_filter_path));
}

export async function hasPaginationLimit(path: string): Promise<boolean> {
  return (await rulesAround(path)).rules.some((rule) => rule.pagination_limit);
}

async function paths(): Promise<readonly string[]> {
  const { data, inside } = await ownRules();
  const open = (rules: unknown): [string, unknown][] =>
    Object.entries(objectOf(rules)).filter(
      ([, rule]) => isObject(rule) && !textsOf(rule.capabilities).includes("deny"),
    );
  // For "app/te*" only the folder is known.
  const folders = open(data.glob_paths).map(([path]) => path.slice(0, path.lastIndexOf("/") + 1));
  return [...open(data.exact_paths).map(([path]) => path), ...folders].flatMap((path) =>
    path.startsWith(inside) ? [path.slice(inside.length)] : [],
  );
}

/** The folders below an API path that the policies may allow, relative to it: `a/b*` suggests `a/b/`. */
export async function foldersInPolicies(base: string): Promise<readonly string[]> {
  const { data, inside } = await ownRules();
  const globs = Object.keys(objectOf(data.glob_paths)).map((path) => path.replace(/\/?$/, "/"));
  return [...Object.keys(objectOf(data.exact_paths)), ...globs]
    .filter((path) => path.startsWith(inside + base) && path.endsWith("/"))
    .map((path) => path.slice((inside + base).length));
}

function basesOf(mount: Mount): readonly string[] {
  return mount.version === 2 ? ["data/", "metadata/"].map((part) => mount.path + part) : [mount.path];
}

/** The names in a folder of a kv mount that the policies contain. */
export async function namesFromPolicies(mount: Mount, folder: string): Promise<readonly string[]> {
  const bases = basesOf(mount);
  const names = (await paths()).flatMap((path) => {
    const base = bases.find((one) => path.startsWith(one + folder));
    const rest = base === undefined ? "" : path.slice(base.length + folder.length);
    const slash = rest.indexOf("/");
    return rest === "" ? [] : [slash < 0 ? rest : rest.slice(0, slash + 1)];
  });
  return [...new Set(names)].sort();
}

/** All secrets of a kv mount that the policies contain. */
export async function secretsInPolicies(mount: Mount): Promise<readonly string[]> {
  const bases = basesOf(mount);
  const names = (await paths()).flatMap((path) => {
    const base = bases.find((one) => path.startsWith(one));
    return base === undefined || path === base || path.endsWith("/") ? [] : [path.slice(base.length)];
  });
  return [...new Set(names)];
}
