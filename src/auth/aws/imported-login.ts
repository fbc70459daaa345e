// Converts what Vault stores about an AWS login into the data for renewing its token.
import { parseDurationMs } from "#lib/base/duration.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { VaultLogin } from "#sdk/logical/vault-import.ts";
import { principalOf } from "./principal.ts";

export function importedLogin({ metadata, internal, policies }: VaultLogin): JsonObject | undefined {
  // Before its metadata became configurable, Vault kept these facts only there.
  const facts: Readonly<Record<string, string>> = { ...metadata, ...internal };
  return facts.canonical_arn ? iamLogin(facts) : ec2Login(facts, policies);
}

function iamLogin(facts: Readonly<Record<string, string>>): JsonObject | undefined {
  const {
    canonical_arn: arn = "",
    role_name: role,
    role_id: roleId,
    client_user_id: uniqueId = "",
    inferred_entity_id: session = "",
  } = facts;
  const principal = principalOf(arn);
  if (!principal || !role || !roleId) return undefined;
  // `bound` is empty, since Vault does not record which of the role's ARNs matched.
  const caller = { principal: { ...principal, session }, arn: facts.client_arn ?? arn, uniqueId };
  return { role: role.toLowerCase(), roleId, bound: "", isImported: true, caller };
}

function ec2Login(
  facts: Readonly<Record<string, string>>,
  policies: readonly string[],
): JsonObject | undefined {
  const { role, instance_id: instance, region, account_id: account = "", ami_id: image = "" } = facts;
  const tagMs = parseDurationMs(facts.role_tag_max_ttl || "0s");
  if (!role || !instance || !region || typeof tagMs !== "number") return undefined;
  return {
    ec2: {
      roleName: role.toLowerCase(),
      roleId: "",
      document: { instance, region, account, image },
      limits: { policies, maxTtlSeconds: Math.ceil(tagMs / 1000), isOnce: false },
      shown: {},
    },
  };
}
