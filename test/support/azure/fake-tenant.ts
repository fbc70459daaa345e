// A tenant of Azure: it signs tokens of identities, publishes its keys, lets an application in by its secret, and knows machines.
import { exportJWK, generateKeyPair, type JWTPayload, SignJWT } from "jose";
import { type FakeRequest, type FakeResponse, FakeVault } from "#test/fakes/fake-vault.ts";

export const TENANT = "11111111-2222-3333-4444-555555555555";
export const APPLICATION = { client_id: "coffer-app", client_secret: "canary-of-the-application" };
export const RESOURCE = "https://vault.example.org";
export const ORIGINS = [
  "https://login.microsoftonline.com",
  "https://management.azure.com",
  "https://graph.microsoft.com",
];

const ISSUER = `https://sts.windows.net/${TENANT}/`;

export interface AzureRequest extends Pick<FakeRequest, "method" | "body"> {
  readonly host: string;
  /** With its leading slash. */
  readonly path: string;
  readonly query: URLSearchParams;
}

export class FakeTenant implements AsyncDisposable {
  /** Of the application. */
  readonly secrets = new Set([APPLICATION.client_secret]);
  /** It gives no tokens now. */
  isOutOfOrder = false;
  /** Tokens of another issuer that stand for the application. */
  readonly assertions = new Set<string>();
  /** Answers what is no resource. */
  other: (request: AzureRequest) => FakeResponse | undefined = () => undefined;
  /** By the path of the resource, in lower case. */
  readonly resources = new Map<string, object>();
  readonly #server: FakeVault;
  readonly #keys: Awaited<ReturnType<typeof generateKeyPair>>;

  private constructor(keys: Awaited<ReturnType<typeof generateKeyPair>>, server: FakeVault) {
    this.#keys = keys;
    this.#server = server;
  }

  static async start(): Promise<FakeTenant> {
    const keys = await generateKeyPair("RS256");
    let tenant: FakeTenant | undefined;
    const jwk = { ...(await exportJWK(keys.publicKey)), kid: "one", use: "sig" };
    const server = await FakeVault.start((request) => tenant?.respond(request, jwk));
    tenant = new FakeTenant(keys, server);
    return tenant;
  }

  get address(): string {
    return this.#server.address;
  }

  /** A token of an identity. @param claims in place of the usual ones */
  async tokenOf(oid: string, claims: JWTPayload = {}, seconds = 3600): Promise<string> {
    const now = Math.floor(Date.now() / 1000);
    return await new SignJWT({
      iss: ISSUER,
      aud: RESOURCE,
      iat: now,
      nbf: now,
      exp: now + seconds,
      oid,
      ...claims,
    })
      .setProtectedHeader({ alg: "RS256", kid: "one" })
      .sign(this.#keys.privateKey);
  }

  respond({ method, url, headers, body }: FakeRequest, jwk: object): FakeResponse {
    const { pathname, searchParams: query } = new URL(url, "http://azure");
    const [, host = "", ...path] = pathname.split("/");
    if (host === "login.microsoftonline.com") return this.#authority(path.join("/"), body, jwk);
    if (headers.authorization !== "Bearer token-of-the-application") return { status: 401, json: {} };
    const resource = this.resources.get(path.join("/").toLowerCase());
    if (resource) return { json: resource };
    const response = this.other({ method, host, path: `/${path.join("/")}`, query, body });
    return response ?? { status: 404, json: { error: { code: "ResourceNotFound" } } };
  }

  #authority(path: string, body: string, jwk: object): FakeResponse {
    const base = `https://login.microsoftonline.com/${TENANT}`;
    if (path === `${TENANT}/.well-known/openid-configuration`)
      return { json: { issuer: ISSUER, jwks_uri: `${base}/discovery/keys` } };
    if (path === `${TENANT}/discovery/keys`) return { json: { keys: [jwk] } };
    if (this.isOutOfOrder) return { status: 503, json: { error: "temporarily_unavailable" } };
    const form = new URLSearchParams(body);
    const isKnown =
      path === `${TENANT}/oauth2/v2.0/token` &&
      form.get("client_id") === APPLICATION.client_id &&
      (this.secrets.has(form.get("client_secret") ?? "") ||
        this.assertions.has(form.get("client_assertion") ?? ""));
    return isKnown
      ? { json: { access_token: "token-of-the-application", expires_in: 3600 } }
      : { status: 401, json: { error: "invalid_client" } };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server[Symbol.asyncDispose]();
  }
}
