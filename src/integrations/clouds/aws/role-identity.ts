// An AWS role that trusts this cluster's identity tokens, so that a mount needs no access key.
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import {
  describeIdentity,
  IDENTITY_TOKEN_FIELDS,
  identityTokens,
  withIdentityFields,
} from "#sdk/framework/identity-token-fields.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { IdentityTokenRequest, MountContext } from "#sdk/logical/mount-context.ts";
import type { Granted } from "../cloud-account.ts";
import { assumeByToken } from "./aws-credentials.ts";
import type { AwsApi } from "./aws-query.ts";
import type { AwsCredentials } from "./aws-request.ts";

export interface RoleIdentity extends IdentityTokenRequest {
  readonly roleArn: string;
}

export const ROLE_IDENTITY_FIELDS = {
  ...IDENTITY_TOKEN_FIELDS,
  role_arn: text("Role that trusts identity tokens of this cluster."),
};

interface SentRole {
  readonly identity_token_audience?: string;
  readonly identity_token_ttl?: number;
  readonly role_arn?: string;
}

/** Applies the request. @returns `undefined`: no identity tokens. @throws VaultError invalid_request */
export function withRoleFields(before: RoleIdentity | undefined, sent: SentRole): RoleIdentity | undefined {
  const identity = withIdentityFields(before, sent);
  const roleArn = sent.role_arn ?? before?.roleArn ?? "";
  if (!identity) return undefined;
  if (roleArn === "") throwInvalid("missing required 'role_arn' when 'identity_token_audience' is set");
  return { ...identity, roleArn };
}

export function describeRole(identity: RoleIdentity | undefined) {
  return { role_arn: identity?.roleArn ?? "", ...describeIdentity(identity) };
}

/** @throws VaultError invalid_request, and as `assumeByToken` */
export async function assumeByIdentity(
  { roleArn, ...wanted }: RoleIdentity,
  sts: AwsApi,
  context: MountContext,
): Promise<Granted<AwsCredentials>> {
  const secret = Secret.ofText(await identityTokens(context, wanted)());
  const token = { kind: "value", secret } as const;
  return await assumeByToken({ roleArn, sessionName: `coffer-${context.accessor}`, token }, sts, context);
}
