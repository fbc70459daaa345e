// Names the policies, roles and configurations that allow less after an import or an upgrade, or whose next
// write fails.
import {
  policiesRejectedAtWrite,
  policiesThatDenyMore,
  policiesThatLackSudo,
  policiesWithAliasMetadata,
} from "#core/policies/policy-changes.ts";
import { type Shown, STRICTER_SETTINGS, type Surroundings } from "./stricter-settings.ts";

/** @returns an empty object if there is nothing to read */
export type Fetch = (how: "read" | "list", path: string) => Promise<Shown>;

export interface Stricter {
  /** Relative to the namespace. */
  readonly paths: readonly string[];
  readonly effect: string;
}

const POLICIES = "sys/policies/acl";
const PATHS_PER_FINDING = 50;

export async function stricterPolicies(fetch: Fetch): Promise<Stricter[]> {
  const texts: [string, string][] = [];
  for (const name of (await fetch("list", POLICIES)).keys ?? [])
    if (name !== "root") texts.push([name, (await fetch("read", `${POLICIES}/${name}`)).policy ?? ""]);
  const rejected = policiesRejectedAtWrite(texts).map(({ policy, reason }) => ({
    policy,
    reason: `its next write fails: ${reason}`,
  }));
  const authPaths = Object.keys(await fetch("read", "sys/auth")).filter((path) => path.endsWith("/"));
  const changed = [
    ...policiesThatDenyMore(texts),
    ...policiesThatLackSudo(texts, authPaths),
    ...policiesWithAliasMetadata(texts),
  ];
  return grouped([...changed, ...rejected].map(({ policy, reason }) => [`${POLICIES}/${policy}`, reason]));
}

export async function stricterInMount(
  fetch: Fetch,
  mount: { readonly kind: string; readonly type: string; readonly path: string },
  place: Omit<Surroundings, "read">,
): Promise<Stricter[]> {
  const fetched = new Map<string, Promise<Shown>>();
  const once: Fetch = (how, path) => fetched.getOrInsertComputed(path, () => fetch(how, mount.path + path));
  const around = { ...place, read: (path: string) => once("read", path) };
  const found: [string, string][] = [];
  for (const { mounts, path, effect } of STRICTER_SETTINGS) {
    if (!mounts.includes(`${mount.kind}/${mount.type}`)) continue;
    const isFolder = path.endsWith("/");
    for (const name of isFolder ? ((await once("list", path)).keys ?? []) : [""]) {
      const shown = await around.read(path + name);
      // A listed object that cannot be read has been reported, or deleted.
      const text = !(isFolder && Object.keys(shown).length === 0) && (await effect(shown, around));
      if (text) found.push([mount.path + path + name, text]);
    }
  }
  return grouped(found);
}

function grouped(found: readonly (readonly [path: string, effect: string])[]): Stricter[] {
  return [...Map.groupBy(found, ([, effect]) => effect)].flatMap(([effect, all]) =>
    Array.from({ length: Math.ceil(all.length / PATHS_PER_FINDING) }, (_, at) => ({
      effect,
      paths: all.slice(at * PATHS_PER_FINDING, (at + 1) * PATHS_PER_FINDING).map(([path]) => path),
    })),
  );
}
