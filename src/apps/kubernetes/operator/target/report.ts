// Reports the result of a sync in the status of the resource, and as events, which `kubectl describe` shows.
import { KubernetesError } from "#integrations/kubernetes/call-kubernetes.ts";
import type { Logger } from "#lib/base/logger.ts";
import { type ClusterClient, type KubernetesObject, pathTo, type ResourceKind } from "../cluster/objects.ts";
import { isShown, nowText, type Outcome, statusOf } from "./resource-status.ts";

const COMPONENT = "coffer-operator";
/** The limit of the API. */
const MAX_MESSAGE = 1024;

export class Reporter {
  readonly #cluster: ClusterClient;
  readonly #logger: Logger;
  /** The last report of each resource. The same one is not repeated. */
  readonly #reported = new Map<string, string>();

  constructor(cluster: ClusterClient, logger: Logger) {
    this.#cluster = cluster;
    this.#logger = logger;
  }

  forget(uid: string): void {
    this.#reported.delete(uid);
  }

  /** @returns whether it differs from the last report */
  async report(kind: ResourceKind, owner: KubernetesObject, outcome: Outcome): Promise<boolean> {
    const { uid, generation } = owner.metadata;
    const message = outcome.message.slice(0, MAX_MESSAGE);
    const report = JSON.stringify([outcome.reason, message, generation]);
    const isNew = this.#reported.get(uid) !== report && !isShown(owner, { ...outcome, message });
    if (!isNew && outcome.status === undefined) return isNew;
    await this.#writeStatus(kind, owner, { ...outcome, message });
    this.#reported.set(uid, report);
    if (isNew) await this.event(owner, { ...outcome, message });
    return isNew;
  }

  async #writeStatus(kind: ResourceKind, owner: KubernetesObject, outcome: Outcome): Promise<void> {
    const path = pathTo(kind, owner);
    try {
      await this.#cluster.merge(`${path}/status`, { status: statusOf(owner, outcome) });
    } catch (error) {
      // The resource was deleted meanwhile.
      if (!(error instanceof KubernetesError) || error.status !== 404) throw error;
    }
  }

  /** Never rejects: clusters may limit events, and a namespace that is being deleted takes none. */
  async event(owner: KubernetesObject, outcome: Outcome): Promise<void> {
    const { name, namespace } = owner.metadata;
    await this.#createEvent(owner, outcome).catch((error: Error) =>
      this.#logger.debug("could not create an event", { namespace, name, reason: error.message }),
    );
  }

  async #createEvent(owner: KubernetesObject, { isSuccess, reason, message }: Outcome): Promise<void> {
    // Events of cluster-scoped resources go to `default`.
    const { name, namespace = "default", uid, resourceVersion } = owner.metadata;
    const now = nowText();
    await this.#cluster.create(`/api/v1/namespaces/${namespace}/events`, {
      apiVersion: "v1",
      kind: "Event",
      metadata: { generateName: `${name.slice(0, 200)}.` },
      involvedObject: {
        apiVersion: owner.apiVersion,
        kind: owner.kind,
        name,
        namespace: owner.metadata.namespace,
        uid,
        resourceVersion,
      },
      type: isSuccess ? "Normal" : "Warning",
      reason,
      message,
      source: { component: COMPONENT },
      firstTimestamp: now,
      lastTimestamp: now,
      count: 1,
    });
  }
}
