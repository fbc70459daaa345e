// auth/token/roles.

import { requestedPage } from "#sdk/framework/list-names.ts";
import type { MountLimits } from "#sdk/logical/mount-context.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../model/system-path.ts";
import { childNames } from "../state/name-lists.ts";
import { ROLE_FIELDS, withRoleFields } from "./token-role-fields.ts";
import {
  NEW_ROLE,
  type OldRoleField,
  type TokenRole,
  type TokenRoles,
  tokenRoleKey,
  tokenRoleRecord,
} from "./token-roles.ts";

type ReadRole = SystemReadCall<typeof ROLE_FIELDS>;
type WriteRole = SystemWriteCall<typeof ROLE_FIELDS>;

export interface RolePathOptions {
  roles: TokenRoles;
  limitsOf(namespace: string): MountLimits;
}

export function rolePaths({ roles, limitsOf }: RolePathOptions): AnyPath<unknown>[] {
  return [
    systemPath({
      pattern: "roles",
      summary: "List the token roles.",
      operations: { list: systemReads(list) },
    }),
    systemPath(ROLE_FIELDS, {
      pattern: "roles/:role_name",
      keepsOmitted: true,
      takesBounds: true,
      exists: (_engine, call) => find(roles, call as ReadRole) !== undefined,
      summary: "Manage a token role.",
      operations: {
        read: systemReads((call) => read(find(roles, call))),
        update: systemWrites((call) => write(find(roles, call), call, limitsOf)),
        delete: systemWrites(remove),
      },
    }),
  ];
}

function find(roles: TokenRoles, call: ReadRole): TokenRole | undefined {
  return roles.find(call.transaction, call.request.namespace, call.fields.role_name ?? "");
}

async function list({ transaction, request }: SystemReadCall): Promise<Response> {
  return {
    data: {
      keys: await childNames(transaction, tokenRoleKey(request.namespace, ""), requestedPage(request)),
    },
  };
}

function read(role: TokenRole | undefined): Response | undefined {
  if (!role) return undefined;
  const old = <T>(name: OldRoleField, value: T): T | undefined =>
    role.givenByOldName.includes(name) ? value : undefined;
  const cidrs = role.boundCidrs.length > 0 ? role.boundCidrs : undefined;
  return {
    data: {
      name: role.name,
      allowed_policies: role.allowedPolicies,
      disallowed_policies: role.disallowedPolicies,
      allowed_policies_glob: role.allowedPoliciesGlob,
      disallowed_policies_glob: role.disallowedPoliciesGlob,
      orphan: role.orphan,
      renewable: role.renewable,
      path_suffix: role.pathSuffix,
      allowed_entity_aliases: role.allowedEntityAliases,
      explicit_max_ttl: old("explicit_max_ttl", role.explicitMaxTtlSeconds) ?? 0,
      period: old("period", role.periodSeconds) ?? 0,
      bound_cidrs: old("bound_cidrs", cidrs),
      token_bound_cidrs: cidrs,
      token_explicit_max_ttl: role.explicitMaxTtlSeconds,
      token_no_default_policy: role.noDefaultPolicy,
      token_num_uses: role.numUses > 0 ? role.numUses : undefined,
      token_period: role.periodSeconds,
      token_type: role.type,
    },
  };
}

function write(
  before: TokenRole | undefined,
  call: WriteRole,
  limitsOf: RolePathOptions["limitsOf"],
): Response | undefined {
  const { namespace } = call.request;
  const name = call.fields.role_name ?? "";
  const warnings: string[] = [];
  const role = withRoleFields(before ?? { name, ...NEW_ROLE }, call.fields, (warning) =>
    warnings.push(warning),
  );
  const { maxTtlSeconds } = limitsOf(namespace);
  if (role.explicitMaxTtlSeconds > maxTtlSeconds) {
    warnings.push(
      `Given explicit max TTL of ${role.explicitMaxTtlSeconds} is greater than system/mount allowed value of ${maxTtlSeconds} seconds; tokens of this role will not live longer than that`,
    );
  }
  call.transaction.write(tokenRoleRecord, tokenRoleKey(namespace, name), role);
  // As in Vault, 204 unless there are warnings.
  return warnings.length > 0 ? { warnings } : undefined;
}

function remove(call: WriteRole): undefined {
  call.transaction.delete(tokenRoleKey(call.request.namespace, call.fields.role_name ?? ""));
  return undefined;
}
