// Restarts the workloads that do not notice a changed Secret, as `kubectl rollout restart` does.

import { KubernetesError } from "#integrations/kubernetes/call-kubernetes.ts";
import type { ClusterClient, KubernetesObject } from "../cluster/objects.ts";
import { Rejection } from "../rejection.ts";
import { nowText, type Outcome, SYNCED } from "./resource-status.ts";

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
const PENDING = "RolloutRestartPending";

/** The workloads of one resource that still run with an older Secret. */
export class PendingRestarts {
  readonly #keys = new Set<string>();
  #reasons = "";

  /** The resource's status tells what an earlier operator left undone. */
  constructor(owner: KubernetesObject) {
    const conditions: readonly { readonly reason?: string }[] = owner.status?.conditions ?? [];
    if (conditions.some(({ reason }) => reason === PENDING)) this.addAll(owner);
  }

  get isPending(): boolean {
    return this.#keys.size > 0;
  }

  /** The Secret itself is in sync. A failure would make the next sync issue new credentials. */
  get syncOutcome(): Outcome {
    if (!this.isPending) return SYNCED;
    return {
      ...SYNCED,
      reason: PENDING,
      message: `${SYNCED.message}, but a restart is pending: ${this.#reasons}`,
    };
  }

  addAll(owner: KubernetesObject): void {
    for (const workload of workloadsOf(owner)) this.#keys.add(keyOf(workload));
  }

  /** Tries each pending restart once. Never rejects. @returns the event to report */
  async run(cluster: ClusterClient, owner: KubernetesObject): Promise<Outcome | undefined> {
    const due = workloadsOf(owner).filter((workload) => this.#keys.has(keyOf(workload)));
    const [namespace, now] = [owner.metadata.namespace ?? "", nowText()];
    const reasons: string[] = [];
    this.#keys.clear();
    for (const workload of due)
      await restart(cluster, { ...workload, namespace }, now).catch((error: Error) => {
        reasons.push(error.message);
        const isAbsent =
          error instanceof Rejection || (error instanceof KubernetesError && error.status === 404);
        if (!isAbsent) this.#keys.add(keyOf(workload));
      });
    const message = reasons.join("; ");
    const isRepeated = this.isPending && message === this.#reasons;
    this.#reasons = this.isPending ? message : "";
    if (due.length === 0 || isRepeated) return undefined;
    return message
      ? { isSuccess: false, reason: "RolloutRestartFailed", message }
      : { isSuccess: true, reason: "RolloutRestartTriggered", message: "Workloads were restarted" };
  }
}

function workloadsOf({ spec = {} }: KubernetesObject): readonly Workload[] {
  return spec.hmacSecretData === false ? [] : (spec.rolloutRestartTargets ?? []);
}

function keyOf({ kind, name }: Workload): string {
  return `${kind}/${name}`;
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
  if (plural === undefined)
    throw new Rejection("RolloutRestartFailed", `the kind "${kind}" cannot be restarted`);
  const annotations = { [RESTARTED_AT]: now };
  await cluster.merge(`/apis/apps/v1/${place}/${plural}/${encodeURIComponent(name)}`, {
    spec: { template: { metadata: { annotations } } },
  });
}
