// What the nodes found when they last checked themselves: one record, which a new check replaces.
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { ComparedAccounts } from "../state/compared-accounts.ts";

export interface NodeReport {
  readonly records: number;
  /** Of all records, as they are stored. */
  readonly bytes: number;
  /** Keys of records that do not decrypt, the first of them. */
  readonly damaged: readonly string[];
  /** The records are exactly those that the log has written. */
  readonly isWhole: boolean;
  /** Hex of the state's hash after some entries, by their indexes. */
  readonly stateHashes: Readonly<Record<string, string>>;
  /** Wall clock minus log time: the nodes' wall clocks differ by as much as these do. */
  readonly clockMs: number;
  readonly freeBytes: number;
  readonly version: string;
  /** Digests of the settings that should be the same on each node. */
  readonly settings: Readonly<Record<string, string>>;
  /** By schedule: why its newest snapshot was not found. Absent in reports of 0.1.0. */
  readonly snapshotProblems?: Readonly<Record<string, string>> | undefined;
  readonly hasAudit: boolean;
  readonly failingSeals: readonly string[];
  /** Ends of certificates, Unix time in milliseconds, by what they are for. */
  readonly certificateEnds: Readonly<Record<string, number>>;
}

export interface Verification {
  readonly id: string;
  /**
   * `null`: the leader is to compare leases with accounts, or does so now. Absent: a former release has begun
   * the check.
   */
  readonly accounts?: readonly ComparedAccounts[] | null;
  /** Wall clock of the node that asked. */
  readonly startedAtMs: number;
  /** By names of nodes. */
  readonly reports: Readonly<Record<string, NodeReport>>;
}

export const VERIFICATION_KEY = clusterKey("core", "verification");
export const verificationRecord = jsonRecord<Verification>("verification", 1);
