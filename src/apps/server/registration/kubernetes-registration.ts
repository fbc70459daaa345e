// Keeps this pod's labels up to date, so that Kubernetes Services find the active node. Each attempt sets the
// labels to the state of that moment, so a failed one needs no repetition.
import type { KubernetesRegistrationOptions as Settings } from "#config/service-registration.ts";
import {
  callKubernetes,
  type KubernetesEndpoint,
  kubernetesEndpoint,
} from "#integrations/kubernetes/call-kubernetes.ts";
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import type { Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import { pause } from "../system-clock.ts";
import {
  ACTIVE_LABEL,
  inactiveLabels,
  type LabelPrefix,
  labelPatch,
  type PatchOperation,
  type PodLabels,
  type PodState,
  podLabels,
} from "./pod-labels.ts";

interface KubernetesApiOptions extends KubernetesEndpoint {
  readonly namespace: string;
  readonly podName: string;
}

interface PodMetadata {
  readonly name?: string;
  readonly labels?: PodLabels;
  readonly ownerReferences?: readonly { readonly uid?: string; readonly controller?: boolean }[];
}

interface ActivePods {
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

/** The part of the Kubernetes API that FormerLeaders uses. */
interface OtherPods {
  activePods(): Promise<ActivePods>;
  patch(operations: readonly PatchOperation[], podName: string): Promise<void>;
}

interface FormerLeadersOptions {
  readonly pods: OtherPods;
  readonly isActive: () => boolean;
  readonly labelPrefixes: readonly LabelPrefix[];
  readonly logger: Logger;
}

/** Number of checks between two corrections by an active node. The first correction is immediate. */
const CHECKS_BETWEEN = 100;

/**
 * A leader that was killed, frozen or cut off cannot remove its label `vault-active`, and Services would go
 * on sending clients to it. The new leader corrects that label.
 */
class FormerLeaders {
  readonly #options: FormerLeadersOptions;
  #looksAsActive = 0;
  #hasFailed = false;

  constructor(options: FormerLeadersOptions) {
    this.#options = options;
  }

  /** Called at every check. Never rejects. @returns false if this pod lacks a label that it should have */
  async correct(): Promise<boolean> {
    const { pods, isActive, labelPrefixes, logger } = this.#options;
    if (!isActive()) this.#looksAsActive = 0;
    else if (this.#looksAsActive++ % CHECKS_BETWEEN === 0) {
      try {
        const { hasThis, others } = await pods.activePods();
        for (const name of others) {
          // This node may have been frozen itself and learn only now that it was replaced.
          if (!isActive()) break;
          await pods.patch(labelPatch(inactiveLabels(labelPrefixes), {}), name);
          logger.info("another pod is no longer the leader: correcting its vault-active label", {
            pod: name,
          });
        }
        this.#hasFailed = false;
        return hasThis;
      } catch (error) {
        this.#complain(error);
      }
    }
    return true;
  }

  /** Warns once, since a missing permission stays missing. */
  #complain(error: unknown): void {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    this.#options.logger.warn("could not correct the labels of former leaders; will retry", {
      error: String(error),
    });
  }
}

/** The part of the Kubernetes API that the registration uses. */
interface PodApi extends OtherPods {
  labels(): Promise<PodLabels | undefined>;
  patch(operations: readonly PatchOperation[], podName?: string): Promise<void>;
}

export interface KubernetesRegistrationOptions {
  readonly pod: PodApi;
  readonly state: () => PodState;
  /** The version that clients see. */
  readonly version: string;
  readonly labelPrefixes: readonly LabelPrefix[];
  readonly pause: Pause;
  readonly logger: Logger;
}

/** Clients should find a new leader promptly. */
const CHECK_INTERVAL_MS = 100;
/** Other programs may change the labels, so the pod is read again after this many checks. */
const CHECKS_TRUSTED = 600;
const RETRY: Backoff = { firstMs: 500, maxMs: 5000 };
/** A stopping node does not wait longer for the API. */
const CLOSE_MS = 3000;
/** The longest time for which a former leader keeps its label while no other pod has one. */
const SUCCESSOR_MS = 5000;
/**
 * Time for kube-proxy and ingress controllers to follow a label. With the preStop hook of Vault's chart, it
 * must fit into that chart's grace period of 10 s.
 */
const REROUTE_MS = 3500;
const NOT_SET_AT_END = "could not set the pod's labels while stopping";
const STOPPED: PodState = { isActive: false, isSealed: true, isInitialized: false };

export class KubernetesRegistration {
  readonly #options: KubernetesRegistrationOptions;
  readonly #ended = new AbortController();
  readonly #formerLeaders: FormerLeaders;
  /** The pod's labels as last read or set; `undefined`: unknown. */
  #known: { readonly labels: PodLabels | undefined } | undefined;
  #running: Promise<void> | undefined;

