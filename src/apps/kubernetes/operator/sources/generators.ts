// External Secrets generators for dynamic credentials: VaultDynamicSecret, also as a ClusterGenerator
// (https://external-secrets.io/latest/api/generator/vault/).
import type { Envelope } from "#lib/client/envelope.ts";
import type { JsonObject } from "#lib/client/json-text.ts";
import { storeAt } from "../access/external-access.ts";
import type { AccessSources } from "../access/hashicorp-access.ts";
import type { Settings } from "../access/store-context.ts";
import type { KubernetesObject } from "../cluster/objects.ts";
import { Rejection } from "../rejection.ts";
import type { SecretData } from "../target/target.ts";
import { dataOf, type ResourceCall } from "./source.ts";

const API = "/apis/generators.external-secrets.io/v1alpha1";
const KIND = "VaultDynamicSecret";

export class Generators {
  readonly #call: ResourceCall;
  readonly #sources: AccessSources;
  /** When the first of their credentials is renewed or replaced. */
  dueAtMs = Number.POSITIVE_INFINITY;

  constructor(call: ResourceCall, sources: AccessSources) {
    this.#call = call;
    this.#sources = sources;
  }

  /** Reuses credentials until they expire, unlike the original operator. @throws Rejection */
  async read(reference: { readonly kind?: string; readonly name: string }): Promise<SecretData> {
    const generator = await this.#find(reference);
    const { spec } = generator;
    const namespace = this.#call.owner.metadata.namespace ?? "";
    const { access } = await storeAt({ sources: this.#sources, store: generator, namespace }, spec.provider);
    const { cache } = await this.#call.open(access);
    const { method = "GET", path, parameters, getParameters = {} } = spec;
    const { envelope, dueAtMs = this.dueAtMs } = await cache.read({
      method: methodOf(method),
      path: String(path).replace(/^\/+/, ""),
      query: method === "GET" ? pairs(getParameters) : [],
      data: method === "GET" ? undefined : (parameters ?? {}),
    });
    this.dueAtMs = Math.min(this.dueAtMs, dueAtMs);
    return dataOf(partOf(envelope, spec.resultType));
  }

  async #find({ kind = KIND, name }: { readonly kind?: string; readonly name: string }) {
    const { cluster, owner } = this.#call;
    const isClusterScoped = kind === "ClusterGenerator";
    if (!isClusterScoped && kind !== KIND) throw unsupported(kind);
    const place = isClusterScoped
      ? "clustergenerators"
      : `namespaces/${encodeURIComponent(owner.metadata.namespace ?? "")}/vaultdynamicsecrets`;
    const found = await cluster.get<KubernetesObject>(`${API}/${place}/${encodeURIComponent(name)}`);
    if (!found) throw new Rejection("InvalidSpec", `there is no ${kind} "${name}"`);
    if (!isClusterScoped) return { ...found, kind };
    if (found.spec.kind !== KIND) throw unsupported(found.spec.kind);
    return { ...found, kind, spec: found.spec.generator?.vaultDynamicSecretSpec ?? {} };
  }
}

function unsupported(kind: string): Rejection {
  return new Rejection("InvalidSpec", `the generator "${kind}" is not supported: use ${KIND}`);
}

function methodOf(method: string): "GET" | "POST" | "PUT" {
  if (method === "GET" || method === "POST" || method === "PUT") return method;
  throw new Rejection("InvalidSpec", `the generator's method is "${method}": write GET, POST or PUT`);
}

function pairs(parameters: Readonly<Record<string, readonly string[]>>): [string, string][] {
  return Object.entries(parameters).flatMap(([name, values]) =>
    values.map((value): [string, string] => [name, value]),
  );
}

function partOf(envelope: Envelope, part: Settings = "Data"): JsonObject {
  const { auth, data = {} } = envelope;
  if (part === "Data") return data;
  const login: JsonObject = auth
    ? {
        client_token: auth.clientToken,
        accessor: auth.accessor,
        policies: [...(auth.policies ?? [])],
        lease_duration: auth.leaseDurationSeconds,
        renewable: auth.renewable,
      }
    : {};
  if (part === "Auth") return login;
  return {
    request_id: envelope.requestId,
    lease_id: envelope.leaseId,
    lease_duration: envelope.leaseDurationSeconds,
    renewable: envelope.renewable,
    data,
    ...(auth && { auth: login }),
  };
}
