// Upgrades a release of the previous version's chart and image in place, and rolls it back.
import assert from "node:assert/strict";
import { COFFER_VERSION } from "#lib/base/version.ts";
import { untilServed } from "./chart-access.ts";
import { ChartRelease, run } from "./chart-release.ts";

/** The injector's Deployment is upgraded too, but must not handle the pods of other stages. */
const VALUES = [
  "server.seal.static=true,server.initialize.enabled=true,server.auditStorage.enabled=true",
  "server.resources.requests.cpu=100m,injector.replicas=0",
].join();

/** @param source of the previous version */
export async function upgradeReleased(source: string): Promise<void> {
  await run(
    `helm install vault deploy/helm/coffer -n released --create-namespace --wait --set ${VALUES},image.tag=released`,
    source,
  );
  const release = new ChartRelease("released");
  const images = () =>
    release.kubectl("get pods -l component=server -o jsonpath='{.items[*].spec.containers[0].image}'");
  const [formerCa, formerImages] = [await release.tlsFile("ca"), await images()];
  const volumes = () => release.kubectl("get pvc -o jsonpath={..uid}");
  const formerVolumes = await volumes();
  const upgrade = "upgrade vault deploy/helm/coffer";
  await assert.rejects(
    release.helm(`${upgrade} --set server.logLevel=debug`),
    /would remove the static seal/,
  );
  const reused = await release.upgrade("--dry-run=server --set image.tag=");
  assert.doesNotMatch(reused, /requiredDuringScheduling|snapshot_folder/);
  await release.operate("the upgrade from the previous version, with the new defaults", async () => {
    await release.helm(`${upgrade} --set ${VALUES}`);
    await release.rolledOut();
  });
  assert.deepEqual((await images()).split(" "), Array(3).fill(`coffer:${COFFER_VERSION}`));
  await untilServed(release, formerCa, "vault.released.svc");
  await release.operate("audit log rotation", async () => {
    await release.upgrade("--set server.auditRotation.bytes=64KiB");
    await release.rolledOut();
  });
  const logs = await release.kubectl("exec svc/vault-active -- ls /vault/audit");
  assert.ok(logs.split("\n").length > 1, logs);
  await release.operate("the rollback", async () => {
    await run("helm rollback vault 1 -n released");
    await release.restored();
  });
  assert.equal(await images(), formerImages);
  assert.equal(await volumes(), formerVolumes);
  await run("helm uninstall vault -n released --wait\nkubectl delete namespace released");
}
