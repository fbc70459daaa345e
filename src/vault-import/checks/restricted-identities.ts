// This cluster's own entities and groups that restrict their users. If their alias moved to an imported one,
// those users would lose the restriction.
import type { IdentityRecords } from "#core/identity/identity-records.ts";
import { readMfaSettings } from "#core/identity/mfa/factor-settings.ts";
import { resolvePolicyName } from "#sdk/logical/policy-names.ts";
import { withAncestors } from "../content/group-ancestors.ts";
import type { ImportPart } from "../content/import-part.ts";
import { presentNames, presentRules, rulesIn } from "./policy-index.ts";
import { restricts } from "./policy-reach.ts";

type Own = Record<"entities" | "groups", ReadonlySet<string>>;

/** What applies to an entity or group, directly or through its groups. */
export interface Restrictions {
  readonly hasMfa: boolean;
  /** Those with a rule that denies, constrains, or overrides a broader rule. */
  readonly policies: readonly string[];
}

/** Call after the policies are imported. @returns the restrictions of those that have any, by ID */
export async function restrictedIdentities(
  part: ImportPart,
  own: Own,
): Promise<ReadonlyMap<string, Restrictions>> {
  const found = new Map<string, Restrictions>();
  if (own.entities.size + own.groups.size === 0) return found;
  const { core } = part;
  const isRestricting = await restrictionCheck(part);
  await core.run((transaction) => {
    const records = core.parts.identity.records(transaction, core.namespace);
    const { enforcements } = readMfaSettings(transaction, core.namespace);
    const enforced = new Set(enforcements.flatMap(({ entityIds, groupIds }) => [...entityIds, ...groupIds]));
    for (const id of [...own.entities, ...own.groups]) {
      const holders = withGroups(records, id);
      const hasMfa = holders.some((one) => enforced.has(one.id));
      const policies = holders.flatMap((one) => one.policies.map(resolvePolicyName)).filter(isRestricting);
      if (hasMfa || policies.length > 0) found.set(id, { hasMfa, policies });
    }
  });
  return found;
}

function withGroups(records: IdentityRecords, id: string): { id: string; policies: readonly string[] }[] {
  const entity = records.entities.byId(id);
  // The imported entity joins the external groups at its next login.
  const groups = entity?.groupIds.filter((one) => !records.groups.byId(one)?.alias) ?? [id];
  return [...(entity ? [entity] : []), ...withAncestors(groups, (one) => records.groups.byId(one))];
}

async function restrictionCheck(part: ImportPart): Promise<(policy: string) => boolean> {
  const policies = await presentRules(part, await presentNames(part));
  const all = rulesIn(policies);
  const known = new Map<string, boolean>();
  return (name) =>
    known.getOrInsertComputed(name, () => rulesIn(policies, [name]).some((rule) => restricts(rule, all)));
}
