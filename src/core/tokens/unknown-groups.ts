// A login whose groups are unknown gets none, and so avoids their deny rules. It fails if that could give
// the user more access.
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import type { IdentityService } from "../model/caller-identity.ts";
import { mountLayout } from "../model/mount-layout.ts";
import type { LoginOrigin } from "../model/services.ts";
import type { Transaction } from "../state/transaction.ts";
import type { PolicyService } from "./services.ts";

const WARNING =
  "The login reported no groups, so the policies of external groups, including their deny rules, do not apply.";

/** Takes the policies of the new token and its entity. @returns warnings @throws VaultError */
type GroupsCheck = (own: readonly string[], ofEntity: readonly string[]) => Promise<readonly string[]>;

/** Call this before the login updates the entity. @returns `undefined` if the groups are known */
export function unknownGroupsCheck(
  { identities, policies }: { readonly identities: IdentityService; readonly policies: PolicyService },
  transaction: Transaction,
  { alias, unknownGroupsError }: AuthGrant,
  origin: LoginOrigin,
): GroupsCheck | undefined {
  if (unknownGroupsError === undefined) return undefined;
  const { namespace, mount } = origin;
  const entityId = identities.entityOfAlias(transaction, mount, alias.name);
  const before = identities.policiesOf(transaction, { namespace, entityId });
  const grants = entityId === "" ? [] : (identities.find(namespace, entityId)?.grants ?? []);
  return async (own, ofEntity) => {
    const denying: string[] = [];
    for (const name of await identities.policiesOfAllGroups(transaction, mount))
      if (!ofEntity.includes(name) && (await policies.hasDenyRule(namespace, name))) denying.push(name);
    // Leaving a group also lifts its rules from the entity's other tokens, whose policies are unknown.
    if (denying.some((name) => before.includes(name))) throwInvalid(unknownGroupsError);
    const avoided = denying.filter((name) => !own.includes(name));
    if (avoided.length === 0) return [];
    const hasGrant = grants.some(({ untilMs }) => untilMs > transaction.nowMs);
    const layout = await mountLayout(transaction, { namespace, namespacePath: mount.namespacePath ?? "" });
    if (hasGrant || (await policies.mayDeny(namespace, avoided, [...own, ...ofEntity], layout)))
      throwInvalid(unknownGroupsError);
    return [WARNING];
  };
}
