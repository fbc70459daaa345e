// The conditions of stored data and background work.
import type { ConditionKind } from "./condition-kind.ts";

export const OF_DATA = {
  "certificate-expiring": {
    title: "Certificate expiring",
    page: "operate/monitoring.md#key-metrics",
    severity: "warn",
    effects: [],
    revealedBy: ({ mount, subject }) => (mount === undefined ? undefined : [`${mount}issuer/${subject}`]),
    meaning:
      "an issuer's certificate, or one in a listener's chain, is in the last quarter of its life and expires within 30 days (a failure within 7)",
    remedy: "Renew the certificate, and delete an issuer that is no longer needed.",
  },
  "previous-password": {
    title: "Previous password in use",
    page: "secrets/databases.md#a-previous-password-in-use",
    severity: "warn",
    effects: [],
    meaning: "an account works only with its previous password",
    remedy:
      "Write the account's password to the mount, or rotate it again. If a rotation is pending, check that its statements change the account that logs in, and that replicas are current.",
  },
  "rotation-failing": {
    title: "Rotation failing",
    page: "secrets/databases.md#troubleshooting",
    severity: "warn",
    effects: [],
    follows: ["requests-failing"],
    meaning: "a rotation was rejected, or is more than a minute late",
    remedy: "Fix the external system or the mount's configuration, whose error is in the leader's log.",
  },
  "revocations-overdue": {
    title: "Revocations overdue",
    page: "concepts/leases.md#failed-revocations-and-irrevocable-leases",
    severity: "warn",
    effects: [],
    follows: ["requests-failing", "work-paused", "not-storing"],
    meaning: "a revocation is more than a minute late, so expired credentials may still work",
    remedy: "Check that the external system responds, and that the data disks have room.",
  },
  "leases-irrevocable": {
    title: "Irrevocable leases",
    page: "concepts/leases.md#failed-revocations-and-irrevocable-leases",
    severity: "warn",
    effects: [],
    meaning: "some leases could not be revoked, so their accounts may still exist",
    remedy:
      "Fix the errors in `vault read sys/leases type=irrevocable`, then run `vault write -f sys/leases/tidy`. If an error says that a permanent account is locked, unlock it in the database afterward.",
  },
  "on-hold": {
    title: "Cluster on hold",
    page: "operate/backup.md#release-a-restored-cluster",
    severity: "warn",
    effects: [],
    meaning:
      "revocations and rotations are on hold after a restore, an import or a start from copied volumes",
    remedy: "Stop the original cluster, then run `vault write -f sys/leases/release`.",
  },
  "work-set-aside": {
    title: "Background work set aside",
    page: "operate/background-work.md#work-that-is-set-aside",
    severity: "warn",
    effects: [],
    meaning: "background work waits for a retry, because a leader crashed while running it",
    remedy:
      "Start and unseal every node, and report the error in the stopped node's log. If nodes keep stopping, run `vault write -f sys/leases/pause`.",
  },
  "work-paused": {
    title: "Background work paused",
    page: "operate/background-work.md#pause-background-work",
    severity: "fail",
    effects: [],
    meaning: "background work is paused, so expired credentials in external systems keep working",
    remedy:
      "Once the cause is fixed, run `vault delete sys/leases/pause`, or remove `pause_background_work` before the node's next start.",
  },
  "no-snapshots": {
    title: "No scheduled snapshots",
    page: "operate/backup.md#automated-snapshots",
    severity: "warn",
    effects: [],
    isSetup: true,
    meaning: "no snapshots are scheduled",
    remedy:
      "Run `vault write sys/storage/raft/snapshot-auto/config/daily interval=24h storage_type=local path_prefix=DIRECTORY local_max_space=BYTES`, or name a bucket.",
  },
  "snapshot-failing": {
    title: "Snapshot failing",
    page: "operate/backup.md#monitor-snapshots",
    severity: "fail",
    effects: [],
    revealedBy: ({ subject }) =>
      ["config", "status"].map((of) => `sys/storage/raft/snapshot-auto/${of}/${subject}`),
    meaning: "a scheduled snapshot has failed, is overdue or is missing",
    remedy: "Fix the schedule's storage, then run `coffer operator raft snapshot take`.",
  },
} as const satisfies Record<string, ConditionKind>;
