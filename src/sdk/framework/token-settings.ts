// The `token_*` fields that roles and users of every auth method have. A write changes the given ones only.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { anyPolicies, textList, textMap } from "#sdk/logical/fields/collections.ts";
import { type Fields, type FieldValues, narrowing, oldNameOf } from "#sdk/logical/fields/field.ts";
import { choice } from "#sdk/logical/fields/form.ts";
import { boolean, integer, seconds } from "#sdk/logical/fields/scalars.ts";
import type { TokenSettings } from "#sdk/logical/grants.ts";
import { DEFAULT_POLICY, grantablePolicies } from "#sdk/logical/policy-names.ts";
import type { VaultRecord } from "#sdk/logical/vault-import.ts";
import { secondsOf } from "#sdk/vault-format/values.ts";
import { isWithin, parseCidrs } from "./bound-cidrs.ts";
import { isSet, plainFields, type SettingsOf, setting, settingsOf } from "./setting.ts";

/** A role's or user's record stores these settings in a nested object. */
const ROWS = {
  ...withoutPrefix({
    token_policies: setting("policies", anyPolicies("Policies to attach to issued tokens."), {
      take: (given): readonly string[] => grantablePolicies(given),
    }),
    token_ttl: setting("ttlSeconds", seconds("Initial token TTL; 0 uses the mount's.")),
    token_max_ttl: setting(
      "maxTtlSeconds",
      narrowing(seconds("Maximum token TTL, including renewals; 0 uses the mount's.")),
    ),
    token_explicit_max_ttl: setting(
      "explicitMaxTtlSeconds",
      narrowing(seconds("Hard limit on a token's lifetime that renewals cannot extend; 0 for none.")),
    ),
    token_period: setting(
      "periodSeconds",
      seconds("If set, issue periodic tokens: each renewal resets the TTL to this value, indefinitely."),
    ),
    token_num_uses: setting(
      "numUses",
      narrowing(integer("Maximum number of uses per token; 0 for no limit.")),
    ),
    token_bound_cidrs: setting(
      "boundCidrs",
      narrowing(textList("CIDRs from which clients can log in and use their tokens.")),
      { take: (given) => parseCidrs("token_bound_cidrs", given) },
    ),
    token_no_default_policy: setting(
      "noDefaultPolicy",
      narrowing(boolean("Do not attach the default policy to tokens.")),
    ),
    token_strictly_bind_ip: setting(
      "strictlyBindIp",
      narrowing(boolean("Bind each token to the IP address that it was issued to.")),
    ),
  }),
  token_type: setting("type", choice(["default", "service", "batch"]), { first: "default", take: typeOf }),
  alias_metadata: setting(
    "aliasMetadata",
    textMap("Custom metadata for the entity alias, which policy templates can reference."),
  ),
};

/** Clients send them without `token_` too. */
function withoutPrefix<F extends Fields>(fields: F): F {
  const marked = Object.entries(fields).map(([name, field]) => [name, { ...field, prefix: "token_" }]);
  return Object.fromEntries(marked) as F;
}

export const TOKEN_FIELDS = plainFields(ROWS);
export type TokenFieldValues = FieldValues<typeof TOKEN_FIELDS>;

export interface RoleTokenSettings extends TokenSettings {
  strictlyBindIp: boolean;
}

const rows = settingsOf(ROWS);
export const DEFAULT_ROLE_TOKEN_SETTINGS: RoleTokenSettings = withoutEmptyMap(rows.first);

/** @throws VaultError invalid_request naming the field, never the value */
export function withTokenFields(settings: RoleTokenSettings, given: TokenFieldValues): RoleTokenSettings {
  const changed = withoutEmptyMap(rows.after({ aliasMetadata: {}, ...settings }, given));
  requireConsistent(changed);
  return changed;
}

/** The map is rarely used, so records omit an empty one. */
function withoutEmptyMap({ aliasMetadata, ...others }: SettingsOf<typeof ROWS>): RoleTokenSettings {
  return { ...others, ...(Object.keys(aliasMetadata).length > 0 && { aliasMetadata }) };
}

export function describeTokenSettings(settings: RoleTokenSettings): JsonObject {
  return rows.describe({ aliasMetadata: {}, ...settings });
}

/** Settings for a login from `address`. The core denies an address outside the bound CIDRs. */
export function settingsAt(settings: RoleTokenSettings, address: string): TokenSettings {
  const isBound = settings.strictlyBindIp && isWithin(settings.boundCidrs, address);
  return isBound ? { ...settings, boundCidrs: [address.replace(/^::ffff:(?=[\d.]+$)/, "")] } : settings;
}

function typeOf(given: string): TokenSettings["type"] {
  if (given === "" || given === "default") return "default";
  if (given === "service" || given === "batch") return given;
  throwInvalid(`invalid 'token_type' value: expected "default", "service" or "batch"`);
}

