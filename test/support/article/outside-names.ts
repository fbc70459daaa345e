// Servers outside of Kubernetes, such as a cloud's. They listen in the cluster's network, which has no way out.
import { run } from "#test/kubernetes/node/chart-release.ts";
import { OUTSIDE, outsideService } from "#test/kubernetes/node/service-names.ts";

export async function addAddress(address: string): Promise<void> {
  await run(`ip address replace ${address}/32 dev lo`);
}

export async function apply(...items: readonly object[]): Promise<void> {
  await run(
    `kubectl apply -f - <<'JSON'\n${JSON.stringify({ apiVersion: "v1", kind: "List", items })}\nJSON`,
  );
}

/** Creates or changes the DNS records that pods see. */
export function publish(hosts: readonly string[], address: string): Promise<void> {
  const records = hosts.map(outsideService).flatMap((name) => [
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name, namespace: OUTSIDE },
      spec: { clusterIP: "None" },
    },
    {
      apiVersion: "discovery.k8s.io/v1",
      kind: "EndpointSlice",
      metadata: { name, namespace: OUTSIDE, labels: { "kubernetes.io/service-name": name } },
      addressType: "IPv4",
      endpoints: [{ addresses: [address], conditions: { ready: true } }],
    },
  ]);
  return apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: OUTSIDE } }, ...records);
}
