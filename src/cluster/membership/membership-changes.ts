// The one place that changes the membership: Raft's voters and learners, together with the members' records.
import { Transaction } from "#core/state/transaction.ts";
import type { WriteOrigin } from "#core/state/write-note.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { ConfChange } from "#raft/core/confchange/conf-change.ts";
import type { Outcome } from "#storage/consensus.ts";
import { encodePayload } from "#storage/entry-payload.ts";
import { type ClusterState, readClusterState } from "./cluster-view.ts";
import type { ConsensusCaller } from "./consensus-methods.ts";
import type { MembershipDependencies } from "./dependencies.ts";
import { memberKey, memberRecord } from "./member.ts";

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
   * Commits the steps that `decide` returns, and what it wrote, on exactly the members that it was shown. If
   * they or the records that it read have changed meanwhile, `decide` runs again. So every condition of a
   * change belongs inside `decide`.
   * @param decide returns `undefined` when there is nothing to do
   * @param origin the request that causes the change, for the list of lost writes
   * @returns whether a change was committed @throws VaultError, and what `decide` throws
   */
  async run(
    decide: (transaction: Transaction, cluster: ClusterState) => MaybePromise<MembershipSteps | undefined>,
    origin?: WriteOrigin,
  ): Promise<boolean> {
    const { store, barrier, cache, clock, logTimeMs, pause, status } = this.#thread;
    const deadlineMs = clock.monotonicMs() + MAX_WAIT_MS + status.get("slackMs");
    for (;;) {
      const cluster = await readClusterState(this.#consensus);
      cache.refresh();
      const writtenBy = status.get("otherSites") === 1 ? origin : undefined;
      const transaction = new Transaction({ store, barrier, nowMs: logTimeMs(), writtenBy });
      const steps = await decide(transaction, cluster);
      if (steps === undefined) return false;
      for (const { action, nodeId } of steps) if (action !== "remove") this.#requireNotRemoved(nodeId);
      const outcome = await this.#propose(transaction, steps, cluster.status.membersIndex);
      if (outcome.kind === "committed") return true;
      const mayRepeat = outcome.kind === "conflict" || outcome.kind === "busy";
      if (!mayRepeat || clock.monotonicMs() > deadlineMs) throw rejectionOf(outcome);
      await pause(PAUSE_MS);
    }
  }

  /** A removed node may have lost its log or its votes, so its Raft ID never returns. */
  #requireNotRemoved(incarnation: number): void {
    const stored = this.#thread.store.get(memberKey(incarnation));
    if (!stored || memberRecord.decode(stored.value).removedAtMs === undefined) return;
    const message = "this node was removed from the cluster: it can join again with an empty data directory";
    throw new VaultError("invalid_request", message);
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