function requireConsistent(settings: TokenSettings): void {
  if (settings.numUses < 0) throwInvalid("'token_num_uses' cannot be negative");
  if (settings.maxTtlSeconds > 0 && settings.ttlSeconds > settings.maxTtlSeconds)
    throwInvalid("'token_ttl' cannot be greater than 'token_max_ttl'");
  if (settings.type !== "batch") return;
  if (settings.periodSeconds > 0)
    throwInvalid("'token_type' cannot be 'batch' or 'default_batch' when set to generate periodic tokens");
  if (settings.numUses > 0) {
    throwInvalid(
      "'token_type' cannot be 'batch' or 'default_batch' when set to generate tokens with limited use count",
    );
  }
}

/**
 * Renewal requires unchanged policies, except `default`, which a separate setting controls.
 * @param before as stored with the token; Go writes null for none
 */
export function requireSamePolicies(before: readonly string[] | null, now: readonly string[]): void {
  const granted = (names: readonly string[]) => new Set(names.filter((name) => name !== DEFAULT_POLICY));
  if (granted(before ?? []).symmetricDifference(granted(now)).size === 0) return;
  throwInvalid("policies have changed, not renewing");
}

// Legacy names of the `token_*` fields. Most auth methods accept them, and return those that were used.
export const OLD_TOKEN_FIELDS = {
  policies: oldNameOf("token_policies", anyPolicies),
  ttl: oldNameOf("token_ttl", seconds),
  max_ttl: oldNameOf("token_max_ttl", seconds),
  period: oldNameOf("token_period", seconds),
  num_uses: oldNameOf("token_num_uses", integer),
  bound_cidrs: oldNameOf("token_bound_cidrs", textList),
};

type OldTokenField = keyof typeof OLD_TOKEN_FIELDS;
const OLD_NAMES = Object.keys(OLD_TOKEN_FIELDS) as OldTokenField[];
const todaysName = (old: OldTokenField) => `token_${old}` as const;

/** A method may take fewer of the old names. */
type Given = TokenFieldValues & Partial<FieldValues<typeof OLD_TOKEN_FIELDS>>;

export interface RoleTokens {
  settings: RoleTokenSettings;
  /** Settings that were set by their legacy names, which reads then also return. */
  oldNames: readonly OldTokenField[];
}

export const NEW_ROLE_TOKENS: RoleTokens = { settings: DEFAULT_ROLE_TOKEN_SETTINGS, oldNames: [] };

/** Omitted settings keep their values. Current names take precedence. */
export function tokensAfter({ settings, oldNames }: RoleTokens, given: Given): RoleTokens {
  const values: Record<string, unknown> = { ...given };
  for (const old of OLD_NAMES) values[todaysName(old)] ??= given[old];
  const isShown = (old: OldTokenField) =>
    given[old] !== undefined || (oldNames.includes(old) && given[todaysName(old)] === undefined);
  return { settings: withTokenFields(settings, values), oldNames: OLD_NAMES.filter(isShown) };
}

export function describeTokens({ settings, oldNames }: RoleTokens): JsonObject {
  const described = describeTokenSettings(settings);
  return { ...described, ...Object.fromEntries(oldNames.map((old) => [old, described[todaysName(old)]])) };
}

// Token types, indexed by the number that Vault's records store.
const VAULT_TYPES = ["default", "service", "batch", "default-service", "default-batch"];

/** How Vault's records spell the legacy names. */
const SPELLINGS = {
  policies: ["policies", "Policies"],
  bound_cidrs: ["bound_cidrs", "BoundCIDRs"],
  ttl: ["ttl", "TTL"],
  max_ttl: ["max_ttl", "MaxTTL"],
  period: ["period", "Period"],
  num_uses: ["num_uses", "NumUses"],
} as const;
const IN_SECONDS = /(?:ttl|period)$/;

/** Includes a setting's legacy name if it was set by that name, as read responses do. */
export function tokenParameters(record: VaultRecord): JsonObject {
  const given: Record<string, unknown> = {};
  for (const [old, spellings] of Object.entries(SPELLINGS)) {
    const name = `token_${old}`;
    const byOldName = spellings.map((one) => record[one]).find(isSet);
    const value = isSet(record[name]) ? record[name] : byOldName;
    const parameter = IN_SECONDS.test(old) ? secondsOf(value) : (value ?? (old === "num_uses" ? 0 : []));
    given[name] = parameter;
    if (byOldName !== undefined) given[old] = parameter;
  }
  // Such as OpenBao's token_strictly_bind_ip. The write rejects a restriction that Coffer does not know.
  const others = Object.keys(record).filter((name) => name.startsWith("token_") && isSet(record[name]));
  return {
    ...Object.fromEntries(others.map((name) => [name, record[name]])),
    ...(given as JsonObject),
    token_explicit_max_ttl: secondsOf(record.token_explicit_max_ttl),
    token_no_default_policy: record.token_no_default_policy === true,
    token_type: tokenType(record.token_type),
    ...(Object.keys(record.alias_metadata ?? {}).length > 0 && { alias_metadata: record.alias_metadata }),
  };
}

/** A number, or a string in older records. */
export function tokenType(stored: unknown): string {
  if (typeof stored === "string" && stored !== "") return stored;
  return VAULT_TYPES[Number(stored ?? 0)] ?? "default";
}
