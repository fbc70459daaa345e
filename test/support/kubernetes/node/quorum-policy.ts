// The verdicts of deploy/kubernetes/quorum-guard.yaml. The pods are never scheduled, so that the test can
// set their readiness.
import assert from "node:assert/strict";
import { ChartRelease, eventually, run } from "./chart-release.ts";

const labels = { "app.kubernetes.io/name": "vault", "app.kubernetes.io/instance": "vault" };
const pod = { schedulerName: "none", containers: [{ name: "vault", image: "busybox" }] };
const STATEFUL_SET = {
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: { name: "vault" },
  spec: {
    replicas: 5,
    podManagementPolicy: "Parallel",
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: pod },
  },
};
const READY = { status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] } };
const CONTROLLER = "--as=system:serviceaccount:kube-system:statefulset-controller";

export async function checkQuorumPolicy(): Promise<void> {
  await run(`kubectl apply -f deploy/kubernetes/quorum-guard.yaml
kubectl create namespace policy
echo '${JSON.stringify(STATEFUL_SET)}' | kubectl -n policy create -f -`);
  const set = new ChartRelease("policy");
  const setReady = (pods: string) =>
    set.kubectl(`patch pod ${pods} --subresource=status -p '${JSON.stringify(READY)}'`);
  const deletion = (name: string, user = CONTROLLER) =>
    set.kubectl(`delete pod ${name} --dry-run=server ${user}`);
  const untilDenied = (name: string) =>
    eventually(`the protection of ${name}`, () =>
      assert.rejects(deletion(name), /for its quorum/).then(() => true),
    );
  await eventually("five pods", () => setReady("vault-2 vault-3 vault-4"));
  await untilDenied("vault-4");
  await deletion("vault-0");
  await deletion("vault-4", "");
  await set.kubectl("annotate statefulset/vault coffer/quorum-guard=false");
  await eventually("the override", () => deletion("vault-4"));
  await set.kubectl("annotate statefulset/vault coffer/quorum-guard-");
  await untilDenied("vault-4");
  await setReady("vault-1");
  await eventually("a spare pod among four of five", () => deletion("vault-4"));
  await set.kubectl("scale statefulset/vault --replicas=3");
  await untilDenied("vault-2");
  await set.kubectl("scale statefulset/vault --replicas=1");
  await set.kubectl("wait --for=delete pod/vault-1 pod/vault-2 --timeout=60s");
  await setReady("vault-0");
  await eventually("the replacement of a single pod", () => deletion("vault-0"));
  await run("kubectl delete namespace policy --wait=false");
}
