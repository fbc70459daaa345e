// Proposals on the leader: checks them, adds the log time, passes those of a turn to Raft together, and
// reports each outcome to its caller. Outcomes are certain, because the service opens only when all entries
// before its term are applied, and reports only on entries that are applied or can never be.
import { assert } from "#lib/base/assert.ts";
import { ChurnMap } from "#lib/base/churn-map.ts";
import type { Entry } from "#raft/core/entry.ts";
import { type Outcome, proposalName } from "../consensus.ts";
import { decodePayload, type EntryPayload, stampLogTime } from "../entry-payload.ts";
import type { AppendOutcome } from "../ordered-log.ts";
import { type ReceivedProposal, readProposals } from "../proposal-codec.ts";
import { isSwitchKey } from "../snapshot/restore-progress.ts";
import { LeaderChecks, type Woken } from "../state/leader-checks.ts";
import { STEP_MS } from "./clock-offset.ts";
import type { MembershipServiceOptions } from "./membership-service.ts";
import { type OutcomeListener, PendingProposal, UncertainProposals } from "./pending-proposals.ts";

export interface ProposalServiceOptions extends Omit<MembershipServiceOptions, "propose" | "isOpen"> {
  readonly propose: (batch: readonly Uint8Array[]) => AppendOutcome;
  /** The reason why no more proposals can be accepted now, if any. */
  readonly overload: () => string | undefined;
  readonly maxPending: number;
}

const NOT_LEADER: Outcome = { kind: "not-leader" };
const REPLACING: Outcome = { kind: "busy", reason: "a restore is replacing all data" };
const SEALED: Outcome = { kind: "busy", reason: "the node was sealed" };
const TOO_OLD: Outcome = {
  kind: "unknown",
  reason: "the request is too old to know whether it was executed",
};

export class ProposalService {
  readonly #options: ProposalServiceOptions;
  readonly #checks: LeaderChecks<PendingProposal>;
  readonly #uncertain: UncertainProposals;
  /** Accepted, in order of index; those before `#settled` are done. */
  #pending: PendingProposal[] = [];
  #settled = 0;
  readonly #byName = new ChurnMap<string, PendingProposal>();
  /** Accepted in this turn and not yet passed to Raft. */
  #accepted: PendingProposal[] = [];
  #isOpen = false;
  /** A restore is about to replace the state against which proposals are checked. */
  #isReplacing = false;
  #openedAtMs = 0;

