// Paths in the session's own policies, which lead to secrets in folders that may not be listed.
import { isObject, objectOf, textsOf } from "../api/json.ts";
import { dataAt } from "../api/read.ts";
import { session } from "../api/session.ts";
import type { Mount } from "./mounts.ts";
import { namespace } from "./namespace.ts";

/** The token that they belong to, since another user may log in without a reload. */
let loaded: { readonly token: string | undefined; readonly paths: Promise<readonly string[]> } | undefined;

function paths(): Promise<readonly string[]> {
  const token = session.value?.token;
  if (loaded?.token !== token || !loaded) {
    const current = { token, paths: load() };
    loaded = current;
    // Does not cache failures, such as those during an election.
    current.paths.catch(() => {
      if (loaded === current) loaded = undefined;
    });
  }
  return loaded.paths;
}

async function load(): Promise<readonly string[]> {
  // The session's policy paths are relative to the token's namespace.
  const home = session.value?.home ?? "";
  const path = "sys/internal/ui/resultant-acl";
  const data = await dataAt(path, { at: home });
  const inside = namespace.value.slice(home.length);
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
