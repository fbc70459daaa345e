// auth/<mount>/role: maps the provider's tokens or users to Coffer tokens.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Logger } from "#lib/base/logger.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { defineRoles } from "#sdk/framework/define-roles.ts";
import type { KeySet } from "#sdk/framework/jwt/key-set.ts";
import type { KeySets } from "#sdk/framework/jwt/key-sets.ts";
import type { Leeways } from "#sdk/framework/jwt/token-time.ts";
import type { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import { StoredFolder } from "#sdk/framework/stored-folder.ts";
import {
  describeTokens,
  NEW_ROLE_TOKENS,
  OLD_TOKEN_FIELDS,
  type RoleTokens,
  TOKEN_FIELDS,
  tokensAfter,
} from "#sdk/framework/token-settings.ts";
import { object, textList, textMap, urlList } from "#sdk/logical/fields/collections.ts";
import { type Field, type FieldValues, narrowing } from "#sdk/logical/fields/field.ts";
import { apiOnly, choice } from "#sdk/logical/fields/form.ts";
import { boolean, integer, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord, shared } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { scalarsOf } from "./claims.ts";
import type { Provider } from "./provider.ts";

/** In seconds; -1 means none. */
function leeway(description: string): Field<number> {
  const duration = seconds(description);
  const whole = integer(description);
  return { ...duration, parse: (parameter) => duration.parse(parameter) ?? whole.parse(parameter) };
}

export const leewayFields = {
  expiration_leeway: setting(
    "expiration",
    leeway("Leeway for tokens without an expiry, in seconds. 0 means 150; -1 disables it."),
  ),
  not_before_leeway: setting(
    "notBefore",
    leeway("Leeway for tokens without a start time, in seconds. 0 means 150; -1 disables it."),
  ),
  clock_skew_leeway: setting(
    "clockSkew",
    leeway("Allowed clock difference, in seconds. 0 means 60; -1 allows none."),
  ),
};
export const leewaySettings = settingsOf(leewayFields);

const browserFields = {
  allowed_redirect_uris: setting(
    "allowedRedirectUris",
    narrowing(urlList("Allowed redirect URIs after a login. With a loopback host, any port is allowed.")),
  ),
  oidc_scopes: setting("scopes", textList('Scopes to request in addition to "openid".')),
  max_age: setting(
    "maxAgeSeconds",
    narrowing(
      seconds("Maximum time since the user entered a password at the provider. 0 disables the check."),
    ),
  ),
  callback_mode: setting(
    "callbackMode",
    choice(
      ["client", "direct", "device"],
      'Where the provider sends its response: "client" (default), "direct" (this server), or "device" (no callback; the client polls).',
    ),
    { first: "client", take: oneOf("callback_mode", ["client", "direct", "device"]) },
  ),
  poll_interval: setting(
    "pollIntervalSeconds",
    integer("Poll interval of clients, in seconds. 0 uses the provider's value, or 5."),
    { show: (interval) => interval || undefined },
  ),
  oidc_disable_confirmation: setting(
    "isConfirmed",
    boolean("Do not ask the user to confirm a login with a direct callback."),
    { first: true, take: (isDisabled) => !isDisabled, show: (isConfirmed) => !isConfirmed },
  ),
  verbose_oidc_logging: setting(
    "isVerbose",
    boolean("Log the claims that the role checks, at level debug. Tokens are never logged."),
  ),
  oauth2_metadata: apiOnly(
    textList(
      "Not supported: the metadata would expose the provider's tokens to anyone who can look up the token.",
    ),
  ),
  token_policies_template_claims: apiOnly(boolean("Not supported yet: policy names templated from claims.")),
};
const browserSettings = settingsOf(browserFields);

const ownFields = {
  name: text("Name of the role, case-insensitive."),
  role_type: setting(
    "type",
    choice(["oidc", "jwt"], '"oidc" (default) for browser logins, or "jwt" for logins with a JWT.'),
    { first: "oidc", take: oneOf("role_type", ["jwt", "oidc"]) },
  ),
  bound_audiences: setting("boundAudiences", narrowing(textList("Allowed audiences of tokens."))),
  bound_subject: setting("boundSubject", narrowing(text("Required subject (sub) of tokens."))),
  bound_claims: setting(
    "boundClaims",
    narrowing(
      object(
        "Map of claims or JSON pointers to a value or list of values. Each claim must match one of its " +
          "values.",
      ),
    ),
  ),
  bound_claims_type: setting(
    "boundClaimsType",
    choice(["string", "glob"], '"string", or "glob" to treat "*" in bound_claims as a wildcard.'),
    { first: "string", take: oneOf("bound_claims_type", ["string", "glob"]) },
  ),
  claim_mappings: setting("claimMappings", textMap("Map of claims or JSON pointers to metadata keys.")),
  user_claim: setting("userClaim", text("Claim that names the user.")),
  user_claim_json_pointer: setting("userClaimIsPointer", boolean("user_claim is a JSON pointer.")),
  groups_claim: setting("groupsClaim", text("Claim, or JSON pointer to it, that lists the user's groups.")),
  require_groups_claim: narrowing(
    boolean("Deny logins whose token lacks the claim that groups_claim names. Default: true."),
  ),
};
const roleSettings = settingsOf(ownFields);
export const roleFields = {
  ...ownFields,
  ...leewayFields,
  ...browserFields,
  ...OLD_TOKEN_FIELDS,
  ...TOKEN_FIELDS,
};

export interface Role extends SettingsOf<typeof ownFields>, RoleTokens {
  /** The only member that earlier releases enforce. They also stored `false` if nobody had chosen it. */
  requiresGroups: boolean;
  /** An administrator set `require_groups_claim=false`. */
  acceptsMissingGroups: boolean;
  leeways: Leeways;
  browser: SettingsOf<typeof browserFields>;
}

export const NEW_ROLE: Role = {
  ...roleSettings.first,
  requiresGroups: false,
  acceptsMissingGroups: false,
  leeways: leewaySettings.first,
  browser: browserSettings.first,
  ...NEW_ROLE_TOKENS,
};

export const roleRecord = shared(
  jsonRecord<Role>("jwt-role", 3, {
    oldest: 1,
    // Roles of the first releases had no type.
    defaults: { ...NEW_ROLE, type: "jwt" },
  }),
);
const ROLES = "role/";

export function readRole(storage: ReadStorageView, name: string): Role | undefined {
  return storage.read(roleRecord, ROLES + name.toLowerCase());
}

/** An empty value keeps the current one. */
function oneOf<const Name extends string>(field: string, names: readonly Name[]) {
  const quoted = names.map((name) => JSON.stringify(name));
  const known = `${quoted.slice(0, -1).join(", ")} or ${quoted.at(-1)}`;
  return (given: string): Name | undefined =>
    given === ""
      ? undefined
      : (names.find((name) => name === given) ?? throwInvalid(`invalid '${field}': it is ${known}`));
}

function requireUsable(role: Role): void {
  const { boundClaims, boundClaimsType, claimMappings, settings } = role;
  if (role.userClaim === "") throwInvalid("a user claim must be defined on the role");
  for (const wanted of Object.values(boundClaims)) {
    const values = scalarsOf(wanted);
    if (!values) throwInvalid("a value of bound_claims is not a string, bool, int or list");
    if (boundClaimsType === "glob" && !values.every((value) => typeof value === "string"))
      throwInvalid("with bound_claims_type=glob all values of bound_claims must be strings");
  }
  const targets = Object.values(claimMappings);
  if (targets.includes("role"))
    throwInvalid('metadata key "role" is reserved and may not be a mapping destination');
  if (new Set(targets).size < targets.length)
    throwInvalid("claim_mappings: multiple claims are mapped to one metadata key");
  if (role.type === "oidc") {
    if (role.browser.allowedRedirectUris.length > 0) return;
    throwInvalid("'allowed_redirect_uris' must be set if 'role_type' is 'oidc' or unspecified.");
  }
  const isBound =
    role.boundAudiences.length > 0 ||
    role.boundSubject !== "" ||
    Object.keys(boundClaims).length > 0 ||
    settings.boundCidrs.length > 0;
  if (!isBound) throwInvalid("must have at least one bound constraint when creating/updating a role");
}

type Given = FieldValues<typeof roleFields>;

export const rolePaths = defineRoles<Jwt>()({
  pattern: "role/:name",
  keepsOmitted: true,
  caseless: ["name"],
  fields: roleFields,
  summary: "Manage a role, which maps token claims to policies.",
  afterDeletion: "Its tokens stay valid, but cannot be renewed.",
  defaults: describeRole(NEW_ROLE),
  stored: new StoredFolder(ROLES, roleRecord),
  area: "storage",
  describe: describeRole,
  update: writes(saveRole, { summary: "Create or update a role. Omitted settings are kept." }),
});

function describeRole(role: Role): JsonObject {
  return {
    ...roleSettings.describe(role),
    require_groups_claim: !acceptsMissingGroups(role),
    ...leewaySettings.describe(role.leeways),
    token_policies_template_claims: false,
    ...browserSettings.describe(role.browser),
    ...describeTokens(role),
  };
}

function acceptsMissingGroups(role: Role): boolean {
  return role.acceptsMissingGroups && !role.requiresGroups;
}

/** A login without the claim has no groups, and would avoid their `deny` rules. */
export function requiresGroupsClaim(role: Role): boolean {
  return role.groupsClaim !== "" && !acceptsMissingGroups(role);
}

function saveRole(_jwt: Jwt, { storage, fields, warn }: WriteCall<typeof roleFields>): undefined {
  const { name = "" } = fields;
  const before = readRole(storage, name) ?? NEW_ROLE;
  const role: Role = {
    ...roleSettings.after(before, fields),
    leeways: leewaySettings.after(before.leeways, fields),
    browser: browserAfter(before.browser, fields),
    ...tokensAfter(before, fields),
  };
  const isRequired = fields.require_groups_claim ?? !acceptsMissingGroups(before);
  role.acceptsMissingGroups = !isRequired;
  role.requiresGroups = isRequired && role.groupsClaim !== "";
  requireUsable(role);
  if (role.browser.isVerbose)
    warn(
      "verbose_oidc_logging has been enabled for this role: the log may contain its users' personal data.",
    );
  storage.write(roleRecord, ROLES + name, role);
}

function browserAfter(before: Role["browser"], fields: Given): Role["browser"] {
  if (fields.oauth2_metadata?.length) throwInvalid("oauth2_metadata is not supported by Coffer");
  if (fields.token_policies_template_claims)
    throwInvalid("token_policies_template_claims is not supported by Coffer yet");
  const browser = browserSettings.after(before, fields);
  if (browser.pollIntervalSeconds < 0) throwInvalid("poll_interval must not be negative");
  return browser;
}

export interface Jwt {
  /** The provider's published keys, if the mount configures their location. */
  readonly keys: KeySet;
  /** The keys of several providers, if configured. */
  readonly keysOfSeveral: KeySets;
  readonly provider: Provider;
  /** Caches provider responses across the attempts of a browser login. */
  readonly asked: OncePerRequest;
  readonly logger: Logger;
  readonly wallMs: () => number;
}
