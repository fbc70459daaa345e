// Revokes what has expired, each second on one thread of the leader, in the order of the expiry index. So
// there are no timers, and nothing to load after a failover. Every use of a token also checks its expiry, so
// a late sweep does not extend it.
import { VaultError } from "#lib/base/vault-error.ts";
import { EXPIRY_PREFIX } from "#storage/key-areas.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { REJECTIONS } from "../model/external-work.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { type Expiring, type ExpiryHandler, expiryHorizon, parseExpiryKey } from "../state/expiry.ts";
import { PeriodicLeaderTask } from "../state/leader-task.ts";
import { SET_ASIDE, UNGUARDED, type Work, type WorkGuard } from "../state/work-guard.ts";

/** A fixed interval, because Node timers of more than 2^31 ms fire immediately. */
const EVERY_MS = 1000;
const PAGE = 500;
/** Items per write, which blocks the thread for a few milliseconds. */
const BATCH = 100;
const LATE_MS = 5000;
const RETRY_MS = 60_000;
const MAX_FAILED = 10_000;
/** The IDs of other kinds than leases are hashes, which only need to be told apart. */
const SHOWN_CHARACTERS = 8;
/** Sorts after all keys of the index. */
const NEVER = `${EXPIRY_PREFIX}~`;

interface Pace {
  readonly writers: number;
  /** To let requests run, each write is followed by a pause of the same length, up to this. */
  readonly maxRestMs: number;
}

/** A slow write has mostly waited for requests, and resting longer would let their tokens pile up. */
const STEADY: Pace = { writers: 1, maxRestMs: 50 };
/** For late items, because one write at a time cannot keep up with a busy thread. */
const CATCHING_UP: Pace = { writers: 3, maxRestMs: 50 };
/** For a backlog that shrinks anyway. Reads wait for each write, so a faster pace would starve them. */
const DRAINING: Pace = { writers: 1, maxRestMs: 1000 };

export interface ExpirySweeperOptions
  extends Pick<CoreThread, "store" | "transactor" | "logger" | "logTimeMs" | "monotonicMs" | "pause"> {
  status: Pick<NodeStatus, "get">;
  /** One for each kind. Items of other kinds are left alone. */
  handlers: readonly ExpiryHandler[];
  /** `count` items of a kind were handled in one write. */
  onEnded?(kind: string, count: number, tookMs: number): void;
}

export class ExpirySweeper extends PeriodicLeaderTask {
  readonly #options: ExpirySweeperOptions;
  readonly #handlers: ReadonlyMap<string, ExpiryHandler>;
  /** Index keys that failed, and the time until which they are skipped. */
  readonly #failed = new Map<string, number>();
  /** The next key to expire, as of an applied index. */
  #next: { readonly appliedIndex: number; readonly key: string } | undefined;
  #guard: WorkGuard = UNGUARDED;

  constructor(options: ExpirySweeperOptions) {
    const { logger, pause } = options;
    super({
      name: "removing expired tokens and leases",
      everyMs: EVERY_MS,
      work: (isFirst, signal, guard) => this.#sweep(isFirst, signal, guard),
      hasItems: true,
      logger,
      pause,
    });
    this.#options = options;
    this.#handlers = new Map(options.handlers.map((handler) => [handler.kind, handler]));
  }

  async #sweep(isFirst: boolean, signal: AbortSignal, guard: WorkGuard): Promise<void> {
    const { store, logTimeMs, status } = this.#options;
    this.#guard = guard;
    if (isFirst) this.#failed.clear();
    const horizon = expiryHorizon(logTimeMs());
    const appliedIndex = status.get("appliedIndex");
    // Nothing was written since the last sweep, and what expires next has not expired yet.
    if (appliedIndex === this.#next?.appliedIndex && horizon <= this.#next.key) return;
    this.#next = undefined;
    let netRemoved = 0;
    for (let after: string | undefined; !signal.aborted;) {
      const countBefore = status.get("expiring");
      const keys = await guard.search(
        () => store.keys({ prefix: EXPIRY_PREFIX, limit: PAGE, after }),
        signal,
      );
      if (keys === SET_ASIDE) return;
      const due = keys.filter((key) => key < horizon);
      if (after === undefined && due.length === 0) this.#next = { appliedIndex, key: keys[0] ?? NEVER };
      await this.#expirePage(due, this.#paceFor(due, netRemoved), signal);
      netRemoved = countBefore - status.get("expiring");
      after = due.at(-1);
      if (due.length < PAGE) return;
    }
  }

