// Every state in which Coffer serves less, or less safely, than configured. Names are stable. The table in
// docs/operate/troubleshooting.md is generated from this one.

/** `fail`: requests fail now, or will without action. `warn`: the cluster has less margin or safety. */
export type Severity = "warn" | "fail";

export interface ConditionKind {
  readonly severity: Severity;
  /** Names nothing, so it also stands in for a cause that the caller may not see. */
  readonly meaning: string;
  /** Safe in every state of the cluster. remedies.ts words some of them for the current one. */
  readonly remedy: string;
  /** Shown without a token, because unauthenticated paths or their errors reveal the same. */
  readonly isPublic?: true;
  /** Advice on the setup, rather than an incident. */
  readonly isSetup?: true;
}

export const CONDITIONS = {
  uninitialized: {
    severity: "fail",
    isPublic: true,
    meaning: "the node has not initialized or joined a cluster yet",
    remedy: "Run `vault operator init` for a new cluster, or read in the node's log why it cannot join.",
  },
  joining: {
    severity: "warn",
    isPublic: true,
    meaning: "the node is joining the cluster, and does not have its data yet",
    remedy: "Wait. If this lasts, read the node's log, and check that its disk has room for the data.",
  },
  "wrong-storage": {
    severity: "fail",
    isPublic: true,
    meaning: "the node has served a cluster, but its storage is empty or may hold another one",
    remedy: "Correct or roll back the storage configuration.",
  },
  removed: {
    severity: "fail",
    isPublic: true,
    meaning: "the node was removed from its cluster",
    remedy: "Stop the node, or empty its data directory and restart it to join again.",
  },
  sealed: {
    severity: "fail",
    isPublic: true,
    meaning: "the node is sealed",
    remedy:
      "Run `vault operator unseal` on the node. With auto-unseal, read the reason in its log, and restart it unless the quorum needs its vote.",
  },
  "seal-unusable": {
    severity: "fail",
    isPublic: true,
    meaning: "a seal does not work, so a restarted node may stay sealed",
    remedy:
      "Restore the node's access to its KMS, HSM or peer cluster, or roll back a change to the seal. Restart no unsealed node until then.",
  },
  "seal-migration-pending": {
    severity: "fail",
    isPublic: true,
    meaning: "auto-unseal is configured, but the data has a Shamir seal",
    remedy: "Complete the migration with `vault operator unseal -migrate`, or remove the `seal` block.",
  },
  "seal-key-replaced": {
    severity: "warn",
    meaning: "a seal's key was replaced, so older snapshots may need the earlier key",
    remedy:
      "Restore the earlier key, or back up the new one and save a snapshot, then run `vault delete sys/seal-replaced-keys`.",
  },
  "no-leader": {
    severity: "fail",
    isPublic: true,
    meaning: "the node cannot reach a leader",
    remedy:
      "Start and unseal a majority of the voters, and check that they reach each other's cluster ports. Only if they are permanently lost, run `coffer operator raft recover`.",
  },
  "stale-reads": {
    severity: "warn",
    meaning: "the node serves reads that no leader confirms, so revoked tokens may still work",
    remedy: "Restore the quorum or the network.",
  },
  "member-missing": {
    severity: "warn",
    meaning: "a member is down or cut off",
    remedy: "Start or reconnect the node, or if it is permanently lost, replace it.",
  },
  "forwarding-blocked": {
    severity: "warn",
    meaning: "a member's forwarding port is unreachable, so standbys cannot serve while it leads",
    remedy: "Open that port, by default 8202, to all members.",
  },
  "member-behind": {
    severity: "warn",
    meaning: "a member has not kept up with the leader's log",
    remedy: "Wait for the node to catch up, and check its disk and network if it does not.",
  },
  "node-unchecked": {
    severity: "warn",
    meaning: "a member did not report its conditions in time, or its version cannot",
    remedy: "Ask the node at its own address, or finish its upgrade.",
  },
  "versions-differ": {
    severity: "warn",
    meaning: "the members run different versions, so newer features are unavailable",
    remedy: "Finish the upgrade or the rollback.",
  },
  "quorum-at-risk": {
    severity: "warn",
    meaning: "losing one node, host or zone would stop the cluster",
    remedy: "Keep at least three healthy voters, spread over three hosts and zones.",
  },
  "failover-halted": {
    severity: "fail",
    meaning: "a DR failover has halted the node",
    remedy:
      "Run `coffer operator site failover` again or with `-cancel`, or if another site took over, reconnect the node to it.",
  },
  "saved-configuration": {
    severity: "warn",
    isPublic: true,
    meaning: "the node runs on its saved configuration, because it could not start with the changed one",
    remedy: "Correct or roll back the change that the node's log names.",
  },
  "configuration-not-applied": {
    severity: "warn",
    meaning: "the pod's configuration files have changed since it read them",
    remedy:
      "Let the rollout finish, or roll it back if it has stalled. Replace a pod only while all others are ready.",
  },
  "storage-unavailable": {
    severity: "fail",
    isPublic: true,
    meaning: "the external storage is unreachable, is full or rejects requests",
    remedy: "Repair the storage backend, whose error is in the node's log.",
  },
  "storage-not-durable": {
    severity: "warn",
    meaning: "a setting of the external storage can lose acknowledged writes",
    remedy: "Change the setting that the node's log names, and wait five minutes.",
  },
  "cluster-not-recorded": {
    severity: "warn",
    meaning: "the node cannot record its cluster, so a node that starts could accept wrong storage",
    remedy: "Let the node write the file or ConfigMap that its log names, and wait a minute.",
  },
  "disk-low": {
    severity: "warn",
    meaning: "the data disk has less than 1 GiB free, or too little for a restore",
    remedy: "Free some space, or enlarge the disk.",
  },
  "disk-full": {
    severity: "fail",
    meaning: "the data disk has too little room for some or all writes",
    remedy: "Delete secrets, leases or other programs' files, or enlarge the disk.",
  },
  "disk-stalled": {
    severity: "fail",
    meaning: "the data disk does not complete writes, or is read-only",
    remedy: "Repair or reattach the node's volume.",
  },
  "disk-slow": {
    severity: "warn",
    meaning: "a write to the data disk is taking more than half a second, or the last three have",
    remedy: "Find what else uses the disk, or give the volume more IOPS. The next fast write ends this.",
  },
  "state-damaged": {
    severity: "fail",
    isPublic: true,
    meaning: "the node has found damage in its data, and has not repaired it",
    remedy: "Start a member with intact data for the node to copy, or restore a snapshot to a new cluster.",
  },
  "state-repaired": {
    severity: "warn",
    meaning: "the node has replaced damaged data, so its disk may be failing",
    remedy: "Check its log and disk, then delete `state.damaged` in its data directory.",
  },
  "unverified-reads": {
    severity: "warn",
    isSetup: true,
    meaning: "reads are not verified, so a damaged disk can cause wrong responses",
    remedy:
      "Use Coffer's packages or image, or in a checkout, run `npm run build:leveldb` before the node's next start.",
  },
  "integrity-check-failed": {
    severity: "fail",
    meaning: "the last integrity check found damaged data or an unusable snapshot",
    remedy: "Follow the advice of `coffer operator verify -last`, then run `coffer operator verify`.",
  },
  "clock-wrong": {
    severity: "warn",
    meaning: "the node's clock differs from the cluster's time by more than 5 seconds",
    remedy: "Repair NTP on the node's host.",
  },
  "clocks-disagree": {
    severity: "warn",
    meaning: "no majority of the members' clocks agrees, so TTLs may end late",
    remedy: "Correct the wrong clocks, and start the missing members.",
  },
  "audit-blocked": {
    severity: "fail",
    isPublic: true,
    meaning: "no audit device works, so the node cannot serve requests",
    remedy: "Fix the error that the node's log names for each device, and allow a minute to recover.",
  },
  "audit-device-failing": {
    severity: "warn",
    meaning: "an audit device cannot record entries",
    remedy: "Fix the error that the node's log names for the device, and allow a minute to recover.",
  },
  "audit-device-missing": {
    severity: "warn",
    meaning: "the node lacks an `audit` block of the leader, so it forwards all reads",
    remedy: "Give all nodes the same `audit` blocks, and reload them.",
  },
  "audit-volume-low": {
    severity: "warn",
    meaning: "the volume of an audit file has less than 15% free",
    remedy: "Move rotated logs elsewhere, or enlarge the volume.",
  },
  "no-audit": {
    severity: "warn",
    isSetup: true,
    meaning: "no audit device is enabled",
    remedy:
      "Run `vault audit enable file file_path=PATH`, with `stdout` or a file that every node can write. In a pod, a file needs a volume.",
  },
  overloaded: {
    severity: "warn",
    meaning: "the node has rejected work because of overload in the last 30 seconds",
    remedy: "Slow down the client that fills the queue, or give the node more CPU and memory.",
  },
  "certificate-expiring": {
    severity: "warn",
    meaning:
      "an issuer's certificate, or one in a listener's chain, is in the last quarter of its life and expires within 30 days (a failure within 7)",
    remedy: "Renew the certificate, and delete an issuer that is no longer needed.",
  },
  "external-calls-failing": {
    severity: "fail",
    meaning: "the last calls to a database, directory or cloud have failed",
    remedy:
      "Restore the external system, or correct the mount's configuration; the leader's log has the error. The next successful call, or five minutes without calls, ends this.",
  },
  "previous-password": {
    severity: "warn",
    meaning: "an account works only with its previous password",
    remedy:
      "Write the account's password to the mount, or rotate it again. If a rotation is pending, check that its statements change the account that logs in, and that replicas are current.",
  },
  "rotation-failing": {
    severity: "warn",
    meaning: "a rotation was rejected, or is more than a minute late",
    remedy: "Fix the external system or the mount's configuration, whose error is in the leader's log.",
  },
  "revocations-overdue": {
    severity: "warn",
    meaning: "a revocation is more than a minute late, so expired credentials may still work",
    remedy: "Check that the external system responds, and that the data disks have room.",
  },
  "leases-irrevocable": {
    severity: "warn",
    meaning: "some leases could not be revoked, so their accounts may still exist",
    remedy:
      "Fix the errors in `vault read sys/leases type=irrevocable`, then run `vault write -f sys/leases/tidy`. If an error says that a permanent account is locked, unlock it in the database afterward.",
  },
  "on-hold": {
    severity: "warn",
    meaning: "revocations and rotations are on hold after a restore or an import",
    remedy: "Stop the original cluster, then run `vault write -f sys/leases/release`.",
  },
  "work-set-aside": {
    severity: "warn",
    meaning: "background work waits for a retry, because a leader crashed while running it",
    remedy:
      "Start and unseal every node, and report the error in the stopped node's log. If nodes keep stopping, run `vault write -f sys/leases/pause`.",
  },
  "work-paused": {
    severity: "fail",
    meaning: "background work is paused, so expired credentials in external systems keep working",
    remedy:
      "Once the cause is fixed, run `vault delete sys/leases/pause`, or remove `pause_background_work` before the node's next start.",
  },
  "no-snapshots": {
    severity: "warn",
    isSetup: true,
    meaning: "no snapshots are scheduled",
    remedy:
      "Run `vault write sys/storage/raft/snapshot-auto/config/daily interval=24h storage_type=local path_prefix=DIRECTORY local_max_space=BYTES`, or name a bucket.",
  },
  "snapshot-failing": {
    severity: "fail",
    meaning: "a scheduled snapshot has failed, is overdue or is missing",
    remedy: "Fix the schedule's storage, then run `coffer operator raft snapshot take`.",
  },
} as const satisfies Record<string, ConditionKind>;

export type ConditionName = keyof typeof CONDITIONS;

export function isPublic(name: ConditionName): boolean {
  return "isPublic" in CONDITIONS[name];
}

/** A member of a later version may report others. */
export function isConditionName(name: string): name is ConditionName {
  return Object.hasOwn(CONDITIONS, name);
}
