// Changes the database of docs/kubernetes/eks.md, on purpose and by mistake.
import assert from "node:assert/strict";
import { ChartRelease, eventually } from "#test/kubernetes/node/chart-release.ts";
import type { EksGuide } from "./eks-guide.ts";
import { HOST, type MysqlPair, OTHER_HOST } from "./mysql-pair.ts";

export const release = new ChartRelease("vault");
export const PODS = ["vault-0", "vault-1", "vault-2"];
const UPGRADE = "helm upgrade vault deploy/helm/coffer -n vault -f deploy/helm/eks/values.yaml";

export function allReady(): Promise<unknown> {
  return eventually("three ready pods", async () => (await release.readyPods()).length === PODS.length);
}

export async function changeAddress(guide: EksGuide): Promise<void> {
  const before = await release.containers("vault-0");
  guide.edit("values.yaml", HOST, OTHER_HOST);
  await guide.follow("upgrade");
  assert.notEqual(await release.containers("vault-0"), before, "the rollout is incomplete");
}

export async function changePassword(guide: EksGuide, mysql: MysqlPair): Promise<void> {
  guide.write("mysql-password", "the-next-password");
  await mysql.execute(guide.statements(/ALTER USER coffer IDENTIFIED/));
  await guide.follow("change the password");
  await mysql.execute(guide.statements(/ALTER USER coffer DISCARD/));
  // Open connections would hide a pod that still has the old password.
  await mysql.disconnect("coffer");
}

async function withWrongTable(guide: EksGuide, flags: string): Promise<void> {
  const undo = guide.edit("values.yaml", /^( *)database +=.*$/m, '$&\n$1table = "valut"');
  await guide.type(`${UPGRADE} ${flags}`).finally(undo);
}

async function rejectsStorage(pod: string): Promise<void> {
  const logs = () => release.kubectl(`logs ${pod}`);
  await eventually(`${pod} to name the cause`, async () =>
    (await logs()).includes("but its storage is empty"),
  );
  assert.match(await release.kubectl(`exec ${pod} -- vault operator health || true`), /wrong-storage/);
}

export async function nameWrongTable(guide: EksGuide): Promise<void> {
  const others = await release.containers("vault-0 vault-1");
  await assert.rejects(withWrongTable(guide, "--wait --timeout=45s"), /UPGRADE FAILED/);
  await rejectsStorage("vault-2");
  assert.deepEqual(await release.readyPods(), ["vault-0", "vault-1"]);
  await release.helm("rollback vault --wait");
  await release.restored();
  assert.equal(await release.containers("vault-0 vault-1"), others, "the rollout went on");
}

/** The UID of the object whose deletion deletes the record of the cluster. */
function recordOwner(): Promise<string> {
  return release.kubectl("get configmap vault-cluster -o jsonpath='{.metadata.ownerReferences[*].uid}'");
}

/** As "Pods without volumes" in docs/kubernetes/storage.md describes it. */
export async function removeVolumes(guide: EksGuide): Promise<void> {
  assert.equal(
    await recordOwner(),
    await release.kubectl("get statefulset vault -o jsonpath={.metadata.uid}"),
  );
  guide.edit("values.yaml", "ephemeral: false", "ephemeral: true");
  await assert.rejects(guide.follow("upgrade"), /server.dataStorage.ephemeral cannot change/);
  await release.kubectl("delete statefulset vault --cascade=orphan");
  await guide.follow("upgrade");
  await release.restored();
  assert.doesNotMatch(await release.kubectl(`get pods ${PODS.join(" ")} -o json`), /persistentVolumeClaim/);
  assert.equal(await recordOwner(), "");
}

export async function restoreIntoEmptyDatabase(guide: EksGuide, mysql: MysqlPair): Promise<void> {
  await mysql.execute(["DROP DATABASE vault"]);
  await guide.follow("restore");
  assert.equal(await release.kubectl("get pvc -o name"), "");
  assert.equal(await recordOwner(), "");
}

/** No pod has a record of its own, and in the end no pod that has served is left to ask. */
export async function nameWrongTableWithoutVolumes(guide: EksGuide): Promise<void> {
  await withWrongTable(guide, "");
  await rejectsStorage("vault-2");
  assert.deepEqual(await release.readyPods(), ["vault-0", "vault-1"]);
  await withWrongTable(guide, "--set server.ha.replicas=4");
  await rejectsStorage("vault-3");
  await release.kubectl(`delete pod ${PODS.join(" ")}`);
  for (const pod of PODS) await rejectsStorage(pod);
  assert.deepEqual(await release.readyPods(), []);
  await release.helm("rollback vault 1");
  await release.kubectl(`delete pod ${PODS.join(" ")}`);
  await allReady();
}
