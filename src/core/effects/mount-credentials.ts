// The credentials of one mount in a transaction: the engine's access to them, and the steps of a change.

import { VaultError } from "#lib/base/vault-error.ts";
import type { CredentialKind } from "#sdk/logical/effects/credential-kind.ts";
import type { Credential, CredentialInForce, Credentials } from "#sdk/logical/effects/credentials.ts";
import type { Connection, CredentialChange } from "#sdk/logical/effects/intent.ts";
import type { MountViews } from "#sdk/logical/storage-view.ts";
import { ABANDONED_AFTER_MS, bumpWorkGeneration, retryRejected } from "../model/external-work.ts";
import type { OpenMount } from "../model/route.ts";
import { eventOfRequest } from "../state/event-record.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import type { Transaction } from "../state/transaction.ts";
import type { CompletedChange } from "./confirmed-change.ts";
import {
  type CredentialPlace,
  credentialKey,
  credentialRecord,
  isAboutToRotate,
  isBeingRetried,
  shownCredential,
  textOf,
  writeCredential,
} from "./credential-entry.ts";
import { lateAfterRestoreMs } from "./effects-owner.ts";
import { retainedAfter } from "./retained-passwords.ts";
import {
  accepted,
  attemptOf,
  type CredentialEntry,
  earlierPasswords,
  FIRST_RETRY_MS,
  fellBack,
  isBeingResent,
  isFallback,
  phaseOf,
  rejected,
  resent,
  superseded,
  takenOver,
  UNCERTAIN_MS,
  uncertain,
  withdrawn,
} from "./rotation.ts";

export interface MountCredentialsOptions {
  transaction: Transaction;
  namespace: string;
  mount: OpenMount;
  wallMs: number;
  /** The error that makes a request wait until `isBusy` is false, and run again. Absent: nothing waits. */
  waitWhile?(name: string, isBusy: (latest: MountCredentials) => boolean): VaultError;
  /** Whether the leader is about to queue the passwords of a restored snapshot. Absent: no. */
  isJustRestored?(): boolean;
  /** Records a login with the previous password, in a transaction of its own. Absent: it is not recorded. */
  onFallback?(kind: string, name: string, accepted: string): void;
}

export class MountCredentials implements Credentials {
  readonly #options: MountCredentialsOptions;

  constructor(options: MountCredentialsOptions) {
    this.#options = options;
  }

