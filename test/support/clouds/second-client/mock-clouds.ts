// The models of Azure and Google Cloud behind an HTTPS proxy for their real names, with a machine's identity
// services, Compute Engine and Key Vault.
import { createPublicKey, generateKeyPairSync, privateDecrypt, publicEncrypt } from "node:crypto";
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import { createServer as createSecureServer } from "node:https";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import { gunzipSync } from "node:zlib";
import { SignJWT } from "jose";
import type { EgressExchangeRequest } from "#sdk/logical/egress.ts";
import { type Question, questionOf } from "#test/accounts/over-http.ts";
import { issue, TestAuthority } from "#test/certificates/test-authority.ts";
import { AZURE_CONFIG, AzureModel } from "../models/azure-model.ts";
import { GoogleModel, ROBOT } from "../models/google-model.ts";
import { GRANTED, type ModelResponse } from "../models/model.ts";

const NAMES = [
  "*.googleapis.com",
  "*.microsoftonline.com",
  "*.microsoft.com",
  "*.azure.com",
  "*.vault.azure.net",
];
const CLOCK = { nowMs: () => performance.now(), pause: (ms: number) => setTimeout(ms) };
const CREATED_SECONDS = 1_700_000_000;
const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
const publicKey = createPublicKey(privateKey);

export class MockClouds {
  readonly azure = new AzureModel(CLOCK);
  readonly google = new GoogleModel(CLOCK);
  /** How long the identity services need for a token. */
  tokenMs = 0;
  instance: { id: string; status: string; creationTimestamp?: string } = { id: "42", status: "RUNNING" };
  address = "";
  caPem = "";
  /** Google also publishes its signing key as a certificate. */
  #signerPem = "";

  /** The servers last until the process exits. */
  static async start(): Promise<MockClouds> {
    const mocks = new MockClouds();
    const validity = { notBefore: new Date(0), notAfter: new Date(Date.now() + 86_400_000) };
    const authority = new TestAuthority(
      "CN=mock",
      await issue({ subject: "CN=mock", isCa: true, ...validity }),
    );
    const names = NAMES.map((value) => ({ type: "dns", value }) as const);
    const { pem, keyPem } = await authority.issue({ names, ...validity });
    const rsa = { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256" };
    const keys = {
      privateKey: privateKey.toCryptoKey(rsa, true, ["sign"]),
      publicKey: publicKey.toCryptoKey(rsa, true, ["verify"]),
    };
    mocks.#signerPem = (await authority.issue({ keys, ...validity })).pem;
    const listener: RequestListener = async (request, response) => {
      // A client may give up while it sends.
      const sent = await buffer(request).catch(() => undefined);
      if (sent === undefined) return;
      const { host, authorization = "", "content-encoding": encoding } = request.headers;
      const question = questionOf({
        method: request.method as EgressExchangeRequest["method"],
        url: `https://${host}${request.url?.replace(/^\/+/, "/")}`,
        headers: { Authorization: authorization },
        body: encoding === "gzip" ? gunzipSync(sent) : sent,
      });
      const [status, content, headers] = await mocks.#respond(question);
      response.writeHead(status, { "Content-Type": "application/json", ...headers });
      response.end(typeof content === "object" ? JSON.stringify(content) : content);
    };
    // A client that retries after a pause must not meet a connection that is just being closed.
    const secure = createSecureServer({ cert: pem, key: keyPem, keepAliveTimeout: 0 }, listener);
    const proxy = createServer(listener).on("connect", (_request, socket) => {
      socket.on("error", () => {}).write("HTTP/1.1 200 OK\r\n\r\n");
      secure.emit("connection", socket);
    });
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    mocks.address = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    mocks.caPem = authority.own.pem;
    return mocks;
  }

  /** The key file of the account that the mounts use. */
  get keyFile(): string {
    return JSON.stringify({
      type: "service_account",
      project_id: "web",
      client_id: "1",
      client_email: "root@web.iam.gserviceaccount.com",
      private_key_id: "root",
      private_key: privateKey.export({ type: "pkcs8", format: "pem" }),
      token_uri: "https://oauth2.googleapis.com/token",
    });
  }

  /** @param lateSeconds how much later than the instance its token says that it was created */
  identityToken(role: string, lateSeconds = 0): Promise<string> {
    const compute_engine = {
      project_id: "web",
      project_number: 1,
      zone: "europe-west1-b",
      instance_id: "42",
      instance_name: "vm",
      instance_creation_timestamp: CREATED_SECONDS + lateSeconds,
    };
    const claims = {
      iss: "https://accounts.google.com",
      sub: "100",
      email: ROBOT,
      google: { compute_engine },
    };
    return new SignJWT({ ...claims, aud: `http://vault/${role}` })
      .setProtectedHeader({ alg: "RS256", kid: "google", typ: "JWT" })
      .setIssuedAt()
      .setExpirationTime("1h")
      .sign(privateKey);
  }

  async #respond(question: Question): Promise<ModelResponse> {
    const { host, path } = question;
    if (host.startsWith("127.0.0.1")) return this.#identity(question);
    if (host.endsWith(".vault.azure.net")) return keyVault(question);
    if (!host.endsWith(".googleapis.com")) return this.azure.respond(question);
    if (path.endsWith("/v3/certs"))
      return [
        200,
        { keys: [{ kid: "google", alg: "RS256", use: "sig", ...publicKey.export({ format: "jwk" }) }] },
      ];
    if (path.endsWith("/v1/certs")) return [200, { google: this.#signerPem }];
    if (!host.startsWith("compute."))
      return this.google.respond({ ...question, path: path.replace(/\/100$/, `/${ROBOT}`) });
    const zone = "https://www.googleapis.com/compute/v1/projects/web/zones/europe-west1-b";
    const creationTimestamp = new Date(CREATED_SECONDS * 1000).toISOString();
    return [200, { name: "vm", zone, selfLink: `${zone}/instances/vm`, creationTimestamp, ...this.instance }];
  }

  async #identity({ path, given }: Question): Promise<ModelResponse> {
    const flavor = { "Metadata-Flavor": "Google" };
    if (path.includes("/universe/")) return [404, "", flavor];
    if (!path.endsWith("/token")) return [200, "web", flavor];
    await setTimeout(this.tokenMs);
    const expires_on = String(Math.floor(Date.now() / 1000) + 3599);
    return [200, { ...Object(GRANTED[1]), expires_on, resource: given.get("resource") }, flavor];
  }
}

function keyVault({ host, path, authorization, sent }: Question): ModelResponse {
  const tenant = `https://login.microsoftonline.com/${AZURE_CONFIG.tenant_id}`;
  if (authorization === "")
    return [
      401,
      {},
      { "WWW-Authenticate": `Bearer authorization="${tenant}", resource="https://vault.azure.net"` },
    ];
  const kid = `https://${host}/keys/unseal/${"a".repeat(32)}`;
  if (!path.endsWith("wrapkey")) return [200, { key: { kid, ...publicKey.export({ format: "jwk" }) } }];
  const change = path.endsWith("/unwrapkey") ? privateDecrypt : publicEncrypt;
  const value = change({ key: privateKey, oaepHash: "sha256" }, Buffer.from(sent.value, "base64url"));
  return [200, { kid, value: value.toString("base64url") }];
}
