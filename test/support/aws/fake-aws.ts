// AWS as a seal sees it, on one port of this machine: the KMS, the token service, an instance's metadata and a
// container's credentials. It verifies every signature.
import { open, seal } from "#lib/crypto/aes-gcm.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { cloudTime, invalidParameter } from "#test/clouds/api-limits.ts";
import { type FakeRequest, type FakeResponse, FakeVault } from "#test/fakes/fake-vault.ts";
import type { Keys } from "./moto.ts";
import { type AwsAccount, signatureFault } from "./verify-signature.ts";

export type AwsFault =
  "issuer away" | "hang up" | "throttled" | "internal" | "denied" | "no JSON" | "other key";

const NOTHING = new Uint8Array(0);
const ACCOUNT = "111122223333";
export const ROLE_ARN = `arn:aws:iam::${ACCOUNT}:role/coffer`;

export class FakeAws implements AsyncDisposable {
  readonly accounts = new Map<string, AwsAccount>([
    ["AKIDEXAMPLE", { secretKey: "canary-of-the-secret-access-key" }],
  ]);
  /** By ARN. */
  readonly keys = new Map<string, Uint8Array>();
  /** ARNs of keys that are scheduled for deletion. */
  readonly pendingDeletion = new Set<string>();
  /** Names for keys: an id, or `alias/…`. */
  readonly names = new Map<string, string>();
  /** The pod's token that the token service accepts. */
  webIdentityToken = "token-of-the-pod";
  /** The role of the instance; `undefined`: it has none. */
  instanceRole: string | undefined;
  /** A container is between: answers that open a session do not get through. */
  isBehindBridge = false;
  containerToken = "token-of-the-container";
  fault: AwsFault | undefined;
  /** How many requests `fault` still applies to. */
  faults = Infinity;
  /** The service's clock, compared with this machine's. */
  skewMs = 0;
  /** The operations of the KMS, in order. */
  readonly operations: string[] = [];
  /** Temporary keys that were given. */
  grants = 0;
  /** Keys of another server that it gives before any of its own. */
  readonly foreignKeys: Keys[] = [];
  grantSeconds = 3600;
  readonly region: string;
  #server: FakeVault | undefined;

  constructor(region = "eu-central-1") {
    this.region = region;
  }

  /** With one key, by the alias `alias/coffer`. */
  static async start(region?: string): Promise<FakeAws> {
    const aws = new FakeAws(region);
    aws.#server = await FakeVault.start((request) => aws.#respond(request));
    aws.pointAlias();
    return aws;
  }

  get address(): string {
    return this.#server?.address ?? "";
  }

  get requests(): readonly FakeRequest[] {
    return this.#server?.requests ?? [];
  }

  /** Makes a key that `alias/coffer` points to from now on. @returns its ARN */
  pointAlias(): string {
    const id = randomBytes(8).toHex();
    const arn = `arn:aws:kms:${this.region}:${ACCOUNT}:key/${id}`;
    this.keys.set(arn, randomBytes(32));
    this.names.set("alias/coffer", arn).set(id, arn).set(arn, arn);
    return arn;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.[Symbol.asyncDispose]();
  }

  #respond(request: FakeRequest): FakeResponse | "hang up" | undefined {
    if (this.isBehindBridge && request.method === "PUT") return undefined;
    const response = this.#responseNow(request);
    if (response === "hang up") return response;
    return { ...response, headers: { Date: new Date(this.#nowMs).toUTCString() } };
  }

  get #nowMs(): number {
    return Date.now() + this.skewMs;
  }

  #responseNow(request: FakeRequest): FakeResponse | "hang up" {
    if (request.url.startsWith("/latest/")) return this.#instance(request);
    if (request.url === "/container-credentials") return this.#container(request);
    const fault = this.fault !== undefined && this.faults-- > 0 ? this.fault : undefined;
    if (fault === "hang up") return "hang up";
    if (fault === "throttled") return rejected("ThrottlingException", "Rate exceeded");
    if (fault === "internal") return { ...rejected("KMSInternalException", "try again"), status: 500 };
    if (fault === "denied")
      return rejected("AccessDeniedException", "not authorized to perform: kms:Decrypt");
    if (fault === "no JSON") return { status: 200, text: "<html>Please log in</html>" };
    if (fault === "issuer away")
      return {
        status: 400,
        text: "<ErrorResponse><Error><Code>IDPCommunicationError</Code></Error></ErrorResponse>",
      };
    if (request.body.startsWith("Action=")) return this.#assumeRole(request);
    const wrong = signatureFault(request, this.accounts, this.#nowMs);
    if (wrong) return rejected(wrong, "The request signature is not accepted");
    const operation = String(request.headers["x-amz-target"]).replace("TrentService.", "");
    this.operations.push(operation);
    const body = JSON.parse(request.body);
    if (operation === "DescribeKey") return this.#describe(body.KeyId);
    if (operation === "Encrypt")
      return this.#encrypt(body.KeyId, fault === "other key" ? randomBytes(32) : body.Plaintext);
    return operation === "Decrypt"
      ? this.#decrypt(body.CiphertextBlob)
      : rejected("UnknownOperationException", "");
  }

  #describe(name: string): FakeResponse {
    const arn = this.names.get(name);
    return arn
      ? { json: { KeyMetadata: { Arn: arn, KeyId: arn.split("/")[1], Enabled: true } } }
      : noKey(name);
  }

