// Revokes tokens. A token without children is removed in one proposal. Any other is first disabled, so that
// it cannot be used or create children; a durable job then removes its descendants in bounded steps.
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import type { JobService } from "../model/services.ts";
import type { JobEntry, JobKind } from "../state/job-record.ts";
import type { RevocationMode, TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { TokenOrphaning } from "./token-orphaning.ts";
import { type TokenRecords, tokenProblem } from "./token-records.ts";
import { RevocationBudget, type TokenRemoval, type TreePosition } from "./token-removal.ts";
import type { TokenTree } from "./token-tree.ts";

const REVOCATION_JOB = "token-revocation";

type RevocationState = TreePosition & { mode: RevocationMode };

export interface TokenRevocationOptions {
  records: TokenRecords;
  tree: TokenTree;
  orphaning: TokenOrphaning;
  removal: TokenRemoval;
  jobs: JobService;
}

export interface RevocationOptions {
  mode: RevocationMode;
  /** Shared by all tokens that the transaction revokes. */
  budget?: RevocationBudget;
}

export class TokenRevocation implements JobKind<RevocationState> {
  readonly name = REVOCATION_JOB;
  readonly #options: TokenRevocationOptions;

  constructor(options: TokenRevocationOptions) {
    this.#options = options;
  }

  /** @returns the id of the job to wait for, when one is needed */
  async begin(
    transaction: Transaction,
    entry: TokenEntry,
    { mode, budget = new RevocationBudget(transaction) }: RevocationOptions,
  ): Promise<string | undefined> {
    budget.tokens--;
    if (await this.#isRemovedAtOnce(transaction, entry, budget)) return undefined;
    const { name: root, accessor } = entry;
    const id = `${REVOCATION_JOB}-${root}`;
    this.#options.removal.disable(transaction, entry, mode);
    // A token that was disabled with its parent gets a job of its own, since a client waits for it.
    const state = { namespace: ROOT_NAMESPACE, root, accessor, at: root, mode: entry.revoking ?? mode };
    this.#options.jobs.begin(transaction, { id, kind: this.name, state });
    return id;
  }

  async step(
    { state }: JobEntry<RevocationState>,
    transaction: Transaction,
  ): Promise<RevocationState | undefined> {
    const { mode, ...position } = state;
    const remover = mode === "tree" ? this.#options.tree : this.#options.orphaning;
    const rest = await remover.removeSome(transaction, position);
    return rest && { ...rest, mode };
  }

  /** Not for a token that may be creating children or writing just now: those writes would always win. */
  async #isRemovedAtOnce(
    transaction: Transaction,
    entry: TokenEntry,
    budget: RevocationBudget,
  ): Promise<boolean> {
    const { records, removal } = this.#options;
    if (entry.revoking) return false;
    const isValid = tokenProblem(entry, transaction.nowMs) === undefined;
    if (isValid && (transaction.isRetry || (await removal.hasCubbyhole(transaction, entry)))) return false;
    return (await records.isChildless(transaction, entry)) && removal.remove(transaction, entry, budget);
  }
}
