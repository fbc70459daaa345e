// PingID's Authentication API: JSON Web Tokens that both sides sign with the customer's key.
import { decodeBase64Url, encodeBase64Url, utf8, utf8Text } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { isJwsAuthenticated } from "#lib/crypto/jws.ts";
import { hmacSha256 } from "#lib/crypto/sha256.ts";
import { plainReason } from "#sdk/framework/plain-reason.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { ServiceCalls } from "./service-calls.ts";
import { MfaRejection, type PingidMethod, type VerificationInput } from "./service-method.ts";

const DONE = 200;

/** PingID responds after the user does. @throws MfaRejection, EgressError */
export async function verifyPingid(
  calls: ServiceCalls,
  method: PingidMethod,
  { username }: VerificationInput,
): Promise<void> {
  const { orgAlias, token, idpUrl } = method;
  const reqHeader = {
    locale: "en",
    orgAlias,
    secretKey: token,
    timestamp: new Date(calls.wallMs()).toISOString().replace("T", " ").replace("Z", ""),
    version: "4.9",
  };
  const reqBody = { spAlias: "web", userName: username, authType: "CONFIRM" };
  const { text } = await calls.send({
    method: "POST",
    url: `${withoutLastSlashes(idpUrl)}/rest/4/authonline/do`,
    headers: { "Content-Type": "application/json" },
    body: signed(method, { reqHeader, reqBody }),
  });
  const { responseBody } = await contentOf(method, text.trim());
  const { errorId, errorMsg } = (responseBody ?? {}) as JsonObject;
  if (errorId !== DONE) throw new MfaRejection(plainReason(`PingID: ${errorMsg ?? "denied"} (${errorId})`));
}

/** The settings file uses either of the two base64 alphabets. */
export function pingidKey(base64: string): Uint8Array | undefined {
  return decodeBase64Url(
    base64
      .replaceAll("+", "-")
      .replaceAll("/", "_")
      .replace(/(?<!=)=+$/, ""),
  );
}

function keyOf({ base64Key }: PingidMethod): Uint8Array {
  return pingidKey(base64Key) ?? new Uint8Array(0);
}

function signed(method: PingidMethod, content: JsonObject): string {
  const { orgAlias, token } = method;
  const header = { alg: "HS256", org_alias: orgAlias, token };
  const input = [header, content].map((part) => encodeBase64Url(utf8(JSON.stringify(part)))).join(".");
  return `${input}.${encodeBase64Url(hmacSha256(keyOf(method), input))}`;
}

/** @throws EgressError unless the JWT is signed with the customer's key */
async function contentOf(method: PingidMethod, jwt: string): Promise<JsonObject> {
  const [header = "", payload = "", signature = ""] = jwt.split(".");
  const head = partOf(header);
  const alias = head?.orgAlias ?? head?.org_alias;
  const isMeant = head?.alg === "HS256" && head.token === method.token && alias === method.orgAlias;
  const isGenuine =
    isMeant && (await isJwsAuthenticated(keyOf(method), { protected: header, payload, signature }));
  const content = isGenuine ? partOf(payload) : undefined;
  if (content) return content;
  throw new EgressError(
    "unusable answer",
    "PingID's response is not signed with the key of the settings file",
  );
}

function partOf(part: string): JsonObject | undefined {
  try {
    const value: unknown = JSON.parse(utf8Text(decodeBase64Url(part) ?? new Uint8Array(0)));
    return typeof value === "object" && value !== null ? (value as JsonObject) : undefined;
  } catch {
    return undefined;
  }
}
