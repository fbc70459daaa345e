// identity/oidc/provider/<name>/token: exchanges a code for a user's tokens (OpenID Connect Core 1.0 §3.1.3).
import { decodeBase64 } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type SystemWriteCall, systemPath, systemWrites } from "../../../model/system-path.ts";
import type { ClaimsSubject } from "../claims-template.ts";
import { halfHash, signJwt } from "../jwt.ts";
import { readKey, type SigningKey, signerOf } from "../signing-key.ts";
import type { OidcOptions } from "../token-paths.ts";
import { encodeAccessToken } from "./access-token.ts";
import { type Authorization, redeemCode } from "./authorization-code.ts";
import { claimsOf, isAssigned, readsAliases, userOf } from "./claims.ts";
import { isVerified } from "./code-challenge.ts";
import { NOT_KEPT, Rejection, rejectedToken } from "./protocol-error.ts";
import { issuerOf } from "./provider-paths.ts";
import { allowsClient, type Client, clientById, type Provider, providers } from "./provider-records.ts";

const FIELDS = {
  name: text("Name of the provider."),
  grant_type: text('"authorization_code".'),
  code: secretText("The authorization code."),
  redirect_uri: text("The redirect_uri of the authorization request."),
  client_id: text("ID of the client, unless it is in the Authorization header."),
  client_secret: secretText("Secret of the client, unless it is in the Authorization header."),
  code_verifier: secretText("PKCE code verifier."),
};
type RedeemCall = SystemWriteCall<typeof FIELDS>;

export function redeemPath(options: OidcOptions): AnyPath<unknown> {
  return systemPath(FIELDS, {
    pattern: "oidc/provider/:name/token",
    access: "none",
    summary: "Exchange an authorization code for tokens.",
    operations: {
      update: systemWrites(async (call): Promise<Response> => {
        const sender = authenticate(call);
        if (sender instanceof Rejection) return rejectedToken(sender);
        const authorization = redeem(call, sender.client);
        if (authorization instanceof Rejection) return rejectedToken(authorization);
        const issued = await issue(options, call, { ...sender, authorization });
        return issued instanceof Rejection ? rejectedToken(issued) : issued;
      }),
    },
  });
}

interface Sender {
  readonly provider: Provider;
  readonly client: Client;
  readonly key: SigningKey;
}

function authenticate({ storage, fields, request }: RedeemCall): Sender | Rejection {
  const provider = providers.read(storage, fields.name ?? "");
  if (!provider) return new Rejection("invalid_request", "provider not found");
  const { id, secret } = basicCredentials(request.headers.get("authorization")) ?? {
    id: fields.client_id ?? "",
    secret: fields.client_secret ?? "",
  };
  if (id === "") return new Rejection("invalid_request", "client_id parameter is required");
  const client = clientById(storage, id);
  if (!client || (client.secret !== "" && !equalSecrets(client.secret, secret))) {
    return new Rejection("invalid_client", "client failed to authenticate");
  }
  if (!allowsClient(provider, id)) {
    return new Rejection("invalid_client", "client is not authorized to use the provider");
  }
  const key = readKey(storage, client.key);
  return key && allowsClient(key, id)
    ? { provider, client, key }
    : new Rejection("invalid_client", "client is not authorized to use the key");
}

/** `client_secret_basic`: ID and secret should be form-encoded (RFC 6749 §2.3.1), but often are not. */
function basicCredentials(header: string | undefined): { id: string; secret: string } | undefined {
  const sent = /^basic +(\S+)$/i.exec(header ?? "")?.[1];
  const bytes = sent === undefined ? undefined : decodeBase64(sent);
  if (!bytes) return undefined;
  const [, id = "", secret = ""] = /^([^:]*):(.*)$/s.exec(Buffer.from(bytes).toString("latin1")) ?? [];
  return { id: fromForm(id), secret: fromForm(secret) };
}

function fromForm(text: string): string {
  return new URLSearchParams(`text=${text}`).get("text") ?? "";
}

