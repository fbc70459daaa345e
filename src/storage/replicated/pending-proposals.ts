// Proposals that wait for their outcome, on a leader and on a node that has lost its leadership.
import type { Check, Outcome } from "../consensus.ts";
import type { EntryPayload } from "../entry-payload.ts";
import type { Candidate } from "../state/leader-checks.ts";
import type { StateMachine } from "../state/state-machine.ts";

interface Requester {
  readonly listener: OutcomeListener;
  readonly call: number;
}

export class PendingProposal implements Candidate {
  readonly name: string;
  /** Seal epoch under which its values were encrypted. */
  readonly epoch: number;
  readonly checks: readonly Check[];
  readonly keys: readonly string[];
  readonly payload: EntryPayload;
  /** The payload as the log will hold it. */
  readonly data: Uint8Array;
  /** Index of its entry, once it has one. */
  index = 0;
  term = 0;
  readonly #requester: Requester;
  /** Callers that sent the same proposal again while this one was under way. */
  #others: Requester[] | undefined;

  constructor(proposal: {
    readonly name: string;
    readonly epoch: number;
    readonly checks: readonly Check[];
    readonly payload: EntryPayload;
    readonly data: Uint8Array;
    readonly requester: Requester;
  }) {
    this.name = proposal.name;
    this.epoch = proposal.epoch;
    this.checks = proposal.checks;
    this.payload = proposal.payload;
    this.data = proposal.data;
    this.keys = proposal.payload.writes.map((write) => write.key);
    this.#requester = proposal.requester;
  }

  /** `other` is the same proposal, resent: its caller gets the same outcome. */
  join(other: PendingProposal): void {
    this.#others ??= [];
    this.#others.push(other.#requester);
  }

  committed(version: number): void {
    this.#requester.listener.committed(this.#requester.call, version);
    for (const { listener, call } of this.#others ?? []) listener.committed(call, version);
  }

  other(outcome: Outcome): void {
    this.#requester.listener.other(this.#requester.call, outcome);
    for (const { listener, call } of this.#others ?? []) listener.other(call, outcome);
  }
}

const NOT_EXECUTED = { kind: "not-leader" } as const;

/**
 * Proposals that were in flight when this node lost leadership. Each resolves as soon as its outcome is
 * certain: by the entry that is applied at its index, or by a snapshot that covers it. An overwritten entry
 * in this node's log proves nothing: a node that still has the proposal may lead later and commit it (Raft
 * paper figure 8).
 */
export class UncertainProposals {
  readonly #timeoutMs: () => number;
  #groups: { proposals: PendingProposal[]; untilMs: number }[] = [];

  /** @param timeoutMs how long a caller waits for a certain outcome */
  constructor(timeoutMs: () => number) {
    this.#timeoutMs = timeoutMs;
  }

  get size(): number {
    return this.#groups.reduce((sum, { proposals }) => sum + proposals.length, 0);
  }

  add(proposals: PendingProposal[], nowMs: number): void {
    if (proposals.length > 0) this.#groups.push({ proposals, untilMs: nowMs + this.#timeoutMs() });
  }

  /** Entries were applied. @param termAt the term of an applied entry */
  applied(through: number, termAt: (index: number) => number | undefined, machine: StateMachine): void {
    this.#settle(
      ({ index }) => index <= through,
      (proposal) => {
        if (termAt(proposal.index) === proposal.term) proposal.committed(machine.versionAt(proposal.index));
        else proposal.other(NOT_EXECUTED);
      },
    );
  }

  /** A snapshot replaced entries up to `through`: the state's table of ids knows the executed proposals. */
  replaced(through: number, machine: StateMachine): void {
    this.#settle(
      ({ index }) => index <= through,
      (proposal) => {
        const recall = machine.recall(proposal.payload.id);
        if (recall.kind === "executed") proposal.committed(machine.versionAt(recall.index));
        else if (recall.kind === "new") proposal.other(NOT_EXECUTED);
        else
          proposal.other({
            kind: "unknown",
            reason: "leadership was lost, and the outcome is no longer known",
          });
      },
    );
  }

  /** Reports an unknown outcome to callers that have timed out. */
  tick(nowMs: number): void {
    while (this.#groups[0] !== undefined && this.#groups[0].untilMs <= nowMs) {
      for (const proposal of this.#groups.shift()?.proposals ?? []) {
        proposal.other({ kind: "unknown", reason: "leadership was lost during the write" });
      }
    }
  }

  #settle(isDue: (proposal: PendingProposal) => boolean, respond: (proposal: PendingProposal) => void): void {
    if (this.#groups.length === 0) return;
    for (const group of this.#groups) {
      for (const proposal of group.proposals) if (isDue(proposal)) respond(proposal);
      group.proposals = group.proposals.filter((proposal) => !isDue(proposal));
    }
    this.#groups = this.#groups.filter(({ proposals }) => proposals.length > 0);
  }
}

/**
 * Receives the outcomes of one thread's proposals and reads. The implementation sends them once a turn.
 */
export interface OutcomeListener {
  /** The writes of `call` are applied and carry `version`. */
  committed(call: number, version: number): void;
  other(call: number, outcome: Outcome): void;
  gate(gate: number, isOpen: boolean): void;
}
