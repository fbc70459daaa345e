// The conditions of one node. Pure. The integrity check applies some of these rules to the nodes' reports.
import type { DiskSpaceLevel } from "#storage/disk/disk-space.ts";
import { STEP_MS } from "#storage/replicated/clock-offset.ts";
import type { FailoverHalt } from "#storage/shared/node-status.ts";
import { UNVERIFIED_READS } from "#storage/storage-errors.ts";
import { type Finding, finding } from "./condition.ts";

/** The first that applies. */
export type NodeStanding =
  "removed" | "wrong-storage" | "joining" | "uninitialized" | "sealed" | "leaderless" | "serving";

export interface NodeFacts {
  readonly nowMs: number;
  readonly standing: NodeStanding;
  readonly halt: FailoverHalt;
  /** `doubtful`: outdated, and the node may not start with the changed files. */
  readonly configuration: "current" | "saved" | "outdated" | "doubtful";
  readonly servesStaleReads: boolean;
  readonly seals: SealFacts;
  readonly storage: StorageFacts;
  /** Absent while sealed. */
  readonly audit: AuditFacts | undefined;
  /** How far the host's clock is ahead of the cluster's time. */
  readonly skewMs: number;
  readonly areClocksUndecided: boolean;
  /** The latest rejection because of overload. */
  readonly refusal: { readonly queue: string; readonly ageMs: number } | undefined;
  /** By listener address. */
  readonly certificates: ReadonlyMap<string, ChainValidity>;
}

export interface SealFacts {
  readonly failing: readonly { readonly name: string; readonly sinceMs?: number }[];
  readonly needsMigration: boolean;
  readonly startFault?: string | undefined;
}

export interface StorageFacts {
  /** What is wrong with the external storage. */
  readonly fault: string | undefined;
  readonly durabilityRisks: number;
  /** The node fails to record which cluster the storage holds. */
  readonly isUnrecorded: boolean;
  readonly level: DiskSpaceLevel;
  readonly isRestoreWaiting: boolean;
  readonly freeBytes: number;
  /** Set if inodes, not bytes, limit `freeBytes`. */
  readonly freeInodes?: number | undefined;
  readonly dataBytes: number;
  readonly writes: DiskWrites;
  readonly isDamaged: boolean;
  readonly repairedAtMs: number | undefined;
  readonly whyReadsAreUnverified: string | undefined;
}

export interface DiskWrites {
  /** For how long the oldest write has been in progress. */
  readonly waitMs: number;
  /** The duration of the fastest of the last few writes; 0: there were none lately. */
  readonly recentMs: number;
  /** The code with which the disk rejects writes, such as `EROFS`. */
  readonly error: string | undefined;
}

export interface AuditFacts {
  readonly isBlocked: boolean;
  /** Device paths, like the next. */
  readonly failing: readonly string[];
  readonly missing: readonly string[];
  readonly volumes: readonly { readonly device: string; readonly freeShare: number }[];
}

export interface Validity {
  readonly startMs: number;
  readonly endMs: number;
}

/** The validity of a listener's own certificate, which its metric and the integrity check report. */
export interface ChainValidity extends Validity {
  /** The listener's own certificate first. */
  readonly chain: readonly Validity[];
}

const MIB = 1024 ** 2;
const DAY_MS = 86_400_000;
export const SOON_MS = 30 * DAY_MS;
const URGENT_MS = 7 * DAY_MS;
/** Automatic renewals happen with a third of the life left, which can be far less than `SOON_MS`. */
const LAST_SHARE_OF_LIFE = 1 / 4;
/** A restore needs space for the snapshot alongside the data that it replaces. */
const SPACE_FACTOR = 2;
const MIN_FREE_BYTES = 1024 * MIB;
const MIN_AUDIT_SHARE = 0.15;
const OVERLOAD_MS = 30_000;
/** Three times as long as a leader waits for its disk before it hands over. */
export const STALLED_WRITE_MS = 3000;
const SLOW_WRITE_MS = 500;
const REPLACE_CA = "Replace the CA's certificate in the chain, or remove it if no client needs it.";

const OF_STANDING: Readonly<Record<NodeStanding, readonly Finding[]>> = {
  removed: [finding("removed")],
  "wrong-storage": [finding("wrong-storage")],
  joining: [finding("joining")],
  uninitialized: [finding("uninitialized")],
  sealed: [finding("sealed")],
  leaderless: [finding("no-leader")],
  serving: [],
};

