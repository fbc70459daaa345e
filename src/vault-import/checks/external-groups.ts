// In Coffer, an external group's members need an alias on the auth method of the group's alias. The old
// server keeps them after either alias or the method is gone. The import stops if losing such a membership
// may give a user more access, and lists it otherwise.
import type { Entity } from "#core/identity/entity.ts";
import type { Group } from "#core/identity/group.ts";
import type { Enforcement } from "#core/identity/mfa/factor-settings.ts";
import { GroupGraph } from "../content/deleted-identities.ts";
import { type IdentityImportOptions, storedGroups, storedIdentities } from "../content/imported-identity.ts";
import { ENFORCEMENTS, storedEnforcements } from "../content/imported-mfa.ts";
import { POLICIES } from "../content/imported-settings.ts";
import { assignedPolicies, EntityPolicies } from "./entity-policies.ts";
import { oldPolicies, type RulesByName, rulesIn } from "./policy-index.ts";
import { restricts } from "./policy-reach.ts";

/** An entity with its direct and inherited groups. */
interface Member {
  readonly entity: Entity;
  readonly kept: readonly Group[];
  readonly lost: readonly Group[];
}

const REASON = "an alias or the group's auth method was deleted or is not imported";

export async function checkExternalGroups(options: IdentityImportOptions): Promise<void> {
  const { core, vault, report, prefix } = options;
  if (!(await vault.hasChanged(`${prefix}packer/`, POLICIES.folder, ENFORCEMENTS, "auth/"))) return;
  const groups = await storedGroups(options);
  if (!groups.some(({ group, members }) => group.type === "external" && members.length > 0)) return;
  const graph = new GroupGraph(groups, []);
  const [policies, enforcements] = [await EntityPolicies.of(vault), await storedEnforcements(vault)];
  const counts = new Map<string, number>();
  // One entity per restriction keeps the plan short.
  const reported = new Set<string>();
  for await (const entity of storedIdentities({ ...options, withAllAliases: true })) {
    const kept = graph.importedGroupsOf(entity);
    const lost = graph.groupsOf(entity.id).filter((group) => !kept.includes(group));
    const names = lost.filter(({ type }) => type === "external").map(({ name }) => name);
    if (names.length === 0) continue;
    for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
    const member = { entity, kept, lost };
    const restrictions = [
      ...lostEnforcements(member, enforcements),
      ...(await lostPolicies(member, policies, await oldPolicies(vault))),
    ];
    for (const what of restrictions.filter((one) => !reported.has(one))) {
      reported.add(what);
      report.obstacle(
        `${what} would no longer restrict the entity ${core.namespacePath}${entity.name}, which would leave the external group ${names.join(", ")} (${REASON}): on the old server, assign the restriction to the entity or delete the group, then import again`,
      );
    }
  }
  for (const [name, count] of counts)
    report.skipped(`${count} member(s) of the external group ${name}`, REASON);
}

function lostEnforcements({ entity, kept, lost }: Member, enforcements: readonly Enforcement[]): string[] {
  return enforcements
    .filter(({ groupIds }) => lost.some(({ id }) => groupIds.includes(id)))
    .filter(({ groupIds }) => !kept.some(({ id }) => groupIds.includes(id)))
    .filter(({ entityIds }) => !entityIds.includes(entity.id))
    .map(({ name }) => `the MFA enforcement ${name}`);
}

async function lostPolicies(
  { entity, kept, lost }: Member,
  policies: EntityPolicies,
  old: RulesByName,
): Promise<string[]> {
  const names = assignedPolicies(lost).difference(assignedPolicies([entity, ...kept]));
  if (names.size === 0) return [];
  const remaining = rulesIn(old, await policies.possibleFor(entity, kept));
  return [...names]
    .filter((name) => rulesIn(old, [name]).some((rule) => restricts(rule, remaining)))
    .map((name) => `the policy ${name}`);
}
