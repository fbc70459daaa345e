// Encodes the parts of a state transfer between members (proto/cluster.proto).
import { coffer } from "#proto/cluster.js";
import type { Membership } from "#raft/core/confchange/membership.ts";
import type { Snapshot } from "#raft/core/log-storage.ts";
import { decodeNodeMark, encodeNodeMark } from "#storage/raft/recovery/recovery-marks.ts";
import type { RawRecord } from "#storage/state/applied-state.ts";

const { PullRequest, StatePart } = coffer.cluster.v1;

const FORMAT = 1;

export type ReceivedPart =
  | { readonly kind: "header"; readonly snapshot: Snapshot }
  | { readonly kind: "records"; readonly records: readonly RawRecord[] }
  | { readonly kind: "end"; readonly records: number };

/** The received bytes are not a state part that this version can read. */
export class StatePartError extends Error {
  constructor(reason: string) {
    super(reason);
    this.name = "StatePartError";
  }
}

export interface StateRequest {
  readonly atLeast: number;
  readonly clusterId: string;
  readonly lineageId: string;
}

export function encodePull(question: StateRequest): Uint8Array {
  return PullRequest.encode(question).finish();
}

/** `undefined`: the bytes are not a request. */
export function decodePull(bytes: Uint8Array): StateRequest | undefined {
  try {
    const { atLeast, clusterId, lineageId } = PullRequest.decode(bytes);
    return Number.isSafeInteger(atLeast) ? { atLeast, clusterId, lineageId } : undefined;
  } catch {
    return undefined;
  }
}

export function encodeHeader({ index, term, membership }: Snapshot): Uint8Array {
  const header = { format: FORMAT, index, term, membership: membershipBytes(membership) };
  return StatePart.encode({ header }).finish();
}

export function encodeRecords(records: readonly RawRecord[]): Uint8Array {
  return StatePart.encode({ records: records.map(([key, value]) => ({ key, value })) }).finish();
}

export function encodeEnd(records: number): Uint8Array {
  return StatePart.encode({ end: { records } }).finish();
}

/** Records share memory with `bytes`. @throws StatePartError */
export function decodePart(bytes: Uint8Array): ReceivedPart {
  const { header, records, end } = parse(bytes);
  if (header) {
    const { format, index, term } = header;
    if (format !== FORMAT)
      throw new StatePartError(`states of format ${format} are unknown here: upgrade this node`);
    if (!Number.isSafeInteger(index) || !Number.isSafeInteger(term))
      throw new StatePartError("its index is invalid");
    return { kind: "header", snapshot: { index, term, membership: membershipOf(header.membership) } };
  }
  if (end) return { kind: "end", records: end.records ?? 0 };
  return {
    kind: "records",
    records: records.map(({ key, value }) => [key ?? "", value ?? new Uint8Array(0)]),
  };
}

function parse(bytes: Uint8Array): InstanceType<typeof StatePart> {
  try {
    return StatePart.decode(bytes);
  } catch {
    throw new StatePartError("a part cannot be decoded");
  }
}

/** Encodes the membership as a node stores it with a checkpoint. */
function membershipBytes(membership: Membership): Uint8Array {
  return encodeNodeMark({ membership, isClean: true });
}

function membershipOf(bytes: Uint8Array | null | undefined): Membership {
  try {
    return decodeNodeMark(bytes ?? new Uint8Array(0)).membership;
  } catch (error) {
    throw new StatePartError(`its membership cannot be read: ${(error as Error).message}`);
  }
}
