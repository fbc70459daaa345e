// Decides whether a site may fail over, and which of its nodes starts the new lineage. Pure.
import { VaultError } from "#lib/base/vault-error.ts";
import type { Lineage, ReplacedLineage } from "#raft/grpc/peer-protocol.ts";
import type { LogEnd } from "#storage/raft/recovery/other-lineage.ts";
import { endOf, relationOf } from "./lineage.ts";

export interface NodeState {
  readonly lineage: Lineage;
  /** The last entry of its log. Fixed once the node has pledged. */
  readonly end: LogEnd;
  readonly isLeading: boolean;
  /** It has stopped replicating for a failover that has not completed. */
  readonly isPledged?: boolean;
  /** How long ago it heard the leader; `undefined`: it knows none. */
  readonly leaderHeardMsAgo: number | undefined;
  /** How long ago it heard any node of another site; `undefined`: not since its start. */
  readonly othersHeardMsAgo: number | undefined;
  /** The site that failed over concurrently, if this failover is to resolve that conflict. */
  readonly rival?: Lineage | undefined;
}

export interface SiteNode {
  readonly incarnation: number;
  readonly nodeId: string;
  /** `undefined`: the node does not respond. */
  readonly state: NodeState | undefined;
}

export type RespondingNode = SiteNode & { readonly state: NodeState };

export const FAILOVER_PENDING =
  "this node has stopped replicating for a DR failover that has not completed: run `coffer operator site failover` again, or with -cancel";

export interface FailoverRequest {
  /** Names of the nodes of this site that are lost. */
  readonly lost: readonly string[];
  /** Fail over even if a node still hears the leader. */
  readonly force: boolean;
}

export interface Outcome {
  readonly leader: string;
  /** The other nodes of the site that had all data a moment later. */
  readonly copies: readonly string[];
  /** An earlier command completed the failover. */
  readonly isRepeated?: true;
  /** The failover is final, but the leader did not accept writes yet. */
  readonly isApplying?: true;
}

/** For this long after a failover, the same command counts as a retry whose response was lost. */
const RETRY_MS = 10 * 60_000;

/** When this site failed over, if that was within `RETRY_MS` and one of its nodes leads. */
export function recentFailoverAtMs(nodes: readonly SiteNode[], wallMs: number): number | undefined {
  const last = nodes.find(({ state }) => state?.isLeading)?.state?.lineage.replaced?.at(-1);
  const isHere = nodes.some(({ nodeId }) => nodeId === last?.by);
  return last && isHere && wallMs - last.atMs < RETRY_MS ? last.atMs : undefined;
}

/**
 * The outcome for a retried command. `undefined`: none of these nodes leads.
 * @throws VaultError when the site is the primary for another reason: the operator has the wrong address
 */
export function outcomeIn(nodes: readonly SiteNode[], wallMs: number): Outcome | undefined {
  const leader = nodes.find(({ state }) => state?.isLeading);
  if (!leader) return undefined;
  if (recentFailoverAtMs(nodes, wallMs) === undefined)
    reject(`this site is already the primary, led by ${leader.nodeId}. Send the request to the DR secondary`);
  const copies = nodes.filter((node) => node !== leader && node.state?.end.term === leader.state?.end.term);
  return { leader: leader.nodeId, copies: copies.map(({ nodeId }) => nodeId), isRepeated: true };
}

/** Followers normally hear from the leader several times a second. */
const SILENCE_MS = 3000;

