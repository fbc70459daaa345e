// Changes with which no server can run, made to the tutorial's release.
import assert from "node:assert/strict";
import { type ChartRelease, eventually } from "./chart-release.ts";

export const TYPO = `--set-string 'server.extraConfig=default_lease_ttl = "1 day"'`;
export const MISSING_IMAGE = "--set server.image.repository=localhost/missing";
const CORRECTED =
  "--set server.extraConfig=,server.image.repository=coffer,server.seal.transit.address=https://peer.vault.svc:8200";

export async function rejectBadChanges(release: ChartRelease): Promise<void> {
  const generation = () => release.kubectl("get statefulset vault -o jsonpath={.metadata.generation}");
  const before = await generation();
  await release.operate("two changes that the hook rejects", async () => {
    await assert.rejects(release.upgrade(TYPO), /coffer.hcl:\d+: default_lease_ttl/);
    await assert.rejects(release.upgrade(`${MISSING_IMAGE} --timeout=15s`), /pre-upgrade hooks failed/);
    assert.equal(await generation(), before);
    await release.restart("vault-1");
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
