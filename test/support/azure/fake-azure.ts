// Azure as a seal sees it, on one port of this machine: a key vault, the authority and an instance's metadata. Only tokens that it
// gave open the vault.
import { open, seal } from "#lib/crypto/aes-gcm.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { type FakeRequest, type FakeResponse, FakeVault } from "#test/fakes/fake-vault.ts";

const NOTHING = new Uint8Array(0);
export const CLIENT_SECRET = "canary-of-the-client-secret";

export class FakeAzure implements AsyncDisposable {
  /** By `name/version`. */
  readonly keys = new Map<string, Uint8Array>();
  readonly tokens = new Set<string>();
  federatedToken = "token-of-the-pod";
  fault: "hang up" | "denied" | undefined;
  /** So many further questions meet a metadata service that is being updated. */
  updates = 0;
  /** The machine has none, or not yet. */
  hasNoIdentity = false;
  /** What a service shows to have a token, and the file whose content Azure Arc wants to see. */
  identityHeader = "canary-of-the-identity-header";
  arcKey = { path: "", content: "" };
  #current = "";
  #server: FakeVault | undefined;

  static async start(): Promise<FakeAzure> {
    const azure = new FakeAzure();
    azure.#server = await FakeVault.start((request) => azure.#respond(request));
    azure.rotate();
    return azure;
  }

  get address(): string {
    return this.#server?.address ?? "";
  }

  rotate(): void {
    this.#current = `coffer/${randomBytes(16).toHex()}`;
    this.keys.set(this.#current, randomBytes(32));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.[Symbol.asyncDispose]();
  }

  #respond(request: FakeRequest): FakeResponse | "hang up" {
    if (this.fault === "hang up") return "hang up";
    const { pathname, searchParams } = new URL(request.url, "http://azure");
    if (pathname === "/tenant/oauth2/v2.0/token") return this.#authorise(new URLSearchParams(request.body));
    if (pathname === "/metadata/identity/oauth2/token") {
      if (this.updates-- > 0) return { status: 410 };
      if (this.hasNoIdentity) {
        const error = { error: "invalid_request", error_description: "Identity not found" };
        return { status: 400, json: error };
      }
      const isAsked =
        request.headers.metadata === "true" && searchParams.get("resource") === "https://vault.azure.net";
      return isAsked ? this.#grant() : { status: 400, json: { error: "invalid_request" } };
    }
    if (pathname === "/msi/token") return this.#identify(request, searchParams.get("api-version"));
    const token = String(request.headers.authorization).replace("Bearer ", "");
    if (!this.tokens.has(token)) return rejected(401, "Unauthorized", "AKV10000: Request is missing a token");
    if (this.fault === "denied")
      return rejected(403, "Forbidden", "The user does not have keys unwrapKey permission");
    const [, keyId = "", operation] = /^\/keys\/(.+)\/(wrapkey|unwrapkey)$/.exec(pathname) ?? [];
    const { alg, value } = JSON.parse(request.body);
    if (alg !== "RSA-OAEP-256") return rejected(400, "BadParameter", "Property alg is invalid");
    return operation === "wrapkey" ? this.#wrap(keyId, value) : this.#unwrap(keyId, value);
  }

  #wrap(name: string, value: string): FakeResponse {
    const key = this.keys.get(this.#current);
    if (name !== "coffer" || !key) return rejected(404, "KeyNotFound", "A key with (name/id) was not found");
    const sealed = Buffer.from(seal(key, Buffer.from(value, "base64url"), NOTHING));
    return {
      json: { kid: `https://v.vault.azure.net/keys/${this.#current}`, value: sealed.toString("base64url") },
    };
  }

  #unwrap(keyId: string, value: string): FakeResponse {
    const key = this.keys.get(keyId);
    if (!key) return rejected(404, "KeyNotFound", "A key with (name/id) was not found");
    const sealed = new Uint8Array(Buffer.from(value, "base64url"));
    const plaintext = sealed.length >= 28 ? open(key, sealed, NOTHING) : undefined;
    if (!plaintext) return rejected(400, "BadParameter", "The parameter is incorrect.");
    return { json: { kid: keyId, value: Buffer.from(plaintext).toString("base64url") } };
  }

  #authorise(form: URLSearchParams): FakeResponse {
    const isProved =
      form.get("client_secret") === CLIENT_SECRET || form.get("client_assertion") === this.federatedToken;
    const isAsked =
      form.get("client_id") === "application" && form.get("scope") === "https://vault.azure.net/.default";
    if (isProved && isAsked) return this.#grant();
    return {
      status: 401,
      json: { error: "invalid_client", error_description: "AADSTS7000215: Invalid secret" },
    };
  }

  /** App Service and Container Apps tell the end of a token, not its life. */
  #identify({ headers }: FakeRequest, version: string | null): FakeResponse {
    if (version === "2019-08-01") {
      if (headers["x-identity-header"] !== this.identityHeader) return { status: 401 };
      const { json } = this.#grant() as { json: { access_token: string } };
      const expires_on = String(Math.floor(Date.now() / 1000) + 3600);
      return { json: { access_token: json.access_token, expires_on } };
    }
    if (headers.authorization === `Basic ${this.arcKey.content}`) return this.#grant();
    return { status: 401, headers: { "WWW-Authenticate": `Basic realm=${this.arcKey.path}` } };
  }

  #grant(): FakeResponse {
    const token = randomBytes(16).toHex();
    this.tokens.add(token);
    return { json: { access_token: token, expires_in: 3599, token_type: "Bearer" } };
  }
}

function rejected(status: number, code: string, message: string): FakeResponse {
  return { status, json: { error: { code, message } } };
}
