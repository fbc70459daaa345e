// Re-signs an AWS request. The key is never sent, so there is no placeholder to replace.
import { type AwsCredentials, signedRequest } from "#integrations/clouds/aws/aws-request.ts";
import { BrokerRejection } from "../broker-rejection.ts";
import type { RequestHead } from "./place-credential.ts";

const SIGNATURE =
  /^AWS4-HMAC-SHA256 Credential=[^/]+\/\d+\/([^/]+)\/([^/]+)\/aws4_request, ?SignedHeaders=([^,]+), ?Signature=/;

/** Whether the signature covers a body whose hash is not among the headers. S3's clients always send it. */
export function signsWholeBody({ headers }: RequestHead): boolean {
  return headers["x-amz-content-sha256"] === undefined;
}

/** @param body only if `signsWholeBody`. @returns headers. @throws BrokerRejection for other signatures */
export async function resigned(
  { method, target, headers }: RequestHead,
  { origin, body }: { readonly origin: string; readonly body: Uint8Array | undefined },
  credentials: AwsCredentials,
): Promise<Readonly<Record<string, string>>> {
  const [, region = "", service = "", names = ""] = SIGNATURE.exec(headers.authorization ?? "") ?? [];
  if (names === "")
    throw new BrokerRejection(
      400,
      "the request must have an AWS4-HMAC-SHA256 signature in the Authorization header",
    );
  if (headers["x-amz-content-sha256"]?.startsWith("STREAMING-AWS4-"))
    throw new BrokerRejection(
      400,
      "signed chunks are not supported: disable payload signing (chunked encoding) in the client",
    );
  const { authorization: _, "x-amz-security-token": _token, "x-amz-date": _date, ...others } = headers;
  const signed = Object.entries(others).filter(([name]) => names.split(";").includes(name));
  const request = {
    method,
    url: origin + target,
    headers: Object.fromEntries(signed),
    ...(body && { body }),
  };
  // The proxy's clock is right more often than a container's.
  const { headers: added } = await signedRequest(request, { service, region }, credentials, Date.now());
  return { ...others, ...added };
}
