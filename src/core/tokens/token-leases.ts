// Tokens as leases. A lease ID is the token's creation path plus its stored name; a non-expiring token has no
// lease. Only operators search by path, so there is no index: a prefix operation scans all tokens.
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { Lease, LeaseSource, RevokedRange, Wait } from "../model/lease.ts";
import type { JobService } from "../model/services.ts";
import type { SystemWriteCall } from "../model/system-path.ts";
import type { JobEntry, JobKind } from "../state/job-record.ts";
import { foldLoginName, revokePrefix } from "../state/revoked-paths.ts";
import { type TokenEntry, tokenKey, tokenRecord } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { newAccessor } from "./token-ids.ts";
import type { TokenRecords } from "./token-records.ts";
import { RevocationBudget } from "./token-removal.ts";
import type { TokenRevocation } from "./token-revocation.ts";

const REVOKED_PAGE = 500;

export interface TokenLeasesOptions {
  records: TokenRecords;
  revocation: TokenRevocation;
  revocationBelow: TokenRevocationBelow;
  jobs: JobService;
}

export class TokenLeases implements LeaseSource {
  readonly #options: TokenLeasesOptions;

  constructor(options: TokenLeasesOptions) {
    this.#options = options;
  }

  find(transaction: Transaction, namespace: string, id: string): Lease | undefined {
    const entry = this.#entryOf(transaction, namespace, id);
    if (!entry) return undefined;
    const { createdAtMs: issuedAtMs, expiresAtMs, lastRenewalAtMs, renewable } = entry;
    return { id, issuedAtMs, expiresAtMs, lastRenewalAtMs, renewable };
  }

  async list(transaction: Transaction, namespace: string, prefix: string): Promise<Iterable<string>> {
    const found = new Set<string>();
    for await (const page of transaction.allRecords(tokenRecord, tokenKey(""))) {
      for (const [, entry] of page) {
        if (entry.namespace !== namespace || entry.revoking) continue;
        if (!hasLease(entry) || !isBelow(entry, prefix)) continue;
        const rest = `${entry.path}/${entry.name}`.slice(prefix.length);
        if (rest !== "") found.add(rest.slice(0, rest.indexOf("/") + 1) || rest);
      }
    }
    return found;
  }

  renew(_call: SystemWriteCall, { renewable }: Lease): never {
    throwInvalid(renewable ? "tokens cannot be renewed through this endpoint" : "lease is not renewable");
  }

  async revoke(transaction: Transaction, namespace: string, id: string): Promise<Wait | undefined> {
    const entry = this.#entryOf(transaction, namespace, id);
    const job = entry && (await this.#options.revocation.begin(transaction, entry, { mode: "tree" }));
    return job === undefined ? undefined : this.#endOf(job);
  }

  revokeBelow(transaction: Transaction, namespace: string, { prefix }: RevokedRange): Wait {
    const { revocationBelow, revocation, jobs } = this.#options;
    const scan = revocationBelow.begin(transaction, namespace, prefix);
    if (!prefix.startsWith("auth/")) return this.#endOf(scan);
    // The scan leaves tokens with descendants or many leases to other jobs, which may also have begun
    // earlier.
    return (timeoutMs) => jobs.finished(scan, timeoutMs, { thenKind: revocation.name });
  }

  #endOf(job: string): Wait {
    return (timeoutMs) => this.#options.jobs.finished(job, timeoutMs);
  }

  #entryOf(transaction: Transaction, namespace: string, id: string): TokenEntry | undefined {
    const slash = id.lastIndexOf("/");
    const entry = this.#options.records.byName(transaction, id.slice(slash + 1));
    if (entry?.namespace !== namespace || entry.revoking || !hasLease(entry)) return undefined;
    return entry.path === id.slice(0, Math.max(0, slash)) ? entry : undefined;
  }
}

export type RevocationBelowState = {
  namespace: string;
  /** With its slash. */
  prefix: string;
  askedAtMs: number;
  /** The last key that was checked; "": none yet. */
  after: string;
};

export interface RevocationBelowOptions {
  records: TokenRecords;
  revocation: TokenRevocation;
  jobs: JobService;
}

/**
 * Revokes all tokens that were created below a path, for example after a breach. They are invalid from the
 * first commit on; a durable job then deletes them, since there may be millions. Tokens that are created
 * after the request stay valid.
 */
export class TokenRevocationBelow implements JobKind<RevocationBelowState> {
  readonly name = "token-path-revocation";
  readonly #options: RevocationBelowOptions;

  constructor(options: RevocationBelowOptions) {
    this.#options = options;
  }

  /** @returns the id of the job to wait for */
  begin(transaction: Transaction, namespace: string, prefix: string): string {
    revokePrefix(transaction, namespace, prefix);
    // A separate job for each request: it also covers tokens that an earlier job has already passed.
    const id = `${this.name}-${newAccessor()}`;
    const state = { namespace, prefix, askedAtMs: transaction.nowMs, after: "" };
    this.#options.jobs.begin<RevocationBelowState>(transaction, { id, kind: this.name, state });
    return id;
  }

  async step(
    { state }: JobEntry<RevocationBelowState>,
    transaction: Transaction,
  ): Promise<RevocationBelowState | undefined> {
    const { records, revocation } = this.#options;
    const area = tokenKey("");
    const keys = await transaction.keys(area, REVOKED_PAGE, state.after || undefined);
    const budget = new RevocationBudget(transaction);
    let { after } = state;
    for (const key of keys) {
      if (budget.isUsedUp) return { ...state, after };
      after = key;
      if (!isAffected(transaction.peek(tokenRecord, key), state)) continue;
      const entry = records.byName(transaction, key.slice(area.length));
      if (isAffected(entry, state)) await revocation.begin(transaction, entry, { mode: "tree", budget });
    }
    return keys.length === REVOKED_PAGE ? { ...state, after } : undefined;
  }
}

function isAffected(entry: TokenEntry | undefined, state: RevocationBelowState): entry is TokenEntry {
  if (entry?.namespace !== state.namespace || entry.revoking || !hasLease(entry)) return false;
  const isCovered = foldLoginName(`${entry.path}/${entry.name}/`).startsWith(foldLoginName(state.prefix));
  return isCovered && entry.createdAtMs <= state.askedAtMs;
}

function hasLease({ expiresAtMs }: TokenEntry): boolean {
  return expiresAtMs > 0;
}

/**
 * Compares whole segments: `auth/a/` does not match `auth/ab/login`. @param prefix "", or with its slash; may
 * be a whole id
 */
function isBelow({ path, name }: TokenEntry, prefix: string): boolean {
  return `${path}/${name}/`.startsWith(prefix);
}
