// How a program shows a server who it is at its cloud: with a question that it has signed.
import { aliCloudCredentialSource } from "./alicloud/alicloud-credentials.ts";
import type { AliCloudCredentialSettings } from "./alicloud/alicloud-settings.ts";
import { signedAliCloudIdentity } from "./alicloud/signed-identity.ts";
import { awsCredentialSource } from "./aws/aws-credentials.ts";
import type { AwsCredentialSettings } from "./aws/aws-settings.ts";
import { signedIdentity } from "./aws/signed-identity.ts";
import type { CloudContext } from "./service-call.ts";

export type CloudCredentials =
  | ({ readonly cloud: "aws" } & AwsCredentialSettings)
  | ({ readonly cloud: "alicloud" } & AliCloudCredentialSettings);

export interface ProofOptions {
  /** Of the token service; "": that for all regions. */
  readonly region: string;
  /** What the server wants to be signed along; "": nothing. Only AWS has it. */
  readonly serverId: string;
}

/** @returns parameters of the login. @throws CredentialError, ServiceRejection, EgressError */
export async function proveByCloud(
  credentials: CloudCredentials,
  { region, serverId }: ProofOptions,
  context: CloudContext,
): Promise<Record<string, string>> {
  if (credentials.cloud === "alicloud") {
    const { value } = await aliCloudCredentialSource(credentials, context).obtain();
    return signedAliCloudIdentity(value, region, context.wallMs());
  }
  const { value } = await awsCredentialSource(credentials, () => region || "us-east-1", context).obtain();
  return await signedIdentity(value, { region, serverId }, context.wallMs());
}
