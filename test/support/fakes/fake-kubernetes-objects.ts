// The part of a Kubernetes API that keeps namespaces, service accounts, roles and their bindings, and gives tokens of accounts, with the
// answers and limits of the real one.
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";

interface StoredObject {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata: { readonly name: string; readonly labels?: Readonly<Record<string, string>> };
  readonly [more: string]: unknown;
}

interface FakeResponse {
  readonly status: number;
  readonly json: object;
}

const FOLDERS: Readonly<Record<string, string>> = {
  serviceaccounts: "v1 ServiceAccount",
  roles: "rbac.authorization.k8s.io/v1 Role",
  clusterroles: "rbac.authorization.k8s.io/v1 ClusterRole",
  rolebindings: "rbac.authorization.k8s.io/v1 RoleBinding",
  clusterrolebindings: "rbac.authorization.k8s.io/v1 ClusterRoleBinding",
};
const MIN_SECONDS = 600;

const rejection = (status: number, message: string): FakeResponse => ({
  status,
  json: { kind: "Status", apiVersion: "v1", status: "Failure", message, code: status },
});

export class FakeKubernetesObjects implements AsyncDisposable {
  readonly token = "administrator";
  /** By path. */
  readonly objects = new Map<string, StoredObject>();
  /** Kinds that the caller may not make. */
  readonly forbidden = new Set<string>();
  readonly #server: Server;

  private constructor(server: Server) {
    this.#server = server;
    server.on("request", (incoming, outgoing) => void this.#serve(incoming, outgoing));
  }

  static async start(): Promise<FakeKubernetesObjects> {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    return new FakeKubernetesObjects(server);
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  add(path: string, labels: Readonly<Record<string, string>> = {}): void {
    this.objects.set(path, { metadata: { name: path.split("/").at(-1) ?? "", labels } });
  }

  /** Without namespaces. */
  paths(): string[] {
    return [...this.objects.keys()].filter((path) => !/^\/api\/v1\/namespaces\/[^/]+$/.test(path)).sort();
  }

  async #serve(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const body = await text(incoming);
    const isKnown = incoming.headers.authorization === `Bearer ${this.token}`;
    const { method = "", url = "" } = incoming;
    const { status, json } = isKnown
      ? this.#respond(method, url, body === "" ? undefined : JSON.parse(body))
      : rejection(401, "Unauthorized");
    outgoing.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(json));
  }

  #respond(method: string, path: string, body: StoredObject | undefined): FakeResponse {
    if (path === "/version") return { status: 200, json: { major: "1", minor: "34" } };
    if (method === "POST" && path.endsWith("/token")) return this.#newToken(path.slice(0, -6), body);
    if (method === "POST") return this.#create(path, body);
    const found = this.objects.get(path);
    if (!found) return rejection(404, `${path.split("/").at(-2)} "${path.split("/").at(-1)}" not found`);
    if (method === "DELETE") this.objects.delete(path);
    return { status: 200, json: found };
  }

  #create(folder: string, body: StoredObject | undefined): FakeResponse {
    const type = folder.split("/").at(-1) ?? "";
    const [, namespace] = /\/namespaces\/([^/]+)\//.exec(folder) ?? [];
    if (namespace !== undefined && !this.objects.has(`/api/v1/namespaces/${namespace}`))
      return rejection(404, `namespaces "${namespace}" not found`);
    if (!body || FOLDERS[type] !== `${body.apiVersion} ${body.kind}`)
      return rejection(400, "wrong kind of object");
    if (this.forbidden.has(body.kind ?? "")) return rejection(403, `${type} is forbidden`);
    const path = `${folder}/${body.metadata.name}`;
    if (this.objects.has(path)) return rejection(409, `${type} "${body.metadata.name}" already exists`);
    this.objects.set(path, body);
    return { status: 201, json: body };
  }

  #newToken(account: string, body: StoredObject | undefined): FakeResponse {
    if (!this.objects.has(account))
      return rejection(404, `serviceaccounts "${account.split("/").at(-1)}" not found`);
    const { expirationSeconds = 3600 } = (body?.spec ?? {}) as { expirationSeconds?: number };
    if (expirationSeconds < MIN_SECONDS) {
      return rejection(
        422,
        "spec.expirationSeconds: Invalid value: may not specify a duration less than 10 minutes",
      );
    }
    const expirationTimestamp = new Date(Date.now() + expirationSeconds * 1000).toISOString();
    return { status: 201, json: { ...body, status: { token: `token of ${account}`, expirationTimestamp } } };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}
