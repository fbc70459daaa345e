// The part of a Kubernetes API that keeps objects of any kind, lists them in pages and tells who watches of changes. It knows their
// versions as the real one does, and can lose changes, reject calls and end watches.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { ClusterClient, type KubernetesObject } from "#apps/kubernetes/operator/cluster/objects.ts";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";

type StoredObject = KubernetesObject & { readonly data?: Readonly<Record<string, string>> };
type Changes = Partial<StoredObject> & Readonly<Record<string, unknown>>;

interface Change {
  readonly type: "ADDED" | "MODIFIED" | "DELETED";
  readonly path: string;
  readonly object: StoredObject;
  readonly version: number;
}

interface Watcher {
  readonly response: ServerResponse;
  readonly wants: (change: Change) => boolean;
}

export interface ApiCall {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
}

/** Status and message instead of a response, `hang`: no response, `end`: a whole, but empty one. */
export type Fault = readonly [status: number, message: string] | "hang" | "end" | undefined;

export class FakeResources implements AsyncDisposable {
  /** By path. */
  readonly objects = new Map<string, StoredObject>();
  readonly calls: ApiCall[] = [];
  /** Asked before each answer. */
  fault: (call: ApiCall) => Fault | Promise<Fault> = () => undefined;
  readonly folder = mkdtempSync(join(tmpdir(), "coffer-resources-"));
  readonly #server: Server;
  readonly #changes: Change[] = [];
  readonly #watchers = new Set<Watcher>();
  #version = 100;
  /** Changes before this version are forgotten. */
  #oldest = 0;

  private constructor(server: Server, ca: string) {
    this.#server = server;
    writeFileSync(join(this.folder, "ca.crt"), ca);
    writeFileSync(join(this.folder, "token"), "token");
    server.on("request", (incoming, outgoing) => void this.#serve(incoming, outgoing));
  }

  static async start(): Promise<FakeResources> {
    const made = await makeSelfSignedCertificate({ names: ["kubernetes"], addresses: ["127.0.0.1"] });
    const server = createServer({ cert: made.certificatePem, key: made.keyPem });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    return new FakeResources(server, made.certificatePem);
  }

  get client(): ClusterClient {
    const { port } = this.#server.address() as AddressInfo;
    return new ClusterClient({ host: "127.0.0.1", port, serviceAccount: this.folder });
  }

  /** Creates or replaces an object. @param path of the object */
  put(path: string, object: Changes): StoredObject {
    const before = this.objects.get(path);
    const [namespace] = /(?<=\/namespaces\/)[^/]+(?=\/)/.exec(path) ?? [];
    const version = ++this.#version;
    const isSame = JSON.stringify(before?.spec) === JSON.stringify(object.spec);
    const { generation = 0, uid = `uid-${version}` } = before?.metadata ?? {};
    const metadata = {
      ...object.metadata,
      name: path.split("/").at(-1) ?? "",
      ...(namespace !== undefined && { namespace }),
      uid,
      generation: isSame && before ? generation : generation + 1,
      resourceVersion: String(version),
    };
    const [, apiVersion = ""] =
      /^\/(?:api|apis)\/(.+?)\/(?:namespaces\/[^/]+\/)?[^/]+\/[^/]+$/.exec(path) ?? [];
    const stored = { apiVersion, ...object, metadata };
    this.objects.set(path, stored);
    this.#tell({ type: before ? "MODIFIED" : "ADDED", path, object: stored, version });
    return stored;
  }

  delete(path: string): void {
    const object = this.objects.get(path);
    if (!object) return;
    this.objects.delete(path);
    const version = ++this.#version;
    const metadata = { ...object.metadata, resourceVersion: String(version) };
    this.#tell({ type: "DELETED", path, object: { ...object, metadata }, version });
  }

  /** Ends all watches, and forgets the changes that they would continue with. */
  compact(): void {
    this.#oldest = this.#version;
    this.endWatches();
  }

  endWatches(): void {
    for (const { response } of this.#watchers) response.end();
    this.#watchers.clear();
  }

  #tell(change: Change): void {
    this.#changes.push(change);
    for (const { response, wants } of this.#watchers) if (wants(change)) response.write(lineOf(change));
  }

  async #serve(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await text(incoming);
    const { pathname: path, searchParams: query } = new URL(incoming.url ?? "", "https://kubernetes");
    const call = { method: incoming.method ?? "", path, query };
    this.calls.push(call);
    const fault = await this.fault(call);
    if (fault === "hang") return;
    if (fault === "end") return void response.end();
    if (!fault && query.get("watch") === "true") return this.#watch(call, response);
    const [status, json] = fault
      ? failure(...fault)
      : this.#respond(call, body === "" ? {} : (JSON.parse(body) as Changes));
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(json));
  }

