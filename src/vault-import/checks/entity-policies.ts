// The policies that an entity of the old server may hold.
import type { Entity } from "#core/identity/entity.ts";
import type { Group } from "#core/identity/group.ts";
import { DEFAULT_POLICY, resolvePolicyName } from "#sdk/logical/policy-names.ts";
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";
import { type VaultMount, vaultMounts } from "../content/imported-mounts.ts";
import { policiesOfMethods } from "./login-restrictions.ts";

export class EntityPolicies {
  readonly #vault: StoredVault;
  /** Includes skipped auth methods, because their tokens are imported. */
  readonly #mounts: readonly VaultMount[];
  readonly #byAccessor = new Map<string, Promise<ReadonlySet<string>>>();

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
