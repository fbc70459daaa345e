// Objects of the Kubernetes API, and the calls that the operator makes for them.
import { Limiter } from "#apps/agent/process/backoff.ts";
import {
  callKubernetes,
  type KubernetesCall,
  type KubernetesEndpoint,
  KubernetesError,
} from "#integrations/kubernetes/call-kubernetes.ts";

export interface KubernetesObject {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata: ObjectMetadata;
  /** Not validated: every reader checks what it uses. */
  // biome-ignore lint/suspicious/noExplicitAny: the shape belongs to the resource's kind
  readonly spec?: any;
  // biome-ignore lint/suspicious/noExplicitAny: the shape belongs to the resource's kind
  readonly status?: any;
}

export interface ObjectMetadata {
  readonly name: string;
  readonly namespace?: string;
  readonly uid: string;
  readonly generation?: number;
  readonly resourceVersion?: string;
  readonly deletionTimestamp?: string;
  readonly finalizers?: readonly string[];
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly ownerReferences?: readonly OwnerReference[];
  readonly managedFields?: readonly ManagedFields[];
}

/** The fields that one manager has set, prefixed with `f:` (server-side apply, `managedFields`). */
interface ManagedFields {
  readonly manager?: string;
  // biome-ignore lint/suspicious/noExplicitAny: the shape belongs to the resource's kind
  readonly fieldsV1?: any;
}

export interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller?: boolean;
}

export interface SecretObject extends KubernetesObject {
  readonly type?: string;
  readonly immutable?: boolean;
  /** Base64. */
  readonly data?: Readonly<Record<string, string>>;
}

/** A kind of resources, by its place in the API. */
export interface ResourceKind {
  readonly kind: string;
  /** Empty for the core group. */
  readonly group: string;
  /** The newest first: a cluster may have only an older one. */
  readonly versions: readonly string[];
  readonly plural: string;
  readonly isClusterScoped?: true;
}

export const SECRETS: ResourceKind = { kind: "Secret", group: "", versions: ["v1"], plural: "secrets" };

/** @param namespace all if absent */
export function pathOf(kind: ResourceKind, version: string, namespace?: string): string {
  const group = kind.group === "" ? `/api/${version}` : `/apis/${kind.group}/${version}`;
  const place = namespace === undefined ? "" : `/namespaces/${encodeURIComponent(namespace)}`;
  return `${group}${place}/${kind.plural}`;
}

/** Path of one object, as the API returned it. */
export function pathTo(kind: ResourceKind, { apiVersion = "", metadata }: KubernetesObject): string {
  return `${pathOf(kind, apiVersion.split("/").at(-1) ?? "", metadata.namespace)}/${metadata.name}`;
}

const MERGE_PATCH = "application/merge-patch+json";
/** More concurrency would slow a busy API server for all its clients. */
const MAX_CALLS = 8;
/** A call that times out is retried, which does not help a busy API server. */
const TIMEOUT_MS = 30_000;

export class ClusterClient {
  readonly endpoint: KubernetesEndpoint;
  readonly #timeoutMs: number;
  readonly #limiter = new Limiter(MAX_CALLS);

  constructor(endpoint: KubernetesEndpoint, timeoutMs = TIMEOUT_MS) {
    this.endpoint = endpoint;
    this.#timeoutMs = timeoutMs;
  }

  /** @returns undefined when it does not exist. @throws KubernetesError */
  async get<T>(path: string, accept = "application/json", timeoutMs?: number): Promise<T | undefined> {
    try {
      return JSON.parse(await this.#call({ method: "GET", path, accept }, timeoutMs)) as T;
    } catch (error) {
      if (error instanceof KubernetesError && error.status === 404) return undefined;
      throw error;
    }
  }

  async create<T>(path: string, object: object): Promise<T> {
    return JSON.parse(await this.#send("POST", path, object)) as T;
  }

  /** Fails with 409 when the object changed since its `resourceVersion`. */
  async replace<T>(path: string, object: object): Promise<T> {
    return JSON.parse(await this.#send("PUT", path, object)) as T;
  }

  /** A JSON merge patch (RFC 7396): `null` removes a member, lists are replaced. */
  async merge(path: string, changes: object): Promise<void> {
    await this.#call({
      method: "PATCH",
      path,
      body: JSON.stringify(changes),
      contentType: MERGE_PATCH,
    });
  }

  /** Does nothing if it does not exist. */
  async delete(path: string): Promise<void> {
    try {
      await this.#call({ method: "DELETE", path });
    } catch (error) {
      if (!(error instanceof KubernetesError) || error.status !== 404) throw error;
    }
  }

  /** Labels and annotations of a namespace. @throws KubernetesError */
  async namespace(name: string): Promise<Pick<ObjectMetadata, "labels" | "annotations">> {
    const found = await this.get<KubernetesObject>(`/api/v1/namespaces/${encodeURIComponent(name)}`);
    return found?.metadata ?? {};
  }

  secret(namespace: string, name: string): Promise<SecretObject | undefined> {
    return this.get(secretPath(namespace, name));
  }

  serviceAccount(namespace: string, name: string): Promise<KubernetesObject | undefined> {
    const place = `${encodeURIComponent(namespace)}/serviceaccounts/${encodeURIComponent(name)}`;
    return this.get(`/api/v1/namespaces/${place}`);
  }

  async tokenOf(
    namespace: string,
    account: string,
    { audiences, expirationSeconds }: { audiences: readonly string[]; expirationSeconds: number },
  ): Promise<string> {
    const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/serviceaccounts/${encodeURIComponent(account)}/token`;
    const spec = { audiences, expirationSeconds };
    const made = await this.create<{ status: { token: string } }>(path, {
      apiVersion: "authentication.k8s.io/v1",
      kind: "TokenRequest",
      spec,
    });
    return made.status.token;
  }

  #send(method: "POST" | "PUT", path: string, object: object): Promise<string> {
    return this.#call({ method, path, body: JSON.stringify(object) });
  }

  #call(call: KubernetesCall, timeoutMs = this.#timeoutMs): Promise<string> {
    return this.#limiter.run(() => callKubernetes(this.endpoint, call, timeoutMs));
  }
}

export function secretPath(namespace: string, name = ""): string {
  const folder = `/api/v1/namespaces/${encodeURIComponent(namespace)}/secrets`;
  return name === "" ? folder : `${folder}/${encodeURIComponent(name)}`;
}
