// The part of a Kubernetes cluster that knows service accounts: signs their tokens with its own key, and reviews tokens as
// kube-apiserver does, for callers whose own token is good and who may.
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { exportSPKI, generateKeyPair, type JWTPayload, jwtVerify, SignJWT } from "jose";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";

/** The API's own audience: tokens for others do not open it. */
const API_AUDIENCE = "https://kubernetes.default.svc";
const ISSUER = API_AUDIENCE;

interface Account {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

interface TokenOptions {
  readonly audience?: string;
  /** Negative: it has expired. */
  readonly seconds?: number;
  /** With the claims of a token from a Secret, which has no end. */
  readonly ofSecret?: string;
  readonly pod?: string | undefined;
}

interface FakeResponse {
  readonly status: number;
  readonly json: unknown;
}

export class FakeKubernetesCluster implements AsyncDisposable {
  readonly caPem: string;
  /** Labels by namespace. */
  readonly namespaces = new Map<string, Readonly<Record<string, string>>>();
  /** Annotations of accounts, by `namespace/name`. */
  readonly annotations = new Map<string, Readonly<Record<string, string>>>();
  /** Accounts with the cluster role system:auth-delegator, as `namespace/name`. */
  readonly delegators = new Set<string>();
  /** Whether reviewers may get service accounts and namespaces, which system:auth-delegator does not allow. */
  allowsReads = true;
  /** While set, requests get this text instead of a response; `hang`: nothing at all. */
  fault: "hang" | { readonly text: string; readonly status?: number } | undefined;
  /** Called with each response that `hang` withholds. */
  onHang: (withheld: ServerResponse) => void = () => {};
  connections = 0;
  /** Calls by path. */
  readonly calls: string[] = [];
  readonly #accounts = new Map<string, Account>();
  readonly #server: Server;
  readonly #keys: Awaited<ReturnType<typeof generateKeyPair>>;
  #made = 0;

