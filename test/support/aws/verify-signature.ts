// Verifies Signature Version 4 of AWS as its documentation describes it, step by step, without the library that signs.
import { utf8 } from "#lib/base/bytes.ts";
import { hmacSha256, sha256 } from "#lib/crypto/sha256.ts";
import type { FakeRequest } from "#test/fakes/fake-vault.ts";

export interface AwsAccount {
  readonly secretKey: string;
  /** Of temporary keys. */
  readonly sessionToken?: string;
}

const AUTHORIZATION =
  /^AWS4-HMAC-SHA256 Credential=([^/]+)\/(\d{8})\/([^/]+)\/([^/]+)\/aws4_request, ?SignedHeaders=([^,]+), ?Signature=([0-9a-f]{64})$/;
const MAX_SKEW_MS = 15 * 60_000;

/**
 * @param bodyDigest S3 takes it from a header
 * @returns AWS' code for what is wrong with it; `undefined`: the signature is good
 */
export function signatureFault(
  request: FakeRequest,
  accounts: ReadonlyMap<string, AwsAccount>,
  nowMs: number,
  bodyDigest = sha256(request.body).toHex(),
): string | undefined {
  const found = AUTHORIZATION.exec(String(request.headers.authorization));
  if (!found) return "MissingAuthenticationTokenException";
  const [, keyId = "", day = "", region = "", service = "", signedHeaders = "", signature = ""] = found;
  const account = accounts.get(keyId);
  if (!account) return "UnrecognizedClientException";
  if (
    account.sessionToken !== undefined &&
    request.headers["x-amz-security-token"] !== account.sessionToken
  ) {
    return "UnrecognizedClientException";
  }
  const date = String(request.headers["x-amz-date"]);
  const signedAtMs = Date.parse(date.replace(/^(....)(..)(..T..)(..)(..)Z$/, "$1-$2-$3:$4:$5Z"));
  if (!date.startsWith(day) || !(Math.abs(signedAtMs - nowMs) <= MAX_SKEW_MS))
    return "InvalidSignatureException";
  const names = signedHeaders.split(";");
  if (!names.includes("host") || !names.includes("x-amz-date")) return "InvalidSignatureException";
  const [path = "/", query = ""] = request.url.split("?");
  const canonical = [
    request.method,
    path,
    query.split("&").sort().join("&"),
    ...names.map((name) => `${name}:${String(request.headers[name]).trim().replace(/\s+/g, " ")}`),
    "",
    signedHeaders,
    bodyDigest,
  ].join("\n");
  const scope = `${day}/${region}/${service}/aws4_request`;
  const toSign = ["AWS4-HMAC-SHA256", date, scope, sha256(canonical).toHex()].join("\n");
  const key = [day, region, service, "aws4_request"].reduce<Uint8Array>(
    (made, part) => hmacSha256(made, part),
    utf8(`AWS4${account.secretKey}`),
  );
  return new Uint8Array(hmacSha256(key, toSign)).toHex() === signature
    ? undefined
    : "InvalidSignatureException";
}
