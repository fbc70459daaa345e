// Arithmetic of one majority: the index that a majority holds, and the state of a vote among its members.
// Everything above it (commit, check-quorum, elections, read rounds) uses these two functions.

/** State of a vote: `pending` means that missing votes can still decide it either way. */
export type VoteResult = "pending" | "lost" | "won";

/** The highest index that a voter has acknowledged; `undefined` while nothing is known of it. */
export type Acknowledged = (voter: number) => number | undefined;

function majorityOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/**
 * The highest index that a majority of `voters` has acknowledged. An empty set agrees to everything
 * (`Infinity`): that makes the missing half of a joint configuration neutral.
 */
export function majorityCommitted(voters: readonly number[], acknowledged: Acknowledged): number {
  if (voters.length === 0) return Number.POSITIVE_INFINITY;
  const needed = majorityOf(voters.length);
  let committed = 0;
  // Quadratic, but clusters have at most nine voters and this allocates nothing.
  for (const candidate of voters) {
    const position = acknowledged(candidate) ?? 0;
    if (position <= committed) continue;
    let supporters = 0;
    for (const voter of voters) if ((acknowledged(voter) ?? 0) >= position) supporters++;
    if (supporters >= needed) committed = position;
  }
  return committed;
}

/** State of the vote among `voters`; an empty set has always voted yes. */
export function majorityVote(voters: readonly number[], votes: ReadonlyMap<number, boolean>): VoteResult {
  if (voters.length === 0) return "won";
  let granted = 0;
  let missing = 0;
  for (const voter of voters) {
    const vote = votes.get(voter);
    if (vote === undefined) missing++;
    else if (vote) granted++;
  }
  const needed = majorityOf(voters.length);
  if (granted >= needed) return "won";
  return granted + missing >= needed ? "pending" : "lost";
}

/**
 * Decisions under joint consensus (Raft paper §6): both majorities must agree. Outside a membership change
 * the outgoing half is empty and agrees to everything. Two sets of voters, each in ascending order of ID.
 */
export interface JointVoters {
  readonly voters: readonly number[];
  readonly votersOutgoing: readonly number[];
}

/** The highest position that both majorities have acknowledged. */
export function jointCommitted(joint: JointVoters, acknowledged: Acknowledged): number {
  return Math.min(
    majorityCommitted(joint.voters, acknowledged),
    majorityCommitted(joint.votersOutgoing, acknowledged),
  );
}

/** Won when both halves are won, lost as soon as one is. */
export function jointVote(joint: JointVoters, votes: ReadonlyMap<number, boolean>): VoteResult {
  const incoming = majorityVote(joint.voters, votes);
  const outgoing = majorityVote(joint.votersOutgoing, votes);
  if (incoming === outgoing) return incoming;
  return incoming === "lost" || outgoing === "lost" ? "lost" : "pending";
}