  /** @param netRemoved the items of the previous page, less those that clients added meanwhile */
  #paceFor([oldest = NEVER]: readonly string[], netRemoved: number): Pace {
    if (netRemoved >= PAGE / 2) return DRAINING;
    return oldest < expiryHorizon(this.#options.logTimeMs() - LATE_MS) ? CATCHING_UP : STEADY;
  }

  async #expirePage(keys: readonly string[], pace: Pace, signal: AbortSignal): Promise<void> {
    const writers = Math.min(pace.writers, Math.ceil(keys.length / BATCH));
    const share = Math.ceil(keys.length / writers);
    const writing = Array.from({ length: writers }, (_, at) =>
      this.#expireAll(keys.slice(at * share, (at + 1) * share), pace, signal),
    );
    // No write may outlive a sweep that fails.
    await Promise.allSettled(writing);
    await Promise.all(writing);
  }

  async #expireAll(keys: readonly string[], { maxRestMs }: Pace, signal: AbortSignal): Promise<void> {
    const { monotonicMs, pause } = this.#options;
    for (const [kind, all] of Map.groupBy(this.#expected(keys), (expiring) => expiring.kind)) {
      const handler = this.#handlers.get(kind);
      if (!handler) continue;
      const { ordinary: due = [], suspect = [] } = Object.groupBy(all, (one) =>
        this.#guard.standingOf(workOf(one)),
      );
      for (let from = 0; from < due.length && !signal.aborted;) {
        const startedMs = monotonicMs();
        from += await this.#expireSome(handler, due.slice(from, from + BATCH));
        const restMs = Math.min(monotonicMs() - startedMs, maxRestMs);
        if (from < due.length) await pause(restMs, signal);
      }
      for (const one of suspect) if (!signal.aborted) await this.#expireSome(handler, [one]);
    }
  }

  /** Omits keys that are skipped after a failure. */
  #expected(keys: readonly string[]): Expiring[] {
    const nowMs = this.#options.monotonicMs();
    return keys
      .filter((key) => nowMs >= (this.#failed.get(key) ?? 0))
      .map(parseExpiryKey)
      .filter((expiring) => expiring !== undefined);
  }

  /** @returns how many were handled */
  async #expireSome(handler: ExpiryHandler, due: readonly Expiring[]): Promise<number> {
    const { transactor, monotonicMs, onEnded } = this.#options;
    const startedMs = monotonicMs();
    try {
      const committed = await this.#guard.run(due.map(workOf), () =>
        transactor.run((transaction) => handler.expire(transaction, due)),
      );
      if (committed === SET_ASIDE) return due.length;
      onEnded?.(handler.kind, committed.result, monotonicMs() - startedMs);
      return Math.max(1, committed.result);
    } catch (error) {
      // This node is sealed or no longer leads: the next sweep, here or on the new leader, handles the rest.
      if (error instanceof VaultError && !REJECTIONS.has(error.code)) throw error;
      if (due.length === 1) this.#skip(due[0] as Expiring, error);
      else for (const one of due) await this.#expireSome(handler, [one]);
      return due.length;
    }
  }

  /** An item that always fails, such as a damaged record, does not block the others. */
  #skip({ key, kind }: Expiring, error: unknown): void {
    if (this.#failed.size >= MAX_FAILED) this.#failed.clear();
    this.#failed.set(key, this.#options.monotonicMs() + RETRY_MS);
    this.#options.logger.error("cannot remove an expired entry; will retry", {
      kind,
      error: String(error),
    });
  }
}

function workOf({ key, atMs, kind, namespace, id }: Expiring): Work {
  const isLease = kind === "lease";
  return {
    id: key,
    family: isLease ? `${namespace}/${id.slice(0, id.lastIndexOf("/"))}` : kind,
    dueAtMs: atMs,
    name: () =>
      isLease
        ? { subject: `the expiry of the lease ${id}`, place: { namespace, path: id } }
        : { subject: `the removal of the expired ${kind} ${id.slice(0, SHOWN_CHARACTERS)}` },
  };
}
