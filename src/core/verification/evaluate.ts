// Turns the nodes' reports into findings and advice.

import type { Check, CheckStatus } from "#lib/base/check.ts";
import type { ComparedAccounts, Found } from "../state/compared-accounts.ts";
import { ofClockOffset, ofClocks } from "./clock-checks.ts";
import { type ConditionCheck, checkOf } from "./condition-checks.ts";
import * as cluster from "./conditions/cluster-rules.ts";
import { finding } from "./conditions/condition.ts";
import * as own from "./conditions/node-rules.ts";
import type { CheckedMember } from "./missing-reports.ts";
import type { NodeReport, Verification } from "./verification-record.ts";

/** What the leader knows of the cluster as a whole. */
export interface ClusterFacts extends cluster.LeaseFacts {
  /** By name. */
  readonly members: ReadonlyMap<string, CheckedMember>;
  readonly lacksRecoveryKeys: boolean;
  readonly replacedSealKeys?: readonly cluster.ReplacedSealKey[];
  readonly nowMs: number;
  /** Whether background work is paused. Absent for the count of findings. */
  readonly isPaused?: boolean;
  /** Absent if the schedules are unavailable. */
  readonly snapshots?: readonly ScheduledSnapshots[];
  /** Absent for the count of findings: they have a metric of their own. */
  readonly passwordFallbacks?: readonly cluster.PreviousPasswordUse[];
}

interface ScheduledSnapshots extends cluster.SnapshotSchedule {
  /** The timeout for checking the newest snapshot. */
  readonly checkMs: number;
  /** From before a restore or failover. */
  readonly earlierSeries?: readonly { series: string; files: number; prunable: boolean }[] | undefined;
}

const REPLACE_NODE =
  "Replace the node's data: remove it from the cluster (operator raft remove-peer), empty its data directory, and restart it.";

const KEEP_NODE =
  "No node has reported intact data, so do not empty any data directory yet. Restore a good snapshot to a new cluster.";

export function evaluate(verification: Verification, facts: ClusterFacts): readonly ConditionCheck[] {
  const reports = reportsOfMembers(verification, facts);
  const hasIntactCopy = reports.some(([, { damaged, isWhole }]) => isWhole && damaged.length === 0);
  const repair = hasIntactCopy ? REPLACE_NODE : KEEP_NODE;
  return [
    ...reports.flatMap(([node, report]) => [...ofData(node, report, repair), ...ofNode(node, report, facts)]),
    ...reports.flatMap(([node, report]) => ofLog(node, report, repair)),
    ...ofDifferences(reports, facts.members),
    ...reports.flatMap(([, report]) => ofMissingSnapshots(report)),
    ...ofSecrets(reports, facts.nowMs),
    ...ofCluster(facts),
    ...(verification.accounts ?? []).flatMap(ofAccounts),
    ...(facts.passwordFallbacks ?? []).map((use) => checkOf(cluster.ofPreviousPassword(use))),
  ];
}

/** Whether the check has a failure that only reading all data and snapshots can find. */
export function hasFoundDamage(verification: Verification, facts: ClusterFacts): boolean {
  return evaluate(verification, facts).some(({ status, condition }) => status === "fail" && !condition);
}

/** Warnings that affect neither the status nor the metrics, so that an upgrade fails no script or alert. */
export function recommendations(verification: Verification, facts: ClusterFacts): readonly ConditionCheck[] {
  return [
    ...reportsOfMembers(verification, facts).flatMap(([node, { whyReadsAreUnverified }]) =>
      own.ofUnverifiedReads(whyReadsAreUnverified).map((one) => checkOf(one, node)),
    ),
    ...ofRecoveryKeys(facts),
    ...cluster.ofPlacement(facts.members).map((one) => checkOf(one)),
    ...ofClockOffset(Object.values(verification.reports)),
  ];
}

function reportsOfMembers({ reports }: Verification, { members }: ClusterFacts): Reports {
  return Object.entries(reports).filter(([node]) => members.has(node));
}

function ofRecoveryKeys({ lacksRecoveryKeys }: ClusterFacts): readonly Check[] {
  if (!lacksRecoveryKeys) return [];
  const message = "there are no recovery keys, so losing the administrator login would be permanent";
  return [found("warn", "seal", message, "Create them: coffer operator rekey -target=recovery -init")];
}

function found(status: CheckStatus, name: string, message: string, advice: string): Check {
  return { name, status, message, advice };
}

