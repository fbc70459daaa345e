// Restarts the workloads that do not notice a changed Secret, as `kubectl rollout restart` does.
import type { ClusterClient, KubernetesObject } from "../cluster/objects.ts";
import { Rejection } from "../rejection.ts";
import { nowText } from "./resource-status.ts";

interface Workload {
  readonly kind: string;
  readonly name: string;
}

const APPS: Readonly<Record<string, string>> = {
  Deployment: "deployments",
  DaemonSet: "daemonsets",
  StatefulSet: "statefulsets",
};
const RESTARTED_AT = "vso.secrets.hashicorp.com/restartedAt";

/** Continues after a failure. @throws Rejection with all reasons */
export async function restartWorkloads(
  cluster: ClusterClient,
  { metadata, spec }: KubernetesObject,
): Promise<void> {
  const workloads: readonly Workload[] = spec.rolloutRestartTargets ?? [];
  const now = nowText();
  const restarts = await Promise.allSettled(
    workloads.map(({ kind, name }) =>
      restart(cluster, { kind, name, namespace: metadata.namespace ?? "" }, now),
    ),
  );
  const reasons = restarts.flatMap((one) =>
    one.status === "rejected" ? [(one.reason as Error).message] : [],
  );
  if (reasons.length > 0) throw new Rejection("RolloutRestartFailed", reasons.join("; "));
}

async function restart(
  cluster: ClusterClient,
  { kind, name, namespace }: Workload & { readonly namespace: string },
  now: string,
): Promise<void> {
  const place = `namespaces/${encodeURIComponent(namespace)}`;
  if (kind === "argo.Rollout") {
    const path = `/apis/argoproj.io/v1alpha1/${place}/rollouts/${encodeURIComponent(name)}`;
    return cluster.merge(path, { spec: { restartAt: now } });
  }
  const plural = APPS[kind];
  if (plural === undefined) throw new Error(`the kind "${kind}" cannot be restarted`);
  const annotations = { [RESTARTED_AT]: now };
  await cluster.merge(`/apis/apps/v1/${place}/${plural}/${encodeURIComponent(name)}`, {
    spec: { template: { metadata: { annotations } } },
  });
}
