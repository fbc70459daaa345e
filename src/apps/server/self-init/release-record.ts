// The ID of the cluster that a StatefulSet's pods serve, in a ConfigMap. It protects the pods that have no
// record of their own (docs/decisions/self-initialization.md).
import {
  callKubernetes,
  type KubernetesEndpoint,
  kubernetesEndpoint,
} from "#integrations/kubernetes/call-kubernetes.ts";
import type { EnvironmentVariables } from "#lib/config-reader/read-context.ts";

export interface ReleaseRecord {
  /** For messages. */
  readonly name: string;
  /** What the ConfigMap held when the container started. */
  readonly id: string | undefined;
  /** @throws Error with the cause */
  write(id: string): Promise<void>;
}

/** The kubelet reads the record into a variable, so that a start does not depend on a call of the API. */
export function releaseRecord(
  environment: EnvironmentVariables,
  endpoint: KubernetesEndpoint | undefined = kubernetesEndpoint(environment),
): ReleaseRecord | undefined {
  const { COFFER_CLUSTER_CONFIGMAP: name, COFFER_CLUSTER_OWNER: owner } = environment;
  const { VAULT_K8S_NAMESPACE: namespace } = environment;
  if (!name || !namespace || !endpoint) return undefined;
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/configmaps/${encodeURIComponent(name)}`;
  return {
    name: `ConfigMap ${name}`,
    id: environment.COFFER_CLUSTER_ID || undefined,
    async write(id) {
      const ownerReferences = owner ? [await statefulSetReference(endpoint, namespace, owner)] : undefined;
      const metadata = { name, ownerReferences };
      // Unlike a POST, a server-side apply can create the object with a permission for only its name.
      await callKubernetes(endpoint, {
        method: "PATCH",
        path: `${path}?fieldManager=coffer&force=true`,
        contentType: "application/apply-patch+yaml",
        body: JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata, data: { id } }),
      });
    },
  };
}

/** Kubernetes deletes the record with its owner. */
async function statefulSetReference(
  endpoint: KubernetesEndpoint,
  namespace: string,
  name: string,
): Promise<object> {
  // The pods may read only the scale, which has the StatefulSet's UID.
  const path = `/apis/apps/v1/namespaces/${encodeURIComponent(namespace)}/statefulsets/${encodeURIComponent(name)}/scale`;
  const scale = JSON.parse(await callKubernetes(endpoint, { method: "GET", path }));
  const { uid } = (scale as { metadata: { uid: string } }).metadata;
  return { apiVersion: "apps/v1", kind: "StatefulSet", name, uid };
}
