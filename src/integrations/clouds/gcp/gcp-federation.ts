// Workload identity federation: exchanges another provider's token for one of Google's (RFC 8693), which can
// impersonate a service account (https://google.aip.dev/auth/4117).
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { CredentialError, readCredentialText } from "#sdk/framework/secret-location.ts";
import { bearerCall, grantedToken, jsonRejection } from "../bearer-token.ts";
import type { Granted } from "../cloud-account.ts";
import { jsonObjectOf } from "../metadata-service.ts";
import { type CloudContext, callService, type ServiceCall } from "../service-call.ts";

const EXCHANGE = "urn:ietf:params:oauth:grant-type:token-exchange";
const ACCESS_TOKEN = "urn:ietf:params:oauth:token-type:access_token";
export const JSON_WEB_TOKEN = "urn:ietf:params:oauth:token-type:jwt";
export const TOKEN_SERVICE = "https://sts.googleapis.com/v1/token";
export const ACCOUNT_SERVICE = "https://iamcredentials.googleapis.com/v1/projects/-/serviceAccounts";
/** The scope that impersonation needs. */
const WHOLE_PLATFORM = "https://www.googleapis.com/auth/cloud-platform";

type Fields = Readonly<Record<string, unknown>>;

/** @param file text of a credential file of type `external_account`. @throws CredentialError with a field */
export async function fromFederation(
  file: Fields,
  scope: string,
  context: CloudContext,
): Promise<Granted<string>> {
  const accountUrl = file.service_account_impersonation_url;
  const exchange = {
    tokenUrl: textAt(file, "token_url"),
    audience: textAt(file, "audience"),
    tokenType: textAt(file, "subject_token_type"),
    accountUrl: typeof accountUrl === "string" ? accountUrl : undefined,
    foreignToken: () => subjectToken(file, context),
  };
  return await exchanged(exchange, scope, context);
}

export interface TrustingAccount {
  /** The provider in a pool of Google Cloud that vouches for the token. */
  readonly audience: string;
  /** A JSON Web Token for that provider. */
  readonly token: string;
  /** The service account's email. */
  readonly email: string;
}

/** A token of a service account that trusts those of another provider. */
export function tokenForAccount(
  { audience, token, email }: TrustingAccount,
  scope: string,
  context: CloudContext,
): Promise<Granted<string>> {
  const exchange = {
    tokenUrl: TOKEN_SERVICE,
    // The token's audience may have a scheme, which this service does not accept.
    audience: audience.replace(/^https:/, ""),
    tokenType: JSON_WEB_TOKEN,
    accountUrl: `${ACCOUNT_SERVICE}/${encodeURIComponent(email)}:generateAccessToken`,
    foreignToken: async () => token,
  };
  return exchanged(exchange, scope, context);
}

interface Exchange {
  readonly tokenUrl: string;
  readonly audience: string;
  readonly tokenType: string;
  readonly foreignToken: () => Promise<string>;
}

interface AccountExchange extends Exchange {
  /** Gives tokens of a service account. `undefined`: the exchanged token is used itself. */
  readonly accountUrl: string | undefined;
}

async function exchanged(
  { accountUrl, ...exchange }: AccountExchange,
  scope: string,
  context: CloudContext,
): Promise<Granted<string>> {
  if (accountUrl === undefined) return await exchangeToken(exchange, scope, context);
  const { value } = await exchangeToken(exchange, WHOLE_PLATFORM, context);
  return await impersonate(accountUrl, value, { scope, context });
}

/** @returns a Google token in exchange for another provider's */
export async function exchangeToken(
  { tokenUrl, audience, tokenType, foreignToken }: Exchange,
  scope: string,
  context: CloudContext,
): Promise<Granted<string>> {
  const form = {
    grant_type: EXCHANGE,
    requested_token_type: ACCESS_TOKEN,
    audience,
    subject_token_type: tokenType,
    scope,
  };
  const call: ServiceCall = {
    request: async () => ({
      method: "POST",
      url: tokenUrl,
      headers: { "Content-Type": "application/x-www-form-urlencoded" },
      body: utf8(new URLSearchParams({ ...form, subject_token: await foreignToken() }).toString()),
    }),
    rejectionOf: (response) => jsonRejection(`the token service at ${new URL(tokenUrl).host}`, response),
    isRepeatable: true,
  };
  const { bytes } = await callService(call, context);
  return grantedToken("the token service", bytes, context.wallMs());
}

/** The other provider's token, from a file or an address. */
async function subjectToken({ credential_source: source }: Fields, context: CloudContext): Promise<string> {
  const { file, url, headers, format, environment_id: environment } = objectOf(source);
  // The `url` of such a source returns the name of an AWS role, and no token.
  if (environment !== undefined)
    throw new CredentialError(
      "credential_source: `environment_id` (federation with AWS) is not supported: use a `file` or `url` with a token",
    );
  const text =
    typeof file === "string"
      ? readCredentialText({ kind: "file", path: file }, "subject token")
      : await responseAt(url, headers, context);
  const { type, subject_token_field_name: field } = objectOf(format);
  const token = type === "json" ? jsonObjectOf(text)[String(field)] : text.trim();
  if (typeof token === "string" && token !== "") return token;
  throw new CredentialError("credential_source returns no token");
}

async function responseAt(url: unknown, headers: unknown, { egress }: CloudContext): Promise<string> {
  if (typeof url !== "string" || !URL.canParse(url)) {
    throw new CredentialError("credential_source: only `file` and `url` are supported");
  }
  const names = objectOf(headers) as Readonly<Record<string, string>>;
  const response = await egress.exchange({ method: "GET", url, headers: names });
  const rejection = jsonRejection(`the service at ${new URL(url).host}`, response);
  if (rejection) throw rejection;
  const text = utf8Text(response.bytes);
  response.bytes.fill(0);
  return text;
}

async function impersonate(
  url: string,
  token: string,
  { scope, context }: { scope: string; context: CloudContext },
): Promise<Granted<string>> {
  const body = () => utf8(JSON.stringify({ scope: [scope] }));
  const request = {
    service: "the service for credentials",
    method: "POST",
    url,
    body,
    isRepeatable: true,
  } as const;
  const { bytes } = await callService(bearerCall(token, request), context);
  const { accessToken, expireTime } = jsonObjectOf(utf8Text(bytes));
  bytes.fill(0);
  if (typeof accessToken !== "string")
    throw new CredentialError("Google Cloud returns no token for the service account");
  const endsAtMs = Date.parse(String(expireTime));
  return { value: accessToken, endsAtMs: Number.isNaN(endsAtMs) ? undefined : endsAtMs };
}

export function textAt(file: Fields, name: string): string {
  const value = file[name];
  if (typeof value === "string" && value !== "") return value;
  throw new CredentialError(`the credentials lack ${name}`);
}

function objectOf(value: unknown): Fields {
  return typeof value === "object" && value !== null ? (value as Fields) : {};
}
