// The fields of auth/token/create. Durations are declared as text, so that an error names the field.
import { describeDurationFault, parseDurationSeconds } from "#lib/base/duration.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { itemsIn, textMap } from "#sdk/logical/fields/collections.ts";
import { type Field, type FieldValues, narrowing, oldNameOf } from "#sdk/logical/fields/field.ts";
import { choice } from "#sdk/logical/fields/form.ts";
import { boolean, defaultTrue, integer, jsonOf, secretText, text } from "#sdk/logical/fields/scalars.ts";
import { normalizePolicyNames, type PolicyNames } from "#sdk/logical/policy-names.ts";

const MAX_NAMES = 1024;

/**
 * Unlike other lists of policies this one keeps empty names: `[""]` requests a token without policies, while
 * `[]` is the same as no field: the token gets the policies of its parent, even root.
 */
function policiesField(description: string): Field<readonly string[]> {
  return {
    type: "array",
    description,
    expected: `a list of at most ${MAX_NAMES} strings or a comma-separated string`,
    isCaseless: true,
    parse(parameter) {
      const value = jsonOf(parameter);
      if (value === null || value === "") return [];
      const items = Array.isArray(value) ? value : [value];
      if (!items.every((item) => typeof item === "string")) return undefined;
      const names = items.flatMap((item) => (itemsIn(item).length === 0 ? [""] : itemsIn(item)));
      return names.length <= MAX_NAMES ? names : undefined;
    },
  };
}

export const CREATE_FIELDS = {
  id: secretText("Custom token ID. Requires sudo."),
  policies: policiesField("Policies of the token. Default: those of the parent."),
  meta: textMap("Metadata, shown by lookups and written to the audit log."),
  no_parent: boolean("Create an orphan token. Requires sudo."),
  no_default_policy: boolean("Do not add the default policy."),
  limit_identity_policies: boolean(
    "Inherit only those entity and group policies that are listed in policies, and no access grants.",
  ),
  renewable: defaultTrue("Whether it can be renewed. Default: true."),
  ttl: text("Time to live. Default: the mount's."),
  lease: oldNameOf("ttl", text),
  explicit_max_ttl: narrowing(text("Maximum lifetime, which renewals cannot extend.")),
  display_name: text("Part of the display name in the audit log."),
  num_uses: narrowing(integer("Maximum number of uses. Default: no limit.")),
  period: text("Renewals extend the TTL to this period, without a maximum. Requires sudo."),
  type: choice(["service", "batch"]),
  entity_alias: text("Entity alias of the token. Only with a role that allows it."),
};

export const CREATE_BY_ROLE_FIELDS = { ...CREATE_FIELDS, role_name: text("Name of the token role.") };

export interface NewTokenRequest {
  id: string | undefined;
  policies: PolicyNames | undefined;
  metadata: Readonly<Record<string, string>> | null;
  noParent: boolean;
  noDefaultPolicy: boolean;
  limitsIdentity: boolean;
  renewable: boolean;
  ttlSeconds: number;
  explicitMaxTtlSeconds: number;
  periodSeconds: number;
  displayName: string;
  numUses: number;
  type: "service" | "batch" | undefined;
  entityAlias: string | undefined;
}

export function readNewTokenRequest(fields: FieldValues<typeof CREATE_FIELDS>): NewTokenRequest {
  return {
    id: fields.id || undefined,
    policies: fields.policies?.length ? normalizePolicyNames(fields.policies) : undefined,
    metadata: fields.meta ?? null,
    noParent: fields.no_parent ?? false,
    noDefaultPolicy: fields.no_default_policy ?? false,
    limitsIdentity: fields.limit_identity_policies ?? false,
    renewable: fields.renewable ?? true,
    ttlSeconds: duration("ttl", fields.ttl || fields.lease),
    explicitMaxTtlSeconds: duration("explicit_max_ttl", fields.explicit_max_ttl),
    periodSeconds: duration("period", fields.period),
    displayName: displayName(fields.display_name),
    numUses: uses(fields.num_uses),
    type: tokenType(fields.type),
    entityAlias: fields.entity_alias || undefined,
  };
}

function duration(name: string, value: string | undefined): number {
  const seconds = parseDurationSeconds(value ?? "");
  if (typeof seconds === "number") return shortButNotZero(seconds, value);
  throwInvalid(
    seconds === "negative" ? `${name} must be positive` : `${name} ${describeDurationFault(seconds)}`,
  );
}

/** Rounds "500ms" up to a second, since 0 would mean the default or no limit. */
function shortButNotZero(seconds: number, value: string | undefined): number {
  return seconds === 0 && /[1-9]/.test(value ?? "") ? 1 : seconds;
}

/** `token-` and the name, in which every character but letters, digits and dashes is replaced by a dash. */
function displayName(name: string | undefined): string {
  if (!name) return "token";
  return `token-${name}`.replace(/[^a-zA-Z0-9-]/gu, "-").replace(/-$/, "");
}

function uses(count = 0): number {
  if (count < 0) throwInvalid("number of uses cannot be negative");
  return count;
}

function tokenType(type = ""): NewTokenRequest["type"] {
  if (type === "" || type === "service" || type === "batch") return type === "" ? undefined : type;
  throwInvalid("invalid 'token_type' value");
}
