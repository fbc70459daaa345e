// Decides which node initializes a new cluster (docs/decisions/self-initialization.md). Pure.
import type { NodeContact } from "#cluster/membership/joining/join-target.ts";

/** What a node found at one `retry_join` address. */
export type Probe =
  | { readonly address: string; readonly failure: string }
  | {
      readonly address: string;
      readonly contact: NodeContact;
      /**
       * `name`: the address has the host of the node's `cluster_addr`. `dns`: it resolves only to that host.
       */
      readonly match: "name" | "dns" | "none";
    };

export interface Voter {
  readonly incarnation: number;
  readonly nodeId: string;
  readonly site: string | undefined;
  /** This node created its log, and stopped before it stored the first records. */
  readonly hasBegun: boolean;
}

export interface Decision {
  /** The node that this one votes for. */
  readonly candidate?: number;
  /** Why this node does not initialize now; `undefined`: it does. */
  readonly waitsFor?: string;
}

export function decideElection(own: Voter, probes: readonly Probe[]): Decision {
  const peers = new Map<number, NodeContact>();
  for (const probe of probes) {
    if ("failure" in probe) return { waitsFor: `${probe.address} is unreachable: ${probe.failure}` };
    const obstacle = obstacleOf(own, probe, probes.length);
    if (obstacle !== undefined) return { waitsFor: `${probe.address} ${obstacle}` };
    if (probe.contact.incarnation !== own.incarnation) peers.set(probe.contact.incarnation, probe.contact);
  }
  if (own.hasBegun) return {};
  const first = [...peers.values()].reduce<Ranked>((best, peer) => (isBefore(peer, best) ? peer : best), own);
  const candidate = first.incarnation;
  if (first !== own) return { candidate, waitsFor: `node ${first.nodeId} initializes the cluster` };
  const missing = [...peers.values()].find(({ selfInit }) => selfInit?.candidate !== candidate);
  if (!missing) return { candidate };
  return { candidate, waitsFor: `node ${missing.nodeId} has not voted for this node: see its log` };
}

function obstacleOf(
  own: Voter,
  { contact, match }: Extract<Probe, { contact: NodeContact }>,
  addressCount: number,
): string | undefined {
  const isSelf = contact.incarnation === own.incarnation;
  const { selfInit } = contact;
  if (!isSelf && selfInit?.hasCluster) return "already belongs to a cluster, which this node will join";
  // Behind a load balancer, or a name that lists only running nodes, each node could find only itself.
  if (match === "none" || (match === "dns" && isSelf && addressCount === 1))
    return `must lead to exactly one node: use the host of its cluster_addr (${contact.clusterAddr})`;
  if (isSelf) return undefined;
  if (!selfInit) return "has no initialize block, or is a non-voter";
  if (selfInit.site !== own.site) return "is in another site: list only the primary site at first";
  return undefined;
}

type Ranked = Pick<Voter, "nodeId" | "incarnation">;

function isBefore(one: Ranked, other: Ranked): boolean {
  return one.nodeId === other.nodeId ? one.incarnation < other.incarnation : one.nodeId < other.nodeId;
}
