// When a voter may restart itself without costing the quorum (docs/decisions/rollouts.md).

/** Longer than the shutdown of a standby, so that the next voter sees it gone. */
export const TURN_MS = 15_000;
/** Longer than a rollout takes from the start of one pod to the exit of the next. */
const STABLE_MS = 30_000;

export interface Voter {
  readonly isSelf: boolean;
  readonly isLeader: boolean;
  readonly isSealed: boolean;
  readonly connectedMs: number;
}

/** @param voters in the same order on all nodes */
export function mayRestart(voters: readonly Voter[], wallMs: number): boolean {
  const self = voters.find(({ isSelf }) => isSelf);
  if (!self || voters.length === 1) return true;
  // Two pods must not both count on each other's vote. Turns need no leader, but assume clocks that agree
  // within a few seconds.
  if (voters[Math.round(wallMs / TURN_MS) % voters.length] !== self) return false;
  const stable = voters.filter(({ isSelf, connectedMs }) => !isSelf && connectedMs >= STABLE_MS);
  if (stable.length < voters.length - 1 && 2 * stable.length <= voters.length) return false;
  // The files may name a wrong seal, so another voter must stay unsealed.
  return self.isSealed || (!self.isLeader && stable.some(({ isSealed }) => !isSealed));
}
