// Converts a CEL program's result, OpenBao's `pb.Auth`, into a grant.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { Message } from "#sdk/framework/cel/evaluator.ts";
import type { MessageTypes } from "#sdk/framework/cel/message-types.ts";
import { DEFAULT_ROLE_TOKEN_SETTINGS, withTokenFields } from "#sdk/framework/token-settings.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import type { ReadCall } from "#sdk/logical/path.ts";
import type { VaultLogin } from "#sdk/logical/vault-import.ts";
import { readProgramRole } from "./program-role.ts";

export const GRANT_TYPES: MessageTypes = {
  package: "",
  result: "pb.Auth",
  messages: {
    "pb.Auth": {
      display_name: "string",
      policies: "string[]",
      token_policies: "string[]",
      no_default_policy: "bool",
      metadata: "map",
      alias: "logical.Alias",
      group_aliases: "logical.Alias[]",
      lease_options: "pb.LeaseOptions",
      period: "int",
      explicit_max_ttl: "int",
      num_uses: "int",
      bound_cidrs: "string[]",
      token_type: "uint",
    },
    // OpenBao requires `issue_time`, and then replaces it.
    "pb.LeaseOptions": { TTL: "int", MaxTTL: "int", renewable: "bool", issue_time: "timestamp" },
    "logical.Alias": { name: "string", metadata: "map" },
  },
};

/** As the table above says; a field that the program has not set is absent. */
interface GrantMessage {
  readonly display_name?: string;
  readonly policies?: readonly string[];
  readonly token_policies?: readonly string[];
  readonly no_default_policy?: boolean;
  readonly metadata?: Readonly<Record<string, string>>;
  readonly alias?: AliasMessage;
  readonly group_aliases?: readonly AliasMessage[];
  readonly lease_options?: { readonly TTL?: number; readonly MaxTTL?: number; readonly renewable?: boolean };
  readonly period?: number;
  readonly explicit_max_ttl?: number;
  readonly num_uses?: number;
  readonly bound_cidrs?: readonly string[];
  readonly token_type?: number;
}
interface AliasMessage {
  readonly name?: string;
  readonly metadata?: Readonly<Record<string, string>>;
}

const TOKEN_TYPES = ["default", "service", "batch", "default-service", "default-batch"];
/** Durations are Go's. */
const NANOSECONDS = 1e9;
/** Rounds up, because a limit of 0 means no limit. */
const secondsOf = (duration = 0): number => Math.ceil(duration / NANOSECONDS);

/** Without an alias the token has no entity. @throws VaultError naming what the program may not grant */
export function grantOfProgram(message: Message, roleName: string): AuthGrant {
  const made = message as GrantMessage;
  const { alias, lease_options: lease = {}, metadata = {} } = made;
  if (alias && !alias.name) throwInvalid("missing name in alias");
  const settings = withTokenFields(DEFAULT_ROLE_TOKEN_SETTINGS, {
    token_policies: [...(made.policies ?? []), ...(made.token_policies ?? [])],
    token_no_default_policy: made.no_default_policy ?? false,
    token_ttl: secondsOf(lease.TTL),
    token_max_ttl: secondsOf(lease.MaxTTL),
    token_period: secondsOf(made.period),
    token_explicit_max_ttl: secondsOf(made.explicit_max_ttl),
    token_num_uses: made.num_uses ?? 0,
    token_bound_cidrs: made.bound_cidrs ?? [],
    token_type: TOKEN_TYPES[made.token_type ?? 0] ?? throwInvalid("pb.Auth has an unknown token_type"),
  });
  const grant = {
    settings,
    displayName: made.display_name ?? "",
    metadata: { ...metadata, role: roleName },
    alias: { name: alias?.name ?? "", metadata: alias?.metadata ?? {} },
    groupAliases: (made.group_aliases ?? []).flatMap(({ name }) => name ?? []),
    renewable: lease.renewable ?? false,
  };
  return { ...grant, internal: { role: roleName, role_type: "cel", grant } as unknown as JsonObject };
}

/** The renewal data for a token that a CEL role of OpenBao issued. */
export function importedProgramLogin({ name, policies, metadata, internal, stored }: VaultLogin): JsonObject {
  const aliases: readonly AliasMessage[] = stored.group_aliases ?? [];
  const grant = {
    settings: {
      ...DEFAULT_ROLE_TOKEN_SETTINGS,
      policies,
      ttlSeconds: secondsOf(stored.lease),
      maxTtlSeconds: secondsOf(stored.max_ttl),
      periodSeconds: secondsOf(stored.period),
    },
    displayName: stored.display_name ?? "",
    metadata,
    alias: { name, metadata: stored.alias?.metadata ?? {} },
    groupAliases: aliases.flatMap((alias) => alias.name ?? []),
  };
  return { role: internal.role ?? "", role_type: "cel", grant } as unknown as JsonObject;
}

export function isProgramLogin(internal: JsonObject): boolean {
  return internal.role_type === "cel";
}

/** Renews as granted: the program cannot run again without the original JWT. */
export function renewProgramLogin(internal: JsonObject, { storage }: ReadCall): AuthGrant {
  if (!readProgramRole(storage, String(internal.role)))
    throwInvalid("the role of the login no longer exists, not renewing");
  return { ...(internal.grant as unknown as AuthGrant), internal };
}