/** The nodes that take part. @throws VaultError when the site must not fail over */
export function participants(nodes: readonly SiteNode[], { lost, force }: FailoverRequest): RespondingNode[] {
  const responding = nodes.filter((node): node is RespondingNode => node.state !== undefined);
  const found = lost.filter((name) => responding.some(({ nodeId }) => nodeId === name));
  if (found.length > 0) reject(`${found.join(", ")} is reachable, so it is not lost`);
  const missing = nodes.filter(({ state, nodeId }) => state === undefined && !lost.includes(nodeId));
  if (missing.length > 0) {
    const names = missing.map(({ nodeId }) => nodeId).join(", ");
    reject(`no response from ${names}: it may have newer data. Start or unseal it, or name it as lost`);
  }
  const hearing = responding.filter(({ state }) => hearsLeader(state));
  if (hearing.length > 0 && !force) {
    const names = hearing.map(({ nodeId }) => nodeId).join(", ");
    reject(
      `the primary is still reachable from ${names}: use operator site move, which loses no writes, or force the failover`,
    );
  }
  return responding;
}

function hearsLeader({ isLeading, leaderHeardMsAgo = Number.POSITIVE_INFINITY }: NodeState): boolean {
  return isLeading || leaderHeardMsAgo < SILENCE_MS;
}

/**
 * Picks the node of lineage `own` with the latest term, then the highest index: it has every entry known to
 * be committed. Other lineages are skipped, since their terms and indexes refer to different entries: half of
 * the site may have failed over separately.
 */
export function latest(own: Lineage, nodes: readonly RespondingNode[]): RespondingNode {
  const ofLineage = nodes.filter(({ state }) => state.lineage.lineageId === own.lineageId);
  const [first] = ofLineage.toSorted(({ state: { end: a } }, { state: { end: b } }) => {
    return b.term - a.term || b.index - a.index;
  });
  return first ?? reject("no node of this site is reachable");
}

export interface Successor {
  readonly lineageId: string;
  readonly leader: RespondingNode;
  readonly atMs: number;
}

/** The lineage that `leader` starts with its whole log. It also replaces the rivals of `own`. */
export function successorOf(own: Lineage, nodes: readonly RespondingNode[], successor: Successor): Lineage {
  const { lineageId, leader, atMs } = successor;
  const { index: forkIndex, terms } = leader.state.end;
  // No fork index may exceed the end of the leader's log.
  const within = (end: ReplacedLineage) => ({ ...end, forkIndex: Math.min(end.forkIndex, forkIndex) });
  const by = leader.nodeId;
  const known = nodes.flatMap(({ state: { lineage, rival = lineage } }) => [lineage, rival]);
  const rivals = known.filter((lineage) => relationOf(own, lineage) === "rival");
  const distinct = new Map(rivals.flatMap((rival) => endsOf(own, rival)).map((end) => [end.id, end]));
  const replaced = [
    ...(own.replaced ?? []),
    { id: own.lineageId, forkIndex, terms, atMs, by, ...(own.signature && { signature: own.signature }) },
    ...[...distinct.values()].map((end) => ({ ...end, atMs, by })),
  ];
  return { clusterId: own.clusterId, lineageId, replaced: replaced.map(within) };
}

/** The rival, and the lineages that only it has replaced: their nodes would otherwise return as rivals. */
function endsOf(own: Lineage, rival: Lineage): Pick<ReplacedLineage, "id" | "forkIndex" | "terms">[] {
  const common = commonEnd(own, rival);
  const earlier = (rival.replaced ?? []).filter(({ id }) => !endOf(own, id));
  return [
    { ...common, id: rival.lineageId },
    ...earlier.map(({ id, forkIndex }) => ({
      ...common,
      id,
      forkIndex: Math.min(forkIndex, common.forkIndex),
    })),
  ];
}

/** How far two rival lineages have the same entries. */
function commonEnd(own: Lineage, rival: Lineage): Pick<ReplacedLineage, "forkIndex" | "terms"> {
  for (const end of (own.replaced ?? []).toReversed()) {
    const theirs = endOf(rival, end.id);
    if (!theirs) continue;
    return { forkIndex: Math.min(end.forkIndex, theirs.forkIndex), terms: end.terms };
  }
  return { forkIndex: 0, terms: [] };
}

function reject(reason: string): never {
  throw new VaultError("invalid_request", `cannot fail over: ${reason}`);
}
