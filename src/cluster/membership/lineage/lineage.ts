// Orders a cluster's lineages (epochs): which of two replaced the other, where their logs fork, and the proof
// of that. Pure.
import { encodeHex, utf8 } from "#lib/base/bytes.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { hmacOfDerivedKey } from "#lib/crypto/hkdf.ts";
import type { LogPlace } from "#raft/core/entry.ts";
import type { Lineage, ReplacedLineage } from "#raft/grpc/peer-protocol.ts";
import { MAX_CHANGES } from "#storage/raft/recovery/sole-voter.ts";

export type Relation =
  | "same"
  /** This lineage was replaced by the other one. */
  | "replaced"
  /** The other lineage was replaced by this one. */
  | "ahead"
  /** Two sites failed over from the same lineage, unaware of each other. */
  | "rival"
  /** No relation is recorded: an operator recovered one of them manually. */
  | "unrelated";

export function relationOf(own: Lineage, theirs: Lineage): Relation {
  if (own.clusterId !== theirs.clusterId) return "unrelated";
  if (own.lineageId === theirs.lineageId) return "same";
  if (endFor(theirs, own)) return "replaced";
  if (endFor(own, theirs)) return "ahead";
  return own.replaced?.some(({ id }) => endOf(theirs, id)) ? "rival" : "unrelated";
}

/** Where `successor` forked from lineage `id`; `undefined`: it did not replace that lineage. */
export function endOf({ replaced = [] }: Lineage, id: string): ReplacedLineage | undefined {
  return replaced.find((lineage) => lineage.id === id);
}

/** As `endOf`, also if `operator raft recover` continued `former` while it was being replaced. */
export function endFor(
  successor: Lineage,
  { lineageId, recoveredFrom = [] }: Lineage,
): ReplacedLineage | undefined {
  return [lineageId, ...recoveredFrom].map((id) => endOf(successor, id)).find((end) => end !== undefined);
}

/** Whether the successor has the entry that a replaced lineage has at `place`, and all before it. */
export function includes({ forkIndex, terms }: ReplacedLineage, { index, term }: LogPlace): boolean {
  const begun = terms.findLast((start) => start.index <= index);
  return index <= forkIndex && (begun === undefined || begun.term === term);
}

/**
 * Whether `successor` continued with the data of `former` rather than a rival's. If it continued a rival's,
 * it may have only part of what `former` committed, although both began with the same entries.
 */
export function descendsFrom({ replaced = [] }: Lineage, former: Lineage): boolean {
  return replaced[former.replaced?.length ?? 0]?.id === former.lineageId;
}

/** The signed lineages that `lineage` continued, oldest first. */
export function ancestorsOf({ clusterId, replaced = [] }: Lineage): Lineage[] {
  return replaced
    .map(({ id, signature }, at) => ({
      clusterId,
      lineageId: id,
      replaced: replaced.slice(0, at),
      signature,
    }))
    .filter(({ signature }) => signature);
}

/** The first index at which a node from a replaced lineage is certain to know this lineage's voters. */
export function leadsFrom({ replaced = [] }: Lineage): number {
  return Math.max(...replaced.map(({ forkIndex }) => forkIndex)) + MAX_CHANGES;
}

const INFO = utf8("coffer lineage v1");

/** @returns the lineage with the proof that a holder of the root key began it */
export function proven(rootKey: Uint8Array, lineage: Lineage): Lineage {
  return { ...lineage, proof: encodeHex(proofOf(rootKey, lineage)) };
}

export function isProven(rootKey: Uint8Array, lineage: Lineage): boolean {
  return equalSecrets(utf8(proven(rootKey, lineage).proof ?? ""), utf8(lineage.proof ?? ""));
}

function proofOf(rootKey: Uint8Array, lineage: Lineage): Uint8Array {
  return hmacOfDerivedKey(rootKey, INFO, statementOf(lineage));
}

/** The text that the proof and the signature cover. */
export function statementOf({ clusterId, lineageId, replaced = [] }: Lineage): string {
  const ends = replaced.map(({ id, forkIndex, terms, atMs, by }) => {
    return [id, forkIndex, terms.map(({ index, term }) => [index, term]), atMs, by];
  });
  return JSON.stringify([clusterId, lineageId, ends]);
}