const OF_CONFIGURATION: Readonly<Record<NodeFacts["configuration"], readonly Finding[]>> = {
  current: [],
  saved: [finding("saved-configuration")],
  outdated: [finding("configuration-not-applied")],
  doubtful: [finding("configuration-not-applied", { mayNotReturn: true })],
};

const REJECTED: Readonly<Record<Exclude<DiskSpaceLevel, "ample">, string>> = {
  short: "writes, except deletes, logins and renewals",
  reserved: "writes and logins, except deletes and revocations",
  none: "any write",
};

const HALTS: Readonly<Record<Exclude<FailoverHalt, "none">, string>> = {
  pending: "the node has stopped for a failover of its site, which has not completed",
  replaced: "another site has taken over, and the node has not rejoined it",
};

export function nodeFindings(facts: NodeFacts): Finding[] {
  const { nowMs, halt, audit, refusal } = facts;
  return [
    ...OF_STANDING[facts.standing],
    ...(halt === "none" ? [] : [finding("failover-halted", { cause: HALTS[halt] })]),
    ...OF_CONFIGURATION[facts.configuration],
    ...(facts.servesStaleReads ? [finding("stale-reads")] : []),
    ...ofSeals(facts.seals),
    ...ofStorage(facts.storage),
    ...(audit ? ofAudit(audit) : []),
    ...ofClock(facts),
    ...(refusal && refusal.ageMs < OVERLOAD_MS ? [ofOverload(refusal.queue)] : []),
    ...[...facts.certificates].flatMap(([address, { chain }]) => ofChain(address, chain, nowMs)),
  ];
}

function ofOverload(queue: string): Finding {
  if (queue !== "connection")
    return finding("overloaded", { cause: `the node rejects work in its ${queue} queue` });
  return finding("overloaded", {
    cause: "the node rejects or closes connections, because it has too many",
    remedy: "Find the client that holds them open, or raise the node's limit of open files (`LimitNOFILE`).",
  });
}

/** One finding for the certificate that expires first. */
export function ofChain(address: string, chain: readonly Validity[], nowMs: number): Finding[] {
  return chain
    .toSorted((a, b) => a.endMs - b.endMs)
    .flatMap((one) => {
      const isOwn = one === chain[0];
      const owner = `${isOwn ? "" : "a CA in the chain of "}the listener ${address}`;
      const details = { subject: address, ...(!isOwn && { remedy: REPLACE_CA }) };
      return ofUnrenewed(owner, one, nowMs).map((found) => ({ ...found, ...details }));
    })
    .slice(0, 1);
}

export function ofSeals({ failing, needsMigration, startFault }: SealFacts): Finding[] {
  return [
    ...failing.map(({ name, sinceMs }) =>
      finding("seal-unusable", { subject: name, sinceMs, cause: `the seal ${name} does not work` }),
    ),
    ...(startFault ? [finding("seal-unusable", { cause: startFault, mayNotReturn: true })] : []),
    ...(needsMigration ? [finding("seal-migration-pending")] : []),
  ];
}

function ofStorage(facts: StorageFacts): Finding[] {
  const { fault, durabilityRisks, isDamaged } = facts;
  return [
    ...(fault === undefined ? [] : [finding("storage-unavailable", { cause: fault })]),
    ...(durabilityRisks > 0 ? [finding("storage-not-durable")] : []),
    ...(facts.isUnrecorded ? [finding("cluster-not-recorded")] : []),
    ...ofDisk(facts),
    ...ofWrites(facts),
    ...(isDamaged ? [finding("state-damaged")] : ofRepair(facts.repairedAtMs)),
    ...ofUnverifiedReads(facts.whyReadsAreUnverified),
  ];
}

function ofDisk({ level, isRestoreWaiting, freeBytes, freeInodes, dataBytes }: StorageFacts): Finding[] {
  const left = `the data disk has ${freeInodes === undefined ? `${mib(freeBytes)} MiB` : `${freeInodes} inodes`} left`;
  if (level === "ample" && !isRestoreWaiting)
    return freeInodes === undefined
      ? ofFreeSpace(freeBytes, dataBytes)
      : [finding("disk-low", { cause: left })];
  const what = level === "ample" ? "the restored snapshot" : REJECTED[level];
  return [finding("disk-full", { cause: `${left}, too little for ${what}` })];
}

