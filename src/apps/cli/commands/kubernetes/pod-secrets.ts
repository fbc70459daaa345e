// Determines which secrets a pod gets, how, and why not. Works on the given objects and sends no requests.
import { parseBoolean } from "#lib/base/boolean-text.ts";
import { isJsonObject, type Json, type JsonObject } from "#lib/client/json-text.ts";

/** One source of secrets for a pod. */
export interface PodSecrets {
  readonly pod: string;
  /** Agent, volume (CSI), or Secret. */
  readonly way: "agent" | "volume" | "secret";
  readonly what: string;
  /** `ok`, or what is wrong and what to do. */
  readonly state: string;
  /** The container whose log contains the reason, or must confirm an `ok`. */
  readonly tells?: string;
}

/** Objects as listed by kubectl. */
export interface ClusterFacts {
  readonly pods: readonly JsonObject[];
  readonly events: readonly JsonObject[];
  readonly secretProviderClasses: readonly JsonObject[];
  /** Resources that fill Secrets, such as VaultStaticSecret. */
  readonly syncedResources: readonly JsonObject[];
}

export const OK = "ok";
const PREFIX = "vault.hashicorp.com/";
const DRIVER = "secrets-store.csi.k8s.io";

export function secretsOfPods(facts: ClusterFacts): PodSecrets[] {
  return facts.pods.flatMap((pod) => [
    ...agentOf(pod, facts),
    ...volumesOf(pod, facts),
    ...synced(pod, facts),
  ]);
}

function at(value: Json | undefined, ...names: readonly string[]): Json | undefined {
  return names.reduce<Json | undefined>(
    (found, name) => (isJsonObject(found) && Object.hasOwn(found, name) ? found[name] : undefined),
    value,
  );
}

function text(value: Json | undefined, ...names: readonly string[]): string {
  const found = at(value, ...names);
  return typeof found === "string" ? found : "";
}

function list(value: Json | undefined, ...names: readonly string[]): readonly JsonObject[] {
  const found = at(value, ...names);
  return Array.isArray(found) ? found.filter(isJsonObject) : [];
}

function agentOf(pod: JsonObject, facts: ClusterFacts): PodSecrets[] {
  const annotations = at(pod, "metadata", "annotations");
  if (!isJsonObject(annotations) || !parseBoolean(text(annotations, `${PREFIX}agent-inject`))) return [];
  const secrets = Object.entries(annotations)
    .filter(([name]) => name.startsWith(`${PREFIX}agent-inject-secret-`))
    .map(([, path]) => String(path));
  const configMap = text(annotations, `${PREFIX}agent-configmap`);
  const what =
    secrets.join(", ") || (configMap === "" ? "requests through the agent" : `files of ${configMap}`);
  const entry = { pod: text(pod, "metadata", "name"), way: "agent", what } as const;
  if (text(annotations, `${PREFIX}agent-inject-status`) !== "injected") {
    const state =
      "has no agent: the injector was not running when the pod was created. Delete the pod once the injector is running";
    return [{ ...entry, state }];
  }
  return [{ ...entry, ...agentState(pod, facts) }];
}

function agentState(pod: JsonObject, facts: ClusterFacts): Pick<PodSecrets, "state" | "tells"> {
  const statuses = [
    ...list(pod, "status", "initContainerStatuses"),
    ...list(pod, "status", "containerStatuses"),
  ].filter((status) => text(status, "name").startsWith("vault-agent"));
  for (const status of statuses) {
    const container = text(status, "name");
    const waiting = text(status, "state", "waiting", "reason");
    const ended = at(status, "state", "terminated", "exitCode");
    const hasFailed = (ended !== undefined && ended !== 0) || waiting === "CrashLoopBackOff";
    // An OOM kill does not appear in the container's log.
    const last = at(status, "state", "terminated") ?? at(status, "lastState", "terminated");
    if (hasFailed && text(last, "reason") === "OOMKilled")
      return { state: `${container} has failed: it exceeded its memory limit` };
    if (hasFailed) return { state: `${container} has failed`, tells: container };
    const isInit = container === "vault-agent-init";
    if (isInit && at(status, "state", "running") !== undefined)
      return { state: `${container} is waiting for its secrets`, tells: container };
    if (waiting !== "" && waiting !== "PodInitializing") return { state: `${container}: ${waiting}` };
  }
  if (statuses.length === 0) return { state: lastWarning(pod, facts) || "has not started yet" };
  const sidecar = statuses.find((status) => at(status, "state", "running") !== undefined);
  return { state: OK, ...(sidecar && { tells: text(sidecar, "name") }) };
}

/** The last warning or error in an agent's log, ours or Vault's; `undefined`: there is none. */
export function lastFault(log: string): string | undefined {
  // A failed start is reported without time and level.
  const faults = log.matchAll(/^(?:\S+ \[(?:WARN|ERROR)\]\s+(?:[\w.]+: )?|(?=Error ))(.+)$/gm);
  const [, fault] = [...faults].at(-1) ?? [];
  return fault;
}

function volumesOf(pod: JsonObject, facts: ClusterFacts): PodSecrets[] {
  return list(pod, "spec", "volumes").flatMap((volume): PodSecrets[] => {
    if (text(volume, "csi", "driver") !== DRIVER) return [];
    const name = text(volume, "csi", "volumeAttributes", "secretProviderClass");
    const found = facts.secretProviderClasses.find((one) => text(one, "metadata", "name") === name);
    const provider = text(found, "spec", "provider");
    if (found && provider !== "vault") return [];
    const paths = text(found, "spec", "parameters", "objects").matchAll(
      /secretPath["']?:\s*["']?([^"'\s,}]+)/g,
    );
    const what = [...new Set([...paths].map(([, path = ""]) => path))].join(", ") || name;
    const hasStarted = text(pod, "status", "phase") === "Running";
    const state = found
      ? (hasStarted && OK) || lastWarning(pod, facts)
      : `there is no SecretProviderClass ${name}`;
    return [
      { pod: text(pod, "metadata", "name"), way: "volume", what, state: state || "has not started yet" },
    ];
  });
}

/** Secrets that the pod uses and a resource fills. */
function synced(pod: JsonObject, { syncedResources }: ClusterFacts): PodSecrets[] {
  const used = new Set(
    [
      ...JSON.stringify(at(pod, "spec") ?? {}).matchAll(
        /"(?:secretKeyRef|secretRef|secret)":\{[^{}]*?"(?:name|secretName)":"([^"]+)"/g,
      ),
    ].map(([, name = ""]) => name),
  );
  return syncedResources.flatMap((resource): PodSecrets[] => {
    const name = text(resource, "metadata", "name");
    const secret =
      text(resource, "spec", "destination", "name") || text(resource, "spec", "target", "name") || name;
    if (!used.has(secret)) return [];
    const ready = list(resource, "status", "conditions").find(({ type }) => type === "Ready");
    const kind = text(resource, "kind");
    const reason = ready ? text(ready, "message") : "no operator has processed it yet";
    const state = text(ready, "status") === "True" ? OK : `${kind} ${name}: ${reason}`;
    return [
      { pod: text(pod, "metadata", "name"), way: "secret", what: `${secret} (${kind} ${name})`, state },
    ];
  });
}

function lastWarning(pod: JsonObject, { events }: ClusterFacts): string {
  const uid = text(pod, "metadata", "uid");
  const warnings = events.filter(
    (event) => text(event, "type") === "Warning" && text(event, "involvedObject", "uid") === uid,
  );
  return text(warnings.at(-1), "message").replace(/\s+/g, " ");
}
