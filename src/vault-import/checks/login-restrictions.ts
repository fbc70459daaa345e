// An auth method that is imported alone has no policies, identities or MFA enforcements. The import stops if
// these restrict its logins on the old server.
import { resolvePolicyName } from "#sdk/logical/policy-names.ts";
import type { CopiedMount } from "../content/copy-mounts.ts";
import type { StoredGroup } from "../content/deleted-identities.ts";
import { withAncestors } from "../content/group-ancestors.ts";
import type { ImportPart } from "../content/import-part.ts";
import { storedGroups, storedIdentities } from "../content/imported-identity.ts";
import { storedEnforcements } from "../content/imported-mfa.ts";
import { vaultMounts } from "../content/imported-mounts.ts";
import type { OldServer } from "../content/old-server.ts";
import { checkLoginData } from "../content/unknown-data.ts";
import { checkLoginPolicies } from "./login-policies.ts";
import { listsBelow } from "./policy-names.ts";

export async function checkLoginRestrictions(
  part: ImportPart,
  copied: readonly CopiedMount[],
  server: OldServer,
): Promise<void> {
  const { vault, report } = part;
  const methods = copied.map(({ entry }) => entry).filter(({ kind }) => kind === "auth");
  if (methods.length === 0) return;
  const stop = (what: string): void =>
    report.obstacle(
      `${what} restricts logins to a chosen auth method, but -only does not import it: run a full import`,
    );
  const mounts = new Map(methods.map((entry) => [entry.accessor, entry]));
  const prefix = (await vaultMounts(vault)).find(({ entry }) => entry.type === "identity")?.prefix;
  await checkLoginData(part, prefix);
  const entityIds = new Set<string>();
  const ofIdentities = new Set<string>();
  for await (const entity of prefix ? storedIdentities({ ...part, mounts, prefix }) : []) {
    if (entity.aliases.length === 0) continue;
    entityIds.add(entity.id);
    addNames(ofIdentities, entity.policies);
    if (entity.isDisabled) stop(`the disabled entity ${entity.name}`);
  }
  for (const { name, mountAccessors, mountTypes, groupIds, ...one } of await storedEnforcements(vault)) {
    const namesMount = methods.some(
      ({ accessor, type }) => mountAccessors.includes(accessor) || mountTypes.includes(type),
    );
    // Any login may join an external group.
    if (namesMount || groupIds.length > 0 || one.entityIds.some((id) => entityIds.has(id)))
      stop(`the MFA enforcement ${name}`);
  }
  const groups = prefix ? await storedGroups({ ...part, mounts, prefix }) : [];
  addNames(ofIdentities, groupPolicies(groups, entityIds));
  const direct = await policiesOfMethods(vault, copied);
  await checkLoginPolicies(part, { direct, ofIdentities }, server);
}

/** The policies that the roles and users of the auth methods among `mounts` name. */
export async function policiesOfMethods(
  vault: ImportPart["vault"],
  mounts: readonly CopiedMount[],
): Promise<Set<string>> {
  const found = new Set<string>();
  for (const { old } of mounts.filter(({ entry }) => entry.kind === "auth"))
    for await (const names of listsBelow(vault.whole, old.prefix)) addNames(found, names);
  return found;
}

function addNames(found: Set<string>, names: readonly string[]): void {
  for (const name of names) found.add(resolvePolicyName(name));
}

/** Policies of the groups with one of the entities or an alias on a chosen method, and of their ancestors. */
function groupPolicies(groups: readonly StoredGroup[], entityIds: ReadonlySet<string>): string[] {
  const byId = new Map(groups.map(({ group }) => [group.id, group]));
  const joined = groups.filter(
    ({ group, members }) => group.alias || members.some((id) => entityIds.has(id)),
  );
  const ids = joined.map(({ group }) => group.id);
  return withAncestors(ids, (id) => byId.get(id)).flatMap(({ policies }) => policies);
}
