// auth/token/tidy: repairs the indexes of tokens page by page: deletes dangling entries, revokes children
// without a parent, adds missing entries. A healthy cluster needs none; the log has the number of repairs.
import type { Logger } from "#lib/base/logger.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { JobService } from "../model/services.ts";
import { type SystemWriteCall, systemPath, systemWrites } from "../model/system-path.ts";
import type { JobEntry, JobKind } from "../state/job-record.ts";
import { tokenKey, tokenRecord } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import {
  accessorKey,
  accessorRecord,
  childKey,
  childrenGenerationKey,
  type TokenRecords,
  tokenExpiryKey,
} from "./token-records.ts";
import type { TokenRevocation } from "./token-revocation.ts";

const TIDY_JOB = "token-tidy";
const PAGE = 200;
const PHASES = ["accessors", "children", "tokens"] as const;

export type TidyState = {
  /** The namespace of the accessors. Tokens of all namespaces are stored together. */
  namespace: string;
  phase: (typeof PHASES)[number];
  /** The last key that was checked; "": none yet. */
  after: string;
  repaired: number;
};

export interface TokenTidyOptions {
  records: TokenRecords;
  revocation: TokenRevocation;
  logger: Logger;
}

export class TokenTidy implements JobKind<TidyState> {
  readonly name = TIDY_JOB;
  readonly #options: TokenTidyOptions;

  constructor(options: TokenTidyOptions) {
    this.#options = options;
  }

  start(namespace: string): TidyState {
    return { namespace, phase: PHASES[0], after: "", repaired: 0 };
  }

  async step({ state }: JobEntry<TidyState>, transaction: Transaction): Promise<TidyState | undefined> {
    const prefix = prefixOf(state);
    const keys = await transaction.keys(prefix, PAGE, state.after || undefined);
    let { repaired } = state;
    for (const key of keys) {
      if (await this.#isRepaired(transaction, state, key.slice(prefix.length))) repaired++;
    }
    const last = keys.at(-1);
    if (keys.length === PAGE && last !== undefined) return { ...state, after: last, repaired };
    const phase = PHASES[PHASES.indexOf(state.phase) + 1];
    if (phase) return { ...state, phase, after: "", repaired };
    this.#options.logger.info("token tidy finished", { repaired });
    return undefined;
  }

  #isRepaired(transaction: Transaction, state: TidyState, name: string): boolean | Promise<boolean> {
    switch (state.phase) {
      case "accessors":
        return this.#tidyAccessor(transaction, state.namespace, name);
      case "children":
        return this.#tidyChild(transaction, name);
      case "tokens":
        return this.#tidyToken(transaction, name);
    }
  }

  #tidyAccessor(transaction: Transaction, namespace: string, hashed: string): boolean {
    const key = accessorKey(namespace, hashed);
    const peeked = transaction.peek(accessorRecord, key);
    if (!peeked || transaction.peek(tokenRecord, tokenKey(peeked.token))) return false;
    // Read again, so that the proposal depends on it.
    const index = transaction.read(accessorRecord, key);
    if (!index || this.#options.records.byName(transaction, index.token)) return false;
    transaction.delete(key);
    return true;
  }

  /** @param name of a parent (its generation key), or `<parent>/<child>` */
  async #tidyChild(transaction: Transaction, name: string): Promise<boolean> {
    const { records, revocation } = this.#options;
    const [parentName = "", childName] = name.split("/");
    const parent = transaction.peek(tokenRecord, tokenKey(parentName));
    if (childName === undefined) {
      if (parent || records.byName(transaction, parentName)) return false;
      transaction.delete(childrenGenerationKey(parentName));
      return true;
    }
    const peeked = transaction.peek(tokenRecord, tokenKey(childName));
    if (parent && peeked?.parent === parentName) return false;
    const child = records.byName(transaction, childName);
    if (child?.parent !== parentName) transaction.delete(childKey(parentName, childName));
    else if (records.byName(transaction, parentName)) return false;
    else await revocation.begin(transaction, child, { mode: "tree" });
    return true;
  }

  #tidyToken(transaction: Transaction, name: string): boolean {
    const peeked = transaction.peek(tokenRecord, tokenKey(name));
    if (!peeked?.expiresAtMs) return false;
    if (transaction.has(tokenExpiryKey(peeked.expiresAtMs, name))) return false;
    const entry = this.#options.records.byName(transaction, name);
    if (!entry?.expiresAtMs) return false;
    if (transaction.has(tokenExpiryKey(entry.expiresAtMs, name))) return false;
    this.#options.records.remindAt(transaction, entry, entry.expiresAtMs);
    return true;
  }
}

function prefixOf({ namespace, phase }: TidyState): string {
  switch (phase) {
    case "accessors":
      return accessorKey(namespace, "");
    case "children":
      return childrenGenerationKey("");
    case "tokens":
      return tokenKey("");
  }
}

const STARTED =
  "Tidy operation successfully started. Any information from the operation will be printed to Vault's server logs.";

export function tidyPath(tidy: TokenTidy, jobs: JobService): AnyPath<unknown> {
  const begin = ({ transaction, request }: SystemWriteCall): Response => {
    const state = tidy.start(request.namespace);
    const isNew = jobs.begin(transaction, { id: `${TIDY_JOB}-${request.namespace}`, kind: TIDY_JOB, state });
    return { status: 202, warnings: [isNew ? STARTED : "Tidy operation already in progress."] };
  };
  return systemPath({
    pattern: "tidy",
    writeEffect: "destroys",
    summary: "Repair the token indexes in the background.",
    operations: { update: systemWrites(begin, { freesSpace: true }) },
  });
}