  constructor(options: KubernetesRegistrationOptions) {
    this.#options = options;
    const { pod, state } = options;
    // A stopping node has only its own label left to correct.
    const isActive = (): boolean => !this.#ended.signal.aborted && state().isActive;
    this.#formerLeaders = new FormerLeaders({ ...options, pods: pod, isActive });
  }

  start(): void {
    this.#running ??= this.#run();
  }

  /**
   * Before a leader stops: resolves when Services route to its successor. Until then, this node forwards the
   * requests that still reach it.
   */
  async handOver(transferLeadership: () => Promise<void>): Promise<void> {
    const { state, pause } = this.#options;
    const { signal } = this.#ended;
    if (!this.#isLabeledActive) return;
    await transferLeadership();
    if (state().isActive) return;
    for (let waitedMs = 0; this.#isLabeledActive && waitedMs < SUCCESSOR_MS; waitedMs += CHECK_INTERVAL_MS)
      await pause(CHECK_INTERVAL_MS, signal);
    await pause(REROUTE_MS, signal);
  }

  get #isLabeledActive(): boolean {
    return this.#known?.labels?.[ACTIVE_LABEL] === "true";
  }

  /** A Service without endpoints rejects connections, whereas a former leader can forward requests. */
  async #awaitSuccessor(): Promise<void> {
    const { pod, state, pause } = this.#options;
    const { signal } = this.#ended;
    for (let waitedMs = 0; waitedMs < SUCCESSOR_MS && !signal.aborted; waitedMs += CHECK_INTERVAL_MS) {
      const { isActive, isSealed } = state();
      if (isActive || isSealed) return;
      // A node that cannot list pods must still set its own labels.
      const active = await pod.activePods().catch(() => undefined);
      if (!active?.hasThis || active.others.length > 0) return;
      await pause(CHECK_INTERVAL_MS, signal);
    }
  }

  /** Labels the stopped pod as inactive, so that no Service sends it requests. Never rejects. */
  async close(): Promise<void> {
    this.#ended.abort();
    const late = this.#options.pause(CLOSE_MS).then(() => "late");
    if ((await Promise.race([this.#setStopped(), late])) !== "late") return;
    this.#options.logger.warn(NOT_SET_AT_END, { error: `the Kubernetes API took over ${CLOSE_MS} ms` });
  }

  async #setStopped(): Promise<void> {
    await this.#running;
    try {
      await this.#set(STOPPED);
    } catch (error) {
      this.#options.logger.warn(NOT_SET_AT_END, { error: String(error) });
    }
  }

  async #run(): Promise<void> {
    const { signal } = this.#ended;
    const { state, pause, logger } = this.#options;
    let failures = 0;
    for (let checks = 1; !signal.aborted; checks++) {
      try {
        if (this.#isLabeledActive) await this.#awaitSuccessor();
        if (checks % CHECKS_TRUSTED === 0) this.#known = { labels: await this.#options.pod.labels() };
        await this.#set(state());
        failures = 0;
        if (!(await this.#formerLeaders.correct())) this.#known = undefined;
        await pause(CHECK_INTERVAL_MS, signal);
      } catch (error) {
        this.#known = undefined;
        const retryMs = backoffMs(++failures, RETRY);
        logger.warn("could not set the pod's labels; will retry", { error: String(error), retryMs });
        await pause(retryMs, signal);
      }
    }
  }

  async #set(state: PodState): Promise<void> {
    const { pod, logger, version, labelPrefixes } = this.#options;
    const wanted = podLabels(state, version, labelPrefixes);
    this.#known ??= { labels: await pod.labels() };
    const { labels } = this.#known;
    const operations = labelPatch(wanted, labels);
    if (operations.length === 0) return;
    await pod.patch(operations);
    this.#known = { labels: { ...labels, ...wanted } };
    logger.debug("set the pod's labels", { ...wanted });
  }
}

export interface RegistrationOptions {
  readonly settings: Settings | undefined;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly state: () => PodState;
  readonly version: string;
  readonly logger: Logger;
}

/**
 * Starts the registration that `service_registration` configures. It never delays requests.
 * @returns `undefined`: none is configured, or, with an error in the log, this is no pod
 */
export function beginRegistration(options: RegistrationOptions): KubernetesRegistration | undefined {
  const { settings, environment, logger } = options;
  if (settings === undefined) return undefined;
  const endpoint = kubernetesEndpoint(environment);
  if (endpoint === undefined) {
    logger.error(
      "service_registration requires KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT, which Kubernetes sets in pods",
    );
    return undefined;
  }
  const pod = new KubernetesApi({ ...settings, ...endpoint });
  // OpenBao's chart sets this variable, and its Services select by different labels.
  const isOpenBaoChart = Boolean(environment.BAO_K8S_POD_NAME);
  const labelPrefixes: LabelPrefix[] = isOpenBaoChart ? ["vault", "openbao"] : ["vault"];
  const registration = new KubernetesRegistration({ ...options, pod, labelPrefixes, pause });
  registration.start();
  return registration;
}
