// Fetches the claims of the provider about the user who has just logged in there.
import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { claimsOf } from "#sdk/framework/jwt/key-set.ts";
import { skewOf } from "#sdk/framework/jwt/token-time.ts";
import { claimAt, scalarsOf } from "../claims.ts";
import { faultOf, type Identity, identityOf } from "../identity.ts";
import { algorithmsOf, type JwtConfig } from "../jwt-config.ts";
import { ProviderRejection, type ProviderTokens } from "../provider.ts";
import type { Jwt, Role } from "../role.ts";
import { LOGIN_FAILED, type PendingLogin } from "./pending-login.ts";

/** Sent by the browser or the polling client. */
export type LoginProof =
  | { readonly kind: "code"; readonly code: string }
  | { readonly kind: "id token"; readonly idToken: string }
  | { readonly kind: "device code"; readonly code: string };

type Login = Pick<PendingLogin, "config" | "state" | "role">;

/** @throws VaultError invalid_request if the provider or the role rejects the user */
export async function identityBy(jwt: Jwt, login: Login, proof: LoginProof): Promise<Identity> {
  const { config, state, role } = login;
  const tokens = await tokensFor(jwt, login, proof);
  const claims = await checkedClaims(jwt, login, tokens);
  if (proof.kind !== "device code" && claims.nonce !== state.nonce)
    throwInvalid(`${LOGIN_FAILED} invalid ID token nonce.`);
  const nowSeconds = jwt.wallMs() / 1000;
  requireRecent(role, claims, nowSeconds);
  const userInfo = await jwt.provider.userInfo(config, tokens.accessToken, String(claims.sub));
  // userinfo may add claims, but never overrides the signed token's identity or validity.
  const { iss, sub, aud, exp, nbf, iat } = claims;
  const known = { ...claims, ...userInfo, iss, sub, aud, exp, nbf, iat };
  const { groupsClaim } = role;
  const all = await withRemoteGroups(jwt, known, { config, groupsClaim, accessToken: tokens.accessToken });
  if (role.browser.isVerbose) logClaims(jwt, state.role, { role, claims: all });
  const fault = faultOf(all, { config, role, nowSeconds });
  if (fault !== undefined) throwInvalid(`${LOGIN_FAILED} ${fault}`);
  return identityOf(all, state.role, role);
}

async function tokensFor(
  { provider }: Jwt,
  { config, state }: Login,
  proof: LoginProof,
): Promise<ProviderTokens> {
  if (proof.kind === "id token") return { idToken: proof.idToken, accessToken: "" };
  try {
    if (proof.kind === "device code") return await provider.tokensForDevice(config, proof.code);
    const { redirectUri, verifier } = state;
    return await provider.tokensForCode(config, { code: proof.code, redirectUri, verifier });
  } catch (error) {
    if (!(error instanceof ProviderRejection) || proof.kind === "device code") throw error;
    throwInvalid(`${LOGIN_FAILED} Error exchanging oidc code: "${error.code}".`);
  }
}

/** The token's claims, if the provider has signed it for this server. */
async function checkedClaims(
  { keys, provider }: Jwt,
  { config }: Login,
  { idToken }: ProviderTokens,
): Promise<JsonObject> {
  const isToken = claimsOf(idToken) !== undefined;
  const at = await provider.keysOf(config);
  const claims = isToken ? await keys.verify(idToken, algorithmsOf(config), at) : undefined;
  if (!claims)
    throwInvalid("Token verification failed. The ID token is not signed with a known key of the provider.");
  const audiences = scalarsOf(claims.aud) ?? [];
  const isForUs = audiences.includes(config.clientId) && (claims.azp ?? config.clientId) === config.clientId;
  if (!isForUs) throwInvalid("Token verification failed. The ID token is for another client.");
  if (!isIssuer(claims.iss, await provider.issuerOf(config, claims)))
    throwInvalid("Token verification failed. Invalid issuer.");
  return claims;
}

/** Google's tokens may leave out the scheme (developers.google.com/identity/openid-connect/reference). */
function isIssuer(named: unknown, issuer: string): boolean {
  return named === issuer || (named === "accounts.google.com" && issuer === `https://${named}`);
}

function requireRecent({ browser, leeways }: Role, claims: JsonObject, nowSeconds: number): void {
  const { maxAgeSeconds } = browser;
  if (maxAgeSeconds === 0) return;
  const { auth_time: at } = claims;
  if (typeof at === "number" && nowSeconds - at <= maxAgeSeconds + skewOf(leeways)) return;
  throwInvalid(`${LOGIN_FAILED} The user has not authenticated at the provider within max_age.`);
}

/** Logs all claim names, but only the values that the role uses: others may be secret. */
function logClaims({ logger }: Jwt, roleName: string, { role, claims }: { role: Role; claims: JsonObject }) {
  const { userClaim, groupsClaim, boundClaims, claimMappings } = role;
  const looked = [userClaim, groupsClaim, ...Object.keys(boundClaims), ...Object.keys(claimMappings)];
  const values = Object.entries(claims).filter(([name]) => {
    return looked.some((one) => one === name || one.startsWith(`/${name}`));
  });
  logger.debug("claims of the OpenID provider", {
    role: roleName,
    names: Object.keys(claims).join(" "),
    claims: JSON.stringify(Object.fromEntries(values)),
  });
}

/** Retired Microsoft hosts that tokens still name. */
const FORMER_HOSTS: Readonly<Record<string, string>> = {
  "graph.windows.net": "graph.microsoft.com",
  "graph.microsoftazure.us": "graph.microsoft.us",
};

interface Asked {
  readonly config: JwtConfig;
  readonly groupsClaim: string;
  readonly accessToken: string;
}

/**
 * For a user with more than 200 groups, Entra puts a Microsoft Graph URL into the token instead (OpenID
 * Connect Core 1.0, section 5.6.2). This fetches those groups. @throws VaultError upstream_failed
 */
export async function withRemoteGroups(
  { provider }: Pick<Jwt, "provider">,
  claims: JsonObject,
  { config, groupsClaim, accessToken }: Asked,
): Promise<JsonObject> {
  if (config.providerName !== "azure" || groupsClaim === "" || accessToken === "") return claims;
  if ((claimAt(claims, groupsClaim) ?? null) !== null) return claims;
  const source = memberOf(claims._claim_names, groupsClaim);
  const address = memberOf(memberOf(claims._claim_sources, String(source)), "endpoint");
  if (typeof address !== "string" || !URL.canParse(address)) return claims;
  const groups = await provider.groupsAt(config, todaysAddress(new URL(address)), accessToken);
  return { ...claims, [groupsClaim]: groups };
}

function memberOf(value: JsonValue | undefined, name: string): JsonValue | undefined {
  const isObject = typeof value === "object" && value !== null && Object.hasOwn(value, name);
  return isObject ? (value as JsonObject)[name] : undefined;
}

function todaysAddress(url: URL): string {
  const host = FORMER_HOSTS[url.host];
  return host === undefined ? url.href : `https://${host}/v1.0${url.pathname}${url.search}`;
}
