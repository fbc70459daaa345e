// The policies that an entity of the old server may hold, and their rules.
import type { Entity } from "#core/identity/entity.ts";
import type { Group } from "#core/identity/group.ts";
import type { Rule } from "#core/policies/document/rule.ts";
import { DEFAULT_POLICY, resolvePolicyName } from "#sdk/logical/policy-names.ts";
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";
import { type VaultMount, vaultMounts } from "./imported-mounts.ts";
import { POLICIES } from "./imported-settings.ts";
import { policiesOfMethods } from "./login-restrictions.ts";
import { rulesOf } from "./policy-paths.ts";

export class EntityPolicies {
  readonly #vault: StoredVault;
  /** Includes skipped auth methods, because their tokens are imported. */
  readonly #mounts: readonly VaultMount[];
  readonly #byAccessor = new Map<string, Promise<ReadonlySet<string>>>();
  readonly #rules = new Map<string, readonly Rule[]>();

  static async of(vault: StoredVault): Promise<EntityPolicies> {
    return new EntityPolicies(vault, await vaultMounts(vault));
  }

  private constructor(vault: StoredVault, mounts: readonly VaultMount[]) {
    this.#vault = vault;
    this.#mounts = mounts;
  }

  /** Includes every policy that the auth methods of its aliases, or a token role, may assign. */
  async possibleFor(entity: Entity, groups: readonly Group[]): Promise<Set<string>> {
    const ofLogins = await Promise.all(
      entity.aliases.map(({ mountAccessor }) =>
        this.#byAccessor.getOrInsertComputed(mountAccessor, () => this.#ofMethod(mountAccessor)),
      ),
    );
    const assigned = assignedPolicies([entity, ...groups]);
    return new Set([DEFAULT_POLICY, ...assigned, ...ofLogins.flatMap((names) => [...names])]);
  }

  rulesIn(policies: Iterable<string>): Rule[] {
    return [...policies].flatMap((name) =>
      this.#rules.getOrInsertComputed(name, () => rulesOf(this.#vault.json(POLICIES.folder + name)?.Raw)),
    );
  }

  #ofMethod(accessor: string): Promise<ReadonlySet<string>> {
    const mounts = this.#mounts.filter(({ entry }) => entry.accessor === accessor);
    const stored = mounts.map((old) => ({
      entry: old.entry,
      old: old.entry.type.endsWith("token") ? { ...old, prefix: "sys/token/roles/" } : old,
    }));
    return policiesOfMethods(this.#vault, stored);
  }
}

export function assignedPolicies(holders: readonly (Entity | Group)[]): Set<string> {
  return new Set(holders.flatMap(({ policies }) => policies.map(resolvePolicyName)));
}
