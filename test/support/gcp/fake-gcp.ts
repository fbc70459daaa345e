// Google Cloud as a seal sees it, on one port of this machine: the KMS, the token service, which verifies signed
// statements, and an instance's metadata.
import { generateKeyPairSync, verify } from "node:crypto";
import { open, seal } from "#lib/crypto/aes-gcm.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { type FakeRequest, type FakeResponse, FakeVault } from "#test/fakes/fake-vault.ts";

const NOTHING = new Uint8Array(0);
export const KEY_NAME = "projects/p/locations/global/keyRings/r/cryptoKeys/coffer";

export class FakeGcp implements AsyncDisposable {
  /** The n-th is version n + 1. */
  readonly versions: Uint8Array[] = [randomBytes(32)];
  readonly tokens = new Set<string>();
  /** Of another provider, which the token service trusts. */
  foreignToken = "token-of-the-other-provider";
  fault: "hang up" | "denied" | undefined;
  readonly #account = generateKeyPairSync("rsa", { modulusLength: 2048 });
  #server: FakeVault | undefined;

  static async start(): Promise<FakeGcp> {
    const gcp = new FakeGcp();
    gcp.#server = await FakeVault.start((request) => gcp.#respond(request));
    return gcp;
  }

  get address(): string {
    return this.#server?.address ?? "";
  }

  /** The key file of a service account. */
  get keyFile(): string {
    return JSON.stringify({
      type: "service_account",
      client_email: "coffer@p.iam.gserviceaccount.com",
      private_key_id: "1",
      private_key: this.#account.privateKey.export({ type: "pkcs8", format: "pem" }),
      token_uri: `${this.address}/token`,
    });
  }

  /** A credential file of someone who is known elsewhere. @param source where their token is */
  federationFile(source: object): string {
    return JSON.stringify({
      type: "external_account",
      audience: "//iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/pool/providers/other",
      subject_token_type: "urn:ietf:params:oauth:token-type:jwt",
      token_url: `${this.address}/token`,
      service_account_impersonation_url: `${this.address}/take-on`,
      credential_source: source,
    });
  }

  /** What `gcloud auth application-default login` writes. */
  get userFile(): string {
    const client = {
      client_id: "gcloud",
      client_secret: "known-to-all",
      refresh_token: "canary-of-the-user",
    };
    return JSON.stringify({ type: "authorized_user", ...client, token_uri: `${this.address}/token` });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.[Symbol.asyncDispose]();
  }

  #respond(request: FakeRequest): FakeResponse | "hang up" {
    if (this.fault === "hang up") return "hang up";
    if (request.url === "/token") return this.#exchange(new URLSearchParams(request.body));
    if (request.url === "/computeMetadata/v1/instance/service-accounts/default/token") {
      return request.headers["metadata-flavor"] === "Google" ? this.#grant() : { status: 403 };
    }
    if (request.url === "/subject") return { json: { value: this.foreignToken } };
    const token = String(request.headers.authorization).replace("Bearer ", "");
    if (!this.tokens.has(token)) return rejected(401, "UNAUTHENTICATED", "Request had invalid credentials.");
    if (this.fault === "denied") return rejected(403, "PERMISSION_DENIED", "Permission denied on resource");
    const body = JSON.parse(request.body);
    if (request.url === "/take-on") {
      const { json } = this.#grant() as { json: { access_token: string } };
      const expireTime = new Date(Date.now() + 3_600_000).toISOString();
      return { json: { accessToken: json.access_token, expireTime } };
    }
    if (request.url === `/v1/${KEY_NAME}:encrypt`)
      return this.#encrypt(Buffer.from(body.plaintext, "base64"));
    if (request.url === `/v1/${KEY_NAME}:decrypt`)
      return this.#decrypt(Buffer.from(body.ciphertext, "base64"));
    return rejected(404, "NOT_FOUND", "CryptoKey not found");
  }

  #encrypt(plaintext: Uint8Array): FakeResponse {
    const version = this.versions.length;
    const sealed = seal(this.versions.at(-1) ?? NOTHING, plaintext, NOTHING);
    const ciphertext = Buffer.concat([Buffer.of(version), sealed]).toString("base64");
    return { json: { name: `${KEY_NAME}/cryptoKeyVersions/${version}`, ciphertext } };
  }

  #decrypt(ciphertext: Uint8Array): FakeResponse {
    const key = this.versions[(ciphertext[0] ?? 0) - 1];
    const sealed = new Uint8Array(ciphertext.subarray(1));
    const plaintext = key && sealed.length >= 28 ? open(key, sealed, NOTHING) : undefined;
    if (!plaintext) return rejected(400, "INVALID_ARGUMENT", "Decryption failed: the ciphertext is invalid.");
    return { json: { plaintext: Buffer.from(plaintext).toString("base64") } };
  }

  #exchange(form: URLSearchParams): FakeResponse {
    if (form.get("refresh_token") === "canary-of-the-user" && form.get("grant_type") === "refresh_token")
      return this.#grant();
    const isFederated = form.get("grant_type") === "urn:ietf:params:oauth:grant-type:token-exchange";
    if (isFederated && form.get("subject_token") === this.foreignToken) {
      const isWhole = form.get("scope") === "https://www.googleapis.com/auth/cloud-platform";
      return isWhole ? this.#grant() : { status: 400, json: { error: "invalid_scope" } };
    }
    const [header = "", claims = "", signature = ""] = (form.get("assertion") ?? "").split(".");
    const signed = Buffer.from(`${header}.${claims}`);
    const isGenuine = verify("sha256", signed, this.#account.publicKey, Buffer.from(signature, "base64url"));
    const { aud, scope, exp } = isGenuine ? JSON.parse(Buffer.from(claims, "base64url").toString()) : {};
    const isRight = aud === `${this.address}/token` && /cloudkms$/.test(scope) && exp * 1000 > Date.now();
    if (isRight) return this.#grant();
    return { status: 400, json: { error: "invalid_grant", error_description: "Invalid JWT Signature." } };
  }

  #grant(): FakeResponse {
    const token = randomBytes(16).toHex();
    this.tokens.add(token);
    return { json: { access_token: token, expires_in: 3599, token_type: "Bearer" } };
  }
}

function rejected(code: number, status: string, message: string): FakeResponse {
  return { status: code, json: { error: { code, status, message } } };
}