  find(kind: string, name: string): Credential | undefined {
    const entry = this.entry(kind, name);
    const isRetrying = isBeingRetried(entry, this.nowMs);
    return (
      entry && { ...shownCredential(this.#withEarliestChange(entry)), ...(isRetrying && { isRetrying }) }
    );
  }

  reportLogin(kind: string, name: string, accepted: string): void {
    const entry = this.#options.transaction.peek(credentialRecord, credentialKey(this.#place(kind, name)));
    if (entry && !isFallback(entry) && earlierPasswords(entry).includes(accepted))
      this.#options.onFallback?.(kind, name, accepted);
  }

  /** Clients keep a password until its next change, which may come before the scheduled time. */
  #withEarliestChange(entry: CredentialEntry): CredentialEntry {
    const { changedAtWallMs, nextChangeWallMs, dueAtMs } = entry;
    if (nextChangeWallMs === undefined || dueAtMs === undefined) return entry;
    const { wallMs } = this.#options;
    if (phaseOf(entry) === "rotating" && attemptOf(entry) === "uncertain")
      return { ...entry, nextChangeWallMs: Math.min(nextChangeWallMs, wallMs + UNCERTAIN_MS) };
    // After the clock has stepped back, the change is scheduled again when its work is due.
    const dueWallMs = wallMs + Math.max(0, dueAtMs - this.nowMs);
    return changedAtWallMs > dueWallMs ? { ...entry, nextChangeWallMs: dueWallMs } : entry;
  }

  put(kind: string, name: string, { value, connection, width, ...given }: CredentialInForce): void {
    const { changedAtWallMs = this.#options.wallMs } = given;
    const entry = { connection, ...(width !== undefined && { width }), current: textOf(value) };
    const { login, isOwnLogin } = this.kindOf(kind) ?? {};
    const knownAt = isOwnLogin ? undefined : login?.serversOf(name, this.views.cachedStorage);
    const replaced = given.login && this.entry(kind, name);
    const retained = given.login && replaced ? retainedAfter(replaced, entry.current, given.login) : [];
    const known = {
      ...entry,
      ...(knownAt !== undefined && { knownAt }),
      ...(retained.length > 0 && { retained }),
      changedAtWallMs,
    };
    this.write(kind, name, this.#scheduled(kind, name, known));
  }

  reschedule(kind: string, name: string, place?: Connection): void {
    const before = this.entry(kind, name);
    if (!before) return;
    const entry = { ...before, ...place };
    if (phaseOf(entry) === "reapplying" && this.kindOf(kind)?.isLeased) {
      // The repetition would keep the password of a revoked lease valid.
      const replaced = this.#scheduled(kind, name, superseded(entry, this));
      if (replaced.dueAtMs !== undefined) {
        this.write(kind, name, replaced);
        return;
      }
    }
    this.#writeScheduled(kind, name, entry);
  }

  delete(kind: string, name: string): void {
    if (this.entry(kind, name)) this.write(kind, name, undefined);
  }

  release(kind: string, name: string): string | undefined {
    const entry = this.entry(kind, name);
    // After a restore, the last value is sent again.
    const isUncertain = entry?.next !== undefined && (entry.next !== entry.current || entry.isRestored);
    if (!isUncertain) {
      this.delete(kind, name);
      return undefined;
    }
    const leftMs = (entry.dueAtMs ?? 0) - this.nowMs;
    if (attemptOf(entry) === "first" && leftMs > 0) {
      const seconds = Math.ceil(leftMs / 1000);
      const reason = `not executed: the password of ${JSON.stringify(name)} is being changed, try again in ${seconds} s at the latest`;
      throw new VaultError("not_executed", reason);
    }
    this.delete(kind, name);
    return `the last change of the password of ${JSON.stringify(name)} did not complete: the account has either the last password read from Coffer or an unknown new one. Reset it in the external system`;
  }

  isRestored(kind: string, name: string): boolean {
    return this.entry(kind, name)?.isRestored === true || this.#options.isJustRestored?.() === true;
  }

  awaitRotation(kind: string, name: string): void {
    const isBusy = (credentials: MountCredentials): boolean => {
      const entry = credentials.entry(kind, name);
      if (entry === undefined) return false;
      return this.#options.isJustRestored?.() || isAboutToRotate(entry, credentials.#options.transaction);
    };
    const wait = isBusy(this) && this.#options.waitWhile?.(name, isBusy);
    if (wait) throw wait;
  }

  retryRejected(connection: string): void {
    const { transaction, namespace, mount } = this.#options;
    retryRejected(transaction, { namespace, accessor: mount.entry.accessor, connection });
  }

  entry(kind: string, name: string): CredentialEntry | undefined {
    return this.#options.transaction.read(credentialRecord, credentialKey(this.#place(kind, name)));
  }

  /** Whether a change is in progress and has had no failure. A request for another change waits for it. */
  isChanging(kind: string, name: string): boolean {
    const entry = this.entry(kind, name);
    if (!entry || phaseOf(entry) !== "rotating" || attemptOf(entry) !== "first") return false;
    return entry.repeatAtMs === undefined && (entry.dueAtMs ?? 0) > this.nowMs;
  }

  /** Keeps the running change to `value` from counting as abandoned. */
  postpone(kind: string, name: string, value: string): void {
    const entry = this.entry(kind, name);
    if (entry?.next === value) this.write(kind, name, { ...entry, dueAtMs: this.nowMs + ABANDONED_AFTER_MS });
  }

  /** Records that the outcome of the change to `value` is unknown, so that it is retried. */
  doubt(kind: string, name: string, value: string, isRejected = false): void {
    const entry = this.entry(kind, name);
    if (entry?.next !== value) return;
    // Each request that joins a change postpones the leader, which might never see the rejection itself.
    if (isRejected && this.isResettable(kind, name))
      this.write(kind, name, { ...uncertain(entry), refusals: entry.refusals ?? 1 });
    else if (!entry.isDoubtful) this.write(kind, name, uncertain(entry));
    // A client that retries at once can still join the change.
    if (!isRejected) this.hurry(kind, name, UNCERTAIN_MS);
  }

  /** Records that the server has accepted the change to `value`, but only an older password logs in. */
  keepOlder(kind: string, name: string, value: string): void {
    const entry = this.entry(kind, name);
    if (entry?.next !== value) return;
    const marked = fellBack(entry, this.nowMs, this.#options.wallMs);
    this.write(kind, name, rejected(marked, this.nowMs + FIRST_RETRY_MS));
  }

  /**
   * Repeats an interrupted rotation early. Only for static accounts: a connection tries both of its
   * passwords, and a leased one has no user.
   */
  hurry(kind: string, name: string, afterMs = 0): void {
    const entry = this.entry(kind, name);
    const due = entry && takenOver(entry, this.nowMs + afterMs);
    if (due && this.isResettable(kind, name) && !this.kindOf(kind)?.isLeased) this.write(kind, name, due);
  }

  /** Whether to replace the pending value. A password history that has accepted it rejects it forever. */
  isStuck(kind: string, name: string, entry: CredentialEntry): boolean {
    // A value that has not taken effect yet may still be replicating.
    if (isFallback(entry)) return false;
    return phaseOf(entry) !== "idle" && attemptOf(entry) === "rejected" && this.isResettable(kind, name);
  }

  isResettable(kind: string, name: string): boolean {
    return this.kindOf(kind)?.isResettable?.(name, this.views) === true;
  }

  /**
   * Stores the next value, or joins an unfinished change. Joining a repetition would change nothing.
   * @throws VaultError not_executed: a late statement may arrive
   */
  begin(kind: string, { name, next, connection, width, isDeletion }: CredentialChange): CredentialEntry {
    const { nowMs } = this.#options.transaction;
    const stored = this.entry(kind, name);
    const phase = stored && phaseOf(stored);
    const isStuck = stored && phase === "rotating" && this.isStuck(kind, name, stored);
    const isReplaced = isStuck || (isDeletion && stored && attemptOf(stored) === "rejected");
    // The running attempt could finish last, and overwrite the password or create a key for a deleted role.
    if (isReplaced && isBeingRetried(stored, nowMs))
      throw new VaultError("not_executed", "not executed: a rotation is in progress, try again soon");
    const before = stored && (isReplaced || phase === "reapplying") ? superseded(stored, this) : stored;
    const dueAtMs = nowMs + ABANDONED_AFTER_MS;
    if (before?.next !== undefined) {
      const joined = { ...resent(before, nowMs), dueAtMs };
      this.write(kind, name, joined);
      return joined;
    }
    const quietMs = (before?.quietUntilMs ?? 0) - nowMs;
    // A replacement is applied twice instead.
    if (quietMs > 0 && !isReplaced) {
      const seconds = Math.ceil(quietMs / 1000);
      const reason = `not executed: the last change of this password may still reach its server, try again in ${seconds} s`;
      throw new VaultError("not_executed", reason);
    }
    const place = { connection, ...(width !== undefined && { width }) };
    const started = { changedAtWallMs: 0, ...before, ...place, next: textOf(next), dueAtMs };
    // The stuck value may be active, so the change that replaces it must not be withdrawn.
    const entry = isStuck ? uncertain(started) : started;
    this.write(kind, name, entry);
    return entry;
  }

  /**
   * Called when the change to `wanted` is complete. @returns false when the credential was deleted or set
   * again in the meantime
   */
  settle(kind: string, name: string, wanted: string, completed: CompletedChange = {}): boolean {
    const { generated: value = wanted, knownAt } = completed;
    const before = this.entry(kind, name);
    if (before?.next !== wanted) {
      // Another request or the leader may have completed the same change.
      if (before?.current === value) return true;
      // A rotation has overtaken this change, so the server may have the older value now.
      if (before && phaseOf(before) === "reapplying")
        this.write(kind, name, { ...before, dueAtMs: this.nowMs });
      return false;
    }
    const { knownAt: _, ...active } = accepted(before, value, this, this.#options.wallMs);
    const after = { ...active, ...(knownAt !== undefined && { knownAt }) };
    const isChanged = before.current !== value;
    // Clients see the time of the next rotation, although the repetition is due first.
    if (isChanged && after.repeatAtMs !== undefined)
      this.write(kind, name, { ...this.#scheduled(kind, name, after), dueAtMs: after.repeatAtMs });
    else this.#writeScheduled(kind, name, after);
    // Whatever blocked the engine's own password may also have made leases irrevocable.
    if (attemptOf(before) === "rejected" && this.kindOf(kind)?.isOwnLogin)
      this.retryRejected(before.connection);
    if (isChanged) this.#emitEvent(kind, name);
    return true;
  }

  /** Discards `value`, which was never active. @returns false: another request has joined the change */
  withdraw(kind: string, name: string, value: string): boolean {
    const entry = this.entry(kind, name);
    if (entry?.next !== value || entry.isDoubtful || isBeingResent(entry)) return false;
    this.#writeScheduled(kind, name, withdrawn(entry, this.nowMs));
    return true;
  }

  /** Log time. */
  get nowMs(): number {
    return this.#options.transaction.nowMs;
  }

  get lateAfterRestoreMs(): number {
    return lateAfterRestoreMs(this.#options.transaction);
  }

  get instance(): unknown {
    return this.#options.mount.instance;
  }

  kindOf(kind: string): CredentialKind<unknown> | undefined {
    return this.#options.mount.engine.credentials?.find(({ name }) => name === kind);
  }

  get views(): Pick<MountViews, "storage" | "cachedStorage"> & { wallMs: number } {
    const { transaction, namespace, mount, wallMs } = this.#options;
    const { storage, cachedStorage } = viewsOfMount(transaction, { namespace, uuid: mount.entry.uuid });
    return { storage, cachedStorage, wallMs };
  }

  /** Converts the wall-clock time of the next change to log time. */
  #scheduled(kind: string, name: string, entry: CredentialEntry): CredentialEntry {
    const { nextChangeWallMs: _, dueAtMs: __, ...rest } = entry;
    const { transaction, mount, wallMs } = this.#options;
    // If the clock was ahead at the last change, the next one could be years late.
    const changedAtWallMs = Math.min(entry.changedAtWallMs, wallMs);
    const { current } = shownCredential(entry);
    const declared = this.kindOf(kind);
    const next =
      declared?.makeNext &&
      declared.nextChange?.(mount.instance, name, { ...this.views, changedAtWallMs, current });
    const known = { ...rest, changedAtWallMs };
    if (next === undefined) return known;
    return { ...known, nextChangeWallMs: next, dueAtMs: transaction.nowMs + Math.max(0, next - wallMs) };
  }

  /** Schedules the next rotation, unless a pending value must be applied first. */
  #writeScheduled(kind: string, name: string, entry: CredentialEntry | undefined): void {
    this.write(kind, name, entry && phaseOf(entry) === "idle" ? this.#scheduled(kind, name, entry) : entry);
  }

  write(kind: string, name: string, entry: CredentialEntry | undefined): void {
    const { transaction } = this.#options;
    writeCredential(transaction, this.#place(kind, name), entry);
    if ((entry?.dueAtMs ?? Number.POSITIVE_INFINITY) <= transaction.nowMs) bumpWorkGeneration(transaction);
  }

  #emitEvent(kind: string, name: string): void {
    const event = this.kindOf(kind)?.event?.(name);
    if (!event) return;
    const { transaction, mount } = this.#options;
    const { type, path, dataPath } = event;
    const request = { path: mount.entry.path + path };
    transaction.emitEvent(eventOfRequest(request, mount.entry, { type, dataPath, metadata: { name } }));
  }

  #place(kind: string, name: string): CredentialPlace {
    const { namespace, mount } = this.#options;
    return { namespace, accessor: mount.entry.accessor, kind, name };
  }
}
