// Settings of mounts that authenticate to an external system with an identity token instead of a secret.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { withDefault } from "#sdk/logical/fields/form.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import type { IdentityTokenRequest, MountContext } from "#sdk/logical/mount-context.ts";
import type { VaultRecord } from "#sdk/logical/vault-import.ts";
import { secondsOf } from "#sdk/vault-format/values.ts";

const HOUR_SECONDS = 3600;

export const IDENTITY_TOKEN_FIELDS = {
  identity_token_audience: text(
    "Audience of plugin identity tokens, as the cloud provider expects it. The tokens replace a static " +
      "secret.",
  ),
  identity_token_ttl: withDefault("1h", seconds("TTL of identity tokens.")),
};

interface SentIdentity {
  readonly identity_token_audience?: string;
  readonly identity_token_ttl?: number;
}

/** Applies the request's fields. @returns `undefined`: identity tokens are not used */
export function withIdentityFields(
  before: IdentityTokenRequest | undefined,
  sent: SentIdentity,
): IdentityTokenRequest | undefined {
  const audience = sent.identity_token_audience ?? before?.audience ?? "";
  const ttlSeconds = sent.identity_token_ttl ?? before?.ttlSeconds ?? HOUR_SECONDS;
  return audience === "" ? undefined : { audience, ttlSeconds };
}

export function describeIdentity(identity: IdentityTokenRequest | undefined) {
  return {
    identity_token_audience: identity?.audience ?? "",
    identity_token_ttl: identity?.ttlSeconds ?? 0,
  };
}

/** @returns the token source. @throws VaultError invalid_request if this server issues none */
export function identityTokens(
  { identityToken: make }: MountContext,
  wanted: IdentityTokenRequest,
): () => Promise<string> {
  if (!make) throwInvalid("this server does not support identity tokens");
  return async () => (await make(wanted)).token;
}

/** Converts Vault's stored settings to API parameters. */
export function identityOfVault({ identity_token_audience: audience, identity_token_ttl: ttl }: VaultRecord) {
  return {
    identity_token_audience: audience ?? "",
    ...(audience && ttl && { identity_token_ttl: secondsOf(ttl) }),
  };
}
