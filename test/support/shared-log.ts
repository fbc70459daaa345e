// Another ordered log than Raft's, in memory: one list that all nodes share, where an entry is written only behind the last one that its
// writer has seen. The list names one leader; who was replaced hears of it with the next access. For tests of what stands above a log.
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import type { Entry } from "#raft/core/entry.ts";
import type {
  AppendOutcome,
  LogCheckpoints,
  LogRole,
  LogUser,
  OrderedLog,
  ReadRequest,
} from "#storage/ordered-log.ts";

export class SharedList {
  readonly entries: Entry[] = [];
  readonly first: number;
  leader = 0;
  term = 1;

  /** @param first index of the first entry */
  constructor(first: number) {
    this.first = first;
  }

  get lastIndex(): number {
    return this.first + this.entries.length - 1;
  }

  /** Makes `id` the leader of a term of its own, which begins with an entry without data. */
  lead(id: number): void {
    this.leader = id;
    this.term++;
    this.append(this.lastIndex, this.term, [EMPTY_BYTES]);
  }

  /** @returns whether nobody has written behind `after`, and nobody else leads */
  append(after: number, term: number, batch: readonly Uint8Array[]): boolean {
    if (after !== this.lastIndex || term !== this.term) return false;
    for (const data of batch) this.entries.push({ index: this.lastIndex + 1, term, kind: "data", data });
    return true;
  }
}

export class SharedLog implements OrderedLog {
  readonly membership = { ...EMPTY_MEMBERSHIP, voters: [1, 2] };
  readonly pendingBytes = 0;
  readonly nextTickMs = 10;
  readonly checkpoints: LogCheckpoints;
  role: LogRole = { role: "follower", term: 1, leader: 0 };
  committed: number;
  applied: number;
  /** It does not reach the list. */
  isCutOff = false;
  readonly #id: number;
  readonly #list: SharedList;
  readonly #user: LogUser;
  #reads: number[] = [];
  #contexts = 0;

  constructor(id: number, list: SharedList, user: LogUser) {
    this.#id = id;
    this.#list = list;
    this.#user = user;
    this.committed = list.first - 1;
    this.applied = list.first - 1;
    this.checkpoints = {
      last: 0,
      canFreeSpace: false,
      position: () => undefined,
      bytesAfter: () => 0,
      record: (_position, _isClean, done) => queueMicrotask(done),
      settle: (done) => queueMicrotask(done),
    };
  }

  start(): void {}
  setReluctant(): void {}
  setRequestsStalled(): void {}
  tick(): void {}

  work(): void {
    if (this.isCutOff) return;
    const { leader, term, lastIndex, first, entries } = this.#list;
    if (term !== this.role.term || leader !== this.role.leader) {
      this.role = { role: leader === this.#id ? "leader" : "follower", term, leader };
      this.#reads = [];
      this.#user.roleChanged(this.role);
    }
    for (const context of this.#reads.splice(0)) this.#user.readReady({ context, index: lastIndex });
    if (this.committed === lastIndex) return;
    const news = entries.slice(this.committed + 1 - first);
    this.committed = lastIndex;
    this.#user.committed(lastIndex);
    this.#user.apply(news, () => {
      this.applied = lastIndex;
      this.#user.applied(lastIndex, this.membership);
    });
  }

  propose(batch: readonly Uint8Array[]): AppendOutcome {
    const { role, term } = this.role;
    const after = this.#list.lastIndex;
    if (role !== "leader" || this.isCutOff || !this.#list.append(after, term, batch))
      return { kind: "dropped", reason: "this node is not the leader" };
    const [firstIndex, lastIndex] = [after + 1, after + batch.length];
    return { kind: "appended", term, firstIndex, lastIndex };
  }

  proposeMembership(): AppendOutcome {
    return { kind: "dropped", reason: "its members are fixed" };
  }

  readIndex(): ReadRequest {
    this.#reads.push(++this.#contexts);
    return { kind: "pending", context: this.#contexts };
  }

  transferLeadership(to = 0): boolean {
    this.#list.lead(to);
    return true;
  }
}
