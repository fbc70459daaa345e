// Google Cloud with accounts and machines: it signs tokens for both, publishes its own keys and those of accounts, lets one account in by
// its key, and knows what exists.
import { exportJWK, exportPKCS8, generateKeyPair, type JWTPayload, SignJWT } from "jose";
import { type FakeRequest, type FakeResponse, FakeVault } from "#test/fakes/fake-vault.ts";

type KeyPair = Awaited<ReturnType<typeof generateKeyPair>>;
/** Google's own, that of the account `robot`, and that of Coffer's account. */
type Keys = readonly [google: KeyPair, robot: KeyPair, coffer: KeyPair];

export const ORIGINS = ["www", "iam", "compute", "cloudresourcemanager", "iamcredentials", "sts"].map(
  (name) => `https://${name}.googleapis.com`,
);
const ROBOT = "robot@web.iam.gserviceaccount.com";
export const COFFER = "coffer@web.iam.gserviceaccount.com";
export const ACCOUNT = { email: ROBOT, uniqueId: "1001", projectId: "web" };
export const MACHINE = {
  project_id: "web",
  project_number: 42,
  zone: "europe-west1-b",
  instance_id: "77",
  instance_name: "vm1",
  instance_creation_timestamp: 1_700_000_000,
};

export class FakeGoogle implements AsyncDisposable {
  /** Answers to GET and POST, by host and path. */
  readonly things = new Map<string, object>();
  /** Tokens of another issuer, by the provider that vouches for them: anyone who has one may be Coffer's account. */
  readonly foreignTokens = new Map<string, string>();
  readonly #server: FakeVault;
  readonly #keys: Keys;
  #keyFile = "";

  private constructor(server: FakeVault, keys: Keys) {
    this.#server = server;
    this.#keys = keys;
  }

  static async start(): Promise<FakeGoogle> {
    const pair = () => generateKeyPair("RS256", { extractable: true });
    const keys = [await pair(), await pair(), await pair()] as const;
    let google: FakeGoogle | undefined;
    const server = await FakeVault.start((request) => google?.respond(request));
    google = new FakeGoogle(server, keys);
    const published = async ({ publicKey }: KeyPair, kid: string) => ({
      keys: [{ ...(await exportJWK(publicKey)), kid, use: "sig" }],
    });
    google.things.set("www.googleapis.com/oauth2/v3/certs", await published(keys[0], "google"));
    const ofRobot = `www.googleapis.com/service_accounts/v1/metadata/jwk/${encodeURIComponent(ROBOT)}`;
    google.things.set(ofRobot, await published(keys[1], "robot"));
    for (const id of [encodeURIComponent(ROBOT), ACCOUNT.uniqueId])
      google.things.set(`iam.googleapis.com/v1/projects/-/serviceAccounts/${id}`, ACCOUNT);
    google.#keyFile = JSON.stringify({
      type: "service_account",
      client_email: COFFER,
      private_key_id: "1",
      project_id: "web",
      private_key: await exportPKCS8(keys[2].privateKey),
      token_uri: `${server.address}/token`,
    });
    return google;
  }

  get address(): string {
    return this.#server.address;
  }

  /** Of Coffer's own account. */
  get keyFile(): string {
    return this.#keyFile;
  }

  /** As the account signs it for itself. */
  signedByRobot(claims: JWTPayload = {}, seconds = 600): Promise<string> {
    return signed(this.#keys[1], "robot", { sub: ROBOT, ...claims }, seconds);
  }

  /** As a machine gets it, on which the account works. */
  signedForMachine(claims: JWTPayload = {}): Promise<string> {
    const google = { compute_engine: MACHINE };
    const usual = { iss: "https://accounts.google.com", sub: ACCOUNT.uniqueId, google };
    return signed(this.#keys[0], "google", { ...usual, ...claims }, 3600);
  }

  respond({ url, headers, body }: FakeRequest): FakeResponse {
    const { pathname } = new URL(url, "http://google");
    const path = pathname.slice(1);
    const isPublic = path.startsWith("www.googleapis.com/");
    if (path === "token") return this.#tokenFor(new URLSearchParams(body));
    if (path === "sts.googleapis.com/v1/token") return this.#exchange(new URLSearchParams(body));
    const ofCoffer = `serviceAccounts/${encodeURIComponent(COFFER)}:generateAccessToken`;
    if (path.endsWith(ofCoffer) && headers.authorization === "Bearer token-of-the-pool") {
      const expireTime = new Date(Date.now() + 3_600_000).toISOString();
      return { json: { accessToken: "token-of-coffer", expireTime } };
    }
    if (!isPublic && headers.authorization !== "Bearer token-of-coffer")
      return { status: 401, json: { error: { code: 401, status: "UNAUTHENTICATED" } } };
    const thing = this.things.get(path);
    return thing ? { json: thing } : { status: 404, json: { error: { code: 404, status: "NOT_FOUND" } } };
  }

  #exchange(form: URLSearchParams): FakeResponse {
    const isTrusted = this.foreignTokens.get(form.get("audience") ?? "") === form.get("subject_token");
    return isTrusted
      ? { json: { access_token: "token-of-the-pool", expires_in: 3600 } }
      : { status: 400, json: { error: "invalid_grant" } };
  }

  #tokenFor(form: URLSearchParams): FakeResponse {
    const isSigned = form.get("grant_type") === "urn:ietf:params:oauth:grant-type:jwt-bearer";
    return isSigned
      ? { json: { access_token: "token-of-coffer", expires_in: 3600 } }
      : { status: 400, json: { error: "invalid_grant" } };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server[Symbol.asyncDispose]();
  }
}

function signed({ privateKey }: KeyPair, kid: string, claims: JWTPayload, seconds: number): Promise<string> {
  const now = Math.floor(Date.now() / 1000);
  return new SignJWT({ aud: "https://vault.example.org/vault/web", iat: now, exp: now + seconds, ...claims })
    .setProtectedHeader({ alg: "RS256", kid })
    .sign(privateKey);
}
