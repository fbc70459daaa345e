// KMS, STS, IAM and S3 under their real names, for pods. The only way in is a pod's identity token, every signature
// is verified, and the role has the guide's policy. Other regions have no DNS record, as in a private cluster.
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, type Server } from "node:https";
import { buffer, text } from "node:stream/consumers";
import { errors } from "jose";
import { signedRequest } from "#integrations/clouds/aws/aws-request.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { makeSelfSignedCertificate, type NewCertificate } from "#lib/crypto/self-signed-certificate.ts";
import type { Things } from "#test/accounts/counterpart.ts";
import { FakeAws } from "#test/aws/fake-aws.ts";
import { type AwsAccount, signatureFault } from "#test/aws/verify-signature.ts";
import { cloudTime, invalidParameter } from "#test/clouds/api-limits.ts";
import { CloudError, keysOf } from "#test/clouds/strict-cloud.ts";
import { IAM } from "#test/clouds/strict-iam.ts";
import type { FakeRequest } from "#test/fakes/fake-vault.ts";
import { HttpClient } from "#test/http-client/http-client.ts";
import { addAddress, publish } from "./outside-names.ts";
import { admitPod, REGION, ROLE_ARN, RoleTrust, registerWebhook } from "./pod-identity.ts";
import { roleMay } from "./role-policy.ts";
import { BUCKET, bucketPermission, type SnapshotBucket } from "./snapshot-bucket.ts";
import { type AccessKey, USER } from "./watched-application.ts";

const ADDRESS = "10.86.1.1";
const [KMS, STS] = [`kms.${REGION}.amazonaws.com`, `sts.${REGION}.amazonaws.com`];
const S3 = `${BUCKET}.s3.${REGION}.amazonaws.com`;
const HOSTS = [KMS, STS, S3, "iam.amazonaws.com"];
/** IAM is eventually consistent. */
const PROPAGATION_MS = 2000;
const SESSION_MS = 3_600_000;
/** What the guide's policy calls the only key. */
const KEY_ARN = `arn:aws:kms:${REGION}:123456789012:key/KEY_ID`;

type Response = readonly [status: number, body: string];

export class MockAws implements AsyncDisposable {
  readonly trust: RoleTrust;
  /** The pods that have used the KMS with a current session. */
  readonly kmsUsers = new Set<string>();
  isKmsDown = false;
  readonly #kms: FakeAws;
  readonly #caPem: string;
  readonly #server: Server;
  readonly #things: Things = new Map([[`user/${USER}`, {}]]);
  readonly #secrets = new Map<string, { readonly secretKey: string; readonly worksAtMs: number }>();
  /** The pod of each session, by its key ID. */
  readonly #sessions = new Map<string, string>();

