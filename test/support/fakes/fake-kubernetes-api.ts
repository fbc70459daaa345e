// A Kubernetes API server that holds one pod, others of its StatefulSet, and a list of neighbors: checks what it is
// asked as the real one does, and applies JSON Patches by RFC 6902, whole or not at all.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";

type Json = null | boolean | number | string | Json[] | { [name: string]: Json };

interface Operation {
  op: string;
  path: string;
  value: Json;
}

interface Pod {
  metadata: { name: string; labels?: Record<string, string>; [more: string]: Json | undefined };
}

interface StoredObject {
  metadata: { resourceVersion: string; managedFields?: Json[] };
  [more: string]: Json;
}

const PODS = "/api/v1/namespaces/vault/pods";

export class FakeKubernetesApi implements AsyncDisposable {
  /** The pod's present state. */
  pod: Pod;
  /** Other pods, by name. */
  readonly others = new Map<string, Pod>();
  /** Other objects in the namespace `vault`, by label. */
  readonly neighbours: { readonly label: string; readonly status: Json }[] = [];
  /** Objects of other kinds, by path. */
  readonly objects = new Map<string, StoredObject>();
  /** Every patch that was applied. */
  readonly patches: Operation[][] = [];
  /** Rejected with this, while it is set. */
  rejection: { status: number; message: string } | undefined;
  /** The token that is good now. */
  token = "first-token";
  readonly folder: string;
  readonly #server: Server;

  private constructor(server: Server, folder: string, labels: Record<string, string> | undefined) {
    this.#server = server;
    this.folder = folder;
    this.pod = podOf("coffer-0", "coffer", labels);
    server.on("request", (incoming, outgoing) => void this.#serve(incoming, outgoing));
  }

  static async start(labels?: Record<string, string>): Promise<FakeKubernetesApi> {
    const made = await makeSelfSignedCertificate({ names: ["kubernetes"], addresses: ["127.0.0.1"] });
    const folder = mkdtempSync(join(tmpdir(), "coffer-kubernetes-"));
    writeFileSync(join(folder, "ca.crt"), made.certificatePem);
    const server = createServer({ cert: made.certificatePem, key: made.keyPem });
    const api = new FakeKubernetesApi(server, folder, labels);
    api.rotateToken(api.token);
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    return api;
  }

  addPod(name: string, statefulSet: string, labels: Record<string, string>): void {
    this.others.set(name, podOf(name, statefulSet, labels));
  }

  /** Those with a label, given as `name=value`. */
  podsWith(label: string): Pod[] {
    const [name = "", value] = label.split("=");
    return [this.pod, ...this.others.values()].filter(({ metadata }) => metadata.labels?.[name] === value);
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** A new token, in the file too; projected tokens end with a newline in no cluster, in some tests' they do. */
  rotateToken(token: string): void {
    this.token = token;
    writeFileSync(join(this.folder, "token"), `${token}\n`);
  }

  async #serve(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const chunks: Buffer[] = [];
    for await (const chunk of incoming) chunks.push(chunk as Buffer);
    const { status, json } = this.#respond(incoming, Buffer.concat(chunks).toString());
    outgoing.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(json));
  }

  #respond({ method, url, headers }: IncomingMessage, body: string): { status: number; json: unknown } {
    if (this.rejection) return failure(this.rejection.status, this.rejection.message);
    if (headers.authorization !== `Bearer ${this.token}`) return failure(401, "Unauthorized");
    const { pathname, searchParams } = new URL(url ?? "", "https://kubernetes");
    if (method === "GET" && pathname === PODS) {
      const selector = searchParams.get("labelSelector");
      const found = this.neighbours.filter(({ label }) => label === selector);
      const items = [...found.map(({ status }) => ({ status })), ...this.podsWith(selector ?? "")];
      return { status: 200, json: { kind: "PodList", items } };
    }
    const object = this.objects.get(pathname);
    if (object) {
      const manager = searchParams.get("fieldManager") ?? "";
      return this.#object(pathname, object, { method, body, manager });
    }
    const name = pathname.startsWith(`${PODS}/`) ? pathname.slice(PODS.length + 1) : "";
    const pod = name === this.pod.metadata.name ? this.pod : this.others.get(name);
    if (pod === undefined) return failure(404, `nothing at ${url}`);
    if (method === "GET") return { status: 200, json: pod };
    if (method !== "PATCH") return failure(405, "method not allowed");
    if (headers["content-type"] !== "application/json-patch+json") return failure(415, "unsupported patch");
    return this.#patch(pod, JSON.parse(body) as Operation[]);
  }

  /** Each patch makes a new version, which patches may test, and its sender a manager of the fields that it changed. */
  #object(
    path: string,
    object: StoredObject,
    { method, body, manager }: { method: string | undefined; body: string; manager: string },
  ): { status: number; json: unknown } {
    if (method !== "PATCH") return { status: 200, json: object };
    const changed = structuredClone(object);
    try {
      for (const operation of JSON.parse(body) as Operation[]) apply(changed, operation);
    } catch (error) {
      return failure(422, (error as Error).message);
    }
    const { managedFields = [] } = changed.metadata;
    if (!isDeepStrictEqual(changed.webhooks, object.webhooks))
      managedFields.push({ manager, operation: "Update" });
    changed.metadata = {
      resourceVersion: String(Number(object.metadata.resourceVersion) + 1),
      managedFields,
    };
    this.objects.set(path, changed);
    return { status: 200, json: changed };
  }

  #patch(pod: Pod, operations: Operation[]): { status: number; json: unknown } {
    const changed = structuredClone(pod);
    try {
      for (const operation of operations) apply(changed, operation);
    } catch (error) {
      return failure(422, (error as Error).message);
    }
    for (const [name, value] of Object.entries(changed.metadata.labels ?? {})) {
      if (!/^([A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?)?$/.test(value))
        return failure(422, `label ${name}: ${value}`);
    }
    if (pod === this.pod) {
      this.pod = changed;
      this.patches.push(operations);
    } else this.others.set(changed.metadata.name, changed);
    return { status: 200, json: changed };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    rmSync(this.folder, { recursive: true });
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

function podOf(name: string, statefulSet: string, labels?: Record<string, string>): Pod {
  const owner = { kind: "StatefulSet", name: statefulSet, uid: `uid of ${statefulSet}`, controller: true };
  return { metadata: { name, ownerReferences: [owner], ...(labels && { labels }) } };
}

function failure(code: number, message: string): { status: number; json: unknown } {
  return { status: code, json: { kind: "Status", status: "Failure", code, message } };
}

/** `add`, `replace` and `test` of a member: its parent must exist, and for `replace` it itself. */
function apply(document: object, { op, path, value }: Operation): void {
  const parts = path
    .split("/")
    .slice(1)
    .map((part) => part.replaceAll("~1", "/").replaceAll("~0", "~"));
  const last = parts.pop();
  let parent: unknown = document;
  for (const part of parts) parent = (parent as Record<string, unknown> | undefined)?.[part];
  if (last === undefined || typeof parent !== "object" || parent === null)
    throw new Error(`no parent of ${path}`);
  if (op === "replace" && !Object.hasOwn(parent, last)) throw new Error(`nothing to replace at ${path}`);
  const present = (parent as Record<string, unknown>)[last];
  if (op === "test") {
    if (present !== value) throw new Error(`${path} is ${present}, not ${value}`);
    return;
  }
  if (op !== "add" && op !== "replace") throw new Error(`unknown operation ${op}`);
  (parent as Record<string, unknown>)[last] = value;
}