/** Once a code has been found it is deleted, even if the rest of the request is wrong. */
function redeem({ storage, fields }: RedeemCall, client: Client): Authorization | Rejection {
  const { name = "", grant_type: type = "", code = "", redirect_uri: redirectUri = "" } = fields;
  if (type === "") return new Rejection("invalid_request", "grant_type parameter is required");
  if (type !== "authorization_code") {
    return new Rejection("unsupported_grant_type", "unsupported grant_type value");
  }
  if (code === "") return new Rejection("invalid_request", "code parameter is required");
  if (redirectUri === "") return new Rejection("invalid_request", "redirect_uri parameter is required");
  const found = redeemCode(storage, code);
  if (!found) return new Rejection("invalid_grant", "authorization grant is invalid or expired");
  if (found.clientId !== client.clientId) {
    return new Rejection("invalid_grant", "authorization code was not issued to the client");
  }
  if (found.provider !== name) {
    return new Rejection("invalid_grant", "authorization code was not issued by the provider");
  }
  if (found.redirectUri !== redirectUri) {
    const description = "redirect_uri does not match the redirect_uri used in the authorization request";
    return new Rejection("invalid_grant", description);
  }
  return verifierFault(found, fields.code_verifier ?? "") ?? found;
}

function verifierFault({ challenge }: Authorization, verifier: string): Rejection | undefined {
  if (!challenge) {
    return verifier === ""
      ? undefined
      : new Rejection("invalid_request", "unexpected code_verifier for token exchange");
  }
  if (verifier === "") return new Rejection("invalid_request", "expected code_verifier for token exchange");
  return isVerified(challenge, verifier)
    ? undefined
    : new Rejection("invalid_grant", "invalid code_verifier for token exchange");
}

interface Redeemed extends Sender {
  readonly authorization: Authorization;
}

async function issue(
  options: OidcOptions,
  call: RedeemCall,
  redeemed: Redeemed,
): Promise<Response | Rejection> {
  const { storage, nowMs, fields } = call;
  const { client, authorization } = redeemed;
  const { entityId, scopes } = authorization;
  const user = userOf(options.identity, call, authorization);
  if (!user) return new Rejection("invalid_request", "identity entity not found, or disabled");
  if (!isAssigned(storage, client, user)) {
    return new Rejection("invalid_request", "identity entity not authorized by client assignment");
  }
  const scopeClaims = claimsOf(storage, scopes, user);
  if ("conflict" in scopeClaims) return new Rejection("invalid_request", scopeClaims.conflict);
  const accessToken = encodeAccessToken(options.barrier, {
    provider: authorization.provider,
    clientId: client.clientId,
    entityId,
    // Secret scanners recognize only short tokens.
    loginAlias: readsAliases(storage, scopes) ? authorization.loginAlias : undefined,
    endsAtMs: nowMs + client.accessTokenSeconds * 1000,
    scopes,
  });
  const algorithm = redeemed.key.current.algorithm;
  const claims = {
    ...scopeClaims.claims,
    ...standardClaims(options, call, redeemed, user),
    at_hash: halfHash(algorithm, accessToken),
    c_hash: halfHash(algorithm, fields.code ?? ""),
  };
  const signer = signerOf(storage, redeemed.key);
  const data = {
    access_token: accessToken,
    token_type: "Bearer",
    expires_in: client.accessTokenSeconds,
    id_token: await options.keyWork.use(() => signJwt(signer, claims as JsonObject)),
  };
  return { bare: true, headers: NOT_KEPT, data };
}

function standardClaims(
  { apiAddress, identity }: OidcOptions,
  { request }: RedeemCall,
  { provider, client, authorization }: Redeemed,
  { entity }: ClaimsSubject,
): JsonObject {
  const { provider: name, nonce, authTimeSeconds } = authorization;
  const issuedAt = Math.floor(identity.wallMs() / 1000);
  return {
    iss: issuerOf(apiAddress, { ...provider, name, namespacePath: request.namespacePath }),
    sub: entity.id,
    aud: client.clientId,
    namespace: request.namespace,
    iat: issuedAt,
    exp: issuedAt + client.idTokenSeconds,
    ...(nonce !== "" && { nonce }),
    ...(authTimeSeconds !== undefined && { auth_time: authTimeSeconds }),
  };
}
