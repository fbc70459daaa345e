// A token's entry and its indexes by accessor, parent, login mount and expiry. They are always written and
// removed together.
import { utf8 } from "#lib/base/bytes.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey, storageKey } from "#storage/key-areas.ts";
import { CLUSTER_KEY } from "../state/cluster-record.ts";
import { expiryKey } from "../state/expiry.ts";
import { heldRequestKey } from "../state/held-request.ts";
import { recountLease } from "../state/lease-counts.ts";
import { type TokenEntry, tokenKey, tokenRecord } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { lastUseKey } from "./last-uses.ts";
import type { TokenIdHasher } from "./token-id-hasher.ts";

interface AccessorEntry {
  accessor: string;
  /** Name of the token. */
  token: string;
}

export const accessorRecord = jsonRecord<AccessorEntry>("token-accessor", 1);
/** Outlives a token briefly, so that its requests in progress can tell its last use from a revocation. */
export const usedUpRecord = jsonRecord<Pick<TokenEntry, "accessor">>("token-used-up", 1);
/** Records that only mark that their key exists. */
const markRecord = jsonRecord<Record<string, never>>("token-index", 1);
/**
 * How many ancestors are searched for a revoked token: more than a chain of tokens can grow during one step
 * of a revocation.
 */
const MAX_ANCESTORS = 32;

/** A stored entry as it applies at a time, which differs only after a restore. */
export type CurrentEntry = (entry: TokenEntry, nowMs: number) => TokenEntry;

export class TokenRecords {
  readonly #idHasher: Pick<TokenIdHasher, "nameOf">;
  readonly #current: CurrentEntry;

  constructor(idHasher: Pick<TokenIdHasher, "nameOf">, current: CurrentEntry = (entry) => entry) {
    this.#current = current;
    this.#idHasher = idHasher;
  }

