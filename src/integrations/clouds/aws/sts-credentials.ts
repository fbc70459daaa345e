// Parses temporary credentials from STS
// (https://docs.aws.amazon.com/STS/latest/APIReference/API_Credentials.html).
import { CredentialError } from "#sdk/framework/secret-location.ts";
import { xmlText } from "../xml-text.ts";
import type { AwsCredentials } from "./aws-request.ts";

export interface StsCredentials {
  readonly value: AwsCredentials & { readonly sessionToken: string };
  /** In wall-clock time. */
  readonly endsAtMs: number;
}

/** @param xml the response to any call that issues credentials. @throws CredentialError if it has none */
export function stsCredentials(xml: string): StsCredentials {
  const read = (element: string) => xmlText(xml, element)?.trim() ?? "";
  const value = {
    accessKeyId: read("AccessKeyId"),
    secretAccessKey: read("SecretAccessKey"),
    sessionToken: read("SessionToken"),
  };
  const endsAtMs = Date.parse(read("Expiration"));
  if (Object.values(value).includes("") || Number.isNaN(endsAtMs))
    throw new CredentialError("the STS response contains no credentials");
  return { value, endsAtMs };
}
