// With `-only`, imported logins keep the old server's policies, whose rules do not follow a mount to a new
// path. The import stops if those policies would grant more at the new path than they did at the old one.
import { DEFAULT_POLICY } from "#sdk/logical/policy-names.ts";
import { BUILT_IN, type CopiedMount, mountOf } from "../content/copy-mounts.ts";
import type { ImportPart } from "../content/import-part.ts";
import { vaultMounts } from "../content/imported-mounts.ts";
import { policiesOfMethods } from "./login-restrictions.ts";
import { oldPolicies, presentRules, rulesIn } from "./policy-index.ts";
import { grantsOnMount, treatsAlike } from "./policy-reach.ts";

export async function checkMovedMounts(part: ImportPart, copied: readonly CopiedMount[]): Promise<void> {
  const { vault, report } = part;
  const chosen = new Set(copied.map(({ entry }) => entry.uuid));
  const imported = await importedMounts(part);
  for (const { old, entry } of imported) {
    const [from, to] = [old.entry.path, entry.path];
    if (from === to) continue;
    // The mount and the auth method may come in separate imports, in either order.
    const methods = imported.filter(
      (one) => one.entry.kind === "auth" && (chosen.has(entry.uuid) || chosen.has(one.entry.uuid)),
    );
    if (methods.length === 0) continue;
    const names = (await policiesOfMethods(vault, methods)).add(DEFAULT_POLICY);
    const policies = await oldPolicies(vault);
    const ownDefault = rulesIn(await presentRules(part, [DEFAULT_POLICY]));
    if (!grantsOnMount([...ownDefault, ...rulesIn(policies, names)], to)) continue;
    for (const name of [...names].filter((one) => !treatsAlike(rulesIn(policies, [one]), from, to)))
      report.obstacle(
        `the policy ${name} of imported logins has rules for ${from} that differ from those for ${to}, the mount's path in this cluster, which could widen access: give both paths the same rules on both servers, then import again`,
      );
  }
}

/** The old server's mounts that this or an earlier import has added. */
export async function importedMounts({ core, vault }: ImportPart): Promise<CopiedMount[]> {
  const found: CopiedMount[] = [];
  for (const old of await vaultMounts(vault)) {
    if (BUILT_IN.has(old.entry.type)) continue;
    const { result: entry } = await core.run((transaction) => mountOf(core, transaction, old.entry));
    if (entry) found.push({ old, entry });
  }
  return found;
}
