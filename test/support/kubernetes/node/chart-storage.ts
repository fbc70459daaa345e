// Runs docs/kubernetes/storage.md as printed, after the tutorial.
import assert from "node:assert/strict";
import { type ChartRelease, run } from "./chart-release.ts";
import { runSections } from "./chart-tutorial.ts";

const GROWABLE = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "growable" },
  provisioner: "kubernetes.io/no-provisioner",
  allowVolumeExpansion: true,
};

export async function changeVolumes(release: ChartRelease, directory: string): Promise<void> {
  const follow = (title: string) => release.operate(title, () => runSections("storage.md", directory, title));
  await assert.rejects(release.upgrade("--set server.dataStorage.size=20Gi"), /Grow a volume/);
  await assert.rejects(release.upgrade("--set server.auditStorage.enabled=true"), /Add a volume/);
  await release.upgrade("--dry-run=server --set server.dataStorage.size=10240Mi");
  await run(`echo '${JSON.stringify(GROWABLE)}' | kubectl apply -f -`);
  await release.kubectl(
    `patch pvc data-vault-0 data-vault-1 data-vault-2 -p '{"spec":{"storageClassName":"growable"}}'`,
  );
  const before = await release.containers("vault-0 vault-1 vault-2");
  await follow("Grow a volume");
  assert.equal(await release.containers("vault-0 vault-1 vault-2"), before, "a pod restarted");
  await follow("Add a volume");
  for (const pod of ["vault-0", "vault-1", "vault-2"])
    await release.kubectl(`exec ${pod} -- touch /vault/audit/probe`);
  assert.match(await run("helm get manifest vault -n vault"), /kind: ValidatingAdmissionPolicy/);
}
