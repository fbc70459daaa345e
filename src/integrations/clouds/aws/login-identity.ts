// Signs an "aws" login on behalf of a workload: with keys, a service account's role, or the process's own
// identity, optionally after assuming a role.
import { Secret } from "#lib/base/secret.ts";
import type { CloudContext } from "../service-call.ts";
import { assumeByToken, awsCredentialSource } from "./aws-credentials.ts";
import { queryAws, stsApi } from "./aws-query.ts";
import type { AwsCredentials } from "./aws-request.ts";
import type { AwsCredentialSettings } from "./aws-settings.ts";
import { type IdentityRequest, signedIdentity } from "./signed-identity.ts";
import { type StaticKeys, staticAwsAccount } from "./static-account.ts";
import { stsCredentials } from "./sts-credentials.ts";

export type AwsIdentity =
  | { readonly kind: "keys"; readonly keys: StaticKeys }
  /** The role of a Kubernetes service account, with that account's token. */
  | { readonly kind: "role"; readonly roleArn: string; readonly token: string }
  | { readonly kind: "own"; readonly settings: AwsCredentialSettings };

export interface AwsLogin extends IdentityRequest {
  readonly identity: AwsIdentity;
  readonly sessionName: string;
  /** URL of the token service; "": that of the region. */
  readonly stsEndpoint: string;
  /** Assumed before the login. */
  readonly role?: { readonly arn: string; readonly externalId: string | undefined } | undefined;
}

/** @returns the parameters of the login. @throws CredentialError, ServiceRejection, EgressError */
export async function proveAwsLogin(login: AwsLogin, context: CloudContext): Promise<Record<string, string>> {
  const first = await credentialsOf(login, context);
  const credentials = login.role ? await assumeRole(login.role, first, login, context) : first;
  return signedIdentity(credentials, login, context.wallMs());
}

async function credentialsOf(login: AwsLogin, context: CloudContext): Promise<AwsCredentials> {
  const { identity, region, stsEndpoint, sessionName } = login;
  if (identity.kind === "keys") {
    const { id, secret, sessionToken } = identity.keys;
    return { accessKeyId: id, secretAccessKey: secret, sessionToken };
  }
  if (identity.kind === "own")
    return (await awsCredentialSource(identity.settings, () => region || "us-east-1", context).obtain())
      .value;
  const token = { kind: "value", secret: Secret.ofText(identity.token) } as const;
  const role = { roleArn: identity.roleArn, sessionName, token };
  return (await assumeByToken(role, stsApi(region, stsEndpoint), context)).value;
}

async function assumeRole(
  { arn, externalId }: NonNullable<AwsLogin["role"]>,
  { accessKeyId: id, secretAccessKey: secret, sessionToken }: AwsCredentials,
  { region, stsEndpoint, sessionName }: AwsLogin,
  context: CloudContext,
): Promise<AwsCredentials> {
  const xml = await queryAws(
    staticAwsAccount({ id, secret, sessionToken }, context),
    stsApi(region, stsEndpoint),
    {
      action: "AssumeRole",
      parameters: { RoleArn: arn, RoleSessionName: sessionName, ExternalId: externalId },
      isRepeatable: true,
    },
  );
  return stsCredentials(xml).value;
}
