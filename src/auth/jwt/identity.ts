// Extracts the user from the provider's claims, and checks them against the role.
import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { untimely } from "#sdk/framework/jwt/token-time.ts";
import { settingsAt } from "#sdk/framework/token-settings.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import { claimAt, scalarsOf, unmetClaim } from "./claims.ts";
import type { JwtConfig } from "./jwt-config.ts";
import { type Role, requiresGroupsClaim } from "./role.ts";

export interface Expected {
  readonly config: JwtConfig;
  readonly role: Role;
  readonly nowSeconds: number;
}

const invalid = (reason: string): string => `error validating token: ${reason}`;

/** Why the claims do not satisfy the role; `undefined`: they do. */
export function faultOf(claims: JsonObject, { config, role, nowSeconds }: Expected): string | undefined {
  const ofParties = faultOfParties(claims, config.boundIssuer, role);
  if (ofParties !== undefined) return ofParties;
  const late = untimely(claims, role.leeways, nowSeconds);
  if (late !== undefined) return invalid(late);
  return faultOfBoundClaims((name) => claimAt(claims, name), role);
}

/** The same for a renewal. A claim that the role began to bind after the login is unknown, and passes. */
export function faultAtRenewal(identity: Identity, boundIssuer: string, role: Role): string | undefined {
  if (identity.lacksGroupsClaim && requiresGroupsClaim(role))
    return `"${role.groupsClaim}" claim not found in token`;
  if (!identity.checked) return undefined;
  const { parties, bound } = identity.checked;
  const known = Object.entries(role.boundClaims).filter(([name]) => Object.hasOwn(bound, name));
  return (
    faultOfParties(parties, boundIssuer, role) ??
    faultOfBoundClaims((name) => bound[name], { ...role, boundClaims: Object.fromEntries(known) })
  );
}

function faultOfParties(claims: JsonObject, boundIssuer: string, role: Role): string | undefined {
  if (boundIssuer !== "" && claims.iss !== boundIssuer) return invalid("invalid issuer (iss) claim");
  if (role.boundSubject !== "" && claims.sub !== role.boundSubject)
    return invalid("invalid subject (sub) claim");
  const audiences = claims.aud === undefined ? [] : (scalarsOf(claims.aud) ?? []);
  if (role.boundAudiences.length === 0) {
    // A browser login's token was issued for this server.
    if (audiences.length > 0 && role.type === "jwt")
      return "audience claim found in JWT but no audiences bound to the role";
  } else if (new Set(role.boundAudiences).isDisjointFrom(new Set(audiences))) {
    return invalid("invalid audience (aud) claim: audience claim does not match any expected audience");
  }
  return undefined;
}

function faultOfBoundClaims(
  claimOf: (name: string) => JsonValue | undefined,
  role: Role,
): string | undefined {
  const unmet = unmetClaim(claimOf, role.boundClaims, role.boundClaimsType === "glob");
  return unmet === undefined ? undefined : `error validating claims: ${unmet}`;
}

/** Other claims are not stored: they can be large, and hold personal data. */
type CheckedClaims = {
  /** `iss`, `sub` and `aud`. */
  readonly parties: JsonObject;
  /** By their names in the role's `bound_claims`. */
  readonly bound: JsonObject;
};

function checkedClaims(claims: JsonObject, role: Role): CheckedClaims {
  const pick = (names: readonly string[]): JsonObject =>
    Object.fromEntries(
      names.flatMap((name) => {
        const value = claimAt(claims, name);
        return value === undefined ? [] : [[name, value]];
      }),
    );
  return { parties: pick(["iss", "sub", "aud"]), bound: pick(Object.keys(role.boundClaims)) };
}

/** Stored with the token for renewals. */
export interface Identity {
  readonly role: string;
  readonly user: string;
  readonly metadata: Readonly<Record<string, string>>;
  readonly groups: readonly string[];
  readonly lacksGroupsClaim?: true;
  /** Absent in imported and older tokens. */
  readonly checked?: CheckedClaims;
}

/** @throws VaultError invalid_request that names the claim */
export function identityOf(claims: JsonObject, roleName: string, role: Role): Identity {
  const { userClaim, userClaimIsPointer, claimMappings } = role;
  const user = userClaimIsPointer ? claimAt(claims, userClaim) : claims[userClaim];
  if (user === undefined || user === null) throwInvalid(`claim "${userClaim}" not found in token`);
  if (typeof user !== "string" || user === "")
    throwInvalid(`claim "${userClaim}" could not be converted to string`);
  const metadata: Record<string, string> = { role: roleName };
  for (const [claim, name] of Object.entries(claimMappings)) {
    const value = claimAt(claims, claim);
    if (value === undefined || value === null) continue;
    if (typeof value !== "string") throwInvalid(`error converting claim '${claim}' to string`);
    metadata[name] = value;
  }
  const groups = groupsOf(claims, role);
  return {
    role: roleName,
    user,
    metadata,
    groups: groups ?? [],
    checked: checkedClaims(claims, role),
    ...(!groups && { lacksGroupsClaim: true }),
  };
}

function groupsOf(claims: JsonObject, role: Role): string[] | undefined {
  const { groupsClaim } = role;
  if (groupsClaim === "") return [];
  const value = claimAt(claims, groupsClaim);
  if (value === undefined || value === null) {
    const isElsewhere = claimAt(claims, `/_claim_names/${groupsClaim.replace(/^\//, "")}`) !== undefined;
    if (isElsewhere)
      throwInvalid(`claim "${groupsClaim}": the token contains only a link to the user's groups`);
    if (requiresGroupsClaim(role))
      throwInvalid(
        `"${groupsClaim}" claim not found in token. If the provider omits it only for users without groups, set require_groups_claim=false on the role`,
      );
    return undefined;
  }
  const groups = scalarsOf(value);
  if (!groups?.every((group) => typeof group === "string"))
    throwInvalid(`"${groupsClaim}" claim could not be converted to string list`);
  return groups.filter((group) => group !== "");
}

export function grantOf(identity: Identity, role: Role, address: string): AuthGrant {
  const { user, metadata, groups } = identity;
  return {
    settings: settingsAt(role.settings, address),
    displayName: user,
    metadata,
    alias: { name: user, metadata },
    groupAliases: groups,
    renewable: true,
    internal: { ...identity },
  };
}
