// service_registration "kubernetes": labels on this node's pod, which Kubernetes Services can select.
import { overriddenBy, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";

export type KubernetesRegistrationOptions = SettingsOf<typeof readServiceRegistration>;

export const KUBERNETES_REGISTRATION = {
  title: 'service_registration "kubernetes"',
  description: "Labels the node's pod with its state.",
  keys: {
    namespace: used("Pod namespace.", overriddenBy("K8S_NAMESPACE")),
    pod_name: used("Pod name.", overriddenBy("K8S_POD_NAME")),
    stateful_set: used(
      "Name of the pod's StatefulSet. Autopilot then removes members when it is scaled down.",
    ),
  },
} satisfies StanzaShape;

/** Names of namespaces and pods (RFC 1123). */
const DNS_NAME = /^[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?$/;

type Root = Stanza<"service_registration">;

export function readServiceRegistration(root: Root) {
  const block = root.block("service_registration", 1);
  const type = block?.labels[0]?.toLowerCase() ?? "";
  if (block === undefined) return undefined;
  if (type !== "kubernetes") {
    const name = JSON.stringify(type.slice(0, 32));
    root.context.problems.error(
      block.position,
      "service_registration",
      `type ${name} is not supported: use kubernetes`,
    );
    return undefined;
  }
  const location = { block, name: "service_registration", field: "service_registration.kubernetes" };
  return root.child(KUBERNETES_REGISTRATION, location, (stanza) => {
    const namespace = readName(stanza, "namespace");
    const podName = readName(stanza, "pod_name");
    const statefulSet = stanza.word("stateful_set");
    if (statefulSet !== undefined && !DNS_NAME.test(statefulSet))
      stanza.error("stateful_set", "must be a valid Kubernetes name");
    if (namespace === undefined || podName === undefined) return undefined;
    return { namespace, podName, ...(statefulSet !== undefined && { statefulSet }) };
  });
}

function readName(
  stanza: Stanza<"namespace" | "pod_name">,
  key: "namespace" | "pod_name",
): string | undefined {
  const name = stanza.word(key);
  const variable = key === "namespace" ? "VAULT_K8S_NAMESPACE" : "VAULT_K8S_POD_NAME";
  if (name === undefined) stanza.error(key, `is required, here or as ${variable}`);
  else if (!DNS_NAME.test(name)) stanza.error(key, "must be a valid Kubernetes name");
  return name;
}
