// Gets the token of a "gcp" login on behalf of a workload. It is signed for one role, by an account's key, or
// by Google for the machine or a GKE service account
// (https://cloud.google.com/kubernetes-engine/docs/concepts/workload-identity).
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { cleanPem } from "#lib/base/pem.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { CredentialError } from "#sdk/framework/secret-location.ts";
import { bearerCall } from "../bearer-token.ts";
import { fetchLocal, IDENTITY_SERVICE, jsonObjectOf } from "../metadata-service.ts";
import { type CloudContext, callService } from "../service-call.ts";
import { ACCOUNT_SERVICE, exchangeToken, JSON_WEB_TOKEN, TOKEN_SERVICE, textAt } from "./gcp-federation.ts";

interface GkeAccount {
  /** Google's account that the account of Kubernetes can impersonate. */
  readonly email: string;
  /** Requests a token of the Kubernetes service account. */
  readonly tokenFor: (audience: string) => Promise<string>;
  readonly cluster: Partial<GkeCluster>;
}

/** Missing fields come from the metadata service. */
export interface GkeCluster {
  readonly project: string;
  readonly location: string;
  readonly name: string;
}

export type GcpIdentity =
  | { readonly kind: "key"; readonly file: string }
  | ({ readonly kind: "cluster" } & GkeAccount)
  | { readonly kind: "machine"; readonly account?: string | undefined };

export interface GcpLogin {
  readonly identity: GcpIdentity;
  /** The Coffer role. */
  readonly role: string;
  /** URL of the machine's metadata service. */
  readonly metadataAddress: string;
}

const FLAVOR = { "Metadata-Flavor": "Google" };
/** The server rejects longer lifetimes. */
const KEY_TOKEN_SECONDS = 600;

/** @returns the token. @throws CredentialError, ServiceRejection, EgressError */
export async function signedGcpLogin(login: GcpLogin, context: CloudContext): Promise<string> {
  const { identity, role } = login;
  if (identity.kind === "key") return signedByKey(identity.file, `vault/${role}`, context.wallMs());
  if (identity.kind === "cluster") return signedForAccount(identity, login, context);
  const query = new URLSearchParams({ audience: `https://vault/${role}`, format: "full" });
  const account = identity.account ?? "default";
  const token = await askMachine(login, `instance/service-accounts/${account}/identity?${query}`, context);
  return token.trim();
}

async function signedByKey(text: string, audience: string, nowMs: number): Promise<string> {
  const file = jsonObjectOf(text);
  const email = textAt(file, "client_email");
  // Loaded on demand, since few clients need it.
  const { importPKCS8, SignJWT } = await import("jose");
  const key = await importPKCS8(cleanPem(textAt(file, "private_key")), "RS256").catch(() => {
    throw new CredentialError("the private key of the service account cannot be used");
  });
  const nowSeconds = Math.floor(nowMs / 1000);
  return await new SignJWT({})
    .setProtectedHeader({ alg: "RS256", typ: "JWT", kid: textAt(file, "private_key_id") })
    .setSubject(email)
    .setAudience(audience)
    .setIssuedAt(nowSeconds)
    .setExpirationTime(nowSeconds + KEY_TOKEN_SECONDS)
    .sign(key);
}

async function signedForAccount(
  { email, tokenFor, cluster }: GkeAccount,
  login: GcpLogin,
  context: CloudContext,
): Promise<string> {
  const project = cluster.project || (await askMachine(login, "project/project-id", context));
  const location =
    cluster.location || (await askMachine(login, "instance/attributes/cluster-location", context));
  const name = cluster.name || (await askMachine(login, "instance/attributes/cluster-name", context));
  const pool = `${project}.svc.id.goog`;
  const provider = `https://container.googleapis.com/v1/projects/${project}/locations/${location}/clusters/${name}`;
  const token = await tokenFor(pool);
  const exchange = {
    tokenUrl: TOKEN_SERVICE,
    audience: `identitynamespace:${pool}:${provider}`,
    tokenType: JSON_WEB_TOKEN,
    foreignToken: async () => token,
  };
  const { value } = await exchangeToken(exchange, "https://www.googleapis.com/auth/iam", context);
  const wanted = { audience: `https://vault/${login.role}`, includeEmail: true };
  const { bytes } = await callService(
    bearerCall(value, {
      service: "Google's service for accounts",
      method: "POST",
      url: `${ACCOUNT_SERVICE}/${encodeURIComponent(email)}:generateIdToken`,
      body: () => utf8(JSON.stringify(wanted)),
      isRepeatable: true,
    }),
    context,
  );
  const response = jsonObjectOf(utf8Text(bytes));
  bytes.fill(0);
  return textAt(response, "token");
}

export async function askMachine(
  { metadataAddress }: Pick<GcpLogin, "metadataAddress">,
  path: string,
  { egress }: CloudContext,
): Promise<string> {
  const url = `${withoutLastSlashes(metadataAddress)}/computeMetadata/v1/${path}`;
  const text = await fetchLocal(egress, { method: "GET", url, headers: FLAVOR, ...IDENTITY_SERVICE });
  if (text) return text;
  throw new CredentialError(`the machine's metadata service has no ${path.split("?")[0]}`);
}
