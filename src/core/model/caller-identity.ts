// The entity behind a token, as the token and policy modules see it. `core/identity` implements it.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { VaultError } from "#lib/base/vault-error.ts";
import type { LoginAlias } from "#sdk/logical/delegator.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import { ROOT_POLICY } from "#sdk/logical/policy-names.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { AccessGrant } from "./access-grant.ts";
import type { LoginOrigin } from "./services.ts";

export type TemplateExpression =
  | { readonly of: "entity"; readonly field: "id" | "name" }
  | { readonly of: "entity"; readonly field: "metadata"; readonly key: string }
  | { readonly of: "alias"; readonly accessor: string; readonly field: "id" | "name" }
  | {
      readonly of: "alias";
      readonly accessor: string;
      readonly field: "metadata" | "custom_metadata";
      readonly key: string;
    }
  | {
      readonly of: "group";
      readonly by: "id" | "name";
      readonly group: string;
      readonly field: "id" | "name";
    }
  | {
      readonly of: "group";
      readonly by: "id" | "name";
      readonly group: string;
      readonly field: "metadata";
      readonly key: string;
    };

export interface TemplateContext {
  /** `undefined`: the caller has no such entity, alias, group or metadata. */
  valueOf(expression: TemplateExpression): string | undefined;
}

export interface CallerAlias {
  readonly id: string;
  readonly name: string;
  readonly mountAccessor: string;
  /** As the last login reported it. */
  readonly metadata: Readonly<Record<string, string>> | null;
  /** The last login or renewal, to the day, and its directory groups. Absent in older records. */
  readonly lastLogin?: { readonly atMs: number; readonly groups: readonly string[] };
  /** When its name or mount last changed. Earlier logins were those of another user. */
  readonly reassignedAtMs?: number;
}

/** An entity with the policies of its groups. The object is reused until the entity or a group changes. */
export interface CallerIdentity {
  /** Differs from the token's `entityId` when that entity was merged into this one. */
  readonly entityId: string;
  readonly isDisabled: boolean;
  /** The policies of the entity and its groups, sorted. */
  readonly policies: readonly string[];
  /** Equal logins get the same object. @param login `undefined`: aliases have their last login's metadata */
  templatesOf(login: LoginAlias | undefined): TemplateContext;
  readonly aliases: readonly CallerAlias[];
  /** When it last logged in or renewed a token, to the day. */
  readonly seenAtMs?: number | undefined;
  /** Temporary access grants, including expired ones. Absent: none. */
  readonly grants?: readonly AccessGrant[] | undefined;
  /** The records that it was computed from. Writes that it permits require them to be unchanged. */
  readonly authPreconditions: readonly { key: string; version: number }[];
}

/** All policies of a token with an entity, sorted. `root` is never combined with others. */
export function withIdentityPolicies(own: readonly string[], identity: readonly string[]): readonly string[] {
  if (own.includes(ROOT_POLICY) || identity.every((name) => own.includes(name))) return own;
  return [...new Set([...own, ...identity])].sort();
}

export type ReportedGroups = Pick<AuthGrant, "groupAliases" | "directoryGroups" | "repeatsGroups">;

export interface LoginIdentity extends Pick<AuthGrant, "alias">, ReportedGroups {
  readonly namespace: string;
  readonly mount: MountEntry;
  /** The role's additions to the custom metadata of the alias. */
  readonly customMetadata?: Readonly<Record<string, string>> | undefined;
}

export interface TokenIdentity {
  readonly entityId: string;
  readonly policies: readonly string[];
  /** Ids of entities that were merged into it. */
  readonly formerIds: readonly string[];
  /** Its groups, including inherited ones. */
  readonly groupIds: readonly string[];
}

export interface MfaLogin {
  readonly grant: AuthGrant;
  readonly origin: LoginOrigin;
  /** `undefined`: the auth method reported no user. */
  readonly identity: TokenIdentity | undefined;
}

/** Why MFA rejects or defers a login. */
export type MissingFactor =
  /** The methods of each enforcement. One of them is enough. */
  { readonly requirement: JsonObject } | { readonly rejection: VaultError };

export interface IdentityService {
  /** From this thread's cache. `undefined`: the entity was deleted. */
  find(namespace: string, entityId: string): CallerIdentity | undefined;
  /**
   * Finds the entity of a login by its alias, or creates it, and updates its external groups to those
   * reported. `undefined`: no alias was reported.
   * @throws VaultError permission_denied when the entity is disabled
   */
  logIn(transaction: Transaction, login: LoginIdentity): TokenIdentity | undefined;
  /** `undefined`: the login needs no MFA, or has passed it. */
  missingMfa(transaction: Transaction, login: MfaLogin): MaybePromise<MissingFactor | undefined>;
  /** Updates the entity's external groups to those of the renewal, or else of the last login. */
  renew(transaction: Transaction, token: TokenEntry, reported: ReportedGroups): void;
  /** Policies of the external groups that an auth mount reports by these names, and of their parents. */
  policiesOfGroups(transaction: Transaction, mount: MountEntry, names: readonly string[]): readonly string[];
  /** Policies of an entity and its groups as the transaction sees them. */
  policiesOf(transaction: Transaction, token: Pick<TokenEntry, "namespace" | "entityId">): readonly string[];
}
