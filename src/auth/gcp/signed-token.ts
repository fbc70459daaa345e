// The token of a login: signed by Google for a machine or an account, or by an account with one of its own
// keys (https://cloud.google.com/iam/docs/reference/credentials/rest/v1/projects.serviceAccounts/signJwt).
import { type GoogleEndpoints, urlAt } from "#integrations/clouds/gcp/google-endpoints.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { claimsOf, KeySet } from "#sdk/framework/jwt/key-set.ts";
import { untimely } from "#sdk/framework/jwt/token-time.ts";
import type { GcpLogin } from "./config.ts";
import { MAX_TOKEN_SECONDS, type Role } from "./role.ts";

/** The machine in a token, as Google knows it. */
export interface Machine {
  readonly projectId: string;
  readonly projectNumber: string;
  readonly zone: string;
  readonly instanceId: string;
  readonly instanceName: string;
  /** Seconds since 1970. */
  readonly createdAt: string;
}

export interface SignedToken {
  /** Email address or unique id of the account. */
  readonly subject: string;
  readonly secondsLeft: number;
  /** Only from Google-signed tokens: an account can put any claim in its own. */
  readonly machine: Machine | undefined;
}

const GOOGLE_KEYS = "https://www.googleapis.com/oauth2/v3/certs";
const ISSUERS: readonly unknown[] = ["https://accounts.google.com", "accounts.google.com"];
const ACCOUNT_KEYS = "https://www.googleapis.com/service_accounts/v1/metadata/jwk/";
const ALGORITHMS = ["RS256"];
const SKEW_SECONDS = 60;
const NO_LEEWAY = { expiration: 0, notBefore: 0, clockSkew: 0 };

interface TokenRules {
  readonly roleName: string;
  readonly role: Role;
  /** Where Google publishes its keys. */
  readonly endpoints: GoogleEndpoints;
}

export async function readToken(
  gcp: GcpLogin,
  { roleName, role, endpoints }: TokenRules,
  jwt: string,
): Promise<SignedToken> {
  const subject = claimsOf(jwt)?.sub;
  if (typeof subject !== "string") throwInvalid("unable to parse signed JWT with a 'sub' claim");
  const signed = { jwt, endpoints };
  const ofGoogle = await byGoogle(gcp, signed);
  const claims = ofGoogle ?? (role.type === "iam" ? await byAccount(gcp, subject, signed) : undefined);
  if (!claims) throwInvalid("the JWT is not signed by Google or by a key of its service account");
  const nowSeconds = gcp.context.wallMs() / 1000;
  const late = typeof claims.exp === "number" ? untimely(claims, NO_LEEWAY, nowSeconds) : "no 'exp' claim";
  if (late !== undefined) throwInvalid(`JWT is expired or does not have proper 'exp' claim: ${late}`);
  const secondsLeft = Number(claims.exp) - nowSeconds;
  if (secondsLeft > MAX_TOKEN_SECONDS + SKEW_SECONDS) throwInvalid("JWT must expire in 60 minutes");
  const audiences = [claims.aud].flat();
  const wanted = `vault/${roleName}`;
  if (!audiences.every((audience) => typeof audience === "string" && audience.toLowerCase().endsWith(wanted)))
    throwInvalid(`the JWT claim 'aud' must end in ${JSON.stringify(wanted)}`);
  return { subject, secondsLeft, machine: ofGoogle && machineIn(ofGoogle) };
}

type Signed = Pick<TokenRules, "endpoints"> & { readonly jwt: string };

async function byGoogle(
  { googleKeys }: GcpLogin,
  { jwt, endpoints }: Signed,
): Promise<JsonObject | undefined> {
  const place = { url: urlAt(endpoints, GOOGLE_KEYS), caPem: "" };
  const claims = await googleKeys.verify(jwt, ALGORITHMS, place);
  return claims && ISSUERS.includes(claims.iss) ? claims : undefined;
}

/** The keys are fetched for the account that the token names, and the signature covers that name. */
async function byAccount(
  { context }: GcpLogin,
  subject: string,
  { jwt, endpoints }: Signed,
): Promise<JsonObject | undefined> {
  if (!/^[\w.@-]*\w$/.test(subject)) return undefined;
  const keys = new KeySet(context.egress, context.logger);
  const url = urlAt(endpoints, ACCOUNT_KEYS + encodeURIComponent(subject));
  return await keys.verify(jwt, ALGORITHMS, { url, caPem: "" });
}

/** Machine tokens have these claims only if requested with `format=full`. */
function machineIn({ google }: JsonObject): Machine | undefined {
  const { compute_engine: facts } = (google ?? {}) as Record<string, unknown>;
  if (typeof facts !== "object" || facts === null) return undefined;
  const read = (name: string) => String((facts as Record<string, unknown>)[name] ?? "");
  return {
    projectId: read("project_id"),
    projectNumber: read("project_number"),
    zone: read("zone"),
    instanceId: read("instance_id"),
    instanceName: read("instance_name"),
    createdAt: read("instance_creation_timestamp"),
  };
}
