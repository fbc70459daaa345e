// Changes of the membership, on the leader. A change carries the write that belongs to it (a member's record)
// in its own entry, so that membership and records never differ. One change at a time: its conditions are
// judged against applied state, and no other code writes members' records.
import type { ConfChange } from "#raft/core/confchange/conf-change.ts";
import type { Entry } from "#raft/core/entry.ts";
import type { Check, Outcome } from "../consensus.ts";
import { stampLogTime } from "../entry-payload.ts";
import type { AppendOutcome } from "../ordered-log.ts";
import type { StateMachine } from "../state/state-machine.ts";

export interface MembershipRequest {
  readonly transition: ConfChange["transition"];
  readonly steps: ConfChange["steps"];
  /** From `encodePayload`; empty to write nothing. */
  readonly payload: Uint8Array;
  readonly checks: readonly Check[];
  /** Seal epoch under which the payload was encrypted. */
  readonly epoch: number;
  /** The change was decided on the members as of this entry, and is rejected after a later change. */
  readonly membersIndex: number;
}

export interface MembershipServiceOptions {
  readonly propose: (change: ConfChange) => AppendOutcome;
  /** The current state machine, which a snapshot replaces. */
  readonly machine: () => StateMachine;
  /** The node leads, and has applied everything before its term. */
  readonly isOpen: () => boolean;
  readonly logTimeMs: () => number;
  readonly sealEpoch: () => number;
  readonly nowMs: () => number;
  /** How long callers wait for a certain outcome, also after leadership was lost. */
  readonly doubtMs: () => number;
}

interface Pending {
  readonly index: number;
  readonly term: number;
  readonly done: (outcome: Outcome) => void;
  /** Monotonic; `undefined` while this node leads. */
  deadlineMs: number | undefined;
  version: number | undefined;
}

export class MembershipService {
  readonly #options: MembershipServiceOptions;
  #pending: Pending | undefined;
  #lastChangeIndex = 0;

  constructor(options: MembershipServiceOptions) {
    this.#options = options;
  }

  /** `done` is called once, now or later. */
  propose(request: MembershipRequest, done: (outcome: Outcome) => void): void {
    const rejection = this.#rejection(request);
    if (rejection !== undefined) {
      done(rejection);
      return;
    }
    const { transition, steps } = request;
    const context = request.payload.slice();
    if (context.length > 0) stampLogTime(context, this.#options.logTimeMs());
    const outcome = this.#options.propose({ transition, steps, context });
    if (outcome.kind === "appended") {
      const { lastIndex: index, term } = outcome;
      this.#pending = { index, term, done, deadlineMs: undefined, version: undefined };
    } else if (outcome.kind === "dropped" && outcome.reason === "change-refused") {
      done({ kind: "busy", reason: outcome.detail ?? outcome.reason });
    } else if (outcome.kind === "dropped" && outcome.reason === "uncommitted-limit") {
      done({ kind: "busy", reason: "too many writes are waiting" });
    } else {
      done({ kind: "not-leader" });
    }
  }

  /** Readers see the effects of `entries`. */
  visible(entries: readonly Entry[]): void {
    for (const { kind, index } of entries) if (kind === "conf-change") this.#lastChangeIndex = index;
    const pending = this.#pending;
    const entry = pending && entries.find(({ index }) => index === pending.index);
    if (!pending || !entry) return;
    if (entry.term === pending.term) pending.version = this.#options.machine().versionAt(entry.index);
    // Another leader's entry has taken its index: it will never be executed.
    else this.#settle({ kind: "not-leader" });
  }

  /** All visible entries are in force. */
  applied(): void {
    const version = this.#pending?.version;
    if (version !== undefined) this.#settle({ kind: "committed", version });
  }

  /** Called when leadership is lost or a new term begins. */
  doubt(): void {
    if (this.#pending) this.#pending.deadlineMs ??= this.#options.nowMs() + this.#options.doubtMs();
  }

  tick(): void {
    const deadlineMs = this.#pending?.deadlineMs;
    if (deadlineMs === undefined || this.#options.nowMs() < deadlineMs) return;
    this.#settle({ kind: "unknown", reason: "leadership was lost while the membership was being changed" });
  }

  #settle(outcome: Outcome): void {
    const pending = this.#pending;
    this.#pending = undefined;
    pending?.done(outcome);
  }

  #rejection({ epoch, checks, membersIndex }: MembershipRequest): Outcome | undefined {
    const { isOpen, sealEpoch, machine } = this.#options;
    if (!isOpen()) return { kind: "not-leader" };
    if (epoch !== sealEpoch()) return { kind: "busy", reason: "the node was sealed" };
    if (this.#pending || membersIndex < this.#lastChangeIndex)
      return { kind: "busy", reason: "another membership change is in progress" };
    const stale = checks.find(({ key, version }) => machine().versionOf(key) !== version);
    return stale && { kind: "conflict", key: stale.key };
  }
}
