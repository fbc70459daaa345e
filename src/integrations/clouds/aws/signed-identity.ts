// Signs a GetCallerIdentity request, which its recipient sends to STS to identify the signer
// (https://docs.aws.amazon.com/STS/latest/APIReference/API_GetCallerIdentity.html).
import { encodeBase64, utf8 } from "#lib/base/bytes.ts";
import { type AwsCredentials, endpointOf, signedRequest } from "./aws-request.ts";

export interface IdentityRequest {
  /** "": the service for all regions. */
  readonly region: string;
  /** Signed too, so that only that server can use the request; "": any server can. */
  readonly serverId: string;
}

const QUESTION = "Action=GetCallerIdentity&Version=2011-06-15";

/** @returns the parameters of a login, as Vault's method "aws" has them */
export async function signedIdentity(
  credentials: AwsCredentials,
  { region, serverId }: IdentityRequest,
  nowMs: number,
): Promise<Record<string, string>> {
  const scope = { service: "sts", region: region || "us-east-1" };
  const url = region === "" ? "https://sts.amazonaws.com/" : endpointOf(scope);
  const headers = {
    "Content-Type": "application/x-www-form-urlencoded; charset=utf-8",
    ...(serverId !== "" && { "X-Vault-AWS-IAM-Server-ID": serverId }),
  };
  const request = { method: "POST", url, headers, body: utf8(QUESTION) } as const;
  const signed = await signedRequest(request, scope, credentials, nowMs);
  const base64 = (text: string) => encodeBase64(utf8(text));
  return {
    iam_http_request_method: "POST",
    iam_request_url: base64(url),
    iam_request_body: base64(QUESTION),
    iam_request_headers: base64(JSON.stringify({ ...signed.headers, Host: new URL(url).host })),
  };
}
