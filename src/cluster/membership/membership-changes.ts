// Commits changes of the membership: Raft's change of voters and learners, with the members' records.
import { Transaction } from "#core/state/transaction.ts";
import type { WriteOrigin } from "#core/state/write-note.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { ConfChange } from "#raft/core/confchange/conf-change.ts";
import type { Outcome } from "#storage/consensus.ts";
import { encodePayload } from "#storage/entry-payload.ts";
import type { ConsensusCaller } from "./consensus-methods.ts";
import type { MembershipDependencies } from "./dependencies.ts";

export type MembershipSteps = ConfChange["steps"];

/** Another change, or the second half of a joint one, takes a few round trips. */
const MAX_WAIT_MS = 10_000;
const PAUSE_MS = 20;

export class MembershipChanges {
  readonly #thread: MembershipDependencies;
  readonly #consensus: ConsensusCaller;

  constructor(thread: MembershipDependencies, consensus: ConsensusCaller) {
    this.#thread = thread;
    this.#consensus = consensus;
  }

  /**
   * Commits the steps that `decide` returns, and what it wrote. If the members or the records that it checked
   * have changed meanwhile, `decide` runs again on the newer state.
   * @param decide returns `undefined` when there is nothing to do
   * @param origin the request that causes the change, for the list of lost writes
   * @throws VaultError, and what `decide` throws
   */
  async run(
    decide: (transaction: Transaction) => Promise<MembershipSteps | undefined>,
    origin?: WriteOrigin,
  ): Promise<void> {
    const { store, barrier, cache, clock, logTimeMs, pause, status } = this.#thread;
    const deadlineMs = clock.monotonicMs() + MAX_WAIT_MS + status.get("slackMs");
    for (;;) {
      const { membersIndex } = await this.#consensus.call("clusterStatus");
      cache.refresh();
      const writtenBy = status.get("otherSites") === 1 ? origin : undefined;
      const transaction = new Transaction({ store, barrier, nowMs: logTimeMs(), writtenBy });
      const steps = await decide(transaction);
      if (steps === undefined) return;
      const outcome = await this.#propose(transaction, steps, membersIndex);
      if (outcome.kind === "committed") return;
      const mayRepeat = outcome.kind === "conflict" || outcome.kind === "busy";
      if (!mayRepeat || clock.monotonicMs() > deadlineMs) throw rejectionOf(outcome);
      await pause(PAUSE_MS);
    }
  }

  #propose(transaction: Transaction, steps: MembershipSteps, membersIndex: number): Promise<Outcome> {
    const id = this.#thread.nextId();
    const { checks, writes, epoch, request } = transaction.proposal(id);
    const payload = encodePayload(id, writes, undefined, request);
    const change = { transition: "auto", steps, payload, checks, epoch, membersIndex } as const;
    return this.#consensus.call("changeMembership", change);
  }
}

function rejectionOf(outcome: Exclude<Outcome, { kind: "committed" }>): VaultError {
  if (outcome.kind === "unknown") {
    return new VaultError("outcome_unknown", `write outcome unknown: ${outcome.reason}`);
  }
  const reason = outcome.kind === "busy" ? outcome.reason : "another membership change is in progress";
  const text = outcome.kind === "not-leader" ? "this node is no longer the leader" : reason;
  return new VaultError("not_executed", `not executed: ${text}`);
}