function ofData(node: string, report: NodeReport, repair: string): readonly Check[] {
  const { records, restartObstacle, damaged, isWhole } = report;
  if (damaged.length > 0) return [found("fail", node, `damaged records: ${damaged.join(", ")}`, repair)];
  if (restartObstacle !== undefined) {
    const message = `${restartObstacle} is missing or corrupt, so the node may not restart`;
    return [found("fail", node, message, `Save a snapshot before the node stops. ${repair}`)];
  }
  if (records === 0) return [found("fail", node, "a table of its data is corrupt", repair)];
  return isWhole ? [] : [found("fail", node, "records are missing, or outdated", repair)];
}

function ofNode(node: string, report: NodeReport, { nowMs }: ClusterFacts): readonly Check[] {
  const failing = report.failingSeals.map((name) => ({ name }));
  return [
    ...(report.usesSavedConfig ? [finding("saved-configuration")] : []),
    ...own.ofRepair(report.repairedAtMs),
    ...own.ofFreeSpace(report.freeBytes, report.bytes),
    ...own.ofSeals({ failing, needsMigration: report.needsSealMigration === true }),
    ...Object.entries(report.certificateEnds).flatMap(([of, endMs]) => own.ofCertificate(of, endMs, nowMs)),
  ].map((one) => checkOf(one, node));
}

function ofLog(node: string, { logDamage }: NodeReport, repair: string): readonly Check[] {
  if (logDamage === undefined) return [];
  if (logDamage.isDiscarded) {
    const message = `it has discarded a damaged part of its Raft log: ${logDamage.reason}`;
    return [found("warn", node, message, "Check its disk. This warning ends when the node restarts.")];
  }
  const message = `its Raft log is damaged, so it may not restart: ${logDamage.reason}`;
  const advice = `Keep it running, and free some disk space if needed. If this persists, save a snapshot. ${repair}`;
  return [found("fail", node, message, advice)];
}

type Reports = readonly (readonly [node: string, report: NodeReport])[];

/** Names no secret, since the reader may have no access to the mount. The cluster is healthy, so it warns. */
function ofSecrets(reports: Reports, nowMs: number): readonly Check[] {
  const expiries = new Map(reports.flatMap(([, report]) => Object.entries(report.secretExpiries ?? {})));
  return [...expiries].flatMap(([mount, seconds]) => {
    const leftMs = seconds * 1000 - nowMs;
    if (leftMs > own.SOON_MS) return [];
    const advice =
      "Rotate it and update its expires_at. To find it, run in its namespace: vault read sys/internal/ui/secrets expiring=true";
    return [found("warn", mount, `a secret ${own.expiryText(leftMs)}`, advice)];
  });
}

function ofDifferences(reports: Reports, members: ClusterFacts["members"]): readonly Check[] {
  return [...ofAudit(reports), ...ofStates(reports), ...ofClocks(reports), ...ofSettings(reports, members)];
}

/** Audit devices are cluster-wide, unless a node's configuration declares them. */
function ofAudit(reports: Reports): readonly Check[] {
  const without = reports.filter(([, { hasAudit }]) => !hasAudit).map(([node]) => node);
  if (without.length === 0) return [];
  const where = without.length === reports.length ? "the cluster" : without.join(", ");
  return [checkOf(finding("no-audit"), where)];
}

/** A node whose state differs from the majority is wrong. With only two nodes, either may be wrong. */
function ofStates(reports: Reports): readonly Check[] {
  return reports.flatMap(([node, { stateHashes }]) => {
    const others = reports.filter(([other]) => other !== node);
    const same = others.map(([, report]) => isSameState(stateHashes, report.stateHashes));
    const differing = same.filter((one) => one === false).length;
    if (differing * 2 <= same.filter((one) => one !== undefined).length) return [];
    return [found("fail", node, "its data differs from that of the other nodes", REPLACE_NODE)];
  });
}

/** Compares the latest entry that both have hashed; `undefined`: there is none. */
function isSameState(one: NodeReport["stateHashes"], other: NodeReport["stateHashes"]): boolean | undefined {
  const common = Object.keys(one).filter((index) => Object.hasOwn(other, index));
  const latest = common.reduce((last, index) => Math.max(last, Number(index)), 0);
  return latest === 0 ? undefined : one[latest] === other[latest];
}

