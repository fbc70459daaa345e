// Policies are imported unchanged. The import stops if their paths would mean something else in this cluster:
// because a mount has another path here, this cluster has its own object there, or a write needs
// another capability.

import { type MountEntry, pathFromRoot } from "#core/state/mount-entry.ts";
import { createdByUpdate } from "#sdk/vault-format/created-by-update.ts";
import type { CopiedMount } from "../content/copy-mounts.ts";
import { FormerMounts } from "../content/former-mounts.ts";
import type { ImportPart } from "../content/import-part.ts";
import { POLICIES } from "../content/imported-settings.ts";
import { isVaultPolicy } from "../content/vault-policies.ts";
import { dormantCreate } from "./dormant-grants.ts";
import { type OwnKind, ownNames, ownPaths, type Remedy } from "./own-objects.ts";
import type { ImportedNamespace, PathCheck } from "./path-check.ts";
import { oldPolicies } from "./policy-index.ts";
import { treatsAlike } from "./policy-reach.ts";

const REMEDIES: Readonly<Record<OwnKind, string>> = {
  mount: "move or disable that mount, or import selected mounts with -only",
  namespace: "delete that namespace, or import selected mounts with -only",
  policy: "rename it in this cluster, then import again",
  "token role": "rename it in this cluster, then import again",
};

function remedyFor({ report: { login } }: ImportPart): Remedy {
  return (kind, name) => {
    if (kind === "policy") return login.adviceOnPolicy(name, REMEDIES.policy);
    return kind === "mount" ? login.adviceOnMount(name, REMEDIES.mount) : REMEDIES[kind];
  };
}

export async function checkPolicyPaths(root: ImportPart, all: readonly ImportedNamespace[]): Promise<void> {
  const checks = await checksFor(root, all);
  for (const { part } of all) {
    const { vault, report, core } = part;
    const { namespacePath } = core;
    // A policy also governs the namespaces below its own.
    const below = checks.filter(({ path }) => path.startsWith(namespacePath));
    if (below.length === 0) continue;
    for (const [name, rules] of await oldPolicies(vault)) {
      if (isVaultPolicy(name, vault.json(POLICIES.folder + name))) continue;
      const isChanged = await vault.hasChanged(POLICIES.folder + name);
      for (const { isNew, faultOf } of below) {
        const fault = isNew || isChanged ? faultOf(rules, namespacePath.length) : undefined;
        if (fault) report.obstacle(`the policy ${namespacePath}${name} ${fault}`);
      }
    }
  }
}

async function checksFor(root: ImportPart, all: readonly ImportedNamespace[]): Promise<PathCheck[]> {
  const checks: PathCheck[] = [];
  const remedy = remedyFor(root);
  for (const { part, namespace, copied } of all) {
    const former = await FormerMounts.of(part.vault, namespace);
    checks.push(...copied.flatMap((one) => mountChecks(one, !former.hasTable(one.old.entry))));
    checks.push(...(await ownNames(part, remedy)));
  }
  return [...checks, ...(await ownPaths(root, all, remedy))];
}

function mountChecks(mount: CopiedMount, isNew: boolean): PathCheck[] {
  const { old, entry } = mount;
  const checks = createChecks(entry, isNew);
  return old.entry.path === entry.path ? checks : [moved(mount, isNew), ...checks];
}

export function createChecks(entry: MountEntry, isNew: boolean): PathCheck[] {
  return createdByUpdate(entry).map((path) => created(pathFromRoot(entry) + path, isNew));
}

function created(path: string, isNew: boolean): PathCheck {
  return {
    path,
    isNew,
    faultOf(rules, start) {
      const found = dormantCreate(rules, path.slice(start));
      return (
        found &&
        `has create without update on ${found}, which allows a write only in Coffer: remove create or add update, then import again`
      );
    },
  };
}

function moved({ old, entry }: CopiedMount, isNew: boolean): PathCheck {
  const [from, to] = [pathFromRoot(old.entry), pathFromRoot(entry)];
  const fault = `has rules for ${from} that differ from those for ${to}, the mount's path in this cluster, which could widen access: give both paths the same rules on the old server, or move the mount there, then import again`;
  return {
    path: from,
    isNew,
    faultOf: (rules, start) => (treatsAlike(rules, from.slice(start), to.slice(start)) ? undefined : fault),
  };
}
