// Decides whether a pod gets agents, and builds the patch that adds them.
import { type AgentOptions, agentContainer, patchOf, userOf } from "./agent-container.ts";
import { Annotations, PREFIX } from "./annotations.ts";
import { unknownAnnotations } from "./known-annotations.ts";
import { type Mode, modeOf } from "./mode.ts";
import type { Container, Pod } from "./pod.ts";
import { Rejection } from "./rejection.ts";
import { secretFiles, unclearCases } from "./secret-files.ts";
import { serviceAccountToken } from "./token-mounts.ts";
import { injectedVolumes } from "./volumes.ts";

const PROTECTED_NAMESPACES = new Set(["kube-system", "kube-public", "kube-node-lease"]);

/** Settings for pods whose annotations do not override them. */
export interface InjectionDefaults {
  /** The keys are names without the prefix. */
  readonly annotations: Readonly<Record<string, string>>;
  /** PEM of the CAs that signed the server's certificate; empty for the system's CAs. */
  readonly serverCa: string;
}

/** RFC 6902. */
interface AddOperation {
  readonly op: "add";
  readonly path: string;
  readonly value: unknown;
}

export interface Injection {
  readonly patch: readonly AddOperation[];
  readonly mode: Mode;
  /** Shown to the pod's author. */
  readonly warnings: readonly string[];
}

/** @returns `undefined` if the pod requests no agents or already has them. @throws Rejection */
export function injectAgent(pod: Pod, namespace: string, defaults: InjectionDefaults): Injection | undefined {
  const own = Annotations.of(pod.annotations);
  const isEarly = pod.phase === "" || pod.phase === "Pending";
  if (!own.flag("agent-inject", "switch") || !isEarly || own.text("agent-inject-status") === "injected") {
    return undefined;
  }
  if (PROTECTED_NAMESPACES.has(namespace)) {
    throw new Rejection("namespace", `cannot inject into system namespaces: ${namespace}`);
  }
  if (namespace === "") throw new Rejection("defaults", "kubernetes namespace required");
  const annotations = own.withDefaults(defaultsFor(pod, own, defaults));
  checkAnnotations(annotations);
  const mode = modeOf(annotations);
  const files = secretFiles(annotations);
  const token = serviceAccountToken(pod, annotations);
  checkSharing(pod, annotations);
  userOf(annotations, pod);
  checkLogin(annotations);
  const volumes = injectedVolumes(annotations, mode, files);
  const { serverCa } = defaults;
  const patch = patchFor({ pod, annotations, mode, files, volumes, token, serverCa });
  return {
    patch,
    mode,
    warnings: [...unknownAnnotations(own), ...unknownContainers(pod, own), ...unclearCases(own)],
  };
}

/** Warns about misspelled container names: an unlisted container does not get the files. */
function unknownContainers({ containers }: Pod, own: Annotations): string[] {
  const names = containers.map(({ name }) => name);
  return own
    .list("agent-inject-containers")
    .filter((name) => !names.includes(name))
    .map(
      (name) =>
        `annotation ${PREFIX}agent-inject-containers: the pod has no container ${JSON.stringify(name)}, only ${names.join(", ")}`,
    );
}

/** Kubernetes rejects a pod whose containers ask for more than the pod's own `resources`. */
const SHARED_RESOURCES = {
  "agent-requests-cpu": "",
  "agent-requests-mem": "",
  "agent-limits-cpu": "",
  "agent-limits-mem": "",
};

function defaultsFor(pod: Pod, own: Annotations, { annotations }: InjectionDefaults) {
  const namesUser = ["user", "group", "same-user"].some((kind) => own.has(`agent-run-as-${kind}`));
  return {
    ...annotations,
    ...(pod.hasResources && SHARED_RESOURCES),
    "agent-inject-containers": pod.containers.map(({ name }) => name).join(","),
    // The run-as user takes effect only as part of a security context.
    ...(namesUser && { "agent-set-security-context": "true" }),
  };
}

function checkAnnotations(annotations: Annotations): void {
  annotations.duration("auth-min-backoff");
  annotations.duration("auth-max-backoff");
  for (const name of ["agent-json-patch", "agent-init-json-patch"]) {
    if (annotations.text(name) !== "") patchOf(annotations.text(name), name);
  }
}

function checkSharing(pod: Pod, annotations: Annotations): void {
  if (!annotations.flag("agent-share-process-namespace") || pod.sharesProcesses !== false) return;
  throw new Rejection("agent", "shareProcessNamespace explicitly disabled on the pod, refusing to enable it");
}

/** Checks that the agent can log in. With a configmap, its files contain these settings. */
function checkLogin(annotations: Annotations): void {
  if (annotations.text("agent-configmap") !== "") return;
  const needed = { "auth-type": "Auth Type", "auth-path": "Auth Path", service: "address" };
  for (const [name, subject] of Object.entries(needed)) {
    if (annotations.text(name) === "")
      throw new Rejection("validation", `no Vault ${subject} found`, `write ${PREFIX}${name}`);
  }
  const hasRole = annotations.text("role") !== "" || annotations.text("auth-config-role") !== "";
  if (annotations.text("auth-type") === "kubernetes" && !hasRole) {
    throw new Rejection("validation", "no Vault role found", `write ${PREFIX}role`);
  }
}

function patchFor(options: AgentOptions): AddOperation[] {
  const { pod, annotations, mode, volumes } = options;
  const chosen = new Set(annotations.list("agent-inject-containers"));
  const resident = mode.hasResident ? [agentContainer(options, false)] : [];
  const before = [
    ...(mode.hasInit ? [agentContainer(options, true)] : []),
    ...(mode.isNativeSidecar ? resident : []),
  ];
  const sharing = annotations.has("agent-share-process-namespace") && mode.hasInit;
  const isFirst = annotations.flag("agent-init-first");
  return [
    ...appended("/spec/volumes", pod.volumes, volumes.volumes),
    ...mounted("/spec/containers", pod.containers, options, ({ name }) => chosen.has(name)),
    ...mounted("/spec/initContainers", pod.initContainers, options, () => mode.hasInit),
    ...(isFirst && pod.initContainers.length > 0
      ? before.map((value, at) => add(`/spec/initContainers/${at}`, value))
      : appended("/spec/initContainers", pod.initContainers, before)),
    ...(mode.isNativeSidecar ? [] : appended("/spec/containers", pod.containers, resident)),
    ...(sharing
      ? [add("/spec/shareProcessNamespace", annotations.flag("agent-share-process-namespace"))]
      : []),
    add(`/metadata/annotations/${PREFIX.replace("/", "~1")}agent-inject-status`, "injected"),
  ];
}

function mounted(
  path: string,
  containers: readonly Container[],
  { volumes }: AgentOptions,
  isChosen: (container: Container) => boolean,
): AddOperation[] {
  return containers.flatMap((container, at) =>
    isChosen(container)
      ? appended(`${path}/${at}/volumeMounts`, container.volumeMounts ?? [], volumes.shared)
      : [],
  );
}

/** Creates the list if it is absent. */
function appended(path: string, present: readonly unknown[], values: readonly unknown[]): AddOperation[] {
  if (values.length === 0) return [];
  return present.length === 0 ? [add(path, values)] : values.map((value) => add(`${path}/-`, value));
}

function add(path: string, value: unknown): AddOperation {
  return { op: "add", path, value };
}
