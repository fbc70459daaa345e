// Proposes a transaction's writes, and after a conflict reruns the work on the new state. Every write has one
// of three outcomes: committed, not executed (503, safe to retry) or unknown (409, check the state).
import type { Logger } from "#lib/base/logger.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Consensus, Outcome, ProposalId } from "#storage/consensus.ts";
import type { Transaction } from "./transaction.ts";

/** Limits on retries after conflicts, for a key that many requests write. */
const MAX_TRIES = 64;
/** Includes the wait in the queue of the key. Below the request timeout, whose outcome is unknown. */
const MAX_SECONDS = 80;

export interface Try<T> {
  transaction: Transaction;
  result: T;
}

export interface Committed<T> {
  result: T;
  /** Version of everything that was written; undefined when nothing was. */
  version: number | undefined;
}

export interface ProposerOptions {
  consensus: Consensus;
  logger: Logger;
  nextId(): ProposalId;
  monotonicMs(): number;
}

export class Proposer {
  readonly #options: ProposerOptions;
  #pending = 0;

  constructor(options: ProposerOptions) {
    this.#options = options;
  }

  /** The number of proposals that are waiting for their outcome. */
  get pending(): number {
    return this.#pending;
  }

  /** Proposes `first`. After each conflict, `again` creates the next attempt. @throws VaultError */
  async commitTries<T>(first: Try<T>, again: () => Promise<Try<T>>): Promise<Committed<T>> {
    let id = this.#options.nextId();
    const deadlineMs = this.#options.monotonicMs() + MAX_SECONDS * 1000;
    let attempt = first;
    for (let tries = 1; attempt.transaction.hasWrites; tries++) {
      let outcome: Outcome;
      this.#pending++;
      try {
        // A transaction is later than its ID only if a restore has set log time back. The leader rejects it.
        const sentAtMs = Math.max(id.sentAtMs, attempt.transaction.nowMs);
        outcome = await this.#options.consensus.propose(attempt.transaction.proposal({ ...id, sentAtMs }));
      } catch (error) {
        throw withAdvice(error, attempt.transaction.sizeAdvice);
      } finally {
        this.#pending--;
      }
      if (outcome.kind === "committed") return { result: attempt.result, version: outcome.version };
      if (outcome.kind !== "conflict") throw rejectionOf(outcome);
      if (tries >= MAX_TRIES || this.#options.monotonicMs() > deadlineMs) {
        throw tooManyConflicts(tries, outcome.key);
      }
      attempt = await again();
      // No attempt was executed so far, so a long wait must not make the ID too old to be recognized.
      id = { ...id, sentAtMs: this.#options.nextId().sentAtMs };
    }
    return { result: attempt.result, version: undefined };
  }
}

function withAdvice(error: unknown, advice: string | undefined): unknown {
  const applies = advice !== undefined && error instanceof VaultError && error.code === "too_large";
  return applies ? new VaultError("too_large", `${error.message}: ${advice}`) : error;
}

function rejectionOf(outcome: Exclude<Outcome, { kind: "committed" | "conflict" }>): VaultError {
  switch (outcome.kind) {
    case "not-leader":
      return new VaultError("standby", "not executed: this node is no longer the leader");
    case "busy":
      return new VaultError("not_executed", `not executed: ${outcome.reason}`);
    case "unknown":
      return new VaultError("outcome_unknown", `write outcome unknown: ${outcome.reason}`);
  }
}

function tooManyConflicts(tries: number, key: string): VaultError {
  return new VaultError(
    "not_executed",
    `not executed: ${tries} attempts conflicted with other writes of the same data`,
    {
      cause: `conflict on ${key}`,
    },
  );
}
