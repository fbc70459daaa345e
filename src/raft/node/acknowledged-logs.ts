// How far each member has acknowledged its leaders' logs. Leaders send this with heartbeats, and each node
// stores it with its checkpoints. A member whose data is behind it has lost entries that a quorum relied on.
import type { MemberStatus, Status } from "#raft/core/status.ts";

/** `member` acknowledged entries up to `index` to the leader of `term`; its log must never fall behind. */
export interface Acknowledgement {
  readonly member: number;
  readonly term: number;
  readonly index: number;
}

type Place = Omit<Acknowledgement, "member">;

const NOTHING: Place = { term: 0, index: 0 };

/** A log only moves on: to later terms, and within a term to higher indexes. */
export function isBehind(log: Place, acknowledged: Place): boolean {
  return log.term < acknowledged.term || (log.term === acknowledged.term && log.index < acknowledged.index);
}

export class AcknowledgedLogs {
  #all: readonly Acknowledgement[];

  constructor(known: readonly Acknowledgement[]) {
    this.#all = known;
  }

  /** One for each member. */
  get all(): readonly Acknowledgement[] {
    return this.#all;
  }

  /** Adopts the leader's list, which names all members (or none, from older versions). */
  heard(all: readonly Acknowledgement[]): void {
    if (all.length > 0) this.#all = all.map((told) => this.#latest(told));
  }

  /** Records the acknowledgements that this node has received as leader. */
  lead({ term, members }: Pick<Status, "term" | "members">): void {
    const placeOf = ({ match }: MemberStatus): Place => (match > 0 ? { term, index: match } : NOTHING);
    this.heard(members.map((member) => ({ member: member.id, ...placeOf(member) })));
  }

  #latest(told: Acknowledgement): Acknowledgement {
    const known = this.#all.find(({ member }) => member === told.member);
    return known !== undefined && isBehind(told, known) ? known : told;
  }
}
