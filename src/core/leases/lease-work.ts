import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import { type ExternalCall, RejectedCallError, type Rejection } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { dropAccount, externalSecretOf, knownAfterMs, mayBeSlow, turnOf } from "../model/drop-account.ts";
import {
  bumpWorkGeneration,
  type ExternalCallRunner,
  type ExternalWork,
  type ExternalWorker,
  type FindMountOf,
  groupOf,
  LATE_MS,
  parseWorkKey,
  queuePrefix,
  rejectionIn,
  SLOW_REVOCATION_MS,
  workKey,
} from "../model/external-work.ts";
import type { OpenMount } from "../model/route.ts";
import type { CoreThread } from "../state/core-thread.ts";
import type { Committed } from "../state/proposer.ts";
import type { Transaction } from "../state/transaction.ts";
import type { LeaseEntry } from "./lease-entry.ts";
import { changeLease, findLease, removeLease, type StoredLease } from "./lease-records.ts";

const MAX_REJECTIONS = 6;
/** Until the lease is irrevocable. */
const RETRY: Backoff = { firstMs: 10_000, maxMs: 600_000 };
const RARELY_MS = 24 * 3_600_000;

export interface LeaseWorkOptions extends Pick<CoreThread, "transactor" | "logger"> {
  findMount: FindMountOf;
  externalCalls: ExternalCallRunner;
  resendExpiry(lease: StoredLease, mount: OpenMount, nowMs: number): Promise<void>;
}

interface Task {
  lease: StoredLease;
  mount: OpenMount | undefined;
  nowMs: number;
}

export class LeaseWork implements ExternalWorker {
  readonly kind = "lease";
  readonly #options: LeaseWorkOptions;

  constructor(options: LeaseWorkOptions) {
    this.#options = options;
  }

  async perform(work: ExternalWork, stopped?: AbortSignal): Promise<void> {
    const task = await this.#begin(work);
    if (!task) return;
    if (task.lease.entry.state === "live") return this.#resendExpiry(work, task);
    let lateMs: number;
    try {
      lateMs = await this.#drop(work, task, stopped);
    } catch (error) {
      const rejection = error instanceof RejectedCallError ? error.rejection : "refused";
      // An engine may report an outage of one of its services as a rejection, so that its queue continues.
      const cause = error instanceof RejectedCallError && error.cause;
      const isOutage = cause instanceof EgressError && cause.failure !== "refused";
      await this.#rejected(work, rejectionIn(error), isOutage ? "outage" : rejection);
      return;
    }
    await this.#dropped(work, lateMs);
  }