  constructor(options: ProposalServiceOptions) {
    this.#options = options;
    this.#checks = new LeaderChecks((key) => options.machine().versionOf(key));
    this.#uncertain = new UncertainProposals(options.doubtMs);
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Whether it is open and no restore is in progress, which would invalidate the checks of proposals. */
  get isSteady(): boolean {
    return this.#isOpen && !this.#isReplacing;
  }

  /** How long the service has been open; 0 while closed. */
  get openForMs(): number {
    return this.#isOpen ? this.#options.nowMs() - this.#openedAtMs : 0;
  }

  /** Whether proposals wait for their turn on a contended key. */
  get hasParked(): boolean {
    return this.#checks.parked > 0;
  }

  get figures(): { readonly pending: number; readonly parked: number; readonly uncertain: number } {
    const pending = this.#pending.length - this.#settled + this.#accepted.length;
    return { pending, parked: this.#checks.parked, uncertain: this.#uncertain.size };
  }

  /** Called once everything before this node's term as leader is applied. */
  open(): void {
    this.#isOpen = true;
    this.#openedAtMs = this.#options.nowMs();
  }

  /** Accepts a batch that `ProposalBatch` encoded. @throws UnknownFormatError, RangeError for other bytes */
  receive(batch: Uint8Array, listener: OutcomeListener): void {
    for (const proposal of readProposals(batch)) this.#take(proposal, listener);
  }

  /** Appends this turn's accepted proposals together. */
  submit(): void {
    for (const proposal of this.#checks.takeReady(this.#options.nowMs())) this.#consider(proposal);
    const accepted = this.#accepted;
    if (accepted.length === 0) return;
    this.#accepted = [];
    const outcome = this.#options.propose(accepted.map(({ data }) => data));
    if (outcome.kind === "appended") {
      let index = outcome.firstIndex;
      for (const proposal of accepted) {
        proposal.index = index++;
        proposal.term = outcome.term;
        this.#pending.push(proposal);
      }
      return;
    }
    assert(outcome.kind === "dropped", "a leader's proposals are never passed on");
    const response: Outcome =
      outcome.reason === "uncommitted-limit"
        ? { kind: "busy", reason: "too many writes are waiting to be committed" }
        : NOT_LEADER;
    for (const proposal of accepted) this.#drop(proposal, response);
  }

  /** The decoded payload of the entry, if it came through this service. */
  payloadOf(index: number, term: number): EntryPayload | undefined {
    const first = this.#pending[this.#settled];
    if (first === undefined || index < first.index) return undefined;
    // Entries of other kinds may come between two proposals, so this is the lowest possible index.
    for (let at = Math.min(this.#settled + index - first.index, this.#pending.length - 1); at >= 0; at--) {
      const proposal = this.#pending[at];
      if (proposal === undefined || proposal.index < index) return undefined;
      if (proposal.index === index) return proposal.term === term ? proposal.payload : undefined;
    }
    return undefined;
  }

  /** Readers see the effects of `entries`. */
  applied(entries: readonly Entry[]): void {
    const last = entries.at(-1);
    const first = entries[0];
    if (first === undefined || last === undefined) return;
    const termAt = (index: number): number | undefined => entries[index - first.index]?.term;
    for (;;) {
      const proposal = this.#pending[this.#settled];
      if (proposal === undefined || proposal.index > last.index) break;
      // While this node leads, the log holds the entries that it appended.
      assert(termAt(proposal.index) === proposal.term, "a leader's entry was replaced");
      this.#settled++;
      this.#settle(proposal);
    }
    this.#shrink();
    this.#uncertain.applied(last.index, termAt, this.#options.machine());
  }

  /** A snapshot replaced the state up to `index`. */
  replaced(index: number): void {
    this.#uncertain.replaced(index, this.#options.machine());
  }

  /** Called when this node no longer leads, or leads in another term. */
  close(): void {
    this.#isOpen = false;
    this.#isReplacing = false;
    for (const { candidate } of this.#checks.clear()) candidate.other(NOT_LEADER);
    for (const proposal of this.#accepted) proposal.other(NOT_LEADER);
    this.#accepted = [];
    this.#uncertain.add(this.#pending.slice(this.#settled), this.#options.nowMs());
    this.#pending = [];
    this.#settled = 0;
    this.#byName.clear();
  }

  tick(): void {
    const nowMs = this.#options.nowMs();
    this.#wake(this.#checks.expire(nowMs));
    this.#uncertain.tick(nowMs);
  }

  #take({ call, epoch, term, checks, payload: data }: ReceivedProposal, listener: OutcomeListener): void {
    // An open leader's state is of its own term, and `close` drops what waits when that term ends.
    if (term !== 0 && term !== this.#options.machine().applied.term) {
      listener.other(call, NOT_LEADER);
      return;
    }
    const payload = decodePayload(data);
    const name = proposalName(payload.id);
    this.#consider(
      new PendingProposal({ name, epoch, checks, payload, data, requester: { listener, call } }),
    );
  }

  /** Takes a proposal that has arrived, or one that had to wait for others. */
  #consider(proposal: PendingProposal): void {
    if (!this.#isOpen) proposal.other(NOT_LEADER);
    else if (this.#isReplacing || this.#predatesRewind(proposal)) proposal.other(REPLACING);
    else if (proposal.epoch !== this.#options.sealEpoch()) proposal.other(SEALED);
    else if (!this.#isKnown(proposal)) {
      const reason = this.#overload();
      if (reason === undefined) this.#evaluate(proposal);
      else proposal.other({ kind: "busy", reason });
    }
  }

  /** Threads see the restored data before log time goes back, and would delete it as expired. */
  #predatesRewind({ payload }: PendingProposal): boolean {
    const isRewound = this.#options.machine().rewind !== undefined;
    return isRewound && payload.id.sentAtMs > this.#options.logTimeMs() + STEP_MS;
  }

  /** Whether the same proposal was executed or is in flight. If so, its caller gets that outcome. */
  #isKnown(proposal: PendingProposal): boolean {
    const underWay = this.#byName.get(proposal.name);
    if (underWay !== undefined) {
      underWay.join(proposal);
      return true;
    }
    const machine = this.#options.machine();
    const recall = machine.recall(proposal.payload.id);
    if (recall.kind === "executed") proposal.committed(machine.versionAt(recall.index));
    else if (recall.kind === "forgotten") proposal.other(TOO_OLD);
    return recall.kind !== "new";
  }

  #evaluate(proposal: PendingProposal): void {
    const verdict = this.#checks.offer(proposal, this.#options.nowMs());
    if (verdict.kind === "conflict") proposal.other(verdict);
    if (verdict.kind !== "accept") return;
    proposal.payload.logTimeMs = this.#options.logTimeMs();
    stampLogTime(proposal.data, proposal.payload.logTimeMs);
    this.#byName.set(proposal.name, proposal);
    this.#accepted.push(proposal);
    this.#isReplacing ||= isSwitchKey(proposal.keys[0]);
  }

  #overload(): string | undefined {
    if (this.figures.pending >= this.#options.maxPending) return "too many writes are in progress";
    return this.#options.overload();
  }

  #settle(proposal: PendingProposal): void {
    this.#byName.delete(proposal.name);
    if (isSwitchKey(proposal.keys[0])) this.#isReplacing = false;
    proposal.committed(this.#options.machine().versionAt(proposal.index));
    this.#wake(this.#checks.settle(proposal.keys, this.#options.nowMs()));
  }

  #drop(proposal: PendingProposal, response: Outcome): void {
    this.#byName.delete(proposal.name);
    if (isSwitchKey(proposal.keys[0])) this.#isReplacing = false;
    proposal.other(response);
    this.#wake(this.#checks.settle(proposal.keys, this.#options.nowMs()));
  }

  #wake(woken: readonly Woken<PendingProposal>[]): void {
    for (const { candidate, key } of woken) candidate.other({ kind: "conflict", key });
  }

  #shrink(): void {
    if (this.#settled * 2 <= this.#pending.length) return;
    this.#pending = this.#pending.slice(this.#settled);
    this.#settled = 0;
  }
}
