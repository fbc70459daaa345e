// An AWS account with one fixed access key.
import { Secret } from "#lib/base/secret.ts";
import { CloudAccount } from "../cloud-account.ts";
import type { CloudContext } from "../service-call.ts";
import { awsCredentialSource } from "./aws-credentials.ts";
import type { AwsCredentials } from "./aws-request.ts";

export interface StaticKeys {
  readonly id: string;
  readonly secret: string;
  readonly sessionToken?: string | undefined;
}

export function staticAwsAccount(
  { id, secret, sessionToken }: StaticKeys,
  context: CloudContext,
): CloudAccount<AwsCredentials> {
  const value = (text: string) => ({ kind: "value", secret: Secret.ofText(text) }) as const;
  const nowhere = { credentialsPath: undefined, configPath: undefined, profile: "", isRequired: false };
  const keys = {
    id: value(id),
    secret: value(secret),
    sessionToken: sessionToken ? value(sessionToken) : undefined,
  };
  const others = { container: undefined, metadataAddress: undefined, stsEndpoint: undefined };
  const settings = { keys, webIdentity: undefined, sharedFile: nowhere, ...others };
  const source = awsCredentialSource(settings, () => "", context);
  // There are no fallback credentials.
  return new CloudAccount({ ...source, isAboutCredentials: () => false }, context);
}
