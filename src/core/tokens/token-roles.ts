// Roles of auth/token/create/<role>: which tokens callers may create with them.
import type { TokenSettings } from "#sdk/logical/grants.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { StateCache } from "../state/state-cache.ts";
import type { Transaction } from "../state/transaction.ts";

export interface TokenRole {
  name: string;
  /**
   * Names are normalized. Any of these four lists replaces the rule that a child's policies are a subset of
   * its parent's.
   */
  allowedPolicies: readonly string[];
  disallowedPolicies: readonly string[];
  allowedPoliciesGlob: readonly string[];
  disallowedPoliciesGlob: readonly string[];
  orphan: boolean;
  renewable: boolean;
  /** Appended to the path that the role's tokens show. */
  pathSuffix: string;
  allowedEntityAliases: readonly string[] | null;
  boundCidrs: readonly string[];
  explicitMaxTtlSeconds: number;
  periodSeconds: number;
  noDefaultPolicy: boolean;
  numUses: number;
  type: Exclude<TokenSettings["type"], "default">;
  /** Fields that were set by their deprecated names. Responses then include those names too. */
  givenByOldName: readonly OldRoleField[];
}

export type OldRoleField = "period" | "explicit_max_ttl" | "bound_cidrs";

export const NEW_ROLE: Omit<TokenRole, "name"> = {
  allowedPolicies: [],
  disallowedPolicies: [],
  allowedPoliciesGlob: [],
  disallowedPoliciesGlob: [],
  orphan: false,
  renewable: true,
  pathSuffix: "",
  allowedEntityAliases: null,
  boundCidrs: [],
  explicitMaxTtlSeconds: 0,
  periodSeconds: 0,
  noDefaultPolicy: false,
  numUses: 0,
  type: "default-service",
  givenByOldName: [],
};

export const tokenRoleRecord = jsonRecord<TokenRole>("token-role", 1);

export function tokenRoleKey(namespace: string, name: string): string {
  return storageKey("token-role", namespace, name);
}

/** Reads roles from the thread's cache. The transaction commits only while the role is unchanged. */
export class TokenRoles {
  readonly #cache: StateCache;

  constructor(cache: StateCache) {
    this.#cache = cache;
  }

  find(transaction: Transaction, namespace: string, name: string): TokenRole | undefined {
    const key = tokenRoleKey(namespace, name);
    const { value, version } = this.#cache.read(tokenRoleRecord, key);
    transaction.require(key, version);
    return value;
  }
}
