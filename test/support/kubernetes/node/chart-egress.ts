// A release in a namespace that denies egress by default, with deploy/helm/egress-policy.yaml.
import assert from "node:assert/strict";
import { ChartRelease, run } from "./chart-release.ts";
import { installPeer } from "./chart-seals.ts";
import { withEgressRules } from "./egress-rules.ts";

export async function installWithoutEgress(): Promise<void> {
  await run("kubectl create namespace egress");
  const apiPort = await run("kubectl get endpointslice kubernetes -n default -o jsonpath={.ports[0].port}");
  const allow = (name: string) =>
    run(
      `sed -e s/6443/${apiPort}/ -e s/vault/${name}/ deploy/helm/egress-policy.yaml | kubectl apply -n egress -f -`,
    );
  await withEgressRules("egress", async () => {
    const denied = run("helm install denied deploy/helm/coffer -n egress --timeout=30s");
    await assert.rejects(denied, /pre-install/);
    await run("helm uninstall denied -n egress\nkubectl delete jobs --all -n egress");
    await allow("peer");
    await allow("vault");
    const release = await ChartRelease.install("egress", await installPeer("egress"));
    await release.operate("an upgrade with only the documented egress", () =>
      release.upgrade("--wait --timeout=10m --set server.logFormat=json"),
    );
    assert.match(await release.leader(), /^vault-\d$/);
    await release.remove();
  });
}