  #watch({ path, query }: ApiCall, response: ServerResponse): void {
    const from = Number(query.get("resourceVersion"));
    response.writeHead(200).flushHeaders();
    if (from < this.#oldest) {
      const object = { kind: "Status", code: 410, message: "too old resource version" };
      return void response.end(`${JSON.stringify({ type: "ERROR", object })}\n`);
    }
    const wants = (change: Change) => isIn(path, change.path) && isSelected(change.object, query);
    for (const change of this.#changes)
      if (change.version > from && wants(change)) response.write(lineOf(change));
    const watcher = { response, wants };
    this.#watchers.add(watcher);
    response.once("close", () => this.#watchers.delete(watcher));
  }

  #respond({ method, path, query }: ApiCall, body: Changes): readonly [number, unknown] {
    if (method === "POST") return this.#create(path, withManager(body, query.get("fieldManager")));
    const place = path.replace(/\/status$/, "");
    const present = this.objects.get(place);
    if (!present && method === "GET" && !isObject(path)) return this.#list(path, query);
    if (!present) return failure(404, `${path} not found`);
    if (method === "DELETE") this.delete(place);
    if (method !== "PATCH" && method !== "PUT") return [200, present];
    const { resourceVersion } = body.metadata ?? {};
    const hasChanged = resourceVersion !== undefined && resourceVersion !== present.metadata.resourceVersion;
    if (hasChanged) return failure(409, "the object has been modified");
    const next = method === "PUT" ? body : (merged(present, body) as Changes);
    return [200, this.put(place, withManager(next, query.get("fieldManager"), present))];
  }

  #create(path: string, body: Changes): readonly [number, unknown] {
    if (path.endsWith("/token")) return [201, { ...body, status: { token: "token" } }];
    const place = `${path}/${body.metadata?.name ?? `made-${this.#version}`}`;
    return this.objects.has(place) ? failure(409, "already exists") : [201, this.put(place, body)];
  }

  #list(path: string, query: URLSearchParams): readonly [number, unknown] {
    const all = [...this.objects].filter(([place, object]) => isIn(path, place) && isSelected(object, query));
    const from = Number(query.get("continue"));
    const end = from + Number(query.get("limit") ?? all.length);
    const items = all.slice(from, end).map(([, object]) => object);
    const metadata = {
      resourceVersion: String(this.#version),
      ...(end < all.length && { continue: String(end) }),
    };
    return [200, { kind: "List", metadata, items }];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
    rmSync(this.folder, { recursive: true });
  }
}

function failure(code: number, message: string): readonly [number, unknown] {
  return [code, { kind: "Status", status: "Failure", code, message }];
}

function lineOf({ type, object }: Change): string {
  return `${JSON.stringify({ type, object })}\n`;
}

/** `…/namespaces/shop/secrets/db` is an object, `…/namespaces/shop/secrets` a folder. */
function isObject(path: string): boolean {
  const parts = path.replace(/^\/(api|apis\/[^/]+)\/[^/]+\//, "").split("/");
  return parts[0] === "namespaces" ? parts.length !== 3 : parts.length === 2;
}

/** Folders may leave out the namespace. */
function isIn(folder: string, path: string): boolean {
  const own = path.split("/").slice(0, -1).join("/");
  return own === folder || own.replace(/\/namespaces\/[^/]+/, "") === folder;
}

function isSelected({ metadata }: StoredObject, query: URLSearchParams): boolean {
  const label = query.get("labelSelector");
  const name = query.get("fieldSelector")?.replace("metadata.name=", "");
  return (label === null || label in (metadata.labels ?? {})) && (name ?? metadata.name) === metadata.name;
}

/** Notes who has set which label, annotation and value last, as the API does. */
function withManager(next: Changes, manager: string | null, before?: StoredObject): Changes {
  if (manager === null) return next;
  const known = before?.metadata.managedFields ?? [];
  const managers = new Set([...known.map((one) => one.manager ?? ""), manager]);
  const partsOf = ({ metadata, data = {} }: Partial<StoredObject>) =>
    ({ labels: metadata?.labels ?? {}, annotations: metadata?.annotations ?? {}, data }) as const;
  const [parts, old] = [partsOf(next), partsOf(before ?? {})];
  const fieldsOf = (owner: string, part: keyof typeof parts) => {
    const had = known.find((one) => one.manager === owner)?.fieldsV1 ?? {};
    const names = Object.keys(parts[part]).filter((name) =>
      parts[part][name] === old[part][name]
        ? { ...had["f:metadata"], ...had }[`f:${part}`]?.[`f:${name}`]
        : owner === manager,
    );
    return Object.fromEntries(names.map((name) => [`f:${name}`, {}]));
  };
  const managedFields = [...managers].map((owner) => ({
    manager: owner,
    fieldsV1: {
      "f:data": fieldsOf(owner, "data"),
      "f:metadata": {
        "f:labels": fieldsOf(owner, "labels"),
        "f:annotations": fieldsOf(owner, "annotations"),
      },
    },
  }));
  return { ...next, metadata: { name: "", uid: "", ...next.metadata, managedFields } };
}

/** By RFC 7396. */
function merged(target: unknown, patch: unknown): unknown {
  if (patch === null || typeof patch !== "object" || Array.isArray(patch)) return patch;
  const result: Record<string, unknown> = { ...(target as object) };
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) delete result[name];
    else result[name] = merged(result[name], value);
  }
  return result;
}
