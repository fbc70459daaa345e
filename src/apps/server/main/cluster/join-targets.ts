// Where a node looks for its cluster: the addresses in retry_join, and the pods that auto_join finds.
import { readFileSync } from "node:fs";
import type { AutoJoin, JoinTarget } from "#cluster/membership/joining/join-target.ts";
import type { PemSource, RetryJoinOptions } from "#config/storage/retry-join.ts";
import { type PodSearch, parseAutoJoin } from "#config/storage/retry-join.ts";
import type { StorageOptions } from "#config/storage.ts";
import { callKubernetes, kubernetesEndpoint } from "#integrations/kubernetes/call-kubernetes.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { formatHostPort } from "#lib/base/host-port.ts";
import { cleanPem } from "#lib/base/pem.ts";
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";

/** @throws Error when a file cannot be read */
export function retryTargets({ cluster }: StorageOptions): JoinTarget[] {
  return cluster?.retryJoin.map((options) => targetOf(options, cluster.joinsAsNonVoter)) ?? [];
}

function targetOf(options: RetryJoinOptions, isNonVoter: boolean): JoinTarget {
  const { leader, caCert, clientCert, clientKey, tlsServerName } = options;
  const where =
    "apiAddr" in leader
      ? { leaderApiAddr: leader.apiAddr, autoJoin: undefined }
      : { leaderApiAddr: "", autoJoin: { ...leader, search: utf8Text(leader.search.reveal()) } };
  return {
    ...where,
    caCert: pemOf(caCert),
    clientCert: pemOf(clientCert),
    clientKey: pemOf(clientKey),
    tlsServerName: tlsServerName ?? "",
    isNonVoter,
    retries: true,
  };
}

function pemOf(source: PemSource | undefined): string {
  if (source === undefined) return "";
  return cleanPem(source.kind === "file" ? readFileSync(source.path) : source.pem.reveal());
}

interface Pod {
  readonly status?: {
    readonly phase?: string;
    readonly podIP?: string;
    readonly hostIP?: string;
    readonly conditions?: readonly { readonly type?: string; readonly status?: string }[];
  };
}

/** Finds pods that are ready. @returns the addresses of their API. @throws Error with the reason */
export async function findMembers(
  { search, scheme, port }: AutoJoin,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<readonly string[]> {
  const pods = parseAutoJoin(Secret.ofText(search));
  if (typeof pods === "string") throwInvalid(`auto_join ${pods}`);
  const endpoint = kubernetesEndpoint(environment, pods.serviceAccount);
  if (endpoint === undefined) {
    throw new Error(
      "auto_join requires KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT, which Kubernetes sets in pods",
    );
  }
  const { items } = JSON.parse(await callKubernetes(endpoint, { method: "GET", path: pathOf(pods) }));
  if (!Array.isArray(items)) throw new Error("the response of the Kubernetes API is not a list of pods");
  const hosts = items.flatMap((pod: Pod) => (isReady(pod) ? (hostOf(pod, pods) ?? []) : []));
  if (hosts.length === 0) throw new Error("auto_join found no ready pod");
  return hosts.map((host) => `${scheme}://${formatHostPort({ host, port })}`);
}

function pathOf({ namespace, labelSelector, fieldSelector }: PodSearch): string {
  const query = new URLSearchParams({ labelSelector, fieldSelector });
  return `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods?${query}`;
}

/** A pod without the condition "Ready" counts as ready. */
function isReady({ status }: Pod): boolean {
  const ready = status?.conditions?.find(({ type }) => type === "Ready");
  return status?.phase === "Running" && (ready === undefined || ready.status === "True");
}

function hostOf({ status }: Pod, { usesHostNetwork }: PodSearch): string | undefined {
  return (usesHostNetwork ? status?.hostIP : status?.podIP) || undefined;
}