  add(transaction: Transaction, entry: TokenEntry): void {
    const { namespace } = entry;
    transaction.write(tokenRecord, tokenKey(entry.name), entry);
    const index = { accessor: entry.accessor, token: entry.name };
    transaction.write(accessorRecord, this.#accessorKey(namespace, entry.accessor), index);
    if (entry.parent) {
      transaction.write(markRecord, childKey(entry.parent, entry.name), {});
      transaction.write(markRecord, childrenGenerationKey(entry.parent), {});
    }
    if (entry.login) {
      transaction.write(markRecord, loginKey(namespace, entry.login.mountUuid, entry.name), {});
    }
    this.#expire(transaction, entry);
  }

  /** Rewrites the entry and moves its key in the expiry index. */
  change(transaction: Transaction, before: TokenEntry, after: TokenEntry): void {
    // A restore may have extended `before`, while the key is that of the stored entry.
    const indexedMs = transaction.read(tokenRecord, tokenKey(before.name))?.expiresAtMs ?? before.expiresAtMs;
    if (indexedMs > 0 && indexedMs !== after.expiresAtMs)
      transaction.delete(tokenExpiryKey(indexedMs, before.name));
    transaction.write(tokenRecord, tokenKey(after.name), after);
    if (indexedMs !== after.expiresAtMs) this.#expire(transaction, after);
    if (before.parent && !after.parent) {
      transaction.delete(childKey(before.parent, before.name));
    }
  }

  /** Makes the expiry sweeper check a token at `atMs`, such as a used-up one that was left behind. */
  remindAt(transaction: Transaction, entry: TokenEntry, atMs: number): void {
    transaction.write(markRecord, tokenExpiryKey(atMs, entry.name), {});
  }

  /** The sweeper deletes the record at the reminder that the last use has set. */
  markUsedUp(transaction: Transaction, { name, accessor }: TokenEntry): void {
    transaction.write(usedUpRecord, usedUpKey(name), { accessor });
  }

  forgetUsedUp(transaction: Transaction, name: string): void {
    if (transaction.peek(usedUpRecord, usedUpKey(name))) transaction.delete(usedUpKey(name));
  }

  remove(transaction: Transaction, entry: TokenEntry): void {
    const { namespace } = entry;
    transaction.delete(this.#accessorKey(namespace, entry.accessor));
    if (entry.parent) transaction.delete(childKey(entry.parent, entry.name));
    // Most tokens have none, and every node would look it up and write a tombstone.
    if (transaction.has(childrenGenerationKey(entry.name)))
      transaction.delete(childrenGenerationKey(entry.name));
    if (entry.login) transaction.delete(loginKey(namespace, entry.login.mountUuid, entry.name));
    if (entry.expiresAtMs > 0) {
      transaction.delete(tokenExpiryKey(entry.expiresAtMs, entry.name));
    }
    transaction.delete(lastUseKey(entry.name));
    transaction.delete(tokenKey(entry.name));
    recountLease(transaction, tokenKey(entry.name));
    const held = heldRequestKey(entry);
    if (held !== undefined) transaction.delete(held);
  }

  /** The entry of a token by its stored name. The transaction then depends on it. */
  byName(transaction: Transaction, name: string): TokenEntry | undefined {
    const entry = transaction.read(tokenRecord, tokenKey(name));
    return entry && this.#current(entry, transaction.nowMs);
  }

  /** A restore gives all records one version, and a token's accessor record is never rewritten. */
  isFromSnapshot(transaction: Transaction, { namespace, accessor }: TokenEntry): boolean {
    const version = transaction.peekVersion(this.#accessorKey(namespace, accessor));
    return version <= transaction.peekVersion(CLUSTER_KEY);
  }

  nameOfAccessor(transaction: Transaction, namespace: string, accessor: string): string | undefined {
    return transaction.read(accessorRecord, this.#accessorKey(namespace, accessor))?.token;
  }

  /** Whether the token never created a child. If so, the transaction commits only while that stays true. */
  isChildless(transaction: Transaction, { name }: TokenEntry): boolean {
    const generationKey = childrenGenerationKey(name);
    // A transaction that finds children must not depend on a record that changes all the time.
    if (transaction.peekVersion(generationKey) > 0) return false;
    transaction.require(generationKey, 0);
    return true;
  }

  /**
   * Whether an ancestor is being revoked. The transaction does not depend on the result, which only keeps a
   * chain of descendants from growing as fast as it is revoked.
   */
  hasRevokedAncestor(transaction: Transaction, { parent }: TokenEntry): boolean {
    let name = parent;
    for (let height = 0; name !== undefined && height < MAX_ANCESTORS; height++) {
      const ancestor = transaction.peek(tokenRecord, tokenKey(name));
      if (ancestor?.revoking) return ancestor.revoking === "tree";
      name = ancestor?.parent;
    }
    return false;
  }

  /** A page of the names of `parent`'s children in applied state: complete once `parent` is disabled. */
  childrenOf(
    transaction: Transaction,
    parent: TokenEntry,
    page: { after?: string | undefined; limit: number },
  ): Promise<string[]> {
    return transaction.children(childKey(parent.name, ""), page);
  }

  /** Names of some tokens of a namespace, from applied state. */
  async namesIn(transaction: Transaction, namespace: string, limit: number): Promise<string[]> {
    const keys = await transaction.keys(accessorKey(namespace, ""), limit);
    return keys.flatMap((key) => transaction.peek(accessorRecord, key)?.token ?? []);
  }

  /** Names of some tokens that logins at a mount issued, from applied state. */
  loginsOf(transaction: Transaction, namespace: string, mountUuid: string, limit: number): Promise<string[]> {
    return transaction.children(loginKey(namespace, mountUuid, ""), { limit });
  }

  /** Removes a stale entry from the index of logins. */
  forgetLogin(transaction: Transaction, namespace: string, mountUuid: string, name: string): void {
    transaction.delete(loginKey(namespace, mountUuid, name));
  }

  /** Removes a stale entry from the index of children. */
  forgetChild(transaction: Transaction, parent: TokenEntry, child: string): void {
    transaction.delete(childKey(parent.name, child));
  }

  #accessorKey(namespace: string, accessor: string): string {
    return accessorKey(namespace, this.#idHasher.nameOf(utf8(accessor)));
  }

  #expire(transaction: Transaction, entry: TokenEntry): void {
    if (entry.expiresAtMs > 0) this.remindAt(transaction, entry, entry.expiresAtMs);
  }
}

/** @param hashed keyed hash of the accessor */
export function accessorKey(namespace: string, hashed: string): string {
  return storageKey("token-accessor", namespace, hashed);
}

export function loginKey(namespace: string, mountUuid: string, name: string): string {
  return storageKey("token-login", namespace, `${mountUuid}/${name}`);
}

/** The token's key in the expiry index. */
export function tokenExpiryKey(atMs: number, name: string): string {
  return expiryKey(atMs, "token", ROOT_NAMESPACE, name);
}

export function usedUpKey(name: string): string {
  return clusterKey("guard", `used-up/${name}`);
}

export function childKey(parent: string, child: string): string {
  return clusterKey("token-parent", `${parent}/${child}`);
}

/**
 * Every new child writes this record without reading it. So transactions that create children do not conflict
 * with each other, but with one that removes a childless token: no child is left without its parent.
 */
export function childrenGenerationKey(parent: string): string {
  return clusterKey("token-parent", parent);
}

/** Why a token is not valid, for the server's log; undefined: it is valid. */
export function tokenProblem(entry: TokenEntry, nowMs: number): string | undefined {
  if (entry.revoking) return "being revoked";
  if (entry.isLastUse) return "used up";
  return isExpired(entry, nowMs) ? "expired" : undefined;
}

export function isExpired({ expiresAtMs }: Pick<TokenEntry, "expiresAtMs">, nowMs: number): boolean {
  return expiresAtMs > 0 && nowMs >= expiresAtMs;
}
