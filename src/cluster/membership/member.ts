// A member's record. It is stored in plain text, because sealed nodes replicate and vote too. Its hash is
// stored separately, encrypted under the barrier. An unsealed node trusts no record whose hash does not
// match, so write access to a disk is not enough to add a member.
import type { Transaction } from "#core/state/transaction.ts";
import { sameBytes } from "#lib/base/bytes.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import type { MemberContact } from "#raft/grpc/peer-protocol.ts";
import { bytesRecord, jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { MemberView } from "./cluster-view.ts";

export interface Member extends MemberContact {
  /** The name that operators gave the node. */
  readonly nodeId: string;
  readonly site?: string | undefined;
  /** The API address of a member without a cluster port, which cannot report it over a connection. */
  readonly redirectAddr?: string | undefined;
  /** For leaders without a cluster port. Members that use Raft storage record none. */
  readonly featureLevel?: number | undefined;
  /** False: the member joined without a vote, or was demoted. Autopilot gives it none. */
  readonly wantsVote: boolean;
  /** Log time. */
  readonly joinedAtMs: number;
  /** Log time. The record of a removed member stays, so that the node can be told of its removal. */
  readonly removedAtMs?: number;
  /** Set once its site is retired. `pins` is then empty, so that earlier releases also ignore the node. */
  readonly retiredPins?: readonly string[];
}

export const memberRecord = jsonRecord<Member>("member", 1);
export const memberSealRecord = bytesRecord("member-seal", 1);
export const MEMBER_PREFIX = clusterKey("member", "");

export function memberKey(incarnation: number): string {
  return clusterKey("member", keyNameOf(incarnation));
}

export function memberSealKey(incarnation: number): string {
  return clusterKey("member-seal", keyNameOf(incarnation));
}

function keyNameOf(incarnation: number): string {
  return incarnation.toString(16).padStart(14, "0");
}

/** @param hash as decrypted; `undefined` when there is none */
export function isGenuine(record: Uint8Array, hash: Uint8Array | undefined): boolean {
  return hash !== undefined && sameBytes(hash, sha256(record));
}

/** Writes the record, and its hash under the barrier. */
export function writeMember(transaction: Transaction, member: Member): void {
  const { incarnation } = member;
  const record = memberRecord.encode(member);
  transaction.requireUnchanged(memberKey(incarnation));
  transaction.putPlain(memberKey(incarnation), record);
  transaction.write(memberSealRecord, memberSealKey(incarnation), sha256(record));
}

export function markRemoved(transaction: Transaction, member: MemberView): void {
  const { incarnation, nodeId, site, clusterAddr, forwardingAddr, pins, wantsVote, joinedAtMs } = member;
  const removedAtMs = transaction.nowMs;
  const contact = { incarnation, clusterAddr, forwardingAddr, pins };
  writeMember(transaction, { ...contact, nodeId, site, wantsVote, joinedAtMs, removedAtMs });
}

/**
 * The record with the name, site, addresses and certificates that the member reports over a connection which
 * its certificate authenticates: pods get new addresses, certificates are replaced, operators rename nodes.
 * @param isTaken whether another member has the name; the member keeps its old one then
 * @returns `undefined` when the record is right already
 */
export function updatedRecord(
  record: Member,
  { reported }: Pick<MemberView, "reported">,
  isTaken: (nodeId: string) => boolean,
): Member | undefined {
  if (reported === undefined || reported.clusterAddr === "" || reported.pins.length === 0) return undefined;
  const { site, clusterAddr, forwardingAddr, pins } = reported;
  const isRenamed = reported.nodeId !== "" && reported.nodeId !== record.nodeId && !isTaken(reported.nodeId);
  const isSame =
    !isRenamed &&
    record.site === site &&
    record.clusterAddr === clusterAddr &&
    record.forwardingAddr === forwardingAddr &&
    record.pins.join() === pins.join();
  if (isSame) return undefined;
  return {
    ...record,
    ...(isRenamed && { nodeId: reported.nodeId }),
    site,
    clusterAddr,
    forwardingAddr,
    pins,
  };
}
