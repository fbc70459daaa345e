// What a node needs of the Kubernetes API: its own pod's entry, and other pods that are labelled as active.
import { callKubernetes, type KubernetesEndpoint } from "#integrations/kubernetes/call-kubernetes.ts";
import { ACTIVE_LABEL, type PatchOperation, type PodLabels } from "./pod-labels.ts";

export interface KubernetesApiOptions extends KubernetesEndpoint {
  readonly namespace: string;
  readonly podName: string;
}

interface PodMetadata {
  readonly name?: string;
  readonly labels?: PodLabels;
  readonly ownerReferences?: readonly { readonly uid?: string; readonly controller?: boolean }[];
}

export interface ActivePods {
  /** Whether this pod is one of them. */
  readonly hasThis: boolean;
  /** Names of the others that belong to the same StatefulSet. */
  readonly others: readonly string[];
}

export class KubernetesApi {
  readonly #options: KubernetesApiOptions;

  constructor(options: KubernetesApiOptions) {
    this.#options = options;
  }

  /** The pod's labels; `undefined` if it has none. @throws Error with the cause */
  async labels(): Promise<PodLabels | undefined> {
    const pod: unknown = JSON.parse(await this.#call("GET", this.#options.podName));
    const { metadata } = pod as { metadata?: PodMetadata };
    if (typeof metadata !== "object") throw new Error("the response of the Kubernetes API is not a pod");
    return metadata.labels;
  }

  /** Changes this pod or another. @throws Error with the cause */
  async patch(operations: readonly PatchOperation[], podName = this.#options.podName): Promise<void> {
    await this.#call("PATCH", podName, operations);
  }

  /** Pods that are labelled as active. @throws Error with the cause */
  async activePods(): Promise<ActivePods> {
    const query = new URLSearchParams({ labelSelector: `${ACTIVE_LABEL}=true` });
    const { items } = JSON.parse(await this.#call("GET", `?${query}`)) as { items?: unknown };
    if (!Array.isArray(items)) throw new Error("the response of the Kubernetes API is not a list of pods");
    const pods = items.map(({ metadata = {} }: { metadata?: PodMetadata }) => metadata);
    const own = pods.find(({ name }) => name === this.#options.podName);
    const controller = own && controllerOf(own);
    // Another cluster in the same namespace has its own active pod, under its own controller.
    const others = pods.filter((pod) => pod !== own && controller && controllerOf(pod) === controller);
    return { hasThis: own !== undefined, others: others.flatMap(({ name }) => name ?? []) };
  }

  /** @param rest a pod's name or a query */
  #call(method: "GET" | "PATCH", rest: string, patch?: readonly PatchOperation[]): Promise<string> {
    const pods = `/api/v1/namespaces/${encodeURIComponent(this.#options.namespace)}/pods`;
    const path = rest.startsWith("?") ? `${pods}${rest}` : `${pods}/${encodeURIComponent(rest)}`;
    return callKubernetes(this.#options, { method, path, ...(patch && { body: JSON.stringify(patch) }) });
  }
}

function controllerOf({ ownerReferences = [] }: PodMetadata): string | undefined {
  return ownerReferences.find(({ controller }) => controller)?.uid;
}
