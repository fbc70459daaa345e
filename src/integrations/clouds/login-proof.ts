// Builds the signed identity request with which a client logs in by its cloud identity.
import { encodeBase64, utf8, utf8Text } from "#lib/base/bytes.ts";
import { aliCloudCredentialSource } from "./alicloud/alicloud-credentials.ts";
import { type AliCloudCredentials, aliCloudRequest } from "./alicloud/alicloud-request.ts";
import type { AliCloudCredentialSettings } from "./alicloud/alicloud-settings.ts";
import { awsCredentialSource } from "./aws/aws-credentials.ts";
import type { AwsCredentialSettings } from "./aws/aws-settings.ts";
import { signedIdentity } from "./aws/signed-identity.ts";
import type { CloudContext } from "./service-call.ts";

export type CloudCredentials =
  | ({ readonly cloud: "aws" } & AwsCredentialSettings)
  | ({ readonly cloud: "alicloud" } & AliCloudCredentialSettings);

export interface ProofOptions {
  /** The token service's region; "": the global endpoint. */
  readonly region: string;
  /** The server ID to sign; "": none. AWS only. */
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

/**
 * Signs a single-use GetCallerIdentity request (https://help.aliyun.com/document_detail/43767.html). @param
 * region "": the service for all regions. @returns the parameters of a login with "alicloud"
 */
function signedAliCloudIdentity(
  credentials: AliCloudCredentials,
  region: string,
  nowMs: number,
): Record<string, string> {
  const url = `https://${region === "" ? "sts" : `sts.${region}`}.aliyuncs.com/`;
  const call = { url, action: "GetCallerIdentity", version: "2015-04-01", parameters: {} };
  const { body = new Uint8Array() } = aliCloudRequest(call, nowMs, credentials);
  const base64 = (text: string) => encodeBase64(utf8(text));
  return {
    identity_request_url: base64(`${url}?${utf8Text(body)}`),
    identity_request_headers: base64(JSON.stringify({ Accept: ["application/json"] })),
  };
}