  #encrypt(name: string, plaintext: string | Uint8Array): FakeResponse {
    const arn = this.names.get(name);
    const key = arn && this.keys.get(arn);
    if (!key) return noKey(name);
    const bytes = typeof plaintext === "string" ? Buffer.from(plaintext, "base64") : plaintext;
    const blob = Buffer.concat([Buffer.from(`${arn} ${sumOf(arn)}\n`), seal(key, bytes, NOTHING)]);
    return {
      json: { CiphertextBlob: blob.toString("base64"), KeyId: arn, EncryptionAlgorithm: "SYMMETRIC_DEFAULT" },
    };
  }

  #decrypt(text: string): FakeResponse {
    const blob = Buffer.from(text, "base64");
    const end = blob.indexOf("\n");
    const [arn = "", sum] = blob.subarray(0, Math.max(end, 0)).toString("latin1").split(" ");
    if (sum !== sumOf(arn)) return invalid();
    if (this.pendingDeletion.has(arn))
      return rejected("KMSInvalidStateException", `${arn} is pending deletion.`);
    const key = this.keys.get(arn);
    // As in AWS: the key of another account is not to be told from one that may not be used.
    if (!key) return rejected("AccessDeniedException", "The ciphertext refers to a key that you cannot use");
    const sealed = new Uint8Array(blob.subarray(end + 1));
    const plaintext = sealed.length >= 28 ? open(key, sealed, NOTHING) : undefined;
    return plaintext
      ? { json: { Plaintext: Buffer.from(plaintext).toString("base64"), KeyId: arn } }
      : invalid();
  }

  #assumeRole(request: FakeRequest): FakeResponse {
    const form = new URLSearchParams(request.body);
    const action = form.get("Action");
    const isKnown =
      action === "AssumeRole"
        ? !signatureFault(request, this.accounts, this.#nowMs)
        : action === "AssumeRoleWithWebIdentity" && form.get("WebIdentityToken") === this.webIdentityToken;
    if (form.get("RoleArn") !== ROLE_ARN || !isKnown) {
      const error =
        "<Error><Code>InvalidIdentityToken</Code><Message>The token is not valid</Message></Error>";
      return { status: 400, text: `<ErrorResponse>${error}</ErrorResponse>` };
    }
    const invalid = invalidParameter("sts", action ?? "", form);
    if (invalid)
      return {
        status: 400,
        text: `<Error><Code>ValidationError</Code><Message>${invalid}</Message></Error>`,
      };
    const { AccessKeyId, SecretAccessKey, Token, Expiration } = this.#grant();
    const text = `<${action}Response><${action}Result><Credentials>
      <AccessKeyId>${AccessKeyId}</AccessKeyId><SecretAccessKey>${SecretAccessKey}</SecretAccessKey>
      <SessionToken>${Token}</SessionToken><Expiration>${Expiration}</Expiration>
    </Credentials></${action}Result></${action}Response>`;
    return { status: 200, text, headers: { "Content-Type": "text/xml" } };
  }

  #grant() {
    this.grants++;
    const Expiration = cloudTime(this.#nowMs + this.grantSeconds * 1000);
    const foreign = this.foreignKeys.shift();
    if (foreign) {
      const { id: AccessKeyId, secret: SecretAccessKey, token: Token } = foreign;
      return { AccessKeyId, SecretAccessKey, Token, Expiration };
    }
    const id = `ASIA${this.grants}`;
    const account = { secretKey: `temporary-${this.grants}`, sessionToken: `session/${this.grants}+=` };
    this.accounts.set(id, account);
    return { AccessKeyId: id, SecretAccessKey: account.secretKey, Token: account.sessionToken, Expiration };
  }

  /** Version 2 of the metadata service: nothing without a session. */
  #instance({ method, url, headers }: FakeRequest): FakeResponse {
    if (method === "PUT" && url === "/latest/api/token") {
      return headers["x-aws-ec2-metadata-token-ttl-seconds"]
        ? { text: "session-of-the-instance" }
        : { status: 400 };
    }
    const isOpened = headers["x-aws-ec2-metadata-token"] === "session-of-the-instance";
    if (!isOpened && !this.isBehindBridge) return { status: 401 };
    if (url === "/latest/meta-data/placement/region") return { text: this.region };
    if (this.instanceRole === undefined) return { status: 404 };
    if (url === "/latest/meta-data/iam/security-credentials/") return { text: this.instanceRole };
    const isRole = url === `/latest/meta-data/iam/security-credentials/${this.instanceRole}`;
    return isRole ? { json: { Code: "Success", ...this.#grant() } } : { status: 404 };
  }

  #container({ headers }: FakeRequest): FakeResponse {
    if (headers.authorization !== this.containerToken) return { status: 403 };
    return { json: { RoleArn: ROLE_ARN, ...this.#grant() } };
  }
}

function sumOf(arn: string): string {
  return sha256(arn).toHex().slice(0, 16);
}

function rejected(code: string, message: string): FakeResponse {
  return { status: 400, json: { __type: code, message } };
}

function noKey(name: string): FakeResponse {
  return rejected("NotFoundException", `Key '${name}' does not exist`);
}

function invalid(): FakeResponse {
  return { status: 400, json: { __type: "InvalidCiphertextException" } };
}