function ofSettings(reports: Reports, members: ClusterFacts["members"]): readonly Check[] {
  // A node on its saved configuration is no reference, and has a finding of its own.
  const current = reports.filter(([, { usesSavedConfig }]) => !usesSavedConfig);
  const [first, ...others] = [...current, ...reports.filter((one) => !current.includes(one))];
  if (!first) return [];
  const [reference, { settings, version }] = first;
  return others.flatMap(([node, report]) => {
    const names = report.usesSavedConfig ? [] : Object.keys({ ...settings, ...report.settings });
    // Each DR site may have its own seals.
    const ofSite = current.find(([other]) => members.get(other)?.site === members.get(node)?.site) ?? first;
    const referenceFor = (name: string) => (name === "seals" ? ofSite : first);
    const differing = names.filter((name) => referenceFor(name)[1].settings[name] !== report.settings[name]);
    const checks: Check[] = [];
    for (const [other, ofOther] of Map.groupBy(differing, (name) => referenceFor(name)[0])) {
      const message = `configured differently from ${other}: ${ofOther.join(", ")}`;
      checks.push(
        found("warn", node, message, "Give all nodes the same settings, and restart the changed ones."),
      );
    }
    if (report.version !== version) {
      const message = `runs version ${report.version}, and ${reference} runs ${version}`;
      checks.push(found("warn", node, message, "Finish the upgrade."));
    }
    return checks;
  });
}

function ofCluster(facts: ClusterFacts): readonly Check[] {
  const { replacedSealKeys = [], snapshots } = facts;
  return [
    ...cluster.ofReplacedKeys(replacedSealKeys).map((one) => checkOf(one)),
    ...(snapshots ? cluster.ofSnapshots(snapshots) : []).map((one) => checkOf(one)),
    ...(snapshots ?? []).flatMap(ofEarlierSeries),
    ...cluster.ofLeases(facts).map((one) => checkOf(one)),
  ];
}

function ofAccounts(at: ComparedAccounts): readonly Check[] {
  const { mount, connection, leases, lost, unleased, problem, listingRejection, isMute } = at;
  const name = `${mount} ${connection}`;
  const checks: Check[] = [];
  if (lost.count > 0) {
    const message = `leases whose accounts no longer exist: ${namesOf(lost)}`;
    const advice = "Revoke them, and have their clients request new ones: vault lease revoke ID";
    checks.push(found("warn", name, message, advice));
  }
  if (unleased && unleased.count > 0) {
    const message = `accounts without a lease, which will never be revoked: ${namesOf(unleased)}`;
    const advice = "Delete them in the external system, unless another Vault or Coffer cluster manages them.";
    checks.push(found("warn", name, message, advice));
  }
  if (problem !== undefined && leases > 0) {
    const advice = "Check that the external system is running and that the mount's configuration is correct.";
    checks.push(found("warn", name, `its accounts were not compared with leases: ${problem}`, advice));
  }
  if (listingRejection !== undefined && problem === undefined && !isMute) {
    const message = `accounts without a lease were not looked for: ${listingRejection}`;
    checks.push(found("skipped", name, message, "Allow the mount's own account to list accounts."));
  }
  if (isMute) {
    const advice = "Check manually that each account has a lease: vault list sys/leases/lookup/…";
    checks.push(found("skipped", name, "it cannot list its accounts", advice));
  }
  return checks;
}

function namesOf({ count, first }: Found): string {
  return first.join(", ") + (count > first.length ? ` and ${count - first.length} more` : "");
}

function ofMissingSnapshots({ snapshotProblems = {} }: NodeReport): readonly Check[] {
  return Object.entries(snapshotProblems).map(([name, problem]) => {
    const advice = `Check the storage and the seal, then write sys/storage/raft/snapshot-auto/config/${name} again to take a new snapshot.`;
    return found("fail", `snapshots ${name}`, problem, advice);
  });
}

/** Keeping these is no fault, so they do not change the exit code. */
function ofEarlierSeries({ name, earlierSeries = [] }: ScheduledSnapshots): readonly Check[] {
  return earlierSeries.map(({ series, files, prunable }) => {
    const advice = prunable
      ? `To delete them: coffer write sys/storage/raft/snapshot-auto/config/${name}/prune series=${series}`
      : `If no other cluster or DR site needs them, delete the files *${series}.snap.`;
    const message = `retention ignores ${files} snapshot(s) from before a restore or failover`;
    return found("ok", `snapshots ${name}`, message, advice);
  });
}
