// What the chart's hook does in a rollback, and under `kubectl apply`.
import assert from "node:assert/strict";
import { MISSING_IMAGE, TYPO } from "./chart-bad-changes.ts";
import { ChartRelease, eventually, run, SMALL } from "./chart-release.ts";

const STATIC = "--set server.seal.static=true";

export async function rollBackRejected(): Promise<void> {
  const release = await ChartRelease.install("rollback", STATIC);
  const applied = () =>
    release.kubectl("get statefulset/vault configmap/vault-config -o jsonpath={..generation}{..data}");
  const before = await applied();
  await release.operate("rollbacks to rejected revisions", async () => {
    await assert.rejects(release.upgrade(TYPO), /default_lease_ttl/);
    await assert.rejects(release.upgrade(TYPO), /default_lease_ttl/);
    await assert.rejects(release.helm("rollback vault"), /default_lease_ttl/);
    assert.match(
      await release.kubectl("logs job/vault-generate-secrets -c check-config"),
      /default_lease_ttl/,
    );
    await release.helm("rollback vault 1");
    await assert.rejects(release.upgrade(`${MISSING_IMAGE} --timeout=15s`), /pre-upgrade hooks failed/);
    const rejected = await release.revision();
    await release.upgrade("--set server.image.repository=coffer");
    await assert.rejects(release.helm(`rollback vault ${rejected} --timeout=15s`), /generate-secrets/);
    assert.equal(await applied(), before);
    await release.helm("rollback vault 1");
  });
  await release.upgrade(`--no-hooks ${MISSING_IMAGE}`);
  await loseQuorumAndRollBack(release);
  await release.remove();
}

/** @param source of an earlier version, whose revisions have no hook for a rollback */
export async function rollBackToReleased(source: string): Promise<void> {
  const release = await ChartRelease.install("earlier", `${STATIC},image.tag=released`, source);
  await release.operate("the upgrade from the earlier version", async () => {
    await release.upgrade("--set image.tag=");
    await release.restored();
  });
  await release.operate("a typo, a restart and a rollback to the earlier version", async () => {
    await assert.rejects(release.upgrade(`--no-hooks --wait --timeout=40s ${TYPO}`));
    await release.started("vault-2");
    await release.restart("vault-0");
    await release.helm("rollback vault 1");
    await release.restored();
  });
  const images = await release.kubectl(
    "get pods -l component=server -o jsonpath={..spec.containers[0].image}",
  );
  assert.deepEqual(images.split(" "), Array(3).fill("coffer:released"));
  await release.upgrade(`--no-hooks ${MISSING_IMAGE}`);
  await loseQuorumAndRollBack(release);
  await release.remove();
}

/** Call after an upgrade to a missing image. */
async function loseQuorumAndRollBack(release: ChartRelease): Promise<void> {
  const image = (pod: string) => release.kubectl(`get pod ${pod} -o jsonpath={.spec.containers[0].image}`);
  await eventually("the new revision", async () => (await image("vault-2")).includes("missing"));
  await release.kubectl("delete pod vault-1");
  await eventually("a second broken pod", async () => (await image("vault-1")).includes("missing"));
  await release.helm("rollback vault 1");
  await release.restored();
  await release.operate("writes after a rollback without a quorum", () => release.restart("vault-0"));
}

export async function correctRenderedImage(): Promise<void> {
  const release = new ChartRelease("rendered");
  const values = `${STATIC},${SMALL},server.initialize.enabled=true,server.serviceAccount.existingName=own`;
  const limits = "--set server.generateSecrets.resources.limits.cpu=1,server.resources.limits.cpu=1";
  const render = (flags: string) =>
    `helm template vault deploy/helm/coffer -n rendered ${values} ${limits} ${flags}`;
  await run("kubectl create namespace rendered");
  await release.kubectl("create serviceaccount own");
  await release.kubectl("create quota cpu --hard=limits.cpu=100");
  await run(`${render(MISSING_IMAGE)} | kubectl apply -f -`);
  await run(`${render("")} | kubectl apply -f -`);
  await release.kubectl("wait --for=create secret/vault-seal --timeout=120s");
  // A StatefulSet replaces only one pod of a wrong image while none is ready.
  await release.kubectl("delete pods -l component=server");
  await release.restored();
  await release.operate("a restart with an existing service account", async () => {
    await release.restart(await release.leader());
  });
  await run(`${render(TYPO)} | kubectl apply -f -`);
  const failed = await eventually("the check to fail", async () => {
    return (
      (await release.kubectl("get jobs -o jsonpath='{.items[?(@.status.failed)].metadata.name}'")) ||
      undefined
    );
  });
  await eventually("the Job that generates Secrets to expire", async () => {
    const names = await release.kubectl(
      "get jobs -o jsonpath='{.items[?(@.status.succeeded)].metadata.name}'",
    );
    return !names.includes("generate");
  });
  await assert.rejects(release.kubectl(`wait --for=delete job/${failed} --timeout=20s`));
  assert.match(await release.kubectl(`logs job/${failed}`), /default_lease_ttl/);
  await run(`${render("")} | kubectl delete --ignore-not-found -f -\nkubectl delete namespace rendered`);
}
