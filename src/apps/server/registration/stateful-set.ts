// Reads the replica count of the StatefulSet that this node's pod belongs to.
import type { StatefulSetSize } from "#cluster/membership/autopilot/scale-down-plan.ts";
import type { KubernetesRegistrationOptions } from "#config/service-registration.ts";
import {
  callKubernetes,
  type KubernetesEndpoint,
  kubernetesEndpoint,
} from "#integrations/kubernetes/call-kubernetes.ts";

/** Autopilot and a stopping node wait for the response. */
const TIMEOUT_MS = 4000;

/**
 * After `kubectl scale`, a pod that lost its volume might not know the pods that hold the cluster.
 * @param listed the number of `retry_join` addresses @throws Error unless they can cover all pods
 */
export function requireAllPodsListed({ name, replicas }: StatefulSetSize, listed: number): void {
  if (replicas <= Math.max(listed, 1)) return;
  throw new Error(
    `the StatefulSet ${name} has ${replicas} replicas, but retry_join lists ${listed}: list every pod (in the Helm chart, set server.ha.replicas), and restart this one`,
  );
}

/** @returns `undefined` without `stateful_set`, or outside of a pod. The function throws Error */
export function sizeReader(
  settings: KubernetesRegistrationOptions | undefined,
  endpoint: KubernetesEndpoint | undefined = kubernetesEndpoint(process.env),
): (() => Promise<StatefulSetSize>) | undefined {
  const name = settings?.statefulSet;
  if (settings === undefined || name === undefined || endpoint === undefined) return undefined;
  const path = `/apis/apps/v1/namespaces/${settings.namespace}/statefulsets/${name}/scale`;
  return async () => {
    const scale = JSON.parse(await callKubernetes(endpoint, { method: "GET", path }, TIMEOUT_MS));
    // The API omits a count of zero.
    return { name, replicas: Number((scale as { spec?: { replicas?: number } }).spec?.replicas ?? 0) };
  };
}
