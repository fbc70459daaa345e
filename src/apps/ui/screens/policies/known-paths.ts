// Suggests paths for policies, one folder at a time: mounts, the endpoints of kv version 2, secrets, and the
// API paths of all other engines.

import { KINDS } from "#sdk/logical/kv-paths.ts";
import { knownMounts, type Mount } from "../../state/mounts.ts";
import { pathsOf } from "../api/description.ts";
import { isKv } from "../secrets/kv.ts";
import { listPage } from "../secrets/names.ts";

const FRESH_MS = 20_000;

const known = new Map<string, { readonly paths: Promise<readonly string[]>; readonly atMs: number }>();

/** The paths in the folder that was typed so far. Folders that may not be listed have only wildcards. */
export async function pathsIn(folder: string): Promise<readonly string[]> {
  const found = known.get(folder);
  if (found && performance.now() - found.atMs < FRESH_MS) return found.paths;
  const paths = read(folder).catch(() => []);
  known.set(folder, { paths, atMs: performance.now() });
  return paths;
}

async function read(folder: string): Promise<readonly string[]> {
  const all = await knownMounts();
  const mount = all.find(({ path }) => folder.startsWith(path));
  if (!mount) {
    const below = all.filter(({ path }) => path.startsWith(folder));
    return below.map(({ path }) => path);
  }
  const rest = folder.slice(mount.path.length);
  const names = isKv(mount) ? await secretsIn(mount, rest) : await describedIn(mount, rest);
  return [...names, "*", "+"].map((name) => folder + name);
}

async function secretsIn(mount: Mount, rest: string): Promise<readonly string[]> {
  if (mount.version === 1) return (await listPage(mount, rest, { isBackground: true })).items;
  if (rest === "") return KINDS;
  const below = rest.slice(rest.indexOf("/") + 1);
  return (await listPage(mount, below, { isBackground: true })).items;
}

/** In a policy a plus stands for a path parameter. */
async function describedIn(mount: Mount, rest: string): Promise<readonly string[]> {
  const above = rest.split("/").slice(0, -1);
  const next = (await pathsOf(mount.path)).flatMap(({ template }) => {
    const parts = template.split("/");
    const fits = above.every((part, at) => parts[at] === part || parts[at]?.startsWith("{"));
    const name = parts[above.length];
    if (!fits || !name || name.startsWith("{")) return [];
    return [parts.length > above.length + 1 ? `${name}/` : name];
  });
  return [...new Set(next)].sort();
}
