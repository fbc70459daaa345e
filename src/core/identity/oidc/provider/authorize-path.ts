// identity/oidc/provider/<name>/authorize: a user logs in to an application. The web UI calls it, and passes
// the code on to the application (OpenID Connect Core 1.0 §3.1.2).

import { isAllowedRedirect } from "#sdk/framework/redirect-uris.ts";
import { apiOnly, choice } from "#sdk/logical/fields/form.ts";
import { integer, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { loginAliasOf } from "../../../model/login-alias.ts";
import { type SystemWriteCall, systemPath, systemWrites } from "../../../model/system-path.ts";
import type { Identity } from "../../identity.ts";
import { issueCode } from "./authorization-code.ts";
import { isAssigned, userOf } from "./claims.ts";
import { type Challenge, readChallenge } from "./code-challenge.ts";
import { Rejection, rejectedAuthorization } from "./protocol-error.ts";
import { allowsClient, type Client, clientById, type Provider, providers } from "./provider-records.ts";
import { OPENID } from "./scope-paths.ts";

const FIELDS = {
  name: text("Name of the provider."),
  client_id: text("ID of the application's client."),
  redirect_uri: text("Redirect URI: one of the client's redirect_uris."),
  response_type: text('"code".'),
  scope: text("Names of scopes, separated by spaces; openid is required."),
  state: text("Returned unchanged."),
  nonce: text("Returned in the identity token."),
  max_age: integer("Maximum age of the login in seconds."),
  code_challenge: text("PKCE code challenge; required for public clients."),
  code_challenge_method: choice(["S256", "plain"], '"S256" or "plain" (the default).'),
  request: apiOnly(text("Not supported.")),
  request_uri: apiOnly(text("Not supported.")),
  prompt: text("Used by the web UI."),
  display: text("Has no effect."),
};
type AuthorizeCall = SystemWriteCall<typeof FIELDS>;

export function authorizePath(identity: Identity): AnyPath<unknown> {
  const operation = systemWrites((call: AuthorizeCall): Response => {
    const { state = "" } = call.fields;
    const outcome = authorize(identity, call);
    return typeof outcome === "string"
      ? { bare: true, data: { code: outcome, state } }
      : rejectedAuthorization(outcome, state);
  });
  return systemPath(FIELDS, {
    pattern: "oidc/provider/:name/authorize",
    summary: "OIDC authorization endpoint.",
    operations: { read: operation, update: operation },
  });
}

/** @returns the code for the application */
function authorize(identity: Identity, call: AuthorizeCall): string | Rejection {
  const { storage, fields } = call;
  const { name = "", redirect_uri: redirectUri = "", nonce = "" } = fields;
  const provider = providers.read(storage, name);
  if (!provider) return new Rejection("invalid_request", "provider not found");
  const client = clientOf(call);
  if (client instanceof Rejection) return client;
  const wrong = faultOf(fields, provider, client);
  if (wrong) return wrong;
  const user = userOf(identity, call, { entityId: call.caller?.entityId ?? "" });
  if (!user) return new Rejection("access_denied", "identity entity must be associated with the request");
  if (!isAssigned(storage, client, user)) {
    return new Rejection("access_denied", "identity entity not authorized by client assignment");
  }
  const challenge = challengeOf(fields, client);
  if (challenge instanceof Rejection) return challenge;
  const authTimeSeconds = authTimeOf(call, identity.wallMs());
  if (authTimeSeconds instanceof Rejection) return authTimeSeconds;
  const supported = new Set(provider.scopes);
  const loginAlias = call.token && loginAliasOf(call.token);
  return issueCode(storage, {
    provider: name,
    clientId: client.clientId,
    redirectUri,
    entityId: user.entity.id,
    ...(loginAlias && { loginAlias }),
    scopes: requestedScopes(fields).filter((scope) => supported.has(scope)),
    nonce,
    ...(authTimeSeconds !== undefined && { authTimeSeconds }),
    ...(challenge && { challenge }),
  });
}

/** Checked first, so that no user is redirected to an unregistered address (RFC 6749 §4.1.2.1). */
function clientOf({ storage, fields }: AuthorizeCall): Client | Rejection {
  const { client_id: clientId = "", redirect_uri: redirectUri = "" } = fields;
  if (clientId === "") return new Rejection("invalid_client_id", "client_id parameter is required");
  const client = clientById(storage, clientId);
  if (!client) return new Rejection("invalid_client_id", "client with client_id not found");
  if (redirectUri === "") return new Rejection("invalid_request", "redirect_uri parameter is required");
  if (isAllowedRedirect(redirectUri, client.redirectUris)) return client;
  return new Rejection("invalid_redirect_uri", "redirect_uri is not allowed for the client");
}

function faultOf(fields: AuthorizeCall["fields"], provider: Provider, client: Client): Rejection | undefined {
  const { response_type: type = "" } = fields;
  if (!allowsClient(provider, client.clientId)) {
    return new Rejection("unauthorized_client", "client is not authorized to use the provider");
  }
  if (fields.request) return new Rejection("request_not_supported", "request parameter is not supported");
  if (fields.request_uri) {
    return new Rejection("request_uri_not_supported", "request_uri parameter is not supported");
  }
  if (!requestedScopes(fields).includes(OPENID)) {
    return new Rejection("invalid_request", `scope parameter must contain the "${OPENID}" value`);
  }
  if (type === "") return new Rejection("invalid_request", "response_type parameter is required");
  return type === "code"
    ? undefined
    : new Rejection("unsupported_response_type", "unsupported response_type value");
}

function requestedScopes({ scope = "" }: AuthorizeCall["fields"]): string[] {
  return [...new Set(scope.split(/\s+/))];
}

function challengeOf(fields: AuthorizeCall["fields"], { secret }: Client): Challenge | Rejection | undefined {
  const { code_challenge: challenge = "", code_challenge_method: method = "" } = fields;
  if (challenge === "") {
    return secret === ""
      ? new Rejection("invalid_request", "PKCE is required for public clients")
      : undefined;
  }
  const read = readChallenge(challenge, method);
  return typeof read === "string" ? new Rejection("invalid_request", read) : read;
}

/** When the user logged in: the token's creation time, in Unix seconds. */
function authTimeOf({ fields, token, nowMs }: AuthorizeCall, wallMs: number): number | Rejection | undefined {
  const { max_age: maxAge } = fields;
  if (maxAge === undefined) return undefined;
  if (maxAge < 1) return new Rejection("invalid_request", "max_age must be greater than zero");
  const ageMs = nowMs - (token?.createdAtMs ?? 0);
  if (ageMs > maxAge * 1000) {
    return new Rejection("max_age_violation", "active re-authentication is required by max_age");
  }
  return Math.floor((wallMs - ageMs) / 1000);
}