function ofWrites({ writes: { waitMs, recentMs, error }, level }: StorageFacts): Finding[] {
  if (error !== undefined)
    return [finding("disk-stalled", { cause: `the data disk rejects writes (${error})` })];
  // On a full disk, writes wait for space.
  if (level !== "ample") return [];
  if (waitMs >= SLOW_WRITE_MS) {
    const cause = `a write to the data disk has not completed for ${(waitMs / 1000).toFixed(1)} s`;
    return [finding(waitMs >= STALLED_WRITE_MS ? "disk-stalled" : "disk-slow", { cause })];
  }
  const cause = `the last writes to the data disk took at least ${recentMs} ms each`;
  return recentMs >= SLOW_WRITE_MS ? [finding("disk-slow", { cause })] : [];
}

export function ofFreeSpace(freeBytes: number, dataBytes: number): Finding[] {
  const neededBytes = Math.max(MIN_FREE_BYTES, SPACE_FACTOR * dataBytes);
  if (freeBytes >= neededBytes) return [];
  const cause = `the disk has ${mib(freeBytes)} MiB left, but a restore may need ${mib(neededBytes)} MiB`;
  return [finding("disk-low", { cause })];
}

export function ofRepair(repairedAtMs: number | undefined): Finding[] {
  if (repairedAtMs === undefined) return [];
  const cause = `its state was damaged, and was repaired at ${new Date(repairedAtMs).toISOString()}`;
  return [finding("state-repaired", { cause, sinceMs: repairedAtMs })];
}

export function ofUnverifiedReads(reason: string | undefined): Finding[] {
  return reason === undefined
    ? []
    : [finding("unverified-reads", { cause: `${UNVERIFIED_READS}: ${reason}` })];
}

function ofAudit({ isBlocked, failing, missing, volumes }: AuditFacts): Finding[] {
  return [
    ...(isBlocked
      ? [finding("audit-blocked")]
      : failing.map((subject) => finding("audit-device-failing", { subject }))),
    ...missing.map((subject) => finding("audit-device-missing", { subject })),
    ...volumes
      .filter(({ freeShare }) => freeShare < MIN_AUDIT_SHARE)
      .map(({ device, freeShare }) => {
        const cause = `the volume of the audit file has ${Math.floor(100 * freeShare)}% free`;
        return finding("audit-volume-low", { subject: device, cause });
      }),
  ];
}

function ofClock({ skewMs, areClocksUndecided }: NodeFacts): Finding[] {
  if (areClocksUndecided) return [finding("clocks-disagree")];
  if (Math.abs(skewMs) <= STEP_MS) return [];
  const difference = `${Math.round(Math.abs(skewMs) / 1000)} s ${skewMs > 0 ? "ahead of" : "behind"}`;
  return [finding("clock-wrong", { cause: `the node's clock is ${difference} the cluster's time` })];
}

export function ofCertificate(owner: string, endMs: number, nowMs: number): Finding[] {
  const leftMs = endMs - nowMs;
  if (leftMs > SOON_MS) return [];
  const cause = `the certificate of ${owner} ${expiryText(leftMs)}`;
  return [finding("certificate-expiring", { cause, severity: leftMs < URGENT_MS ? "fail" : "warn" })];
}

/** As `ofCertificate`, but a short-lived certificate counts only once its renewal is late. */
export function ofUnrenewed(owner: string, { startMs, endMs }: Validity, nowMs: number): Finding[] {
  const sinceMs = endMs - Math.min(SOON_MS, LAST_SHARE_OF_LIFE * (endMs - startMs));
  return nowMs < sinceMs ? [] : ofCertificate(owner, endMs, nowMs).map((one) => ({ ...one, sinceMs }));
}

export function expiryText(leftMs: number): string {
  if (leftMs < 0) return "has expired";
  const days = Math.floor(leftMs / DAY_MS);
  return days === 0 ? "expires within a day" : `expires in ${days} ${days === 1 ? "day" : "days"}`;
}

function mib(bytes: number): number {
  return Math.floor(bytes / MIB);
}
