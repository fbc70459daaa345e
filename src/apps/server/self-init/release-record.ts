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
  const { COFFER_CLUSTER_CONFIGMAP: name, VAULT_K8S_NAMESPACE: namespace } = environment;
  if (!name || !namespace || !endpoint) return undefined;
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/configmaps/${encodeURIComponent(name)}`;
  return {
    name: `ConfigMap ${name}`,
    id: environment.COFFER_CLUSTER_ID || undefined,
    async write(id) {
      // Unlike a POST, a server-side apply can create the object with a permission for only its name.
      await callKubernetes(endpoint, {
        method: "PATCH",
        path: `${path}?fieldManager=coffer&force=true`,
        contentType: "application/apply-patch+yaml",
        body: JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data: { id } }),
      });
    },
  };
}
