// A signed question for who has signed it, which anybody can have STS answer once
// (https://help.aliyun.com/document_detail/43767.html).
import { encodeBase64, utf8, utf8Text } from "#lib/base/bytes.ts";
import { type AliCloudCredentials, aliCloudRequest } from "./alicloud-request.ts";

/** @param region "": the service for all regions. @returns the parameters of a login with "alicloud" */
export function signedAliCloudIdentity(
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
