// Finds tokens that a request names by id or accessor. A lookup does not count as a use.

import { utf8 } from "#lib/base/bytes.ts";
import type { NamespaceRef } from "../model/services.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { namespaceKey, namespaceRecord } from "../state/namespace-record.ts";
import type { LeaseOwner, TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { isBatchId } from "./batch-token.ts";
import { readBatchToken } from "./read-batch-token.ts";
import type { TokenIdHasher } from "./token-id-hasher.ts";
import { MAX_TOKEN_BYTES } from "./token-ids.ts";
import type { TokenLineage } from "./token-lineage.ts";
import { accessorKey, type TokenRecords, tokenProblem } from "./token-records.ts";

export class TokenFinder {
  readonly #thread: Pick<CoreThread, "barrier" | "status">;
  readonly #idHasher: TokenIdHasher;
  readonly #records: TokenRecords;
  readonly #lineage: TokenLineage;

  constructor(
    thread: Pick<CoreThread, "barrier" | "status">,
    idHasher: TokenIdHasher,
    records: TokenRecords,
    lineage: TokenLineage,
  ) {
    this.#lineage = lineage;
    this.#thread = thread;
    this.#idHasher = idHasher;
    this.#records = records;
  }

  /** Only a valid token. @param from absent: any namespace */
  byId(transaction: Transaction, id: string, from?: NamespaceRef): TokenEntry | undefined {
    const entry = isBatchId(id) ? this.#batch(transaction, id) : this.storedById(transaction, id);
    const isValid = entry && isWithin(entry, from) && this.isValid(entry, transaction.nowMs);
    return isValid && !isOfClosed(transaction, entry) ? entry : undefined;
  }

  /** A service token, valid or not. @param from absent: of any namespace */
  storedById(transaction: Transaction, id: string, from?: NamespaceRef): TokenEntry | undefined {
    if (id.length > MAX_TOKEN_BYTES) return undefined;
    const entry = this.#records.byName(transaction, this.#idHasher.nameOf(utf8(id)));
    return entry && isWithin(entry, from) && !isOfClosed(transaction, entry) ? entry : undefined;
  }

  /** Only a valid token of this namespace. */
  byAccessor(transaction: Transaction, namespace: string, accessor: string): TokenEntry | undefined {
    const entry = this.storedByAccessor(transaction, namespace, accessor);
    return entry && this.isValid(entry, transaction.nowMs) ? entry : undefined;
  }

  /** A service token of this namespace, valid or not. */
  storedByAccessor(transaction: Transaction, namespace: string, accessor: string): TokenEntry | undefined {
    if (accessor.length > MAX_TOKEN_BYTES) return undefined;
    const name = this.#records.nameOfAccessor(transaction, namespace, accessor);
    return name === undefined ? undefined : this.#records.byName(transaction, name);
  }

  isValid(entry: TokenEntry, nowMs: number): boolean {
    return tokenProblem(entry, nowMs) === undefined && nowMs < this.#lineage.validUntilMs(entry);
  }

  isValidOwner(transaction: Transaction, { token, batchToken }: LeaseOwner): boolean {
    const { nowMs } = transaction;
    if (batchToken && nowMs >= this.#lineage.validUntilMs(batchToken)) return false;
    if (token === undefined) return true;
    const entry = this.#records.byName(transaction, token);
    return entry !== undefined && this.isValid(entry, nowMs);
  }

  /** The key after which the list of accessors continues. */
  accessorKeyOf(namespace: string, accessor: string): string {
    return accessorKey(namespace, this.#idHasher.nameOf(utf8(accessor)));
  }

  /** A batch token is valid only while its parent is. */
  #batch(transaction: Transaction, id: string): TokenEntry | undefined {
    if (id.length > MAX_TOKEN_BYTES) return undefined;
    const entry = readBatchToken(
      {
        barrier: this.#thread.barrier,
        idHasher: this.#idHasher,
        nowMs: transaction.nowMs,
        rewoundMs: this.#thread.status.get("rewoundMs"),
        read: (kind, key) => transaction.read(kind, key),
      },
      id,
    );
    if (!entry?.parent) return entry;
    const parent = this.#records.byName(transaction, entry.parent);
    return parent && isParentOfBatch(parent, entry, transaction.nowMs) ? entry : undefined;
  }
}

/**
 * A namespace can access only its own and its descendants' tokens, even for callers who know a token's ID.
 */
function isWithin({ namespacePath = "" }: TokenEntry, from: NamespaceRef | undefined): boolean {
  return namespacePath.startsWith(from?.namespacePath ?? "");
}

/** Whether its namespace was deleted. Revoking the tokens can take long if an external system is down. */
function isOfClosed(transaction: Transaction, { namespacePath = "" }: TokenEntry): boolean {
  if (namespacePath === "") return false;
  return transaction.read(namespaceRecord, namespaceKey(namespacePath))?.isClosing === true;
}

/**
 * Whether `parent` is valid and created the batch token. Imported batch tokens lack the parent's accessor.
 */
export function isParentOfBatch(parent: TokenEntry, batch: TokenEntry, nowMs: number): boolean {
  const { parentAccessor = parent.accessor } = batch;
  return parent.accessor === parentAccessor && tokenProblem(parent, nowMs) === undefined;
}
