// The scheduler places the chart's pods on Node objects that have no kubelet.
import assert from "node:assert/strict";
import { ChartRelease, eventually, run } from "./chart-release.ts";

const release = new ChartRelease("zones");
/** The first zone's hosts are larger, so the scheduler would otherwise prefer them. */
const HOSTS = { a1: "64", a2: "64", a3: "64", b1: "2", c1: "2" };

function node(name: string, cpu: string): string {
  const labels = {
    "kubernetes.io/hostname": name,
    "topology.kubernetes.io/zone": name[0],
    simulated: "true",
  };
  const resources = { cpu, memory: `${cpu}Gi`, pods: "10" };
  return JSON.stringify({
    apiVersion: "v1",
    kind: "Node",
    metadata: { name, labels },
    status: { capacity: resources, allocatable: resources },
  });
}

/** @returns the zones of the pods that were placed, sorted */
async function zonesWith(spread: string): Promise<string> {
  const values = JSON.stringify({
    global: { tlsDisable: true },
    server: { spread, nodeSelector: { simulated: "true" }, tolerations: [{ operator: "Exists" }] },
  });
  // Only the pods' placement rules matter here, and their volumes would tie them to the real node.
  const { spec } = JSON.parse(
    await run(`echo '${values}' | helm template vault deploy/helm/coffer -n zones -f - -s templates/server-statefulset.yaml |
      kubectl create --dry-run=client -o json -f -`),
  );
  const { affinity, topologySpreadConstraints, nodeSelector, tolerations, containers } = spec.template.spec;
  const [{ name, image, resources }] = containers;
  const placement = { affinity, topologySpreadConstraints, nodeSelector, tolerations };
  const pod = JSON.stringify({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { generateName: "vault-", labels: spec.template.metadata.labels },
    spec: { ...placement, containers: [{ name, image, resources }] },
  });
  await run(`for _ in 1 2 3; do echo '${pod}' | kubectl -n zones create -f -; done`);
  await eventually("the scheduler's decisions", async () => {
    const conditions = await release.kubectl("get pods -o jsonpath='{..conditions[*].type}'");
    return conditions.match(/PodScheduled/g)?.length === 3;
  });
  const hosts = await release.kubectl("get pods -o jsonpath='{..nodeName}'");
  await release.kubectl("delete pods --all --force --grace-period=0");
  return (hosts.match(/[a-c]/g) ?? []).sort().join("");
}

export async function spreadOverZones(): Promise<void> {
  await run("kubectl create namespace zones");
  await eventually("the namespace's account", () => release.kubectl("get serviceaccount default"));
  for (const [name, cpu] of Object.entries(HOSTS))
    await run(`echo '${node(name, cpu)}' | kubectl create -f -`);
  try {
    assert.equal(await zonesWith("preferred"), "abc");
    assert.equal(await zonesWith("zones"), "abc");
    await run("kubectl delete node c1");
    assert.equal(await zonesWith("preferred"), "aab");
    assert.equal(await zonesWith("zones"), "ab");
  } finally {
    await run("kubectl delete nodes -l simulated=true");
  }
}
