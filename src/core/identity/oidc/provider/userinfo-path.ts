// identity/oidc/provider/<name>/userinfo: the logged-in user's claims (OpenID Connect Core 1.0 §5.3).
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type SystemReadCall, systemPath, systemReads } from "../../../model/system-path.ts";
import type { OidcOptions } from "../token-paths.ts";
import { decodeAccessToken } from "./access-token.ts";
import { claimsOf, isAssigned, userOf } from "./claims.ts";
import { allowsClient, clientById, providers } from "./provider-records.ts";

const FIELDS = { name: text("Name of the provider.") };

export function userinfoPath(options: OidcOptions): AnyPath<unknown> {
  const operation = systemReads((call: SystemReadCall<typeof FIELDS>) => read(options, call));
  return systemPath(FIELDS, {
    pattern: "oidc/provider/:name/userinfo",
    access: "none",
    summary: "Read the claims of the access token's user.",
    operations: { read: operation, update: operation },
  });
}

function read({ barrier, identity }: OidcOptions, call: SystemReadCall<typeof FIELDS>): Response {
  const { storage, request, nowMs, fields } = call;
  const token = decodeAccessToken(barrier, request.token);
  const isValid = token && token.endsAtMs > nowMs && token.provider === fields.name;
  const user = isValid ? userOf(identity, call, token) : undefined;
  if (!token || !user) return unauthorized("access token is malformed, invalid or expired");
  const provider = providers.read(storage, token.provider);
  const client = clientById(storage, token.clientId);
  if (!client) return rejected(403, "access_denied", "client not found");
  if (!provider || !allowsClient(provider, client.clientId)) {
    return rejected(403, "access_denied", "client is not authorized to use the provider");
  }
  if (!isAssigned(storage, client, user)) {
    return rejected(403, "access_denied", "identity entity not authorized by client assignment");
  }
  const found = claimsOf(storage, token.scopes, user);
  if ("conflict" in found) return rejected(400, "invalid_request", found.conflict);
  return { bare: true, data: { ...(found.claims as JsonObject), sub: user.entity.id } };
}

/** RFC 6750 §3. */
function unauthorized(description: string): Response {
  const challenge = `Bearer error="invalid_token",error_description="${description}"`;
  return { ...rejected(401, "invalid_token", description), headers: { "WWW-Authenticate": challenge } };
}

function rejected(status: number, error: string, description: string): Response {
  return { status, bare: true, data: { error, error_description: description } };
}
