// The list as operators read it: its order, titles and pages of the manual. Pure.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { CONDITIONS, type ConditionName, isConditionName } from "./catalog.ts";
import { type Condition, distinct, sentenceOf } from "./condition.ts";
import { remedyFor, type Situation } from "./remedies.ts";

const HA = "operate/high-availability.md";
const BAD_CHANGE = "kubernetes/helm.md#if-a-bad-change-reaches-the-pods";
const AUDIT = "operate/audit.md";

/** The pages are relative to `docs/`. */
export const HEADINGS: Readonly<Record<ConditionName, readonly [title: string, page: string]>> = {
  uninitialized: ["Node not initialized", `${HA}#join-a-node`],
  joining: ["Node joining", `${HA}#join-a-node`],
  "wrong-storage": ["Wrong storage", "operate/storage-backends.md#change-to-another-cluster"],
  removed: ["Node removed", `${HA}#remove-a-node`],
  sealed: ["Node sealed", "concepts/seal.md"],
  "seal-unusable": ["Seal not working", "operate/lost-seal.md"],
  "seal-migration-pending": ["Seal migration pending", "concepts/seal.md"],
  "seal-key-replaced": ["Seal key replaced", "concepts/seal.md#if-the-seals-key-is-replaced"],
  "no-leader": ["No leader", `${HA}#recover-from-lost-quorum`],
  "stale-reads": ["Stale reads", "operate/hosts-and-zones.md#keep-reading-without-a-quorum"],
  "member-missing": ["Node down or cut off", `${HA}#recognize-a-failed-node`],
  "forwarding-blocked": ["Forwarding port unreachable", "operate/sizing.md#network-ports"],
  "member-behind": ["Node behind", `${HA}#recognize-a-failed-node`],
  "node-unchecked": ["Node not checked", `${HA}#check-the-cluster`],
  "versions-differ": ["Versions differ", "operate/upgrading.md#check-versions"],
  "quorum-at-risk": ["No failure tolerated", "operate/hosts-and-zones.md#spread-the-voters"],
  "failover-halted": ["Halted by a DR failover", "operate/disaster-recovery.md#failover"],
  "saved-configuration": ["Running on the saved configuration", BAD_CHANGE],
  "configuration-not-applied": ["Configuration not applied", BAD_CHANGE],
  "storage-unavailable": ["Storage unavailable", "operate/storage-backends.md#failure-behavior"],
  "storage-not-durable": ["Storage not durable", "operate/storage-backends.md#durability-and-backups"],
  "cluster-not-recorded": ["Cluster not recorded", "operate/storage-backends.md#change-to-another-cluster"],
  "disk-low": ["Low disk space", "operate/troubleshooting.md#disk-full"],
  "disk-full": ["Disk full", "operate/troubleshooting.md#disk-full"],
  "disk-stalled": ["Disk not writing", `${HA}#replace-a-failed-node`],
  "disk-slow": ["Slow disk", "operate/sizing.md"],
  "state-damaged": ["Data damaged", `${HA}#damaged-data`],
  "state-repaired": ["Data repaired", `${HA}#damaged-data`],
  "unverified-reads": ["Reads not verified", "get-started/install.md"],
  "integrity-check-failed": ["Integrity check failed", "operate/monitoring.md#integrity-checks"],
  "clock-wrong": ["Wrong clock", "operate/troubleshooting.md#wrong-clocks"],
  "clocks-disagree": ["Clocks disagree", "operate/troubleshooting.md#wrong-clocks"],
  "audit-blocked": ["Audit blocks requests", AUDIT],
  "audit-device-failing": ["Audit device failing", AUDIT],
  "audit-device-missing": ["Audit device missing", AUDIT],
  "audit-volume-low": ["Audit volume nearly full", `${AUDIT}#audit-log-rotation`],
  "no-audit": ["No audit log", `${AUDIT}#enable-an-audit-device`],
  overloaded: ["Node overloaded", "operate/overload.md#find-the-cause"],
  "certificate-expiring": ["Certificate expiring", "operate/monitoring.md#key-metrics"],
  "external-calls-failing": ["External system failing", "secrets/databases.md#troubleshooting"],
  "previous-password": ["Previous password in use", "secrets/databases.md#a-previous-password-in-use"],
  "rotation-failing": ["Rotation failing", "secrets/databases.md#troubleshooting"],
  "revocations-overdue": [
    "Revocations overdue",
    "concepts/leases.md#failed-revocations-and-irrevocable-leases",
  ],
  "leases-irrevocable": [
    "Irrevocable leases",
    "concepts/leases.md#failed-revocations-and-irrevocable-leases",
  ],
  "on-hold": ["Cluster on hold", "operate/backup.md#release-a-restored-cluster"],
  "work-set-aside": ["Background work set aside", "operate/background-work.md#work-that-is-set-aside"],
  "work-paused": ["Background work paused", "operate/background-work.md#pause-background-work"],
  "no-snapshots": ["No scheduled snapshots", "operate/backup.md#automated-snapshots"],
  "snapshot-failing": ["Snapshot failing", "operate/backup.md#monitor-snapshots"],
};