  private constructor(server: Server, caPem: string, keys: Awaited<ReturnType<typeof generateKeyPair>>) {
    this.#server = server;
    this.caPem = caPem;
    this.#keys = keys;
    server.on("connection", () => this.connections++);
    server.on("request", (incoming, outgoing) => void this.#serve(incoming, outgoing));
  }

  static async start(): Promise<FakeKubernetesCluster> {
    const made = await makeSelfSignedCertificate({ names: ["kubernetes"], addresses: ["127.0.0.1"] });
    const server = createServer({ cert: made.certificatePem, key: made.keyPem });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    return new FakeKubernetesCluster(server, made.certificatePem, await generateKeyPair("ES256"));
  }

  get url(): string {
    return `https://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  publicKeyPem(): Promise<string> {
    return exportSPKI(this.#keys.publicKey);
  }

  /** A new account, also in place of a deleted one of this name: its uid differs. */
  addAccount(namespace: string, name: string): void {
    const uid = `uid-${++this.#made}`;
    this.#accounts.set(`${namespace}/${name}`, { namespace, name, uid });
    if (!this.namespaces.has(namespace)) this.namespaces.set(namespace, {});
  }

  deleteAccount(namespace: string, name: string): void {
    this.#accounts.delete(`${namespace}/${name}`);
  }

  /** Of an account that may review tokens. */
  async reviewerToken(options: TokenOptions = {}): Promise<string> {
    if (!this.#accounts.has("vault/vault-auth")) this.addAccount("vault", "vault-auth");
    this.delegators.add("vault/vault-auth");
    return this.token("vault", "vault-auth", options);
  }

  token(namespace: string, name: string, options: TokenOptions = {}): Promise<string> {
    const account = this.#accounts.get(`${namespace}/${name}`);
    if (!account) throw new Error(`there is no account ${namespace}/${name}`);
    const { audience = API_AUDIENCE, seconds = 600, ofSecret } = options;
    const subject = `system:serviceaccount:${namespace}:${name}`;
    const key = { alg: "ES256", kid: "1" };
    if (ofSecret !== undefined) {
      const claims = {
        "kubernetes.io/serviceaccount/namespace": namespace,
        "kubernetes.io/serviceaccount/secret.name": ofSecret,
        "kubernetes.io/serviceaccount/service-account.name": name,
        "kubernetes.io/serviceaccount/service-account.uid": account.uid,
      };
      const token = new SignJWT(claims).setIssuer("kubernetes/serviceaccount").setSubject(subject);
      return token.setProtectedHeader(key).sign(this.#keys.privateKey);
    }
    const now = Math.floor(Date.now() / 1000);
    const pod = options.pod && { name: options.pod };
    return new SignJWT({ "kubernetes.io": { namespace, pod, serviceaccount: { name, uid: account.uid } } })
      .setProtectedHeader(key)
      .setIssuer(ISSUER)
      .setSubject(subject)
      .setAudience([audience])
      .setIssuedAt(now - 3600)
      .setExpirationTime(now + seconds)
      .sign(this.#keys.privateKey);
  }

  async #serve(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const chunks: Buffer[] = [];
    for await (const chunk of incoming) chunks.push(chunk as Buffer);
    this.calls.push(`${incoming.method} ${incoming.url}`);
    if (this.fault === "hang") return this.onHang(outgoing);
    if (this.fault) return void outgoing.writeHead(this.fault.status ?? 200).end(this.fault.text);
    const { status, json } = await this.#respond(incoming, Buffer.concat(chunks).toString());
    outgoing.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(json));
  }

  async #respond({ method, url = "", headers }: IncomingMessage, body: string): Promise<FakeResponse> {
    const bearer = /^Bearer (.+)$/.exec(headers.authorization ?? "")?.[1] ?? "";
    const caller = await this.#accountOf(bearer, [API_AUDIENCE]);
    if (typeof caller === "string") return failure(401, "Unauthorized");
    const { namespace, name } = caller.account;
    if (!this.delegators.has(`${namespace}/${name}`) || (method === "GET" && !this.allowsReads)) {
      return failure(
        403,
        `User "system:serviceaccount:${namespace}:${name}" cannot do this at the cluster scope`,
      );
    }
    const labels = this.namespaces.get(url.replace("/api/v1/namespaces/", ""));
    if (method === "GET" && labels)
      return { status: 200, json: { kind: "Namespace", metadata: { uid: url, labels } } };
    const [, place = "", of = ""] =
      /^\/api\/v1\/namespaces\/([^/]+)\/serviceaccounts\/([^/]+)$/.exec(url) ?? [];
    const uid = this.#accounts.get(`${place}/${of}`)?.uid;
    if (method === "GET" && uid) {
      const annotations = this.annotations.get(`${place}/${of}`);
      return { status: 200, json: { kind: "ServiceAccount", metadata: { uid, annotations } } };
    }
    if (method !== "POST" || url !== "/apis/authentication.k8s.io/v1/tokenreviews") {
      return failure(404, `nothing at ${url}`, method === "GET" ? { name: url.split("/").at(-1) } : {});
    }
    const { kind = "TokenReview", apiVersion = "authentication.k8s.io/v1", spec } = JSON.parse(body);
    if (kind !== "TokenReview" || apiVersion !== "authentication.k8s.io/v1")
      return failure(400, "no TokenReview");
    return { status: 201, json: { kind, apiVersion, spec, status: await this.#review(spec) } };
  }

  async #review({
    token,
    audiences = [API_AUDIENCE],
  }: {
    token: string;
    audiences?: string[];
  }): Promise<object> {
    const found = await this.#accountOf(token, audiences);
    if (typeof found === "string") return { user: {}, error: `[invalid bearer token, ${found}]` };
    const { namespace, name, uid } = found.account;
    const user = { username: `system:serviceaccount:${namespace}:${name}`, uid };
    return { authenticated: true, user, audiences: found.audiences };
  }

  /** @returns why the token is not good, as text */
  async #accountOf(
    token: string,
    wanted: readonly string[],
  ): Promise<{ account: Account; audiences: string[] } | string> {
    let claims: JWTPayload;
    try {
      claims = (await jwtVerify(token, this.#keys.publicKey)).payload;
    } catch (error) {
      return (error as Error).message;
    }
    const [, , namespace, name] = (claims.sub ?? "").split(":");
    const account = this.#accounts.get(`${namespace}/${name}`);
    const projected = claims["kubernetes.io"] as { serviceaccount: { uid: string } } | undefined;
    const uid = projected?.serviceaccount.uid ?? claims["kubernetes.io/serviceaccount/service-account.uid"];
    if (account?.uid !== uid || !account) return "service account has been deleted";
    // Tokens from Secrets are good for the API alone.
    const own = [claims.aud ?? API_AUDIENCE].flat();
    const audiences = own.filter((audience) => wanted.includes(audience));
    return audiences.length > 0
      ? { account, audiences }
      : "token audiences is invalid for the target audiences";
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

function failure(code: number, message: string, details?: object): FakeResponse {
  const reason = { 401: "Unauthorized", 403: "Forbidden", 404: "NotFound" }[code];
  return { status: code, json: { kind: "Status", status: "Failure", code, reason, message, details } };
}