  async anticipate(work: ExternalWork): Promise<void> {
    const { findMount, externalCalls } = this.#options;
    const { entry, mount } =
      (await this.#change(work, ({ entry, namespace }, transaction) => ({
        entry,
        mount: findMount(transaction, namespace, entry.mountAccessor),
      }))) ?? {};
    // After an interrupted creation, an account with this name may not be Coffer's.
    if (!mount || !entry?.server || entry.state !== "ending" || entry.mayComeLate) return;
    const { lock } = externalSecretOf(mount, entry.secret);
    if (lock)
      await externalCalls.run(mount, entry.server, (call) => lock(mount.instance, entry.internal, call));
  }

  async #resendExpiry(work: ExternalWork, { lease, mount, nowMs }: Task): Promise<void> {
    let isRejected = false;
    try {
      if (mount) await this.#options.resendExpiry(lease, mount, nowMs);
    } catch (error) {
      const reason = rejectionIn(error);
      isRejected = true;
      const fields = { lease: lease.id, reason };
      this.#options.logger.warn(
        "an account may expire before its lease: retrying the renewal in the external system",
        fields,
      );
    }
    await this.#change(work, ({ entry, ...now }, transaction) => {
      if (entry.state !== "live" || entry.dueAtMs !== work.atMs) return;
      changeLease(
        transaction,
        { ...now, entry },
        isRejected ? rejectedExpiry(entry, nowMs) : withKnownExpiry(entry),
      );
    });
  }

  async abandon(work: ExternalWork, reason: string): Promise<void> {
    await this.#change(work, (lease, transaction) => {
      if (lease.entry.isForced) this.#forget(transaction, lease, reason);
    });
  }

  /** After this commit, a request that is still creating the account can no longer make its lease live. */
  #begin(work: ExternalWork): Promise<Task | undefined> {
    return this.#change(work, (lease, transaction) => {
      const { entry, namespace } = lease;
      const mount = this.#options.findMount(transaction, namespace, entry.mountAccessor);
      const { nowMs } = transaction;
      // The task was rescheduled after the queue was read.
      if (entry.dueAtMs !== work.atMs) return undefined;
      if (entry.state !== "making") return { lease, mount, nowMs };
      const ending: LeaseEntry = { ...entry, state: "ending", mayComeLate: true };
      changeLease(transaction, lease, ending);
      return { lease: { ...lease, entry: ending }, mount, nowMs };
    });
  }

  /**
   * @returns how long an account may still appear, if its creation was interrupted
   * @throws RejectedCallError, or EgressError if there was no response
   */
  async #drop(
    work: ExternalWork,
    { lease: { entry }, mount, nowMs }: Task,
    stopped?: AbortSignal,
  ): Promise<number> {
    const { server, secret, internal, mayComeLate: mayBeAbsent = false, wasDropped } = entry;
    const ageMs = wasDropped ? undefined : nowMs - entry.issuedAtMs;
    if (!mount || !server) throw new RejectedCallError("refused", "the mount of the lease no longer exists");
    // The call may be slow. If the creation has failed meanwhile, the lease is gone.
    const isOurs = async (): Promise<boolean> => (await this.#change(work, () => true)) ?? false;
    const isLastAttempt = (entry.refusals ?? 0) + 1 >= MAX_REJECTIONS;
    const drop = (externalCall: ExternalCall): Promise<boolean> =>
      dropAccount(mount, { secret, internal, mayBeAbsent, isOurs, ageMs, isLastAttempt }, externalCall);
    const isSlow = mayBeSlow(mount, secret) && !entry.isForced;
    const slow = isSlow && { timeoutMs: SLOW_REVOCATION_MS, slowGroup: groupOf(work), stopped };
    const turn = turnOf(mount, secret, internal);
    await this.#options.externalCalls.run(mount, server, drop, { purpose: "revoke", turn, ...slow });
    return LATE_MS + knownAfterMs(mount, secret);
  }

  /** An interrupted creation may still arrive, also at replicas, so the account is checked twice. */
  async #dropped(work: ExternalWork, lateMs: number): Promise<void> {
    await this.#change(work, (lease, transaction) => {
      const { entry } = lease;
      const { nowMs } = transaction;
      if (!entry.mayComeLate || entry.reachedAtMs !== undefined) return removeLease(transaction, lease);
      changeLease(transaction, lease, { ...entry, reachedAtMs: nowMs, dueAtMs: nowMs + lateMs });
    });
  }

  async #rejected(work: ExternalWork, reason: string, rejection: Rejection | "outage"): Promise<void> {
    await this.#change(work, (lease, transaction) => {
      const { entry, id } = lease;
      if (entry.isForced) return this.#forget(transaction, lease, reason);
      const rejections = (entry.refusals ?? 0) + 1;
      const isIrrevocable =
        rejection !== "not yet known" && rejection !== "outage" && rejections >= MAX_REJECTIONS;
      const pauseMs = isIrrevocable ? RARELY_MS : backoffMs(rejections, RETRY);
      this.#options.logger.warn("could not revoke a lease", {
        lease: id,
        refusals: rejections,
        isIrrevocable,
        reason,
      });
      changeLease(transaction, lease, {
        ...entry,
        ...(rejection === "not kept" && { wasDropped: true }),
        isUnreplicated: rejection === "not yet known" && (rejections === 1 || entry.isUnreplicated === true),
        state: isIrrevocable ? "irrevocable" : "ending",
        refusals: rejections,
        reason,
        dueAtMs: transaction.nowMs + pauseMs,
      });
    });
  }

  #forget(transaction: Transaction, lease: StoredLease, reason: string): void {
    const { connection, account } = lease.entry.server ?? {};
    const what = "a lease was removed by force: check whether its account still exists";
    this.#options.logger.warn(what, { lease: lease.id, connection, account, reason });
    removeLease(transaction, lease);
  }

  /** Runs `change` on the current lease, if it still has a task. */
  async #change<T>(
    { namespace, id }: ExternalWork,
    change: (lease: StoredLease, transaction: Transaction) => T,
  ): Promise<T | undefined> {
    const { result } = await this.#options.transactor.run((transaction) => {
      const entry = findLease(transaction, namespace, id);
      return entry?.dueAtMs === undefined ? undefined : change({ namespace, id, entry }, transaction);
    });
    return result;
  }
}

