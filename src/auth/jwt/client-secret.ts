// How the client sends its secret to a provider: in a header or in the form (RFC 6749 §2.3.1).
import type { ClientAuth, ServerMetadata } from "openid-client";

type Library = typeof import("openid-client");

interface SecretMethod {
  readonly method: string;
  readonly clientAuth: ClientAuth;
}

/**
 * The ways that the provider knows, the usual one first: clients are registered for the header unless they
 * name another way (RFC 7591 §2). None: there is no secret.
 */
export function secretMethods(oidc: Library, server: ServerMetadata, secret: string): SecretMethod[] {
  if (secret === "") return [];
  const methods = { client_secret_basic: oidc.ClientSecretBasic, client_secret_post: oidc.ClientSecretPost };
  const names = Object.keys(methods) as (keyof typeof methods)[];
  const known = server.token_endpoint_auth_methods_supported ?? names;
  const common = names.filter((name) => known.includes(name));
  return (common.length > 0 ? common : names).map((method) => ({
    method,
    clientAuth: methods[method](secret),
  }));
}

/** Errors about the user's grant: the client itself was authenticated. */
const OF_GRANT: readonly string[] = ["invalid_grant", "authorization_pending", "slow_down", "expired_token"];

/** @param code of RFC 6749 §5.2 or RFC 8628 §3.5: not only `invalid_client` */
export function speaksOfClient(code: string): boolean {
  return !OF_GRANT.includes(code);
}
