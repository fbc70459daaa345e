// Turns the nodes' reports into findings and advice.

import type { Check, CheckStatus } from "#lib/base/check.ts";
import { formatDurationShort } from "#lib/base/duration.ts";
import { isOutsideKeyring } from "#storage/key-areas.ts";
import { UNVERIFIED_READS, VERIFY_READS } from "#storage/storage-errors.ts";
import type { ComparedAccounts, Found } from "../state/compared-accounts.ts";
import { quorumRisks } from "../state/quorum-risks.ts";
import { ofClockOffset, ofClocks } from "./clock-checks.ts";
import type { CheckedMember } from "./missing-reports.ts";
import type { NodeReport, Verification } from "./verification-record.ts";

/** What the leader knows of the cluster as a whole. */
export interface ClusterFacts {
  /** By name. */
  readonly members: ReadonlyMap<string, CheckedMember>;
  /** Leases that could not be revoked: their accounts may still exist. */
  readonly irrevocableLeases: number;
  /** Why changes on external systems are on hold; `undefined`: they are not. */
  readonly holdReason: string | undefined;
  readonly lacksRecoveryKeys: boolean;
  readonly replacedSealKeys?: readonly { readonly seal: string; readonly atMs: number }[];
  readonly nowMs: number;
  /** Absent if the schedules are unavailable. */
  readonly snapshots?: readonly ScheduledSnapshots[];
  /** Absent for the count of findings: they have a metric of their own. */
  readonly passwordFallbacks?: readonly PreviousPasswordUse[];
}

interface PreviousPasswordUse {
  readonly mount: string;
  readonly kind: string;
  readonly name: string;
  readonly sinceWallMs: number;
}

interface ScheduledSnapshots {
  readonly name: string;
  readonly intervalMs: number;
  /** Age of the newest snapshot; `undefined`: there is none yet. */
  readonly ageMs: number | undefined;
  /** The last attempt's error; "": it succeeded. */
  readonly error: string;
  /** The timeout for checking the newest snapshot. */
  readonly checkMs: number;
  /** Time since the next run became due. */
  readonly overdueMs: number;
  /** From before a restore or failover. */
  readonly earlierSeries?: readonly { series: string; files: number; prunable: boolean }[] | undefined;
}

const DAY_MS = 86_400_000;
const SOON_MS = 30 * DAY_MS;
const URGENT_MS = 7 * DAY_MS;
/** Certificates, TOTP codes and third-party tokens tolerate only less clock skew than this. */
/** A restore needs space for the snapshot alongside the data that it replaces. */
const SPACE_FACTOR = 2;
const MIN_FREE_BYTES = 1024 ** 3;
/** A new schedule has this long to save its first snapshot. */
const FIRST_RUN_MS = 60_000;

const REPLACE_NODE =
  "Replace the node's data: remove it from the cluster (operator raft remove-peer), empty its data directory, and restart it.";

const KEEP_NODE =
  "No node has reported intact data, so do not empty any data directory yet. Restore a good snapshot to a new cluster.";

export function evaluate(verification: Verification, facts: ClusterFacts): readonly Check[] {
  const reports = Object.entries(verification.reports)
    .filter(([node]) => facts.members.has(node))
    .map(([node, report]): [string, NodeReport] => [node, withoutFalseDamage(report)]);
  const hasIntactCopy = reports.some(([, { damaged, isWhole }]) => isWhole && damaged.length === 0);
  const repair = hasIntactCopy ? REPLACE_NODE : KEEP_NODE;
  return [
    ...reports.flatMap(([node, report]) => ofNode(node, report, facts.nowMs, repair)),
    ...reports.flatMap(([node, report]) => ofLog(node, report, repair)),
    ...ofDifferences(reports, facts.members),
    ...reports.flatMap(([, report]) => ofMissingSnapshots(report)),
    ...ofSecrets(reports, facts.nowMs),
    ...ofReplacedKeys(facts),
    ...ofCluster(facts),
    ...(verification.accounts ?? []).flatMap(ofAccounts),
    ...(facts.passwordFallbacks ?? []).map(ofPreviousPassword),
  ];
}

/** Warnings that affect neither the status nor the metrics, so that an upgrade fails no script or alert. */
export function recommendations(verification: Verification, facts: ClusterFacts): readonly Check[] {
  return [
    ...ofUnverifiedReads(verification, facts),
    ...ofRecoveryKeys(facts),
    ...ofPlacement(facts),
    ...ofClockOffset(Object.values(verification.reports)),
  ];
}

