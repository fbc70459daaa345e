// Signs AWS requests with Signature Version 4, and parses their JSON or XML errors.
import { AwsV4Signer } from "aws4fetch";
import { sha256 } from "#lib/crypto/sha256.ts";
import type { EgressExchangeRequest, EgressExchangeResponse } from "#sdk/logical/egress.ts";
import type { AwsNetwork } from "#sdk/logical/own-cloud-identity.ts";
import { ServiceRejection } from "../service-call.ts";
import { xmlErrorText } from "../xml-text.ts";
import { hostOf } from "./aws-network.ts";

export interface AwsCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken: string | undefined;
  /** The region of the instance that they belong to, if they came from one. */
  readonly region?: string;
}

/** What a signature is valid for. */
export interface AwsScope {
  /** Such as `kms`. */
  readonly service: string;
  readonly region: string;
}

/**
 * Cached: the signer derives a key per day, region and service, with calls that queue in Node's thread pool.
 */
const derivedKeys = new WeakMap<AwsCredentials, Map<string, ArrayBuffer>>();

/** These sign a path as S3 does: encoded once, and with repeated slashes kept. */
const S3_VARIANTS: readonly string[] = ["s3-object-lambda", "s3-outposts", "s3express"];

/** The signed parts of a request. */
interface Signable extends Pick<EgressExchangeRequest, "url" | "headers" | "body"> {
  readonly method: string;
}

export async function signedRequest<Request extends Signable>(
  request: Request,
  { service, region }: AwsScope,
  credentials: AwsCredentials,
  nowMs: number,
): Promise<Request & { readonly headers: Readonly<Record<string, string>> }> {
  const { accessKeyId, secretAccessKey, sessionToken } = credentials;
  const cache = derivedKeys.getOrInsertComputed(credentials, () => new Map());
  const { method, url, headers = {}, body } = request;
  const signer = new AwsV4Signer({
    method,
    url,
    headers: { ...headers },
    ...(body && { body }),
    accessKeyId,
    secretAccessKey,
    ...(sessionToken !== undefined && { sessionToken }),
    service,
    region,
    cache,
    datetime: new Date(nowMs).toISOString().replace(/[:-]|\.\d{3}/g, ""),
  });
  // aws4fetch applies S3's path rules only to the service `s3`.
  if (S3_VARIANTS.includes(service))
    signer.encodedPath = new AwsV4Signer({
      url,
      accessKeyId,
      secretAccessKey,
      service: "s3",
      region,
    }).encodedPath;
  if (/\P{ASCII}/u.test(Object.values(headers).join(""))) signHeaderBytes(signer);
  const signed = await signer.sign();
  return { ...request, headers: Object.fromEntries(signed.headers) };
}

/** Node sends each character of a header as one byte. aws4fetch would hash UTF-8, with 0xA0 as a space. */
function signHeaderBytes(signer: AwsV4Signer): void {
  signer.canonicalHeaders = signer.signableHeaders
    .map((name) => `${name}:${(signer.headers.get(name) ?? signer.url.host).replace(/[ \t]+/g, " ")}`)
    .join("\n");
  signer.stringToSign = async () => {
    const canonical = Uint8Array.from(await signer.canonicalString(), (one) => one.charCodeAt(0));
    return ["AWS4-HMAC-SHA256", signer.datetime, signer.credentialString, sha256(canonical).toHex()].join(
      "\n",
    );
  };
}

export function endpointOf(scope: AwsScope, network?: AwsNetwork): string {
  return `https://${hostOf(scope, network)}/`;
}

/** Some services report errors in JSON, `{"__type": "…#NotFoundException", "message": …}`, others in XML. */
export function awsRejection(
  place: string,
  { status, bytes }: EgressExchangeResponse,
): ServiceRejection | undefined {
  if (status >= 200 && status < 300) return undefined;
  const text = new TextDecoder().decode(bytes);
  const code = /"__type"\s*:\s*"(?:[^"#]*#)?([\w.]+)"/.exec(text)?.[1] ?? xmlErrorText(text, "Code");
  const said = /"[Mm]essage"\s*:\s*"((?:[^"\\]|\\.)*)"/.exec(text)?.[1] ?? xmlErrorText(text, "Message");
  return new ServiceRejection(place, { status, code, said });
}
