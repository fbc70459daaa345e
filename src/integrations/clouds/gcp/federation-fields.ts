// Settings of mounts that work as a service account which trusts identity tokens of this cluster.
import { throwInvalid } from "#lib/base/vault-error.ts";
import {
  describeIdentity,
  IDENTITY_TOKEN_FIELDS,
  identityOfVault,
  withIdentityFields,
} from "#sdk/framework/identity-token-fields.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { VaultRecord } from "#sdk/logical/vault-import.ts";
import type { FederatedAccount } from "./google-api.ts";

export const FEDERATION_FIELDS = {
  ...IDENTITY_TOKEN_FIELDS,
  service_account_email: text("Service account that is used with identity tokens."),
};

interface SentFederation {
  readonly identity_token_audience?: string;
  readonly identity_token_ttl?: number;
  readonly service_account_email?: string;
}

/** Applies the request. @returns `undefined`: no identity tokens. @throws VaultError invalid_request */
export function withFederationFields(
  before: FederatedAccount | undefined,
  sent: SentFederation,
): FederatedAccount | undefined {
  const identity = withIdentityFields(before, sent);
  const email = sent.service_account_email ?? before?.email ?? "";
  if (!identity && sent.service_account_email)
    throwInvalid("service_account_email is used only with identity_token_audience");
  if (!identity) return undefined;
  if (email === "")
    throwInvalid("missing required 'service_account_email' when 'identity_token_audience' is set");
  return { ...identity, email };
}

export function describeFederation(federated: FederatedAccount | undefined) {
  return { service_account_email: federated?.email ?? "", ...describeIdentity(federated) };
}

/** Converts to API fields. Vault stores the account's name under either of two field names. */
export function federationOfVault(config: VaultRecord) {
  const email = config.ServiceAccountEmail ?? config.service_account_email;
  const identity = identityOfVault(config);
  return { ...identity, ...(identity.identity_token_audience && { service_account_email: email }) };
}
