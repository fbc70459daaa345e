// auth/<mount>/oidc/auth_url: where the user's browser begins a login.
import { limitInternationalHosts } from "#lib/base/international-hosts.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import { allowedRedirect } from "#sdk/framework/redirect-uris.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type JwtConfig, readConfig } from "../jwt-config.ts";
import { ProviderRejection } from "../provider.ts";
import { type Jwt, type Role, readRole } from "../role.ts";
import { type LoginState, newLogin, sealState } from "./login-state.ts";

const STANDARD_INTERVAL_SECONDS = 5;
const MAX_NONCE_LENGTH = 1024;

const authUrlFields = {
  role: text("Name of the role to log in with. Default: the mount's default_role."),
  redirect_uri: text("Redirect URI for the provider. Not needed for the device flow."),
  client_nonce: text("Optional string that the client must repeat to receive the token."),
};

export const authUrlPath = definePath<Jwt>()(authUrlFields, {
  pattern: "oidc/auth_url",
  access: "none",
  summary: "Get the provider's authorization URL for an OIDC login.",
  operations: { update: reads(beginLogin, { summary: "Start an OIDC login." }) },
});

interface Request {
  readonly config: JwtConfig;
  readonly role: Role;
  readonly state: LoginState;
}

async function beginLogin(jwt: Jwt, call: ReadCall<typeof authUrlFields>): Promise<Response> {
  const { storage, fields, nowMs, request } = call;
  const config = readConfig(storage) ?? throwInvalid("could not load configuration");
  if (config.clientId === "") throwInvalid("OIDC login is not configured for this mount");
  const name = (fields.role || config.defaultRole).toLowerCase();
  if (name === "") throwInvalid("missing role");
  const role = readRole(storage, name);
  if (role?.type !== "oidc") throwInvalid("role could not be found, or is not an OIDC role");
  const { client_nonce: clientNonce = "", redirect_uri: wanted = "" } = fields;
  const { callbackMode } = role.browser;
  if (clientNonce === "" && callbackMode !== "client") throwInvalid("missing client_nonce");
  if (clientNonce.length > MAX_NONCE_LENGTH)
    throwInvalid(`client_nonce is longer than ${MAX_NONCE_LENGTH} characters`);
  const begun = { role: name, clientNonce, address: request.connection.remoteAddress };
  if (callbackMode === "device") {
    const device = await jwt.asked.run(request, () => beginAtDevice(jwt, config, role));
    const { deviceCode, lifeSeconds } = device;
    const state = newLogin({ ...begun, redirectUri: "", deviceCode }, nowMs, lifeSeconds);
    return { data: { ...device.shown, state: sealState(config, state) } };
  }
  if (wanted === "") throwInvalid("missing redirect_uri");
  limitInternationalHosts([wanted]);
  const { uri, namespace } = config.isNamespaceInState
    ? withoutNamespace(wanted)
    : { uri: wanted, namespace: "" };
  const redirectUri = allowedRedirect(uri, role.browser.allowedRedirectUris);
  if (redirectUri === undefined) {
    jwt.logger.warn("an OIDC login requested a redirect_uri that its role does not allow", { role: name });
    return { data: { auth_url: "" } };
  }
  const userCode = callbackMode === "direct" ? newUserCode() : "";
  // With form_post the provider posts to the API, which the requesting web UI does not know.
  const isPosted = config.responseMode === "form_post";
  const target = isPosted ? redirectUri.replace("/ui/vault/", "/v1/") : redirectUri;
  const state = newLogin({ ...begun, redirectUri: target, userCode }, nowMs);
  return { data: await addressOf(jwt, { config, role, state }, namespace) };
}

async function addressOf(
  { provider }: Jwt,
  { config, role, state }: Request,
  namespace: string,
): Promise<JsonObject> {
  const { scopes, maxAgeSeconds, callbackMode } = role.browser;
  const sealed = sealState(config, state);
  const isImplicit = config.responseTypes.includes("id_token");
  const challenge = {
    code_challenge: sha256Text(Buffer.from(state.verifier)),
    code_challenge_method: "S256",
  };
  const url = await provider.loginAddress(config, {
    response_type: isImplicit ? "id_token" : "code",
    redirect_uri: state.redirectUri,
    scope: scopeOf(scopes),
    state: namespace === "" ? sealed : `${sealed},ns=${namespace}`,
    nonce: state.nonce,
    ...(isImplicit ? {} : challenge),
    ...(config.responseMode === "form_post" && { response_mode: "form_post" }),
    ...(maxAgeSeconds > 0 && { max_age: String(maxAgeSeconds) }),
  });
  if (callbackMode !== "direct") return { auth_url: url };
  const { userCode = "" } = state;
  return { auth_url: url, state: sealed, user_code: userCode, poll_interval: intervalOf(role, undefined) };
}

async function beginAtDevice({ provider }: Jwt, config: JwtConfig, role: Role) {
  try {
    const begun = await provider.beginDeviceLogin(config, scopeOf(role.browser.scopes));
    const { deviceCode, userCode, address, isAddressComplete, intervalSeconds, lifeSeconds } = begun;
    const shown = {
      auth_url: address,
      ...(!isAddressComplete && { user_code: userCode }),
      poll_interval: intervalOf(role, intervalSeconds),
    };
    return { deviceCode, lifeSeconds, shown };
  } catch (error) {
    if (!(error instanceof ProviderRejection)) throw error;
    throwInvalid(`error authorizing device: ${error.code}`);
  }
}

/** Clients expect a string. */
function intervalOf({ browser }: Role, wantedSeconds: number | undefined): string {
  return String(browser.pollIntervalSeconds || wantedSeconds || STANDARD_INTERVAL_SECONDS);
}

function scopeOf(scopes: readonly string[]): string {
  return [...new Set(["openid", ...scopes])].join(" ");
}

/** Such as `k7Qp-M2xZ`. */
function newUserCode(): string {
  return `${randomBase62(4)}-${randomBase62(4)}`;
}

/** Providers match redirect URIs exactly, so a namespace parameter would need one URI per namespace. */
function withoutNamespace(uri: string): { uri: string; namespace: string } {
  const url = URL.canParse(uri) ? new URL(uri) : undefined;
  const namespace = url?.searchParams.get("namespace") ?? "";
  if (!url || namespace === "") return { uri, namespace: "" };
  url.searchParams.delete("namespace");
  return { uri: url.href, namespace };
}
