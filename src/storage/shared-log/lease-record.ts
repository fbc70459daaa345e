// The lease: a record in the store that names the leader. It is JSON, so that administrators can read it.

import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { ClockOffset } from "#raft/node/ports.ts";
import { UnknownFormatError } from "../entry-payload.ts";
import type { TimeNote } from "../ordered-log.ts";

export interface LeaseRecord {
  readonly clusterId: string;
  readonly lineageId: string;
  readonly term: number;
  /** The current or last leader. */
  readonly holder: number;
  /** Increased by each renewal, which shows others that the holder is alive. */
  readonly beat: number;
  /** The holder has stopped leading, so another node may lead immediately. */
  readonly isReleased: boolean;
  /** The node that should lead next; 0: any. */
  readonly successor: number;
  /** Index of the last entry that was visible on the holder. */
  readonly applied: number;
  /** Log time when this was written. */
  readonly logTimeMs: number;
  /** Absent or unconfirmed in older leases. */
  readonly offset?: ClockOffset | undefined;
  /** Entries up to here may be removed, and must not be read any more. */
  readonly removedThrough: number;
  /** How long this lease lasts. Earlier releases omit it, which means the store's default. */
  readonly durationMs?: number;
  /** The first entry of this term, once it is written. Absent in those of earlier releases. */
  readonly opened?: Opening | undefined;
}

export interface Opening {
  readonly term: number;
  readonly index: number;
}

export type StoredCluster = Pick<LeaseRecord, "clusterId" | "lineageId">;

const FORMAT = 1;
const UNCONFIRMED_MS = 3_600_000;

export function encodeLease(record: LeaseRecord): Uint8Array {
  return utf8(JSON.stringify({ format: FORMAT, ...record }));
}

/** @throws UnknownFormatError; TypeError if the record is damaged */
export function decodeLease(bytes: Uint8Array): LeaseRecord {
  const { format, ...record } = JSON.parse(utf8Text(bytes)) as LeaseRecord & { readonly format: unknown };
  if (format !== FORMAT) throw new UnknownFormatError("the lease in the shared store", Number(format));
  if (!Number.isSafeInteger(record.term) || !Number.isSafeInteger(record.holder)) {
    throw new TypeError("the lease in the shared store is damaged");
  }
  return record;
}

/** @param isRenewed the record has just been written */
export function timeNoteOf({ logTimeMs, offset, term, opened }: LeaseRecord, isRenewed: boolean): TimeNote {
  const isCurrent = offset !== undefined && logTimeMs - offset.confirmedAtMs < UNCONFIRMED_MS;
  // A node acquires the lease before it has counted an outage.
  const isLogTimeWarm = isRenewed && opened?.term === term;
  return { logTimeMs, isLogTimeWarm, wallMs: 0, offset: isCurrent ? offset : undefined };
}

export function firstLease(
  { clusterId, lineageId }: Pick<LeaseRecord, "clusterId" | "lineageId">,
  holder: Pick<LeaseRecord, "holder" | "term" | "logTimeMs" | "offset" | "applied">,
): LeaseRecord {
  const rest = { beat: 1, isReleased: false, successor: 0, removedThrough: 0 };
  return { clusterId, lineageId, ...holder, ...rest };
}