function ofUnverifiedReads({ reports }: Verification, { members }: ClusterFacts): readonly Check[] {
  return Object.entries(reports).flatMap(([node, { whyReadsAreUnverified: reason }]) => {
    if (reason === undefined || !members.has(node)) return [];
    return [found("warn", node, `${UNVERIFIED_READS}: ${reason}`, VERIFY_READS)];
  });
}

function ofRecoveryKeys({ lacksRecoveryKeys }: ClusterFacts): readonly Check[] {
  if (!lacksRecoveryKeys) return [];
  const message = "there are no recovery keys, so losing the administrator login would be permanent";
  return [found("warn", "seal", message, "Create them: coffer operator rekey -target=recovery -init")];
}

function ofPlacement({ members }: ClusterFacts): readonly Check[] {
  return quorumRisks(members).map(({ kind, name, voters }) => {
    const message = `losing it would end the quorum, because it holds the voters ${voters.join(", ")}`;
    return found("warn", `${kind} ${name}`, message, `Spread the voters over at least three ${kind}s.`);
  });
}

/** Version 0.1.0 tries to decrypt the site keys with the keyring, which does not encrypt them. */
function withoutFalseDamage(report: NodeReport): NodeReport {
  if (report.version !== "0.1.0" || !report.isWhole) return report;
  const isSiteKey = (key: string): boolean => key.startsWith("site/") && isOutsideKeyring(key);
  return { ...report, damaged: report.damaged.filter((key) => !isSiteKey(key)) };
}

function found(status: CheckStatus, name: string, message: string, advice: string): Check {
  return { name, status, message, advice };
}

function ofNode(node: string, report: NodeReport, nowMs: number, repair: string): readonly Check[] {
  const { records, restartObstacle, damaged, isWhole, freeBytes, bytes, failingSeals, certificateEnds } =
    report;
  const checks: Check[] = [];
  if (damaged.length > 0) checks.push(found("fail", node, `damaged records: ${damaged.join(", ")}`, repair));
  else if (restartObstacle !== undefined) {
    const message = `${restartObstacle} is missing or corrupt, so the node may not restart`;
    checks.push(found("fail", node, message, `Save a snapshot before the node stops. ${repair}`));
  } else if (records === 0) checks.push(found("fail", node, "a table of its data is corrupt", repair));
  else if (!isWhole) checks.push(found("fail", node, "records are missing, or outdated", repair));
  if (report.repairedAtMs !== undefined) {
    const message = `its state was damaged, and was repaired at ${new Date(report.repairedAtMs).toISOString()}`;
    const advice = "Check its log and disk, then delete state.damaged in its data directory.";
    checks.push(found("warn", node, message, advice));
  }
  const neededBytes = Math.max(MIN_FREE_BYTES, SPACE_FACTOR * bytes);
  if (freeBytes < neededBytes) {
    const message = `the disk has ${mib(freeBytes)} MiB left, but a restore may need ${mib(neededBytes)} MiB`;
    checks.push(found("warn", node, message, "Free some space, or enlarge the disk."));
  }
  for (const seal of failingSeals) {
    const advice = "Until it works, a node that restarts stays sealed. See sys/seal-backend-status.";
    checks.push(found("fail", node, `the seal ${seal} does not work`, advice));
  }
  if (report.needsSealMigration) {
    const message = "auto-unseal is configured, but the data has a Shamir seal";
    const advice = "Complete the seal migration. Until then, a node that restarts stays sealed.";
    checks.push(found("fail", node, message, advice));
  }
  for (const [what, endMs] of Object.entries(certificateEnds)) {
    const leftMs = endMs - nowMs;
    if (leftMs > SOON_MS) continue;
    const when = expiryText(leftMs);
    checks.push(
      found(leftMs < URGENT_MS ? "fail" : "warn", node, `the certificate of ${what} ${when}`, "Renew it."),
    );
  }
  return checks;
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
    if (leftMs > SOON_MS) return [];
    const advice =
      "Rotate it and update its expires_at. To find it, run in its namespace: vault read sys/internal/ui/secrets expiring=true";
    return [found("warn", mount, `a secret ${expiryText(leftMs)}`, advice)];
  });
}

