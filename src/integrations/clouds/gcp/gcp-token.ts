// Tokens for Google Cloud, by a credential file of any type, or of the machine's identity.
import { utf8 } from "#lib/base/bytes.ts";
import { cleanPem } from "#lib/base/pem.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import {
  CredentialError,
  pathsOf,
  readCredentialText,
  type SecretLocation,
} from "#sdk/framework/secret-location.ts";
import { grantedToken, isAboutToken, jsonRejection } from "../bearer-token.ts";
import type { CredentialSource, Granted } from "../cloud-account.ts";
import { IDENTITY_SERVICE, jsonObjectOf } from "../metadata-service.ts";
import { type CloudContext, callService, type ServiceCall } from "../service-call.ts";
import { fromFederation, textAt } from "./gcp-federation.ts";

export interface GcpCredentialSettings {
  /** A credential file; `undefined`: the identity of the machine. */
  readonly accountKey: SecretLocation | undefined;
  /** URL of the instance metadata service; `undefined`: disabled. */
  readonly metadataAddress: string | undefined;
}

const GRANT = "urn:ietf:params:oauth:grant-type:jwt-bearer";
const HOUR_SECONDS = 3600;

/** @param scope of the tokens, unless they are a machine's, which have its own */
export function gcpTokenSource(
  { accountKey, metadataAddress }: GcpCredentialSettings,
  scope: string,
  context: CloudContext,
): CredentialSource<string> {
  return {
    files: pathsOf([accountKey]),
    isAboutCredentials: isAboutToken,
    obtain: async () => {
      if (accountKey) return await fromFile(accountKey, scope, context);
      if (metadataAddress !== undefined) return await fromInstance(metadataAddress, context);
      throw new CredentialError(
        "there are no credentials for Google Cloud: no key file or machine identity was found",
      );
    },
  };
}

/** @throws CredentialError that names the file, never its content */
async function fromFile(key: SecretLocation, scope: string, context: CloudContext): Promise<Granted<string>> {
  const file = jsonObjectOf(readCredentialText(key, "credentials"));
  if (file.type === "external_account") return await fromFederation(file, scope, context);
  if (file.type === "authorized_user") return await fromUser(file, context);
  return await fromKey(accountIn(file, key.kind === "file" ? key.path : "the credentials"), scope, context);
}

/**
 * For a key that came through the API. Other types of credentials can name files and URLs, and so could send
 * the server's own tokens anywhere.
 */
export function gcpKeySource(
  keyFile: string,
  scope: string,
  context: CloudContext,
): CredentialSource<string> {
  return {
    files: [],
    isAboutCredentials: isAboutToken,
    obtain: async () => await fromKey(accountIn(jsonObjectOf(keyFile), "the credentials"), scope, context),
  };
}

function accountIn(file: Readonly<Record<string, unknown>>, place: string): ServiceAccount {
  const { type, client_email: email, private_key: privateKey, ...more } = file;
  if (type !== "service_account" || typeof email !== "string" || typeof privateKey !== "string")
    throw new CredentialError(`${place}: this type of credential file is not supported`);
  return { email, privateKey, keyId: String(more.private_key_id ?? ""), tokenUrl: tokenUrlOf(file) };
}

function tokenUrlOf({ token_uri: url }: Readonly<Record<string, unknown>>): string {
  return String(url ?? "https://oauth2.googleapis.com/token");
}

/** For the credentials of `gcloud auth application-default login`. */
async function fromUser(
  file: Readonly<Record<string, unknown>>,
  context: CloudContext,
): Promise<Granted<string>> {
  const names = ["client_id", "client_secret", "refresh_token"];
  const form = Object.fromEntries(names.map((name) => [name, textAt(file, name)]));
  return await tokenFor(tokenUrlOf(file), async () => ({ ...form, grant_type: "refresh_token" }), context);
}

interface ServiceAccount {
  readonly email: string;
  readonly keyId: string;
  /** PEM. */
  readonly privateKey: string;
  readonly tokenUrl: string;
}

/** Gets a token with an assertion signed by the account's key (RFC 7523). */
function fromKey(account: ServiceAccount, scope: string, context: CloudContext): Promise<Granted<string>> {
  const formAt = async (nowMs: number) => ({
    grant_type: GRANT,
    assertion: await signed(account, scope, nowMs),
  });
  return tokenFor(account.tokenUrl, formAt, context);
}

async function tokenFor(
  url: string,
  formAt: (nowMs: number) => Promise<Record<string, string>>,
  context: CloudContext,
): Promise<Granted<string>> {
  const call: ServiceCall = {
    request: async (nowMs) => ({
      method: "POST",
      url,
      headers: { "Content-Type": "application/x-www-form-urlencoded" },
      body: utf8(new URLSearchParams(await formAt(nowMs)).toString()),
    }),
    rejectionOf: (response) => jsonRejection(`the token service at ${new URL(url).host}`, response),
    isRepeatable: true,
  };
  const { bytes } = await callService(call, context);
  return grantedToken("the token service", bytes, context.wallMs());
}

async function signed(
  { email, keyId, privateKey, tokenUrl }: ServiceAccount,
  scope: string,
  nowMs: number,
): Promise<string> {
  // Loaded on demand, since few nodes need it.
  const { importPKCS8, SignJWT } = await import("jose");
  const nowSeconds = Math.floor(nowMs / 1000);
  const key = await importPKCS8(cleanPem(privateKey), "RS256").catch(() => {
    throw new CredentialError("the private key of the service account cannot be used");
  });
  return await new SignJWT({ scope })
    .setProtectedHeader({ alg: "RS256", typ: "JWT", kid: keyId })
    .setIssuer(email)
    .setAudience(tokenUrl)
    .setIssuedAt(nowSeconds)
    .setExpirationTime(nowSeconds + HOUR_SECONDS)
    .sign(key);
}

async function fromInstance(address: string, context: CloudContext): Promise<Granted<string>> {
  const url = `${withoutLastSlashes(address)}/computeMetadata/v1/instance/service-accounts/default/token`;
  const call: ServiceCall = {
    request: async () => ({
      method: "GET",
      url,
      headers: { "Metadata-Flavor": "Google" },
      ...IDENTITY_SERVICE,
    }),
    rejectionOf: (response) => jsonRejection(`the metadata service at ${new URL(url).host}`, response),
    isRepeatable: true,
  };
  const { bytes } = await callService(call, context);
  return grantedToken("the instance", bytes, context.wallMs());
}
