// Service accounts, their keys and the policies of resources, as Google Cloud keeps them. It verifies each statement for a token with the
// public key, and hears of a new account one call late.
import assert from "node:assert/strict";
import { generateKeyPairSync, type KeyObject, randomUUID } from "node:crypto";
import { decodeJwt, decodeProtectedHeader, jwtVerify } from "jose";
import { invalidParameter } from "#test/clouds/api-limits.ts";
import { type FakeRequest, type FakeResponse, FakeVault } from "#test/fakes/fake-vault.ts";

export const ORIGINS = ["iam", "iamcredentials", "pubsub", "storage", "cloudresourcemanager"].map(
  (name) => `https://${name}.googleapis.com`,
);
export const COFFER = "coffer@web.iam.gserviceaccount.com";
export const ROBOT = "robot@web.iam.gserviceaccount.com";

interface Policy {
  etag: string;
  bindings: { role: string; members: string[]; condition?: object }[];
}

/** Each of the two belongs to every second key: a mistaken one is noticed, and none has to be made for each account. */
const pairs = [0, 1].map(() => generateKeyPairSync("rsa", { modulusLength: 2048 }));

export class FakeIam implements AsyncDisposable {
  readonly accounts = new Set([COFFER, ROBOT]);
  /** By their ids. */
  readonly keys = new Map<string, { readonly account: string; readonly publicKey: KeyObject }>();
  /** By host and path of the resource. */
  readonly policies = new Map<string, Policy>();
  /** Keys are not found yet. */
  isLate = false;
  /** Who asks may not look up accounts. */
  isHidden = false;
  /** Statements for tokens that were rejected. */
  rejectedStatements = 0;
  /** For the ends of tokens. */
  nowMs = () => Date.now();
  #made = 0;
  readonly #heardOf = new Set<string>();
  readonly #server: FakeVault;

  private constructor(server: FakeVault) {
    this.#server = server;
  }

  static async start(): Promise<FakeIam> {
    let iam: FakeIam | undefined;
    // A response that needs a verification is sent when there is one.
    const server = await FakeVault.start((request, response) => {
      iam?.respond(request).then(({ status = 200, json = {} }) => {
        response.writeHead(status, { "Content-Type": "application/json" }).end(JSON.stringify(json));
      });
      return undefined;
    });
    iam = new FakeIam(server);
    return iam;
  }

  get address(): string {
    return this.#server.address;
  }