const OF_DISKS: readonly ConditionName[] = ["disk-stalled", "disk-full"];
const OF_LOST_NODES: readonly ConditionName[] = [
  "storage-unavailable",
  ...OF_DISKS,
  "state-damaged",
  "failover-halted",
  "audit-blocked",
  "sealed",
  "member-missing",
  "forwarding-blocked",
];

/** What can cause each condition. It has no cycle. */
const CAUSES: Partial<Record<ConditionName, readonly ConditionName[]>> = {
  sealed: ["seal-unusable", "seal-migration-pending", "storage-unavailable"],
  joining: ["disk-full", "disk-low"],
  "no-leader": OF_LOST_NODES,
  "stale-reads": ["no-leader"],
  "member-behind": [...OF_DISKS, "disk-slow"],
  "quorum-at-risk": [...OF_LOST_NODES, "member-behind", "node-unchecked", "joining"],
  "configuration-not-applied": ["saved-configuration", "sealed", "member-missing"],
  "rotation-failing": ["external-calls-failing"],
  "revocations-overdue": ["external-calls-failing", "work-paused", ...OF_DISKS],
};

/** @param shown the conditions of the situation, without what the caller may not see */
export function describeConditions(shown: readonly Condition[], situation: Situation): JsonObject[] {
  // Conditions with hidden names can look alike. In this order, a failure is the one that remains.
  return distinct(inOrder(shown)).map((condition) => {
    const { name, severity, node = "", mount = "", subject = "", sinceMs, cause } = condition;
    const [title = name, page = "operate/troubleshooting.md#conditions"] = HEADINGS[name] ?? [];
    const { text, action, fallback = "" } = remedyFor(condition, situation);
    return {
      name,
      title,
      severity,
      category: isSetup(condition) ? "setup" : "incident",
      node,
      mount,
      subject,
      start_time: formatRfc3339(sinceMs - (sinceMs % 1000)),
      cause: sentenceOf(cause),
      remedy: text,
      action,
      fallback_action: fallback,
      manual: `docs/${action === "roll-back" ? BAD_CHANGE : page}`,
    };
  });
}

function isSetup({ name }: Condition): boolean {
  return isConditionName(name) && "isSetup" in CONDITIONS[name];
}

/** Failures, warnings and setup advice, each with the oldest first. A cause moves before its consequence. */
function inOrder(conditions: readonly Condition[]): Condition[] {
  const rank = (one: Condition): number => (isSetup(one) ? 2 : Number(one.severity === "warn"));
  const sorted = conditions.toSorted((a, b) => rank(a) - rank(b) || a.sinceMs - b.sinceMs);
  const listed = new Set<Condition>();
  const list = (condition: Condition): void => {
    if (listed.has(condition)) return;
    const causes = CAUSES[condition.name];
    if (causes) for (const other of sorted) if (causes.includes(other.name)) list(other);
    listed.add(condition);
  };
  sorted.forEach(list);
  return [...listed];
}
