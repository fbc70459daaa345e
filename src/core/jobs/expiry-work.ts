// The source of expired tokens and leases, in the order of the expiry index. So there are no timers, and
// nothing to load after a failover. Every use of a token also checks its expiry, so a late sweep does not
// extend it.
import { EXPIRY_PREFIX } from "#storage/key-areas.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { type Expiring, type ExpiryHandler, expiryHorizon, parseExpiryKey } from "../state/expiry.ts";
import type { WorkName } from "../state/work-guard.ts";
import type { DueWork, WorkQueue, WorkSource } from "../state/work-source.ts";

const PAGE = 500;
/** Items per write, which blocks the thread for a few milliseconds. */
const BATCH = 100;
const LATE_MS = 5000;
/** The IDs of other kinds than leases are hashes, which only need to be told apart. */
const SHOWN_CHARACTERS = 8;
/** Sorts after all keys of the index. */
const NEVER = `${EXPIRY_PREFIX}~`;

interface Pace {
  readonly perQueue: number;
  readonly batch: number;
  /** To let requests run, each write is followed by a pause of the same length, up to this. */
  readonly maxRestMs: number;
}

/** A slow write has mostly waited for requests, and resting longer would let their tokens pile up. */
const STEADY: Pace = { perQueue: 1, batch: BATCH, maxRestMs: 50 };
/** For late items, because one write at a time cannot keep up with a busy thread. */
const CATCHING_UP: Pace = { ...STEADY, perQueue: 3 };
/** For a backlog that shrinks anyway. Reads wait for each write, so a faster pace would starve them. */
const DRAINING: Pace = { ...STEADY, maxRestMs: 1000 };

export interface ExpiryWorkOptions
  extends Pick<CoreThread, "store" | "transactor" | "logTimeMs" | "monotonicMs" | "pause"> {
  readonly status: Pick<NodeStatus, "get">;
  /** One for each kind. Items of other kinds are left alone. */
  readonly handlers: readonly ExpiryHandler[];
  /** `count` items of a kind were handled in one write. */
  onEnded?(kind: string, count: number, tookMs: number): void;
}

interface Expired extends DueWork {
  readonly expiring: Expiring;
  readonly handler: ExpiryHandler;
  /** Nothing waits behind the last item of a page, so it needs no rest. */
  readonly isLast: boolean;
}

export class ExpiryWork implements WorkSource<Expired> {
  readonly name = "the removal of an expired token or lease";
  readonly everyMs = 1000;
  readonly retry = { firstMs: 1000, maxMs: 60_000 };
  limits = STEADY;
  readonly #options: ExpiryWorkOptions;
  #removed = 0;
  /** The next key to expire, as of an applied index. */
  #next: { readonly appliedIndex: number; readonly key: string } | undefined;

  constructor(options: ExpiryWorkOptions) {
    this.#options = options;
  }

  async queues(): Promise<WorkQueue<Expired>[]> {
    const { store, logTimeMs, status } = this.#options;
    const appliedIndex = status.get("appliedIndex");
    if (appliedIndex !== this.#next?.appliedIndex) {
      const [key = NEVER] = await store.keys({ prefix: EXPIRY_PREFIX, limit: 1 });
      this.#next = { appliedIndex, key };
    }
    return this.#next.key < expiryHorizon(logTimeMs())
      ? [{ id: EXPIRY_PREFIX, pages: () => this.#pages() }]
      : [];
  }

  async perform(items: readonly [Expired, ...Expired[]], signal: AbortSignal): Promise<void> {
    const { transactor, monotonicMs, pause, onEnded } = this.#options;
    const [{ handler }] = items;
    for (let due = items.map(({ expiring }) => expiring); due.length > 0 && !signal.aborted;) {
      const startedMs = monotonicMs();
      const { result: count } = await transactor.run((transaction) => handler.expire(transaction, due));
      const tookMs = monotonicMs() - startedMs;
      onEnded?.(handler.kind, count, tookMs);
      this.#removed += count;
      due = due.slice(Math.max(1, count));
      if (due.length > 0 || !items.at(-1)?.isLast)
        await pause(Math.min(tookMs, this.limits.maxRestMs), signal);
    }
  }

  async *#pages(): AsyncIterable<Expired[]> {
    const { store, logTimeMs, status, handlers } = this.#options;
    const horizon = expiryHorizon(logTimeMs());
    let isShrinking = false;
    for (let after: string | undefined; ;) {
      const [countBefore, removedBefore] = [status.get("expiring"), this.#removed];
      const keys = await store.keys({ prefix: EXPIRY_PREFIX, limit: PAGE, after });
      const due = keys.filter((key) => key < horizon);
      const isLate = (due[0] ?? NEVER) < expiryHorizon(logTimeMs() - LATE_MS);
      const keepingUp = isLate ? CATCHING_UP : STEADY;
      this.limits = isShrinking ? DRAINING : keepingUp;
      const byKind = Map.groupBy(
        due.flatMap((key) => parseExpiryKey(key) ?? []),
        ({ kind }) => kind,
      );
      for (const handler of handlers) {
        const all = byKind.get(handler.kind);
        if (all) yield all.map((expiring) => itemOf(expiring, handler, expiring === all.at(-1)));
      }
      if (due.length < PAGE) return;
      // Clients have added at most half as many items as were removed.
      isShrinking = countBefore - status.get("expiring") > (this.#removed - removedBefore) / 2;
      after = due.at(-1);
    }
  }
}

function itemOf(expiring: Expiring, handler: ExpiryHandler, isLast: boolean): Expired {
  return { id: expiring.key, name: () => nameOf(expiring), expiring, handler, isLast };
}

function nameOf({ kind, namespace, id }: Expiring): WorkName {
  return kind === "lease"
    ? { subject: `the expiry of the lease ${id}`, place: { namespace, path: id } }
    : { subject: `the removal of the expired ${kind} ${id.slice(0, SHOWN_CHARACTERS)}` };
}
