// Installs and operates Helm releases while clients write. Runs in the cluster's network:
// chart-operations.ts DIRECTORY [STAGE...]

import assert from "node:assert/strict";
import { join } from "node:path";
import { breakApplicationLogins, reissueCertificate } from "./chart-access.ts";
import { rejectBadChanges, reloadEditedConfig } from "./chart-bad-changes.ts";
import { installWithoutEgress } from "./chart-egress.ts";
import { correctRenderedImage, rollBackRejected, rollBackToReleased } from "./chart-hooks.ts";
import { replaceInjector } from "./chart-injector.ts";
import { checkMonitoring } from "./chart-monitoring.ts";
import { loseAndRestorePeer } from "./chart-peer.ts";
import { ChartRelease, run } from "./chart-release.ts";
import { replaceLeader, rollOutWithPodDown, scale } from "./chart-rollouts.ts";
import { migrateAutoSeal, migrateShamirSeal } from "./chart-seals.ts";
import { readWithoutQuorum } from "./chart-stale-reads.ts";
import {
  awaitLateCollector,
  stallOnAudit,
  stallOnImage,
  stallOnSeal,
  stallOnTypo,
  surviveFailedUpgrade,
} from "./chart-stalled-rollouts.ts";
import { changeVolumes } from "./chart-storage.ts";
import { runSections, runTutorial } from "./chart-tutorial.ts";
import { upgradeReleased } from "./chart-upgrade.ts";
import { spreadOverZones } from "./chart-zones.ts";
import { checkQuorumPolicy } from "./quorum-policy.ts";

const [directory = "", ...selected] = process.argv.slice(2);
const release = new ChartRelease("vault");
/** Those before `policy` use the tutorial's release, which `alerts` stops. The others install their own. */
const STAGES: Readonly<Record<string, () => Promise<void>>> = {
  tutorial: () => runTutorial(directory),
  rejected: () => rejectBadChanges(release),
  injector: () => replaceInjector(release),
  rehearsal: () => runSections("storage.md", directory, "Rehearse a restore"),
  quorum: () => rollOutWithPodDown(release),
  leader: () => replaceLeader(release),
  lockout: () => breakApplicationLogins(release),
  certificates: () => reissueCertificate(release),
  scaling: () => scale(release),
  peer: () => loseAndRestorePeer(release, directory),
  volumes: () => changeVolumes(release, directory),
  // Follows every upgrade, because Helm 4 refuses to change a field that kubectl has edited.
  edited: () => reloadEditedConfig(release),
  alerts: async () => checkMonitoring(run, await release.logIn(), directory),
  policy: checkQuorumPolicy,
  outage: readWithoutQuorum,
  zones: spreadOverZones,
  typo: stallOnTypo,
  "wrong-seal": stallOnSeal,
  "broken-audit": stallOnAudit,
  "missing-image": stallOnImage,
  "failed-upgrade": surviveFailedUpgrade,
  "late-collector": awaitLateCollector,
  rollback: rollBackRejected,
  "earlier-rollback": () => rollBackToReleased(join(directory, "released")),
  rendered: correctRenderedImage,
  "auto-seal": migrateAutoSeal,
  "shamir-seal": migrateShamirSeal,
  egress: installWithoutEgress,
  upgrade: () => upgradeReleased(join(directory, "released")),
};

// The certificate has the Service's names, which only pods resolve.
process.env.NODE_TLS_REJECT_UNAUTHORIZED = "0";
for (const name of selected) assert.ok(name in STAGES, `${name} is not one of ${Object.keys(STAGES)}`);
for (const name of selected.length > 0 ? selected : Object.keys(STAGES)) {
  const startedMs = performance.now();
  await STAGES[name]?.();
  console.log(`passed ${name} in ${Math.round((performance.now() - startedMs) / 1000)} s`);
}