/** The server has the current expiry, and no late statement can change it. */
function withKnownExpiry({
  dueAtMs: _,
  renewingUntilMs: __,
  isEndDoubtful: ___,
  ...entry
}: LeaseEntry): LeaseEntry {
  return entry;
}

/** The server may be read-only for a while. Each pause doubles the total waiting time. */
function rejectedExpiry(entry: LeaseEntry, nowMs: number): LeaseEntry {
  const { renewingUntilMs = nowMs } = entry;
  return { ...entry, dueAtMs: nowMs + Math.max(LATE_MS, nowMs - renewingUntilMs) };
}

const PAGE = 100;

export interface RejectedWorkOptions extends Pick<CoreThread, "transactor" | "logger"> {
  /** Makes a rejected password change due now. @returns whether it was waiting */
  retryCredential(transaction: Transaction, work: ExternalWork): boolean;
}

/** Retries rejected revocations and password changes, after an operator has changed the connection. */
export class RejectedWork implements ExternalWorker {
  readonly kind = "retry";
  readonly #options: RejectedWorkOptions;

  constructor(options: RejectedWorkOptions) {
    this.#options = options;
  }

  /** Goes through the server's queue once. After a crash the next leader starts again. */
  async perform(work: ExternalWork): Promise<void> {
    const { transactor, logger, retryCredential } = this.#options;
    let moved = 0;
    let after: string | undefined = workKey(work);
    while (after !== undefined) {
      const from: string = after;
      const page: Committed<Moved> = await transactor.run((transaction) =>
        moveSome(transaction, { work, after: from }, retryCredential),
      );
      moved += page.result.moved;
      after = page.result.after;
    }
    await transactor.run((transaction) => transaction.delete(workKey(work)));
    if (moved > 0) {
      const { connection } = work;
      logger.info("retrying tasks that an external system rejected", { connection, tasks: moved });
    }
  }
}

interface Moved {
  moved: number;
  after: string | undefined;
}

async function moveSome(
  transaction: Transaction,
  { work, after }: { readonly work: ExternalWork; readonly after: string },
  retryCredential: RejectedWorkOptions["retryCredential"],
): Promise<Moved> {
  const { namespace } = work;
  const queue = queuePrefix(work);
  const keys = await transaction.keys(queue, PAGE, after);
  const { nowMs } = transaction;
  let moved = 0;
  for (const key of keys) {
    const task = parseWorkKey(key);
    const { kind, id } = task;
    if (kind === "credential" && retryCredential(transaction, task)) moved++;
    const entry = kind === "lease" ? findLease(transaction, namespace, id) : undefined;
    if (!entry?.refusals || (entry.dueAtMs ?? 0) <= nowMs) continue;
    changeLease(transaction, { namespace, id, entry }, { ...entry, dueAtMs: nowMs });
    moved++;
  }
  if (moved > 0) bumpWorkGeneration(transaction);
  return { moved, after: keys.length === PAGE ? keys.at(-1) : undefined };
}
