// The seal migrations of docs/kubernetes/helm.md, with chart values alone.
import assert from "node:assert/strict";
import { ChartRelease, eventually, run, SMALL } from "./chart-release.ts";

const PODS = ["vault-0", "vault-1", "vault-2"];

/** @returns the flags with which a release in that namespace uses the peer */
export async function installPeer(namespace: string): Promise<string> {
  const values = `-f deploy/helm/tutorial/peer-values.yaml --set ${SMALL}`;
  await run(`helm install peer deploy/helm/coffer -n ${namespace} --create-namespace ${values} --wait`);
  return `--set server.seal.transit.address=https://peer.${namespace}.svc:8200,server.seal.transit.secretName=peer-unseal`;
}

export async function migrateAutoSeal(): Promise<void> {
  const transit = await installPeer("auto-seal");
  const release = await ChartRelease.install("auto-seal", "--set server.seal.static=true");
  const sealsOf = async (pod: string) =>
    JSON.parse(await release.kubectl(`exec ${pod} -- vault read -format=json sys/seal-backend-status`)).data;
  await release.operate("a second seal", async () => {
    await release.upgrade(`--wait --timeout=10m ${transit}`);
    await eventually("both seals to wrap the root key", async () => (await sealsOf("vault-0")).fully_wrapped);
  });
  await release.operate("the first seal's removal, while the peer is down at first", async () => {
    await release.kubectl("scale statefulset/peer --replicas=0");
    await release.kubectl("wait --for=delete pod/peer-0 --timeout=120s");
    await assert.rejects(release.upgrade("--wait --timeout=50s --set server.seal.static=false"));
    assert.deepEqual(await release.readyPods(), ["vault-0", "vault-1"]);
    await release.kubectl("scale statefulset/peer --replicas=1");
    await release.restored();
  });
  for (const pod of PODS) {
    const { backends } = await sealsOf(pod);
    assert.deepEqual(
      backends.map(({ name }: { name: string }) => name),
      ["transit"],
    );
  }
  await release.remove();
}

export async function migrateShamirSeal(): Promise<void> {
  const release = new ChartRelease("shamir-seal");
  await run(`helm install vault deploy/helm/coffer -n shamir-seal --create-namespace --set ${SMALL}`);
  for (const pod of PODS) await release.started(pod);
  const init = "exec vault-0 -- vault operator init -key-shares=1 -key-threshold=1 -format=json";
  const { unseal_keys_b64: keys, root_token: token } = JSON.parse(await release.kubectl(init));
  const vault = (pod: string, words: string) =>
    release.kubectl(`exec ${pod} -- env VAULT_TOKEN=${token} vault ${words}`);
  const isReady = async (pod: string) => (await release.readyPods()).includes(pod);
  /** @param flags of `operator unseal`; `undefined` if the pod unseals itself */
  const unseal = (pod: string, flags: string | undefined) =>
    eventually(`${pod} to be ready`, async () => {
      if (flags !== undefined && !(await isReady(pod)))
        await vault(pod, `operator unseal ${flags} ${keys[0]}`);
      return isReady(pod);
    });
  const replacePods = async (standbyFlags: string, leaderFlags: string | undefined): Promise<void> => {
    const leader = await eventually("a leader", () => release.leader());
    for (const pod of [...PODS.filter((one) => one !== leader), leader]) {
      await release.restart(pod);
      await unseal(pod, pod === leader ? leaderFlags : standbyFlags);
    }
  };
  const expectSeal = (type: string) =>
    eventually(`the ${type} seal`, async () => {
      const status = JSON.parse(await vault("vault-0", "status -format=json"));
      return (
        status.type === type &&
        !status.migration &&
        (await vault("vault-0", "read -field=a cubbyhole/a")) === "b"
      );
    });
  for (const pod of PODS) await unseal(pod, "");
  await eventually("a write", () => vault("vault-0", "write cubbyhole/a a=b"));

  await release.upgrade("--set server.seal.static=true,server.updateStrategyType=OnDelete");
  await replacePods("-migrate", undefined);
  await expectSeal("static");
  await release.upgrade("--set server.updateStrategyType=");

  await release.upgrade("--set server.seal.disabled=static,server.updateStrategyType=OnDelete");
  await replacePods("-migrate", "-migrate");
  await expectSeal("shamir");
  await release.upgrade("--set server.seal.disabled=,server.seal.static=false");
  await replacePods("", "");
  await expectSeal("shamir");
  await release.remove();
}
