// Alibaba Cloud RPC requests: form parameters signed with HMAC-SHA1. They contain data keys, so they are
// built as bytes.
import { concatBytes, encodeBase64, utf8 } from "#lib/base/bytes.ts";
import { hmacOf } from "#lib/crypto/hash-function.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { EgressExchangeRequest, EgressExchangeResponse } from "#sdk/logical/egress.ts";
import { jsonObjectOf } from "../metadata-service.ts";
import { ServiceRejection } from "../service-call.ts";

export interface AliCloudCredentials {
  readonly accessKeyId: string;
  readonly accessKeySecret: string;
  readonly securityToken: string | undefined;
}

export interface AliCloudCall {
  readonly url: string;
  readonly action: string;
  /** The service's API version, a date. */
  readonly version: string;
  readonly parameters: Readonly<Record<string, string | Uint8Array>>;
}

/** @param credentials absent for calls that exchange a token for credentials */
export function aliCloudRequest(
  { url, action, version, parameters }: AliCloudCall,
  nowMs: number,
  credentials?: AliCloudCredentials,
): EgressExchangeRequest {
  const timestamp = new Date(nowMs).toISOString().replace(/\.\d{3}/, "");
  const common = { ...parameters, Action: action, Format: "JSON", Version: version, Timestamp: timestamp };
  const body = credentials
    ? signed(common, credentials)
    : formOf({ ...common, SignatureNonce: randomUuid() });
  return { method: "POST", url, headers: { "Content-Type": "application/x-www-form-urlencoded" }, body };
}

function signed(parameters: AliCloudCall["parameters"], credentials: AliCloudCredentials): Uint8Array {
  const { accessKeyId, accessKeySecret, securityToken } = credentials;
  const form = formOf({
    ...parameters,
    AccessKeyId: accessKeyId,
    SignatureMethod: "HMAC-SHA1",
    SignatureNonce: randomUuid(),
    SignatureVersion: "1.0",
    ...(securityToken !== undefined && { SecurityToken: securityToken }),
  });
  const toSign = concatBytes(utf8("POST&%2F&"), percentEncoded(form));
  const signature = encodeBase64(hmacOf("sha1", utf8(`${accessKeySecret}&`), toSign));
  toSign.fill(0);
  const whole = concatBytes(form, utf8(`&Signature=${encodeURIComponent(signature)}`));
  form.fill(0);
  return whole;
}

/** In the order of the names, as the signature demands. */
function formOf(parameters: AliCloudCall["parameters"]): Uint8Array {
  const parts = Object.entries(parameters)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([name, value], at) => [
      utf8(`${at === 0 ? "" : "&"}${name}=`),
      percentEncoded(typeof value === "string" ? utf8(value) : value),
    ]);
  return concatBytes(...parts);
}

const HEX = utf8("0123456789ABCDEF");
const PERCENT = 0x25;
const UNRESERVED = new Set(utf8("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.~"));

/** As specified in RFC 3986. */
function percentEncoded(bytes: Uint8Array): Uint8Array {
  const out = new Uint8Array(bytes.length * 3);
  let at = 0;
  for (const byte of bytes) {
    if (UNRESERVED.has(byte)) out[at++] = byte;
    else {
      out[at++] = PERCENT;
      out[at++] = HEX[byte >> 4] ?? 0;
      out[at++] = HEX[byte & 15] ?? 0;
    }
  }
  return out.subarray(0, at);
}

export function aliCloudRejection(
  place: string,
  { status, bytes }: EgressExchangeResponse,
): ServiceRejection | undefined {
  if (status >= 200 && status < 300) return undefined;
  const { Code, Message } = jsonObjectOf(new TextDecoder().decode(bytes));
  return new ServiceRejection(place, { status, code: String(Code ?? ""), said: String(Message ?? "") });
}
