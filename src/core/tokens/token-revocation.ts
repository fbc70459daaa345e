// Revokes tokens. A token without children is removed in one proposal. Any other is first disabled, so that
// it cannot be used or create children; a durable job then removes its descendants in bounded steps.
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { MAX_EXTRA_BYTES } from "#storage/consensus.ts";
import type { MountDependents } from "../model/lease.ts";
import type { JobService } from "../model/services.ts";
import { type JobEntry, type JobKind, JobPostponed } from "../state/job-record.ts";
import type { RevocationMode, TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { TokenOrphaning } from "./token-orphaning.ts";
import { type TokenRecords, tokenProblem } from "./token-records.ts";
import { RevocationBudget, type TokenRemoval, type TreePosition } from "./token-removal.ts";
import type { TokenTree } from "./token-tree.ts";

const PAGE = 50;

interface Tokens {
  readonly records: TokenRecords;
  readonly revocation: TokenRevocation;
}

/**
 * The tokens issued by an auth mount's logins, which are revoked when it is removed or moved. A token counts
 * until it is deleted, which happens after its descendants and leases.
 */
export function mountLogins({ records, revocation }: Tokens): MountDependents {
  return {
    async removeSome(transaction, namespace, mountUuid) {
      const names = await records.loginsOf(transaction, namespace, mountUuid, PAGE);
      const entries = names.flatMap((name) => {
        const entry = records.byName(transaction, name);
        if (!entry) records.forgetLogin(transaction, namespace, mountUuid, name);
        return entry ?? [];
      });
      const valid = entries.filter(({ revoking }) => !revoking);
      if (names.length > 0 && entries.length === names.length && valid.length === 0)
        throw new JobPostponed("its tokens are being revoked");
      await revokeSome(revocation, valid, transaction);
      return names.length === 0;
    },
  };
}

/**
 * Revokes some tokens of a namespace. @returns whether none was left @throws JobPostponed while the last ones
 * are being revoked
 */
export async function revokeTokensOf(
  namespace: string,
  { records, revocation }: Tokens,
  transaction: Transaction,
): Promise<boolean> {
  const names = await records.namesIn(transaction, namespace, PAGE);
  const entries = names.flatMap((name) => records.byName(transaction, name) ?? []);
  const valid = entries.filter(({ revoking }) => !revoking);
  if (entries.length > 0 && valid.length === 0) throw new JobPostponed("its tokens are being revoked");
  await revokeSome(revocation, valid, transaction);
  return entries.length === 0;
}

/** Revokes the tokens with their descendants. */
async function revokeSome(
  revocation: TokenRevocation,
  entries: readonly TokenEntry[],
  transaction: Transaction,
) {
  const budget = new RevocationBudget(transaction);
  for (const entry of entries) {
    if (budget.isUsedUp) return;
    await revocation.begin(transaction, entry, { mode: "tree", budget });
  }
}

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
    // A token that could be stored must be revocable, together with the others of its step.
    transaction.extraBytes = MAX_EXTRA_BYTES;
    budget.tokens--;
    if (await this.#isRemovedAtOnce(transaction, entry, budget)) return undefined;
    const { name: root, accessor } = entry;
    const id = `${REVOCATION_JOB}-${root}`;
    this.#options.removal.disable(transaction, entry, mode);
    // A token that was disabled with its parent gets a separate job, since a client waits for it.
    const state = { namespace: ROOT_NAMESPACE, root, accessor, at: root, mode: entry.revoking ?? mode };
    this.#options.jobs.begin(transaction, { id, kind: this.name, state });
    return id;
  }

  async step(
    { state }: JobEntry<RevocationState>,
    transaction: Transaction,
  ): Promise<RevocationState | undefined> {
    transaction.extraBytes = MAX_EXTRA_BYTES;
    const { mode, ...position } = state;
    const remover = mode === "tree" ? this.#options.tree : this.#options.orphaning;
    const rest = await remover.removeSome(transaction, position);
    return rest && { ...rest, mode };
  }

  /** False for a token that may be creating children or writing: its removal would lose every conflict. */
  async #isRemovedAtOnce(
    transaction: Transaction,
    entry: TokenEntry,
    budget: RevocationBudget,
  ): Promise<boolean> {
    const { records, removal } = this.#options;
    if (entry.revoking) return false;
    const isValid = tokenProblem(entry, transaction.nowMs) === undefined;
    if (isValid && (transaction.isRetry || (await removal.hasCubbyhole(transaction, entry)))) return false;
    return records.isChildless(transaction, entry) && removal.remove(transaction, entry, budget);
  }
}
