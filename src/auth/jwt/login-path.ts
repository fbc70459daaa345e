// auth/<mount>/login: logs in with a token that a provider has signed.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { claimsOf, type KeySetPlace, parsePublicKeys, signedClaims } from "#sdk/framework/jwt/key-set.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import { definePath, type ReadCall, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { isProgramLogin, renewProgramLogin } from "./cel/program-grant.ts";
import { faultAtRenewal, faultOf, grantOf, type Identity, identityOf } from "./identity.ts";
import { algorithmsOf, type JwtConfig, readConfig } from "./jwt-config.ts";
import { type Jwt, readRole } from "./role.ts";

export const loginFields = {
  role: text("Name of the role to log in with. Default: the mount's default_role."),
  jwt: secretText("The signed JWT."),
};

export const loginRole = {
  parameter: "role",
  nameOf: (given: string, { storage }: Pick<ReadCall, "storage">) =>
    given || readConfig(storage)?.defaultRole,
} as const;

export const loginPath = definePath<Jwt>()(loginFields, {
  pattern: "login",
  loginRole,
  access: "none",
  summary: "Log in with a JWT.",
  operations: { update: writes(login, { summary: "Log in." }) },
});

async function login(
  jwt: Jwt,
  { storage, fields, request }: WriteCall<typeof loginFields>,
): Promise<Response> {
  const config =
    readConfig(storage) ?? throwInvalid("could not load configuration: write the mount's config first");
  const roleName = (fields.role || config.defaultRole).toLowerCase();
  if (roleName === "") throwInvalid("missing role");
  const role = readRole(storage, roleName) ?? throwInvalid("role could not be found");
  if (role.type === "oidc") throwInvalid("role with oidc role_type is not allowed");
  const token = (fields.jwt ?? "").trim();
  if (token === "") throwInvalid("missing token");
  const claims = await verifiedClaims(jwt, config, token);
  const fault = faultOf(claims, { config, role, nowSeconds: jwt.wallMs() / 1000 });
  if (fault !== undefined) throwInvalid(fault);
  return { auth: grantOf(identityOf(claims, roleName, role), role, request.connection.remoteAddress) };
}

/** Renews only while the role exists and admits the login's claims, with its current settings. */
export function renewLogin(_jwt: Jwt, internal: JsonObject, call: ReadCall): AuthGrant {
  const identity = internal as unknown as Identity;
  if (isProgramLogin(internal)) return { ...renewProgramLogin(internal, call), repeatsGroups: true };
  const role =
    readRole(call.storage, identity.role) ??
    throwInvalid("the role of the login no longer exists, not renewing");
  const boundIssuer = readConfig(call.storage)?.boundIssuer ?? "";
  const fault = faultAtRenewal(identity, boundIssuer, role);
  if (fault !== undefined) throwInvalid(`the role no longer admits the login, not renewing: ${fault}`);
  return { ...grantOf(identity, role, call.request.connection.remoteAddress), repeatsGroups: true };
}

/** @throws VaultError invalid_request when no key of the provider has signed the token */
export async function verifiedClaims(jwt: Jwt, config: JwtConfig, token: string): Promise<JsonObject> {
  if (claimsOf(token) === undefined)
    throwInvalid("error validating token: this is not a signed JSON Web Token");
  return (
    (await signedBy(jwt, config, token)) ??
    throwInvalid(
      "error validating token: error verifying token signature: no known key successfully validated the token signature",
    )
  );
}

async function signedBy(jwt: Jwt, config: JwtConfig, token: string): Promise<JsonObject | undefined> {
  const algorithms = algorithmsOf(config);
  const { publicKeys, jwksPairs = [] } = config;
  if (publicKeys.length > 0)
    return signedClaims(token, parsePublicKeys("jwt_validation_pubkeys", publicKeys), algorithms);
  if (jwksPairs.length > 0) return jwt.keysOfSeveral.verify(token, algorithms, jwksPairs);
  return jwt.keys.verify(token, algorithms, await publishedAt(jwt, config));
}

function publishedAt({ provider }: Jwt, config: JwtConfig): MaybePromise<KeySetPlace> {
  const { discoveryUrl, jwksUrl, jwksCaPem } = config;
  return discoveryUrl === "" ? { url: jwksUrl, caPem: jwksCaPem } : provider.keysOf(config);
}
