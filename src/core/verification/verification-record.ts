// The results of the last integrity check: one record, which a new check replaces.
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { LogDamage } from "#storage/log/log-errors.ts";
import type { ComparedAccounts } from "../state/compared-accounts.ts";

export interface NodeReport {
  /** 0: a file is damaged, so no record was read. */
  readonly records: number;
  /** A missing or corrupt file that prevents a restart, relative to the data directory. */
  readonly restartObstacle?: string;
  /** The last damage that the node has found in its Raft log since it started. */
  readonly logDamage?: LogDamage | undefined;
  /** Why the node's installation does not verify the checksums of what it reads. */
  readonly whyReadsAreUnverified?: string | undefined;
  /** When the node last replaced a damaged state, in Unix milliseconds, while it keeps the copy. */
  readonly repairedAtMs?: number | undefined;
  /** The stored size of all records. */
  readonly bytes: number;
  /** The first few keys of records that do not decrypt. */
  readonly damaged: readonly string[];
  /** The records are exactly those that the log has written. */
  readonly isWhole: boolean;
  /** Hex of the state's hash after some entries, by their indexes. */
  readonly stateHashes: Readonly<Record<string, string>>;
  /** Wall clock minus log time. Differences between nodes show their clock skew. */
  readonly clockMs: number;
  /** How far log time is ahead of cluster time. */
  readonly clockOffsetMs?: number;
  readonly freeBytes: number;
  readonly version: string;
  /** Digests of the settings that should be the same on each node. */
  readonly settings: Readonly<Record<string, string>>;
  /** By schedule: why its newest snapshot is missing or unusable. */
  readonly snapshotProblems?: Readonly<Record<string, string>> | undefined;
  readonly hasAudit: boolean;
  readonly usesSavedConfig?: boolean;
  readonly failingSeals: readonly string[];
  /** Auto-unseal is configured, but the data has a Shamir seal. */
  readonly needsSealMigration?: boolean;
  /** Certificate expiry times in Unix milliseconds, by purpose. */
  readonly certificateEnds: Readonly<Record<string, number>>;
  /** The earliest `expires_at` in Unix seconds, by KV mount. */
  readonly secretExpiries?: Readonly<Record<string, number>>;
}

export interface Verification {
  readonly id: string;
  /**
   * `null`: the leader's comparison of leases with accounts is pending. Absent: an earlier release began the
   * check.
   */
  readonly accounts?: readonly ComparedAccounts[] | null;
  /** Wall clock of the node that began the check. */
  readonly startedAtMs: number;
  /** By node name. */
  readonly reports: Readonly<Record<string, NodeReport>>;
}

export const VERIFICATION_KEY = clusterKey("core", "verification");
export const verificationRecord = jsonRecord<Verification>("verification", 1);