function expiryText(leftMs: number): string {
  if (leftMs < 0) return "has expired";
  const days = Math.floor(leftMs / DAY_MS);
  return days === 0 ? "expires within a day" : `expires in ${days} ${days === 1 ? "day" : "days"}`;
}

function ofDifferences(reports: Reports, members: ClusterFacts["members"]): readonly Check[] {
  return [...ofAudit(reports), ...ofStates(reports), ...ofClocks(reports), ...ofSettings(reports, members)];
}

/** Audit devices are cluster-wide, unless a node's configuration declares them. */
function ofAudit(reports: Reports): readonly Check[] {
  const without = reports.filter(([, { hasAudit }]) => !hasAudit).map(([node]) => node);
  if (without.length === 0) return [];
  const where = without.length === reports.length ? "the cluster" : without.join(", ");
  const advice = "Enable one: vault audit enable file file_path=/var/log/coffer/audit.log";
  return [found("warn", where, "no audit device is enabled", advice)];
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
  const [first, ...others] = reports;
  if (!first) return [];
  const [reference, { settings, version }] = first;
  return others.flatMap(([node, report]) => {
    const names = Object.keys({ ...settings, ...report.settings });
    // Each DR site may have its own seals.
    const ofSite = reports.find(([other]) => members.get(other)?.site === members.get(node)?.site) ?? first;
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

function ofReplacedKeys({ replacedSealKeys = [] }: ClusterFacts): readonly Check[] {
  return replacedSealKeys.map(({ seal, atMs }) => {
    const message = `its key was replaced at ${new Date(atMs).toISOString()}, so older snapshots may need the earlier key`;
    const advice =
      "Restore the earlier key, or back up the current one and save a snapshot. Then retire the unused key: vault delete sys/seal-replaced-keys";
    return found("warn", `seal ${seal}`, message, advice);
  });
}

function ofCluster({ irrevocableLeases, holdReason, snapshots }: ClusterFacts): readonly Check[] {
  const checks = snapshots ? [...ofSnapshots(snapshots), ...snapshots.flatMap(ofEarlierSeries)] : [];
  if (irrevocableLeases > 0) {
    const message = `${irrevocableLeases} leases could not be revoked: their accounts may still exist`;
    const advice =
      "See why: vault read sys/leases type=irrevocable. Then retry: vault write -f sys/leases/tidy";
    checks.push(found("warn", "leases", message, advice));
  }
  // The reason includes the command that releases the hold.
  if (holdReason !== undefined)
    checks.push(
      found("warn", "leases", holdReason, "Stop the original cluster before you release the hold."),
    );
  return checks;
}

function ofAccounts(at: ComparedAccounts): readonly Check[] {
  const { mount, connection, leases, lost, unleased, problem, isMute } = at;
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
  if (isMute) {
    const advice = "Check manually that each account has a lease: vault list sys/leases/lookup/…";
    checks.push(found("skipped", name, "it cannot list its accounts", advice));
  }
  return checks;
}

function ofPreviousPassword({ mount, kind, name, sinceWallMs }: PreviousPasswordUse): Check {
  const since = new Date(sinceWallMs).toISOString();
  const message = `the last ${kind} rotation is not in effect: only the previous password has worked since ${since}`;
  const advice =
    "Check that the rotation statements change the account that logs in, and that replicas are current. Coffer keeps both passwords and retries.";
  return found("warn", `${mount} ${name}`, message, advice);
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

function ofSnapshots(schedules: readonly ScheduledSnapshots[]): readonly Check[] {
  if (schedules.length === 0) {
    const advice =
      "Schedule them in the web UI (Cluster, Snapshots), or write sys/storage/raft/snapshot-auto/config/daily.";
    return [found("warn", "snapshots", "none are scheduled", advice)];
  }
  return schedules.flatMap(({ name, intervalMs, ageMs, error, overdueMs }) => {
    const advice = `See sys/storage/raft/snapshot-auto/status/${name}.`;
    const finding = (status: CheckStatus, message: string): Check[] => [
      found(status, `snapshots ${name}`, message, advice),
    ];
    if (error !== "") return finding("fail", error);
    if (ageMs === undefined)
      return overdueMs > FIRST_RUN_MS ? finding("warn", "no snapshot has been saved yet") : [];
    if (ageMs <= 2 * intervalMs) return [];
    return finding("fail", `the newest is ${formatDurationShort(ageMs - (ageMs % 1000))} old`);
  });
}

function mib(bytes: number): number {
  return Math.floor(bytes / 1024 ** 2);
}
