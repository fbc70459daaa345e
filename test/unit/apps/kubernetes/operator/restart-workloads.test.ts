import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubernetesObject } from "#apps/kubernetes/operator/cluster/objects.ts";
import { statusOf } from "#apps/kubernetes/operator/target/resource-status.ts";
import { PendingRestarts } from "#apps/kubernetes/operator/target/restart-workloads.ts";
import { KubernetesError } from "#integrations/kubernetes/call-kubernetes.ts";

const OWNER = {
  apiVersion: "secrets.hashicorp.com/v1beta1",
  kind: "VaultStaticSecret",
  metadata: { name: "db", namespace: "shop", uid: "1" },
  spec: { rolloutRestartTargets: ["web", "api"].map((name) => ({ kind: "Deployment", name })) },
} as KubernetesObject;

/** The first patch of `api` fails with this status. */
function aCluster(status: number | undefined) {
  const restarted: string[] = [];
  const merge = async (path: string) => {
    const name = path.split("/").at(-1) ?? "";
    if (name !== "api" || status === undefined) return void restarted.push(name);
    const error = new KubernetesError(status, "no");
    status = undefined;
    throw error;
  };
  return { restarted, cluster: { merge } as never };
}

for (const status of [403, 429, 500])
  test(`after a ${status}, only the workload that was not restarted is tried again`, async () => {
    const { cluster, restarted } = aCluster(status);
    const restarts = new PendingRestarts(OWNER);
    restarts.addAll(OWNER);
    await restarts.run(cluster, OWNER);
    await restarts.run(cluster, OWNER);
    assert.deepEqual([restarted, restarts.isPending], [["web", "api"], false]);
  });

test("a workload that does not exist is reported, and needs no restart", async () => {
  const restarts = new PendingRestarts(OWNER);
  restarts.addAll(OWNER);
  const outcome = await restarts.run(aCluster(404).cluster, OWNER);
  assert.deepEqual([outcome?.reason, restarts.isPending], ["RolloutRestartFailed", false]);
});

test("the next operator finds a pending restart in the resource's status", async () => {
  const restarts = new PendingRestarts(OWNER);
  restarts.addAll(OWNER);
  await restarts.run(aCluster(500).cluster, OWNER);
  const status = statusOf(OWNER, restarts.syncOutcome);
  assert.ok(new PendingRestarts({ ...OWNER, status } as KubernetesObject).isPending);
});
