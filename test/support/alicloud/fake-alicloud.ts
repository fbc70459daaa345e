// Alibaba Cloud as a seal sees it, on one port of this machine: the KMS, the token service and an instance's
// metadata. It verifies every signature, by the steps of the vendor's documentation.
import { utf8 } from "#lib/base/bytes.ts";
import { open, seal } from "#lib/crypto/aes-gcm.ts";
import { hmacOf } from "#lib/crypto/hash-function.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { cloudTime } from "#test/clouds/api-limits.ts";
import { type FakeRequest, type FakeResponse, FakeVault } from "#test/fakes/fake-vault.ts";

export type AliCloudFault = "hang up" | "throttled" | "internal" | "denied";

export interface AliCloudAccount {
  readonly secret: string;
  readonly token?: string;
}

const NOTHING = new Uint8Array(0);
const MAX_SKEW_MS = 15 * 60_000;
export const RAM_ROLE = "acs:ram::1:role/coffer";

export class FakeAliCloud implements AsyncDisposable {
  readonly accounts = new Map<string, AliCloudAccount>([
    ["LTAIEXAMPLE", { secret: "canary-of-the-access-key-secret" }],
  ]);
  /** Versions of each key, by id and version. */
  readonly keys = new Map<string, Uint8Array>();
  readonly keyId = `key-${randomBytes(6).toHex()}`;
  version = "";
  oidcToken = "token-of-the-pod";
  instanceRole: string | undefined;
  fault: AliCloudFault | undefined;
  faults = Infinity;
  skewMs = 0;
  grants = 0;
  readonly #nonces = new Set<string>();
  #server: FakeVault | undefined;

  static async start(): Promise<FakeAliCloud> {
    const cloud = new FakeAliCloud();
    cloud.#server = await FakeVault.start((request) => cloud.#respond(request));
    cloud.rotate();
    return cloud;
  }

  get address(): string {
    return this.#server?.address ?? "";
  }

  get requests(): readonly FakeRequest[] {
    return this.#server?.requests ?? [];
  }

  rotate(): void {
    this.version = randomBytes(6).toHex();
    this.keys.set(`${this.keyId}/${this.version}`, randomBytes(32));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.[Symbol.asyncDispose]();
  }