  private constructor(
    trust: RoleTrust,
    kms: FakeAws,
    bucket: SnapshotBucket,
    { certificatePem, keyPem }: NewCertificate,
  ) {
    this.trust = trust;
    this.#kms = kms;
    this.#caPem = certificatePem;
    kms.accounts.clear();
    this.#server = createServer({ cert: certificatePem, key: keyPem }, async (incoming, outgoing) => {
      if (this.isKmsDown && incoming.headers.host === KMS) return void incoming.socket.destroy();
      if (incoming.headers.host === S3) return this.#forwardToBucket(bucket, incoming, outgoing);
      const [status, body] = await this.#respond(incoming).catch(errorResponse);
      outgoing.writeHead(status, { "Content-Type": body.startsWith("{") ? "application/json" : "text/xml" });
      outgoing.end(body);
    });
    this.#server.keepAliveTimeout = 300_000;
  }

  static async start(bucket: SnapshotBucket): Promise<MockAws> {
    const certificate = await makeSelfSignedCertificate({ names: HOSTS, addresses: [ADDRESS] });
    const aws = new MockAws(await RoleTrust.ofCluster(), await FakeAws.start(REGION), bucket, certificate);
    await addAddress(ADDRESS);
    await once(aws.#server.listen(443, ADDRESS), "listening");
    await publish(HOSTS, ADDRESS);
    return aws;
  }

  /** Of the application's user. */
  get keyCount(): number {
    return keysOf(this.#things, USER).length;
  }

  admitPods(): Promise<void> {
    return registerWebhook(`https://${ADDRESS}/mutate`, this.#caPem);
  }

  /** As if their hour were over. */
  endSessions(): void {
    this.#sessions.clear();
    this.#kms.accounts.clear();
    this.kmsUsers.clear();
  }

  /** Asks STS, as an application would. */
  async accepts({ id, secret }: AccessKey): Promise<boolean> {
    const body = utf8("Action=GetCallerIdentity&Version=2011-06-15");
    const request = { method: "POST", url: `https://${ADDRESS}/`, headers: {}, body } as const;
    const key = { accessKeyId: id, secretAccessKey: secret, sessionToken: undefined };
    const { headers = {} } = await signedRequest(
      request,
      { service: "sts", region: REGION },
      key,
      Date.now(),
    );
    return (await this.#send(body, headers)).includes(`:user/${USER}<`);
  }

  /** @returns the response's XML */
  assumeRole(WebIdentityToken: string): Promise<string> {
    const role = { RoleArn: ROLE_ARN, RoleSessionName: "test", WebIdentityToken };
    return this.#send(
      utf8(String(new URLSearchParams({ Action: "AssumeRoleWithWebIdentity", ...role }))),
      {},
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close().closeAllConnections();
    await this.#kms[Symbol.asyncDispose]();
  }

  async #send(body: Uint8Array, headers: Readonly<Record<string, string>>): Promise<string> {
    using client = new HttpClient({ address: `https://${ADDRESS}`, ca: this.#caPem });
    return (await client.send({ method: "POST", path: "/", body, headers })).text;
  }

  async #respond(incoming: IncomingMessage): Promise<Response> {
    const { method = "", url = "", headers } = incoming;
    const request = { method, url, headers, body: await text(incoming) };
    if (url.startsWith("/mutate")) return [200, await admitPod(request.body)];
    const keyId = /Credential=(\w+)/.exec(headers.authorization ?? "")?.[1] ?? "";
    if (headers.host === KMS) return this.#forwardToKms(request, keyId);
    const given = new URLSearchParams(request.body);
    const action = given.get("Action") ?? "";
    if (action === "AssumeRoleWithWebIdentity") return [200, await this.#grant(given)];
    if (signatureFault(request, this.#accounts(), Date.now())) throw IAM.unknownKey;
    const isRole = this.#sessions.has(keyId);
    const caller = isRole ? "coffer" : USER;
    if (!IAM.permissionsOf({ action, given, caller }).every((needed) => isRole && roleMay(needed)))
      throw new CloudError(403, IAM.denied);
    return [200, this.#perform(action, given, caller)];
  }

  async #forwardToBucket(
    bucket: SnapshotBucket,
    incoming: IncomingMessage,
    outgoing: ServerResponse,
  ): Promise<void> {
    const { method = "", url = "", headers } = incoming;
    const content = await buffer(incoming);
    const digest = String(headers["x-amz-content-sha256"]);
    const fault = signatureFault({ method, url, headers, body: "" }, this.#kms.accounts, Date.now(), digest);
    if (fault || !roleMay(bucketPermission(method, url)))
      return void outgoing.writeHead(403).end(`<Error><Code>${fault ?? IAM.denied}</Code></Error>`);
    const response = await bucket.send(method as "GET" | "PUT" | "DELETE", url, content);
    outgoing
      .writeHead(response.status, { ETag: response.headers.get("etag") ?? "" })
      .end(await response.bytes());
  }

  async #forwardToKms({ method, url, headers, body }: FakeRequest, keyId: string): Promise<Response> {
    const action = `kms:${String(headers["x-amz-target"]).split(".")[1]}`;
    if (!roleMay({ action, resource: KEY_ARN })) return [400, '{"__type":"AccessDeniedException"}'];
    using kms = new HttpClient({ address: this.#kms.address });
    const response = await kms.send({ method, path: url, body, headers: headers as Record<string, string> });
    const pod = this.#sessions.get(keyId);
    if (response.status === 200 && pod !== undefined) this.kmsUsers.add(pod);
    return [response.status, response.text];
  }

  async #grant(given: URLSearchParams): Promise<string> {
    const invalid = invalidParameter("sts", "AssumeRoleWithWebIdentity", given);
    if (invalid) throw new CloudError(400, "ValidationError", invalid);
    const pod = await this.trust.verify(given.get("WebIdentityToken") ?? "").catch((error: Error) => {
      const code = error instanceof errors.JWTExpired ? "ExpiredTokenException" : "InvalidIdentityToken";
      throw new CloudError(400, code, error.message);
    });
    if (given.get("RoleArn") !== ROLE_ARN) throw new CloudError(403, IAM.denied);
    const [id, secretKey, sessionToken] = [
      newKeyId("ASIA"),
      randomBytes(20).toHex(),
      randomBytes(40).toHex(),
    ];
    this.#sessions.set(id, pod);
    this.#kms.accounts.set(id, { secretKey, sessionToken });
    return `<Credentials><AccessKeyId>${id}</AccessKeyId><SecretAccessKey>${secretKey}</SecretAccessKey>
      <SessionToken>${sessionToken}</SessionToken><Expiration>${cloudTime(Date.now() + SESSION_MS)}</Expiration></Credentials>`;
  }

  #perform(action: string, given: URLSearchParams, caller: string): string {
    const [id, nowMs] = [newKeyId("AKIA"), Date.now()];
    const xml = IAM.perform({ action, given, things: this.#things, caller, nowMs, newKeyId: id });
    if (action !== "CreateAccessKey") return xml;
    // With one secret for all keys, a file could mix two of them unnoticed.
    const secretKey = randomBytes(20).toHex();
    this.#secrets.set(id, { secretKey, worksAtMs: nowMs + PROPAGATION_MS });
    return xml.replace(/(?<=<SecretAccessKey>)[^<]*/, secretKey);
  }

  #accounts(): Map<string, AwsAccount> {
    const accounts = new Map(this.#kms.accounts);
    for (const { AccessKeyId, Status } of keysOf(this.#things, USER)) {
      const key = this.#secrets.get(AccessKeyId);
      if (key && Status === "Active" && key.worksAtMs <= Date.now()) accounts.set(AccessKeyId, key);
    }
    return accounts;
  }
}

function newKeyId(prefix: string): string {
  return prefix + randomBytes(8).toHex().toUpperCase();
}

function errorResponse(error: unknown): Response {
  const known = error instanceof CloudError ? error : new CloudError(500, "InternalFailure", String(error));
  return [known.status, IAM.errorText(known)];
}
