// Changes with which no server can run, made to the tutorial's release.
import assert from "node:assert/strict";
import { type ChartRelease, eventually, run } from "./chart-release.ts";

const TYPO = `--set-string 'server.extraConfig=default_lease_ttl = "1 day"'`;
const MISSING_IMAGE = "--set server.image.repository=localhost/missing";
const WRONG_SEAL = "--set server.seal.transit.address=https://pear.vault.svc:8200";
const CORRECTED =
  "--set server.extraConfig=,server.image.repository=coffer,server.seal.transit.address=https://peer.vault.svc:8200";
/** With two pods down, clients wait until one has restarted. */
const RESTART = { maxGapMs: 120_000 };

async function restart(release: ChartRelease, pod: string): Promise<void> {
  await release.kubectl(`delete pod ${pod}`);
  await eventually(`${pod} to be ready`, () => release.kubectl(`wait --for=condition=Ready pod/${pod}`));
  using admin = await eventually("a login", () => release.logIn());
  (await admin.put("/v1/secret/data/restarted", { data: { pod } })).expect(200);
}

/** After a rollback, `rollout status` succeeds as soon as all pods are ready, whatever their revision. */
async function restored(release: ChartRelease): Promise<void> {
  await release.rolledOut();
  await release.kubectl("wait --for=jsonpath={.status.updatedReplicas}=3 statefulset/vault --timeout=300s");
  await release.rolledOut();
}

export async function rejectBadChanges(release: ChartRelease): Promise<void> {
  const generation = () => release.kubectl("get statefulset vault -o jsonpath={.metadata.generation}");
  const before = await generation();
  await release.operate("two changes that the hook rejects", async () => {
    await assert.rejects(release.upgrade(TYPO), /coffer.hcl:\d+: default_lease_ttl/);
    await assert.rejects(release.upgrade(`${MISSING_IMAGE} --timeout=15s`), /pre-upgrade hooks failed/);
    assert.equal(await generation(), before);
    await restart(release, "vault-1");
  });
  const warning = /server.initialize changed/;
  assert.match(await release.upgrade("--dry-run=server --set server.initialize.kvPath=kv"), warning);
  // The Secret may be part of the release, and so not exist when the hook runs.
  const otherSeal =
    "--set server.seal.transit.secretName=later,server.seal.transit.address=https://peer.vault:8200";
  assert.doesNotMatch(await release.upgrade(`${otherSeal},server.updateStrategyType=OnDelete`), warning);
  await release.upgrade(`${CORRECTED},server.seal.transit.secretName=peer-unseal,server.updateStrategyType=`);
}

export async function reloadEditedConfig(release: ChartRelease): Promise<void> {
  const write = (text: string) =>
    release.kubectl(
      `patch configmap vault-config -p '${JSON.stringify({ data: { "coffer.hcl": text } }).replaceAll("'", "\\u0027")}'`,
    );
  const before = JSON.parse(await release.kubectl("get configmap vault-config -o json")).data["coffer.hcl"];
  await write(`${before}log_requests_level = "trace"`);
  await eventually("the edit to be loaded", async () => {
    await release.kubectl("exec vault-0 -- sh -c 'kill -HUP 1'");
    return release.kubectl("logs vault-0 | grep 'configuration reloaded.*log_requests_level'");
  });
  await write(before);
}

/** Without the hook, as `kubectl apply` makes them. */
export async function applyBadChanges(release: ChartRelease): Promise<void> {
  const { version } = JSON.parse(await run("helm status vault -n vault -o json"));
  const rollBack = () => run(`helm rollback vault ${version} -n vault`);
  const correct = () => release.upgrade(CORRECTED);
  const revision = () =>
    release.kubectl("get pod vault-2 -o jsonpath={.metadata.labels.controller-revision-hash}");
  const good = await revision();
  for (const [how, repair] of Object.entries({ "a rollback": rollBack, "a corrected upgrade": correct })) {
    for (const change of [TYPO, MISSING_IMAGE, WRONG_SEAL]) {
      const operation = async (): Promise<void> => {
        await release.upgrade(`--no-hooks ${change}`);
        await eventually("the new revision", async () => (await revision()) !== good);
        await restart(release, "vault-0");
        // Kubernetes recreates this pod from the new revision, so it needs that revision's image.
        if (change !== MISSING_IMAGE) await restart(release, "vault-1");
        assert.match(await release.kubectl("get pod vault-2"), / 0\/1 /, "the rollout did not stop");
        await repair();
        await restored(release);
      };
      await release.operate(`${change}, a restart and ${how}`, operation, RESTART);
    }
    await release.operate(`a failed upgrade, a restart and ${how}`, async () => {
      const invalid = "--set server.priorityClassName=NOT_A_NAME";
      await assert.rejects(release.upgrade(`--no-hooks ${TYPO} ${invalid}`), /priorityClassName/);
      assert.match(await release.kubectl("get configmap vault-config -o yaml"), /1 day/);
      for (const pod of ["vault-0", "vault-1", "vault-2"]) await restart(release, pod);
      await repair();
      await restored(release);
    });
  }
}