  get #nowMs(): number {
    return Date.now() + this.skewMs;
  }

  #respond(request: FakeRequest): FakeResponse | "hang up" {
    const fault = this.fault !== undefined && this.faults-- > 0 ? this.fault : undefined;
    if (fault === "hang up") return "hang up";
    const headers = { Date: new Date(this.#nowMs).toUTCString() };
    return { ...this.#responseNow(request, fault), headers };
  }

  #responseNow(request: FakeRequest, fault: AliCloudFault | undefined): FakeResponse {
    if (request.url.startsWith("/latest/")) return this.#instance(request);
    if (fault === "throttled") return rejected(400, "Rejected.Throttling", "QPS limit exceeded");
    if (fault === "internal") return rejected(500, "InternalFailure", "Internal Failure");
    if (fault === "denied") return rejected(403, "Forbidden.NoPermission", "This operation is forbidden");
    // A vendor's client may put the parameters into the address instead.
    const parameters = new URLSearchParams(request.body || request.url.split("?")[1]);
    if (parameters.get("Action") === "AssumeRoleWithOIDC") return this.#assumeRole(parameters);
    return this.#faultOf(request.method, parameters) ?? this.#use(parameters);
  }

  #faultOf(method: string, parameters: URLSearchParams): FakeResponse | undefined {
    const wrong = aliCloudSignatureFault({ method, parameters }, this.accounts, this.#nowMs);
    if (wrong) return rejected(400, wrong, "The request is not accepted");
    const nonce = parameters.get("SignatureNonce") ?? "";
    const isNew = this.#nonces.size < this.#nonces.add(nonce).size;
    return isNew
      ? undefined
      : rejected(400, "SignatureNonceUsed", "Specified signature nonce was used already.");
  }

  #use(parameters: URLSearchParams): FakeResponse {
    const action = parameters.get("Action");
    if (action === "Encrypt") {
      if (parameters.get("KeyId") !== "alias/coffer")
        return rejected(404, "Forbidden.KeyNotFound", "no such key");
      return this.#encrypt(Buffer.from(parameters.get("Plaintext") ?? "", "base64"));
    }
    return action === "Decrypt"
      ? this.#decrypt(parameters.get("CiphertextBlob") ?? "")
      : rejected(404, "InvalidAction.NotFound", "Specified api is not found.");
  }

  #encrypt(plaintext: Uint8Array): FakeResponse {
    const name = `${this.keyId}/${this.version}`;
    const sealed = seal(this.keys.get(name) ?? NOTHING, plaintext, NOTHING);
    // Without padding: every bit of the text counts.
    const head = `${name}:${sumOf(name)}\n`;
    const spaces = " ".repeat((3 - ((head.length + sealed.length) % 3)) % 3);
    const CiphertextBlob = Buffer.concat([Buffer.from(spaces + head), sealed]).toString("base64");
    return { json: { CiphertextBlob, KeyId: this.keyId, KeyVersionId: this.version, RequestId: "1" } };
  }

  #decrypt(text: string): FakeResponse {
    const blob = Buffer.from(text, "base64");
    const end = blob.indexOf("\n");
    const [name = "", sum] = blob.subarray(0, Math.max(end, 0)).toString("latin1").trimStart().split(":");
    if (sum !== sumOf(name))
      return rejected(400, "InvalidParameter", "The parameter CiphertextBlob is not valid.");
    const key = this.keys.get(name);
    if (!key) return rejected(404, "Forbidden.KeyNotFound", "The specified Key is not found.");
    const sealed = new Uint8Array(blob.subarray(end + 1));
    const plaintext = sealed.length >= 28 ? open(key, sealed, NOTHING) : undefined;
    if (!plaintext) return rejected(400, "InvalidParameter", "The parameter CiphertextBlob is not valid.");
    return { json: { Plaintext: Buffer.from(plaintext).toString("base64"), KeyId: name.split("/")[0] } };
  }

  #assumeRole(parameters: URLSearchParams): FakeResponse {
    const isKnown = parameters.get("RoleArn") === RAM_ROLE && parameters.get("OIDCToken") === this.oidcToken;
    if (!isKnown) return rejected(400, "AuthenticationFail.OIDCToken.Invalid", "This OIDC token is invalid.");
    return { json: { Credentials: this.#grant() } };
  }

  #grant() {
    this.grants++;
    const id = `STS.${this.grants}`;
    this.accounts.set(id, { secret: `temporary-${this.grants}`, token: `session/${this.grants}+=` });
    return {
      AccessKeyId: id,
      AccessKeySecret: `temporary-${this.grants}`,
      SecurityToken: `session/${this.grants}+=`,
      Expiration: cloudTime(this.#nowMs + 3600_000),
    };
  }

  /** An instance that does not know sessions. */
  #instance({ method, url }: FakeRequest): FakeResponse {
    if (method !== "GET" || this.instanceRole === undefined) return { status: 404 };
    const roles = "/latest/meta-data/ram/security-credentials/";
    if (url === roles) return { text: this.instanceRole };
    return url === `${roles}${this.instanceRole}`
      ? { json: { Code: "Success", ...this.#grant() } }
      : { status: 404 };
  }
}

/** @returns the cloud's code for what is wrong with it; `undefined`: the signature is good */
export function aliCloudSignatureFault(
  { method, parameters }: { method: string; parameters: URLSearchParams },
  accounts: ReadonlyMap<string, AliCloudAccount>,
  nowMs: number,
): string | undefined {
  const account = accounts.get(parameters.get("AccessKeyId") ?? "");
  if (!account) return "InvalidAccessKeyId.NotFound";
  const token = parameters.get("SecurityToken");
  if (account.token !== undefined && token !== account.token) return "InvalidSecurityToken.Malformed";
  const sentMs = Date.parse(parameters.get("Timestamp") ?? "");
  if (!(Math.abs(sentMs - nowMs) <= MAX_SKEW_MS)) return "IllegalTimestamp";
  const canonical = [...parameters]
    .filter(([name]) => name !== "Signature")
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => `${encoded(name)}=${encoded(value)}`)
    .join("&");
  const expected = hmacOf("sha1", utf8(`${account.secret}&`), utf8(`${method}&%2F&${encoded(canonical)}`));
  const isSame = Buffer.from(expected).toString("base64") === parameters.get("Signature");
  return isSame ? undefined : "SignatureDoesNotMatch";
}

function sumOf(name: string): string {
  return sha256(name).toHex().slice(0, 12);
}

function encoded(text: string): string {
  return encodeURIComponent(text).replace(
    /[!'()*]/g,
    (c) => `%${c.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}

function rejected(status: number, Code: string, Message: string): FakeResponse {
  return { status, json: { HttpStatus: status, Code, Message, RequestId: "1" } };
}
