// Changes that get past the hook, as `kubectl apply` makes them, and a valid one whose service is late.
import assert from "node:assert/strict";
import { MISSING_IMAGE, TYPO } from "./chart-bad-changes.ts";
import { ChartRelease, eventually, run } from "./chart-release.ts";
import { installPeer } from "./chart-seals.ts";

const STATIC = "--set server.seal.static=true";
/** A device that self-initialization enables would work beside the declared one. */
const UNAUDITED = `${STATIC},server.initialize.audit=false`;
const SOCKET = 'audit "socket" "collector" { options { address = "127.0.0.1:9090" } }';
const VALID = `--set-string 'server.extraConfig=max_lease_ttl = "1h"'`;
const PODS = ["vault-0", "vault-1", "vault-2"];

interface Stall {
  readonly change: string;
  /** Kubernetes recreates vault-0 from the old template, so only the pod itself can apply the repair. */
  readonly restarts: "vault-0" | "vault-1";
  /** By default, a rollback. */
  readonly correction?: string;
}

async function stallAndRepair(release: ChartRelease, { change, restarts, correction }: Stall): Promise<void> {
  const good = await release.revision();
  await release.operate(
    `${change}, a restart of ${restarts}, and ${correction ?? "a rollback"}`,
    async () => {
      const untouched = await release.containers("vault-0 vault-1");
      await assert.rejects(
        release.upgrade(`--no-hooks --wait --timeout=50s ${change}`),
        /not ready|deadline/,
      );
      await release.started("vault-2");
      assert.equal(await release.containers("vault-0 vault-1"), untouched, "the rollout did not stop");
      await release.restart(restarts);
      await assert.rejects(release.kubectl(`wait --for=condition=Ready pod/${restarts} --timeout=15s`));
      assert.deepEqual(await release.readyPods(), [restarts === "vault-0" ? "vault-1" : "vault-0"]);
      await (correction ? release.upgrade(correction) : release.helm(`rollback vault ${good}`));
      await release.restored();
    },
  );
}

export async function stallOnTypo(): Promise<void> {
  const release = await ChartRelease.install("typo", STATIC);
  await stallAndRepair(release, { change: TYPO, restarts: "vault-1" });
  await stallAndRepair(release, { change: TYPO, restarts: "vault-0", correction: VALID });
  await release.remove();
}

export async function stallOnSeal(): Promise<void> {
  const transit = await installPeer("wrong-seal");
  const release = await ChartRelease.install("wrong-seal", transit);
  const change = transit.replace("//peer.", "//pear.");
  await stallAndRepair(release, { change, restarts: "vault-0" });
  await stallAndRepair(release, { change, restarts: "vault-1", correction: `${transit} ${VALID}` });
  await release.remove();
}

export async function stallOnAudit(): Promise<void> {
  const release = await ChartRelease.install("broken-audit", UNAUDITED);
  const change = `--set-literal 'server.extraConfig=${SOCKET}'`;
  await stallAndRepair(release, { change, restarts: "vault-0" });
  await stallAndRepair(release, { change, restarts: "vault-1", correction: VALID });
  await release.remove();
}

/** Without an image, the last pod cannot vote, so clients wait while another one restarts. */
export async function stallOnImage(): Promise<void> {
  const release = await ChartRelease.install("missing-image", STATIC);
  const operation = async (): Promise<void> => {
    await assert.rejects(release.upgrade(`--no-hooks --wait --timeout=40s ${MISSING_IMAGE}`));
    await release.restart("vault-0");
    await eventually("two ready pods", async () => (await release.readyPods()).length === 2);
    await release.helm("rollback vault 1");
    await release.restored();
  };
  await release.operate("a missing image, a restart and a rollback", operation, { maxGapMs: 120_000 });
  await release.remove();
}

/** Helm changes the ConfigMap, but not the StatefulSet. Then all pods restart, and none is ready. */
export async function surviveFailedUpgrade(): Promise<void> {
  const release = await ChartRelease.install("failed-upgrade", STATIC);
  const operation = async (): Promise<void> => {
    const invalid = "--set server.priorityClassName=NOT_A_NAME";
    await assert.rejects(release.upgrade(`--no-hooks ${TYPO} ${invalid}`), /priorityClassName/);
    assert.match(await release.kubectl("get configmap vault-config -o yaml"), /1 day/);
    for (const pod of PODS) await release.restart(pod);
    assert.deepEqual(await release.readyPods(), []);
    const before = await release.containers(PODS.join(" "));
    await release.helm("rollback vault 1");
    await release.restored();
    assert.equal(await release.containers(PODS.join(" ")), before, "the rollback restarted a pod");
  };
  await release.operate("a failed upgrade, three restarts and a rollback", operation, {
    service: "vault-active",
  });
  await release.remove();
}

export async function awaitLateCollector(): Promise<void> {
  const release = await ChartRelease.install("late-collector", UNAUDITED);
  const collector = {
    name: "collector",
    image: "busybox",
    imagePullPolicy: "Never",
    command: ["sh", "-c", 'trap exit TERM; sleep 30; nc -ll -p 9090 -e sh -c "cat >>/tmp/audit" & wait'],
    volumeMounts: [{ name: "temporary", mountPath: "/tmp" }],
  };
  const server = { extraConfig: `${SOCKET}\nmax_lease_ttl = "1h"`, extraContainers: [collector] };
  await release.operate("an audit collector that listens after 30 seconds", () =>
    release.upgrade(`--wait --timeout=10m --values - <<'VALUES'\n${JSON.stringify({ server })}\nVALUES`),
  );
  const restarts = await release.kubectl("get pods -l component=server -o jsonpath={..restartCount}");
  assert.equal(restarts, "0 0 0 0 0 0");
  using admin = await release.logIn();
  for (const pod of PODS) {
    if ((await release.leader()) !== pod)
      (await admin.put("/v1/sys/step-down", { server_id: pod })).expect(204);
    await eventually(`${pod} to lead`, async () => (await release.leader()) === pod);
    const { auth } = (await admin.put("/v1/auth/token/create", { ttl: "100h" })).expect(200).json;
    assert.ok(auth.lease_duration <= 3600);
    await run(`kubectl -n late-collector exec ${pod} -c collector -- grep -q auth/token/create /tmp/audit`);
  }
  await release.remove();
}
