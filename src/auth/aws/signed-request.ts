// Validates a client's signed GetCallerIdentity request. Other addresses, methods or parameters are rejected.
import { decodeBase64, utf8, utf8Text } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { addressOf } from "#sdk/framework/web-address.ts";
import type { ClientConfig } from "./client-config.ts";

export interface SentProof {
  readonly method: string;
  /** All in base64; headers may also be an object. */
  readonly url: string;
  readonly body: string;
  readonly headers: unknown;
}

export interface SignedRequest {
  readonly method: "GET" | "POST";
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

const SERVER_ID = "x-vault-aws-iam-server-id";
/** The headers that AWS SDKs sign. */
const KNOWN_HEADERS = [
  "authorization",
  "content-type",
  "host",
  "user-agent",
  "x-amz-content-sha256",
  "x-amz-date",
  "x-amz-security-token",
  "x-amz-user-agent",
  SERVER_ID,
];
/** The query parameters that presigners add to the action, in lower case. */
const SIGNATURE_PARAMETERS = [
  "x-amz-algorithm",
  "x-amz-content-sha256",
  "x-amz-credential",
  "x-amz-date",
  "x-amz-expires",
  "x-amz-security-token",
  "x-amz-signature",
  "x-amz-signedheaders",
  "x-amz-user-agent",
];
/** STS in all regions, also with IPv6 and FIPS. */
const STS_HOST =
  /^sts(-fips)?(\.[a-z]{2,4}(-[a-z]+){1,3}-\d{1,2})?\.(amazonaws\.com|amazonaws\.com\.cn|amazonaws\.eu|api\.aws)$/;

const ONLY_ENDPOINT = "iam_request_url: expected only the STS endpoint";

export function signedRequestOf(sent: SentProof, config: ClientConfig): SignedRequest {
  const method = sent.method.toUpperCase();
  if (method !== "POST" && method !== "GET")
    throwInvalid("invalid iam_http_request_method; currently only 'GET' and 'POST' are supported");
  const url = decoded("iam_request_url", sent.url);
  const address = URL.canParse(url) ? new URL(url) : throwInvalid("iam_request_url: not a URL");
  if (address.pathname !== "/") throwInvalid(ONLY_ENDPOINT);
  const { query, body } = method === "GET" ? getContent(address, sent) : postContent(address, sent);
  const headers = headersOf(sent.headers ?? (method === "GET" ? {} : undefined), config.allowedHeaders ?? []);
  const signed = signedNames(headers.authorization, address.searchParams);
  if (config.serverId !== "") requireServerId(headers[SERVER_ID], signed, config.serverId);
  const missing = signed.find((name) => !(name in headers) && name !== "content-length" && name !== "host");
  if (missing !== undefined)
    throwInvalid(
      "iam_request_headers: a signed header is missing in allowed_sts_header_values of config/client",
    );
  const host = headers.host ?? address.host;
  const endpoint = config.usesClientRegion ? "" : config.stsEndpoint && addressOf(config.stsEndpoint);
  const isOwn = endpoint !== "" && host === new URL(endpoint).host;
  if (!isOwn && !STS_HOST.test(host)) throwInvalid("iam_request_headers: the request is not signed for STS");
  return { method, url: (endpoint || `https://${host}/`) + query, headers: { ...headers, host }, body };
}

function postContent({ search }: URL, sent: SentProof): { query: string; body: string } {
  if (search !== "") throwInvalid(ONLY_ENDPOINT);
  const body = decoded("iam_request_body", sent.body);
  requireAction("iam_request_body", [...new URLSearchParams(body)]);
  return { query: "", body };
}

function getContent({ searchParams }: URL, sent: SentProof): { query: string; body: string } {
  if (sent.body !== "") throwInvalid("iam_request_body: must be empty for a GET request");
  const parameters = [...searchParams];
  if (new Set(parameters.map(([name]) => name.toLowerCase())).size < parameters.length)
    throwInvalid("iam_request_url: a query parameter occurs twice");
  requireAction(
    "iam_request_url",
    parameters.filter(([name]) => !SIGNATURE_PARAMETERS.includes(name.toLowerCase())),
  );
  // Encoded again, so that STS reads exactly the parameters that were checked.
  const pairs = parameters.map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
  return { query: `?${pairs.join("&")}`, body: "" };
}

function decoded(name: string, base64: string): string {
  if (base64 === "") throwInvalid(`missing ${name}`);
  const bytes = decodeBase64(base64.trim());
  if (!bytes) throwInvalid(`${name}: expected base64`);
  try {
    return utf8Text(bytes);
  } catch {
    return throwInvalid(`${name}: no text`);
  }
}

function requireAction(field: string, parameters: [string, string][]): void {
  const expected = [
    ["Action", "GetCallerIdentity"],
    ["Version", "2011-06-15"],
  ];
  if (JSON.stringify(parameters.sort()) === JSON.stringify(expected)) return;
  throwInvalid(`${field}: expected Action=GetCallerIdentity&Version=2011-06-15`);
}

/** By lowercase name. Unknown headers are dropped, since some of them change the STS response. */
function headersOf(sent: unknown, allowed: readonly string[]): Record<string, string> {
  let given = sent;
  if (typeof sent === "string") {
    const text = sent.trimStart().startsWith("{") ? sent : decoded("iam_request_headers", sent);
    try {
      given = JSON.parse(text);
    } catch {
      throwInvalid("iam_request_headers: expected JSON");
    }
  }
  if (typeof given !== "object" || given === null || Array.isArray(given))
    throwInvalid("missing iam_request_headers");
  const more = allowed.map((name) => name.toLowerCase());
  const headers: Record<string, string> = Object.create(null);
  for (const [name, value] of Object.entries(given)) {
    const known = name.toLowerCase();
    if (!KNOWN_HEADERS.includes(known) && !more.includes(known)) continue;
    const [text, ...others] = [value].flat();
    const isPlain = typeof text === "string" && /^[\x20-\x7e]*$/.test(text);
    if (!isPlain || others.length > 0 || known in headers)
      throwInvalid("iam_request_headers: expected one string for each header");
    headers[known] = text;
  }
  return headers;
}

/** @returns the names in lower case */
function signedNames(authorization: string | undefined, query: URLSearchParams): string[] {
  // STS might verify another signature than the one whose headers are checked here.
  if (authorization !== undefined && query.size > 2)
    throwInvalid("iam_request_headers: a presigned URL cannot be combined with an Authorization header");
  const names =
    query.get("X-Amz-Algorithm") === "AWS4-HMAC-SHA256"
      ? query.get("X-Amz-SignedHeaders")
      : /^AWS4-HMAC-SHA256 .*SignedHeaders=([\w;-]+)/.exec(authorization ?? "")?.[1];
  return (
    names?.toLowerCase().split(";") ?? throwInvalid("iam_request_headers: there is no version 4 signature")
  );
}

function requireServerId(sent: string | undefined, signed: readonly string[], expected: string): void {
  if (sent === undefined) throwInvalid("error validating X-Vault-AWS-IAM-Server-ID header: missing header");
  if (sent !== expected)
    throwInvalid(
      `error validating X-Vault-AWS-IAM-Server-ID header: expected "${expected}" but got "${sent}"`,
    );
  if (!signed.includes(SERVER_ID))
    throwInvalid("error validating X-Vault-AWS-IAM-Server-ID header: it is not signed");
}

const RESPONSE =
  /^\s*(?:<\?xml[^>]*\?>\s*)?<GetCallerIdentityResponse xmlns="https:\/\/sts\.amazonaws\.com\/doc\/2011-06-15\/">\s*<GetCallerIdentityResult>([\s\S]*?)<\/GetCallerIdentityResult>/;

/** Only the exact STS format is accepted: other responses might echo client input. */
export function identityIn(response: string): { arn: string; userId: string; account: string } | undefined {
  const result = RESPONSE.exec(response)?.[1];
  if (result === undefined) return undefined;
  const read = (name: string) => [...result.matchAll(new RegExp(`<${name}>([^<]*)</${name}>`, "g"))];
  const [arns, ids, accounts] = [read("Arn"), read("UserId"), read("Account")];
  if (arns.length !== 1 || ids.length !== 1 || accounts.length !== 1) return undefined;
  return { arn: arns[0]?.[1] ?? "", userId: ids[0]?.[1] ?? "", account: accounts[0]?.[1] ?? "" };
}

export const bodyOf = ({ method, body }: SignedRequest): Uint8Array | undefined =>
  method === "GET" ? undefined : utf8(body);
