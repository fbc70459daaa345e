// Operations that replace the pods of a release.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { text } from "node:stream/consumers";
import { type ChartRelease, eventually } from "./chart-release.ts";

export async function rollOutWithPodDown(release: ChartRelease): Promise<void> {
  const isDenied = async () =>
    (await release.kubectl("get events --field-selector=reason=FailedDelete")).includes(
      "needs this pod for its quorum",
    );
  await release.operate("an upgrade and a restart with one pod down", async () => {
    await release.kubectl("set image pod/vault-0 vault=busybox");
    await release.kubectl("wait --for=jsonpath={.status.readyReplicas}=2 statefulset/vault --timeout=120s");
    const healthy = await release.containers("vault-1 vault-2");
    const change = "--set server.annotations.changed=yes";
    await assert.rejects(release.upgrade(change), /would lose the quorum.*not ready: vault-0/);
    for (const allowed of [
      "",
      `${change},server.quorumGuard.enabled=false`,
      `${change},server.updateStrategyType=OnDelete`,
    ])
      await release.upgrade(`--dry-run=server ${allowed}`);
    await release.kubectl("rollout restart statefulset/vault");
    await eventually("the policy's denial", isDenied);
    assert.equal(await release.containers("vault-1 vault-2"), healthy);
    await release.kubectl("delete pod vault-0");
    await release.rolledOut();
  });
}

export async function replaceLeader(release: ChartRelease): Promise<void> {
  for (const service of ["vault-active", "vault"]) {
    // Unlike kube-proxy, an ingress controller may use only ready endpoints.
    const output = '--output=jsonpath=ready: {.endpoints[*].conditions.ready}{"\\n"}';
    const slices = ["endpointslices", `--selector=kubernetes.io/service-name=${service}`];
    using watch = spawn("kubectl", ["--namespace=vault", "get", ...slices, "--watch", output]);
    const states = text(watch.stdout);
    const replace = async (): Promise<void> => {
      await release.kubectl(`delete pod ${await release.leader()}`);
      await release.rolledOut();
    };
    const { failed } = await release.operate(`the leader's pod deleted, through ${service}`, replace, {
      service,
    });
    watch.kill();
    for (const state of (await states).trim().split("\n")) assert.match(state, /true/);
    assert.deepEqual(failed, {});
  }
}

export async function scale(release: ChartRelease): Promise<void> {
  const to = (replicas: number, name: string, flags = "") =>
    release.operate(
      name,
      async () => {
        await release.upgrade(`--wait --timeout=10m --set server.ha.replicas=${replicas} ${flags}`);
        if (replicas === 3) await release.kubectl("wait --for=delete pod/vault-3 pod/vault-4 --timeout=90s");
        await release.rolledOut();
      },
      { replicas },
    );
  const before = await release.containers("vault-0 vault-1 vault-2");
  await to(5, "3 to 5 replicas");
  using admin = await release.logIn();
  (await admin.put("/v1/sys/step-down", { server_id: "vault-4" })).expect(204);
  await to(3, "5 to 3 replicas, with a departing leader");
  await to(5, "3 to 5 replicas on the old volumes");
  assert.equal(await release.containers("vault-0 vault-1 vault-2"), before, "scaling restarted a pod");
  await to(3, "5 to 3 replicas and a rolling upgrade in one command", "--set server.logFormat=json");
  await release.operate("the leader's pod and volume deleted", async () => {
    const leader = await release.leader();
    await release.kubectl(`delete pvc data-${leader} --wait=false`);
    await release.kubectl(`delete pod ${leader}`);
    await release.rolledOut();
  });
}
