// Finds the Secrets, ConfigMaps and service accounts that a store or a generator refers to.
import type { KubernetesObject } from "../cluster/objects.ts";
import { Rejection } from "../rejection.ts";
import type { AccessSources } from "./hashicorp-access.ts";
import { type Credential, secretField } from "./server-access.ts";

// biome-ignore lint/suspicious/noExplicitAny: unvalidated user input
export type Settings = any;

export interface StoreContext {
  readonly sources: AccessSources;
  readonly store: KubernetesObject;
  /** Of the resource that reads from the store; empty if there is none. */
  readonly namespace: string;
}

export function storeError({ kind, metadata }: KubernetesObject, reason: string): Rejection {
  return new Rejection("InvalidProviderConfig", `${kind} ${metadata.name}: ${reason}`);
}

/** The reason if a cluster store logs in per namespace, but no namespace was given. */
export const OF_EACH_NAMESPACE = "OfEachNamespace";

/** Only a ClusterSecretStore may refer to other namespaces. */
export function namespaceOf({ store, namespace }: StoreContext, selector: Settings): string {
  const found = store.kind === "ClusterSecretStore" ? (selector.namespace ?? namespace) : namespace;
  if (found === "") throw new Rejection(OF_EACH_NAMESPACE, "the reference has no namespace");
  return found;
}

export function secretText(context: StoreContext, selector: Settings, field = "token"): Credential {
  if (!selector?.name) throw storeError(context.store, "a reference to a Secret has no name");
  const namespace = namespaceOf(context, selector);
  const { cluster } = context.sources;
  return () => secretField(cluster, { namespace, name: selector.name, field: selector.key || field });
}

/** @param provider `caProvider` */
export async function textOfProvider(context: StoreContext, provider: Settings): Promise<string> {
  const { type, name, key = "ca.crt" } = provider;
  const { cluster } = context.sources;
  const namespace = namespaceOf(context, provider);
  if (type !== "ConfigMap") return secretField(cluster, { namespace, name, field: key });
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/configmaps/${encodeURIComponent(name)}`;
  const map = await cluster.get<{ data?: Readonly<Record<string, string>> }>(path);
  const text = map?.data?.[key];
  if (text !== undefined) return text;
  throw storeError(context.store, `caProvider: the ConfigMap ${namespace}/${name} has no "${key}"`);
}