  /** @returns its key file */
  newKey(account: string): { id: string; file: string } {
    const { privateKey, publicKey } = pairs[this.#made++ % pairs.length] ?? assert.fail();
    const id = randomUUID();
    this.keys.set(id, { account, publicKey });
    const file = {
      type: "service_account",
      client_email: account,
      private_key_id: id,
      project_id: "web",
      private_key: privateKey.export({ type: "pkcs8", format: "pem" }),
      token_uri: `${this.address}/token`,
    };
    return { id, file: JSON.stringify(file) };
  }

  /** Roles of an account, by resource. */
  rolesOf(account: string): Record<string, string[]> {
    const found = [...this.policies].map(([resource, { bindings }]) => {
      const own = bindings.filter(({ members }) => members.includes(`serviceAccount:${account}`));
      return [resource, own.map(({ role }) => role)] as const;
    });
    return Object.fromEntries(found.filter(([, roles]) => roles.length > 0));
  }

  async respond({ method, url, headers, body }: FakeRequest): Promise<FakeResponse> {
    const { pathname } = new URL(url, "http://google");
    if (pathname === "/token") return await this.#tokenFor(new URLSearchParams(body));
    if (headers.authorization !== `Bearer token of ${COFFER}`) return rejection(401, "UNAUTHENTICATED");
    const sent = body === "" ? {} : JSON.parse(body);
    const [, place = "", action] =
      /^\/(.*?)(?:[:/]((?:get|set)IamPolicy|generateAccessToken))?$/.exec(pathname) ?? [];
    if (action === "getIamPolicy") return { json: this.#policyOf(place) };
    if (action === "setIamPolicy") return this.#setPolicy(place, sent.policy);
    const [account = "", folder, key = ""] =
      place.split("/serviceAccounts")[1]?.slice(1).split("/").map(decodeURIComponent) ?? [];
    if (action) {
      const expireTime = new Date(this.nowMs() + Number.parseInt(sent.lifetime, 10) * 1000).toISOString();
      return this.accounts.has(account)
        ? { json: { accessToken: `token of ${account}`, expireTime } }
        : rejection(404, "NOT_FOUND");
    }
    if (account === "") return this.#create(sent.accountId, sent.serviceAccount?.displayName);
    // Whether something exists in any project is nobody's business (https://cloud.google.com/iam/docs/reference/rest/v1/projects.serviceAccounts/get).
    if (!this.accounts.has(account))
      return place.includes("/projects/-/")
        ? rejection(403, "PERMISSION_DENIED")
        : rejection(404, "NOT_FOUND");
    if (this.isHidden && method === "GET") return rejection(403, "PERMISSION_DENIED");
    if (folder === "keys") return this.#changeKey(method, account, key);
    if (method === "DELETE") {
      this.accounts.delete(account);
      for (const [id, one] of this.keys) if (one.account === account) this.keys.delete(id);
    }
    return { json: { email: account, projectId: "web" } };
  }

  async #tokenFor(form: URLSearchParams): Promise<FakeResponse> {
    const assertion = form.get("assertion") ?? "";
    const { account = "", publicKey } = this.keys.get(decodeProtectedHeader(assertion).kid ?? "") ?? {};
    const expected = { issuer: account, audience: `${this.address}/token` };
    const isValid =
      publicKey &&
      (await jwtVerify(assertion, publicKey, expected).then(
        () => true,
        () => false,
      ));
    if (isValid && decodeJwt(assertion).scope === "nonsense") {
      this.rejectedStatements++;
      return { status: 400, json: { error: "invalid_scope" } };
    }
    return isValid
      ? { json: { access_token: `token of ${account}`, expires_in: 3600 } }
      : { status: 400, json: { error: "invalid_grant" } };
  }

  #create(id: string, displayName = ""): FakeResponse {
    const email = `${id}@web.iam.gserviceaccount.com`;
    const invalid =
      invalidParameter("google-iam", "CreateServiceAccountRequest", [["accountId", id]]) ??
      invalidParameter("google-iam", "ServiceAccount", [["displayName", displayName]]);
    if (invalid) return rejection(400, "INVALID_ARGUMENT", invalid);
    if (this.accounts.has(email)) return rejection(409, "ALREADY_EXISTS");
    this.accounts.add(email);
    return { json: { email, projectId: "web" } };
  }

  #changeKey(method: string, account: string, id: string): FakeResponse {
    if (this.isLate && method !== "POST") return rejection(404, "NOT_FOUND");
    if (method === "DELETE") return this.keys.delete(id) ? { json: {} } : rejection(404, "NOT_FOUND");
    if (method === "GET") return this.keys.has(id) ? { json: {} } : rejection(404, "NOT_FOUND");
    const made = this.newKey(account);
    const name = `projects/web/serviceAccounts/${account}/keys/${made.id}`;
    return { json: { name, privateKeyData: Buffer.from(made.file).toString("base64") } };
  }

  #policyOf(place: string): Policy {
    return this.policies.get(place) ?? { etag: "0", bindings: [] };
  }

  #setPolicy(place: string, { etag, bindings }: Policy): FakeResponse {
    if (etag !== this.#policyOf(place).etag) return rejection(409, "ABORTED");
    const members = bindings.flatMap((one) => one.members);
    const early = members.find(
      (member) => member.startsWith("serviceAccount:coffer-") && !this.#heardOf.has(member),
    );
    if (early !== undefined) {
      this.#heardOf.add(early);
      return rejection(400, "INVALID_ARGUMENT", `Service account ${early} does not exist.`);
    }
    this.policies.set(place, { etag: String(Number(etag) + 1), bindings });
    return { json: {} };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server[Symbol.asyncDispose]();
  }
}

function rejection(code: number, status: string, message = status): FakeResponse {
  return { status: code, json: { error: { code, status, message } } };
}
