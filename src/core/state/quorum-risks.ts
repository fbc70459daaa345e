// Hosts and zones that hold so many voters that their loss would end the quorum.

/** Where a node runs; an absent name is unknown. It is only reported, and never decides who votes. */
export interface Placement {
  readonly host?: string | undefined;
  readonly zone?: string | undefined;
}

export interface QuorumRisk {
  readonly kind: keyof Placement;
  readonly name: string;
  /** Node IDs. */
  readonly voters: readonly string[];
}

interface PlacedMember extends Placement {
  readonly isVoter?: boolean;
}

const KINDS: readonly (keyof Placement)[] = ["host", "zone"];

/** A single voter is no finding, because the failure tolerance reports it. @param members by node ID */
export function quorumRisks(members: ReadonlyMap<string, PlacedMember>): QuorumRisk[] {
  const voters = [...members].filter(([, { isVoter }]) => isVoter);
  const quorum = Math.floor(voters.length / 2) + 1;
  return KINDS.flatMap((kind) =>
    [...Map.groupBy(voters, ([, member]) => member[kind])].flatMap(([name, there]) =>
      name && there.length > 1 && voters.length - there.length < quorum
        ? [{ kind, name, voters: there.map(([nodeId]) => nodeId) }]
        : [],
    ),
  );
}
