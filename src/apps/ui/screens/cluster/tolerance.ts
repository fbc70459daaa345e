// Which failures a cluster survives. A sealed node keeps its vote, but cannot become the leader.

export interface Member {
  readonly id: string;
  readonly isVoter: boolean;
  /** False if it is sealed or far behind. */
  readonly isHealthy: boolean;
  /** Since its last response to the leader or this browser; `undefined` if it responds. */
  readonly withoutContactMs: number | undefined;
}

function votes({ isVoter, withoutContactMs }: Member): boolean {
  return isVoter && withoutContactMs === undefined;
}

function canLead(member: Member): boolean {
  return votes(member) && member.isHealthy;
}

export function impairedMembers(members: readonly Member[]): readonly Member[] {
  return members.filter(({ isHealthy, withoutContactMs }) => !isHealthy || withoutContactMs !== undefined);
}

/** Whether another node than `id` is or can become the leader. */
export function hasSuccessor(members: readonly Member[], id: string): boolean {
  return members.some((one) => one.id !== id && canLead(one));
}

/**
 * How many more nodes may fail. The server notices a failed node only after some seconds, so nodes without a
 * response count as failed.
 *
 * @param storageType with other storage than Raft, the nodes share a store and need no quorum
 */
export function toleranceOf(members: readonly Member[], storageType = "raft"): number {
  const quorum =
    storageType === "raft" ? Math.floor(members.filter(({ isVoter }) => isVoter).length / 2) + 1 : 1;
  return Math.max(0, Math.min(members.filter(votes).length - quorum, members.filter(canLead).length - 1));
}
