// Duo's Auth API (duo.com/docs/authapi): a push notification to the phone, or a passcode.
import { encodeBase64, encodeHex, utf8 } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { hmacOf } from "#lib/crypto/hash-function.ts";
import { plainReason } from "#sdk/framework/plain-reason.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { jsonOf, type ServiceCalls } from "./service-calls.ts";
import { type DuoMethod, MfaRejection, type VerificationInput } from "./service-method.ts";

/** @throws FactorRejection, EgressError */
export async function verifyDuo(
  calls: ServiceCalls,
  method: DuoMethod,
  asked: VerificationInput,
): Promise<void> {
  const person = { username: asked.username, ipaddr: asked.address };
  const {
    result,
    status_msg: reason,
    enroll_portal_url: enrolment,
  } = await call(calls, method, {
    method: "POST",
    path: "/auth/v2/preauth",
    parameters: person,
  });
  // Duo administrators can let users bypass MFA.
  if (result === "allow") return;
  if (result === "enroll") throw rejection(`${reason} ${enrolment ?? ""}`);
  if (result !== "auth") throw rejection(reason);
  const { pushInfo } = method;
  const factor =
    asked.code === ""
      ? { factor: "push", device: "auto", ...(pushInfo !== "" && { pushinfo: pushInfo }) }
      : { factor: "passcode", passcode: asked.code };
  const { txid } = await call(calls, method, {
    method: "POST",
    path: "/auth/v2/auth",
    parameters: { ...person, ...factor, async: "1" },
  });
  const status = { method: "GET", path: "/auth/v2/auth_status", parameters: { txid: String(txid) } } as const;
  const decided = await calls.until(async () => {
    const found = await call(calls, method, status);
    return found.result === "waiting" ? undefined : found;
  });
  if (decided.result !== "allow") throw rejection(decided.status_msg);
}

function rejection(reason: unknown): MfaRejection {
  return new MfaRejection(plainReason(`Duo: ${reason ?? "denied"}`).trim());
}

interface DuoCall {
  readonly method: "GET" | "POST";
  readonly path: string;
  readonly parameters: Readonly<Record<string, string>>;
}

async function call(
  calls: ServiceCalls,
  { integrationKey, secretKey, apiHostname }: DuoMethod,
  { method, path, parameters }: DuoCall,
): Promise<JsonObject> {
  const address = duoAddress(apiHostname);
  const date = new Date(calls.wallMs()).toUTCString();
  const query = canonicalQuery(parameters);
  const signed = [date, method, new URL(address).host, path, query].join("\n");
  const signature = encodeHex(hmacOf("sha2-512", utf8(secretKey), utf8(signed)));
  const isPost = method === "POST";
  const result = await calls.send({
    method,
    url: isPost ? address + path : `${address}${path}?${query}`,
    headers: {
      Date: date,
      Authorization: `Basic ${encodeBase64(utf8(`${integrationKey}:${signature}`))}`,
      ...(isPost && { "Content-Type": "application/x-www-form-urlencoded" }),
    },
    ...(isPost && { body: query }),
  });
  const { stat, response, message, message_detail: detail } = jsonOf("Duo", result);
  if (stat === "OK" && typeof response === "object") return response as JsonObject;
  const reason = [message, detail].filter((one) => typeof one === "string").join(": ");
  throw new EgressError("unusable answer", plainReason(`Duo returned ${result.status}: ${reason}`));
}

/** `api_hostname` is a hostname; a loopback address may specify http. */
export function duoAddress(hostname: string): string {
  const address = /^https?:\/\//.test(hostname) ? hostname : `https://${hostname}`;
  return withoutLastSlashes(address).toLowerCase();
}

/** Sorted by name and encoded per RFC 3986, as Duo signs it. */
function canonicalQuery(parameters: DuoCall["parameters"]): string {
  const encode = (text: string): string =>
    encodeURIComponent(text).replace(
      /[!'()*]/g,
      (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`,
    );
  return Object.entries(parameters)
    .map(([name, value]) => `${encode(name)}=${encode(value)}`)
    .sort()
    .join("&");
}
