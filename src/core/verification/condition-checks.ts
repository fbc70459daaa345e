// Words a condition as a finding of the integrity check, whose released texts stay as they are.
import type { Check } from "#lib/base/check.ts";
import { VERIFY_READS } from "#storage/storage-errors.ts";
import type { ConditionName } from "./conditions/catalog.ts";
import type { Finding } from "./conditions/condition.ts";

export interface ConditionCheck extends Check {
  /** The live condition that reports the same. */
  readonly condition?: ConditionName;
}

const WORDING: Partial<Record<ConditionName, (subject: string) => Partial<Check>>> = {
  "state-repaired": () => ({
    advice: "Check its log and disk, then delete state.damaged in its data directory.",
  }),
  "seal-unusable": () => ({
    advice: "Until it works, a node that restarts stays sealed. See sys/seal-backend-status.",
  }),
  "seal-migration-pending": () => ({
    advice: "Complete the seal migration. Until then, a node that restarts stays sealed.",
  }),
  "seal-key-replaced": () => ({
    advice:
      "Restore the earlier key, or back up the current one and save a snapshot. Then retire the unused key: vault delete sys/seal-replaced-keys",
  }),
  "certificate-expiring": () => ({ advice: "Renew it." }),
  "unverified-reads": () => ({ advice: VERIFY_READS }),
  "no-audit": () => ({ advice: "Enable one: vault audit enable file file_path=/var/log/coffer/audit.log" }),
  "leases-irrevocable": () => ({
    name: "leases",
    advice: "See why: vault read sys/leases type=irrevocable. Then retry: vault write -f sys/leases/tidy",
  }),
  "on-hold": () => ({ name: "leases", advice: "Stop the original cluster before you release the hold." }),
  "previous-password": () => ({
    advice:
      "Write the account's password to the mount, or rotate it again. If a rotation is pending, check that its statements change the account that logs in, and that replicas are current.",
  }),
  "no-snapshots": () => ({
    name: "snapshots",
    message: "none are scheduled",
    advice:
      "Schedule them in the web UI (Cluster, Snapshots), or write sys/storage/raft/snapshot-auto/config/daily.",
  }),
  "snapshot-failing": (schedule) => ({
    name: `snapshots ${schedule}`,
    advice: `See sys/storage/raft/snapshot-auto/status/${schedule}.`,
  }),
};

/** @param node of a finding from a node's report */
export function checkOf(finding: Finding, node?: string): ConditionCheck {
  const { name: condition, severity: status, mount, subject = "", cause: message, remedy: advice } = finding;
  const name = node ?? (mount === undefined ? subject : `${mount} ${subject}`);
  return { name, status, message, advice, ...WORDING[condition]?.(subject), condition };
}
