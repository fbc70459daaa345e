// Starts the due items of one queue in passes, within the limits of its source. A failed item backs off
// alone. If the external system does not respond, the whole queue backs off, and probes with one item.
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import { PAUSE_ABORTED } from "#lib/base/clock.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { ABANDONED_AFTER_MS } from "../model/external-work.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { JobPostponed } from "../state/job-record.ts";
import { isFailure } from "../state/leader-task.ts";
import { SET_ASIDE, type WorkGuard } from "../state/work-guard.ts";
import type { DueWork, WorkQueue, WorkSource } from "../state/work-source.ts";

/** A pass waits this long for full groups, and then overtakes them. An item that runs longer is slow. */
const SLOW_MS = 1000;
/** How many items a pass overtakes, and for how many it does the part that cannot wait. */
const LOOK_AHEAD = 10_000;
const ANTICIPATED = 256;
const OUTAGE: Backoff = { firstMs: 1000, maxMs: 60_000 };
const POSTPONED: Backoff = { firstMs: 100, maxMs: 5000 };
/** A failed item that is not retried within this time no longer exists. */
const FORGOTTEN_MS = 600_000;

export interface QueueRunnerOptions<T extends DueWork>
  extends Pick<CoreThread, "logger" | "monotonicMs" | "pause"> {
  readonly source: WorkSource<T>;
  readonly guard: WorkGuard;
  readonly signal: AbortSignal;
  /** Asks for a round at this monotonic time. */
  wake(atMs: number): void;
}

type Batch<T> = readonly [T, ...T[]];

interface Running {
  readonly group: string | undefined;
  readonly startedAtMs: number;
  readonly isRetry: boolean;
  done?: Promise<void>;
  /** A pass has left it out, and it may still be due when it returns. */
  wasListed?: true;
}

interface Failure {
  readonly count: number;
  readonly atMs: number;
  readonly untilMs: number;
}

interface Pass<T> {
  /** During an outage: the item whose failure is the oldest. */
  probe?: { readonly item: T; readonly failedAtMs: number };
  readonly waitsUntilMs: number;
  overtaken: number;
  anticipated: number;
}

export class QueueRunner<T extends DueWork> {
  readonly #options: QueueRunnerOptions<T>;
  /** Oldest first. */
  readonly #running = new Set<Running>();
  /** These three are by `keyOf`. */
  readonly #items = new Map<string, Running>();
  readonly #failed = new Map<string, Failure>();
  readonly #anticipated = new Set<string>();
  #outage: Failure | undefined;
  #succeededAtMs = Number.NEGATIVE_INFINITY;
  #pass: Promise<void> | undefined;
  #needsPass = false;
  #hasBatchFailed = false;
  #onReturn: (() => void) | undefined;

  constructor(options: QueueRunnerOptions<T>) {
    this.#options = options;
  }

  serve(queue: WorkQueue<T>): void {
    const { signal, logger, source, wake } = this.#options;
    this.#needsPass = this.#pass !== undefined;
    this.#pass ??= this.#startAll(queue)
      .catch((error: unknown) => {
        if (isFailure(error, signal) && !(error instanceof EgressError))
          logger.warn(`cannot start ${source.name}; will retry`, { queue: queue.id, error: String(error) });
      })
      .finally(() => {
        this.#pass = undefined;
        if (this.#needsPass) wake(0);
      });
  }

  /** Forgets old failures, and asks for a round at the next retry. @returns whether nothing is left */
  tidy(): boolean {
    const nowMs = this.#options.monotonicMs();
    for (const [key, { untilMs }] of this.#failed) {
      if (nowMs > untilMs + FORGOTTEN_MS) this.#failed.delete(key);
      else if (untilMs > nowMs) this.#options.wake(untilMs);
    }
    return !this.#pass && this.#running.size + this.#failed.size === 0;
  }

  async finished(): Promise<void> {
    await this.#pass;
    await Promise.all(this.#running.values().map(({ done }) => done));
  }

  async #startAll(queue: WorkQueue<T>): Promise<void> {
    const { guard, signal, source, monotonicMs } = this.#options;
    const listing = [{ id: queue.id, name: () => ({ subject: `the search for ${source.name}` }) }];
    const pages = (async function* () {
      yield* queue.pages();
    })();
    const pass: Pass<T> = { waitsUntilMs: monotonicMs() + SLOW_MS, overtaken: 0, anticipated: 0 };
    this.#hasBatchFailed = false;
    for (;;) {
      const page = await guard.run(listing, () => pages.next(), signal);
      if (page === SET_ASIDE) return;
      if (page.done) break;
      for (const batch of this.#batches(page.value, pass))
        if (!(await this.#offer(queue, batch, pass))) return;
    }
    // Failed items take turns after all others, because a system may fail to respond about them only.
    if (pass.probe) await this.#offer(queue, [pass.probe.item], pass);
  }

  /** Omits items that back off. An item that has failed or crashed gets a batch of its own. */
  *#batches(page: readonly T[], pass: Pass<T>): Generator<Batch<T>> {
    const { guard, source, monotonicMs } = this.#options;
    const { batch = 1 } = source.limits;
    let gathered: [T, ...T[]] | undefined;
    for (const item of page) {
      const key = keyOf(item);
      const failure = this.#failed.get(key);
      if (failure && monotonicMs() < failure.untilMs) continue;
      if (failure && this.#outage) pass.probe = olderOf(pass.probe, { item, failedAtMs: failure.atMs });
      else if (batch === 1 || failure || this.#items.has(key) || guard.isSuspect(item)) yield [item];
      else if (!gathered) gathered = [item];
      else if (gathered.push(item) === batch) {
        yield gathered;
        gathered = undefined;
      }
    }
    if (gathered) yield gathered;
  }

  /** Starts the batch once there is room, or overtakes it. @returns whether the pass continues */
  async #offer(queue: WorkQueue<T>, batch: Batch<T>, pass: Pass<T>): Promise<boolean> {
    const { signal, monotonicMs } = this.#options;
    const [item] = batch;
    for (; !signal.aborted && !this.#hasBatchFailed; await this.#untilRoom(item, pass)) {
      if (!item.isUrgent && monotonicMs() < (this.#outage?.untilMs ?? 0)) return false;
      const running = this.#items.get(keyOf(item));
      if (running) running.wasListed = true;
      else if (this.#hasRoom(item)) {
        this.#start(queue, batch);
        return true;
      } else if (item.group === undefined || monotonicMs() < pass.waitsUntilMs) continue;
      else this.#needsPass = true;
      // A lone item waits for nothing.
      if (!running || this.#running.size > 1) await this.#anticipate(item, pass);
      return item.group === undefined || ++pass.overtaken < LOOK_AHEAD;
    }
    return false;
  }

  #hasRoom({ group, isUrgent }: T): boolean {
    const { perQueue, perGroup = perQueue } = this.#options.source.limits;
    const running = [...this.#running];
    if (running.filter((one) => one.group === group).length >= perGroup) return false;
    if (isUrgent || !this.#outage) return isUrgent || running.length < perQueue;
    // A probe outlasts this time only if the system has responded, and is running its statements.
    const nowMs = this.#options.monotonicMs();
    return running.every(({ isRetry, startedAtMs }) => isRetry || nowMs - startedAtMs > ABANDONED_AFTER_MS);
  }

  async #untilRoom({ group }: T, { waitsUntilMs }: Pass<T>): Promise<void> {
    const { pause, monotonicMs } = this.#options;
    const returned = new AbortController();
    this.#onReturn = () => returned.abort(PAUSE_ABORTED);
    await pause(group === undefined ? SLOW_MS : waitsUntilMs - monotonicMs(), returned.signal);
  }

  async #anticipate(item: T, pass: Pass<T>): Promise<void> {
    const { source, guard, signal, monotonicMs } = this.#options;
    const key = keyOf(item);
    const [oldest] = this.#running;
    if (!source.anticipate || !oldest || monotonicMs() - oldest.startedAtMs < SLOW_MS) return;
    // Surviving this part would clear a suspect.
    if (pass.anticipated >= ANTICIPATED || this.#anticipated.has(key) || guard.isSuspect(item)) return;
    pass.anticipated++;
    // Also if it fails, or one item that times out would end every pass.
    this.#anticipated.add(key);
    await guard.run([item], async () => source.anticipate?.(item), signal);
  }

  #start(queue: WorkQueue<T>, batch: Batch<T>): void {
    const { monotonicMs, wake } = this.#options;
    const keys = batch.map(keyOf);
    const running: Running = {
      group: batch[0].group,
      startedAtMs: monotonicMs(),
      isRetry: this.#failed.has(keyOf(batch[0])),
    };
    this.#running.add(running);
    for (const key of keys) this.#items.set(key, running);
    running.done = this.#perform(batch)
      .catch((error: unknown) => this.#noteFailure(queue, batch, error))
      .finally(() => {
        this.#running.delete(running);
        for (const key of keys) this.#items.delete(key);
        if (this.#running.size === 0) this.#anticipated.clear();
        this.#onReturn?.();
        if (running.wasListed) wake(0);
      });
  }

  async #perform(batch: Batch<T>): Promise<void> {
    const { source, guard, signal, monotonicMs } = this.#options;
    const [item] = batch;
    if (item.abandon && guard.isSuspect(item)) return item.abandon().then(() => guard.forget(item));
    if ((await guard.run(batch, () => source.perform(batch, signal), signal)) === SET_ASIDE) return;
    this.#failed.delete(keyOf(item));
    this.#succeededAtMs = monotonicMs();
    this.#outage = undefined;
  }

  #noteFailure(queue: WorkQueue<T>, batch: Batch<T>, error: unknown): void {
    const { source, signal, logger, monotonicMs, wake } = this.#options;
    if (signal.aborted) return;
    const atMs = monotonicMs();
    const key = keyOf(batch[0]);
    const before = this.#failed.get(key);
    const count = (before?.count ?? 0) + 1;
    // The system is to blame, unless it has responded about other items since this one last failed.
    if (error instanceof EgressError && this.#succeededAtMs <= (before?.atMs ?? atMs)) {
      this.#failed.set(key, { count, atMs, untilMs: atMs });
      this.#noteOutage(queue, error);
      return;
    }
    const delayMs =
      error instanceof EgressError
        ? OUTAGE.maxMs
        : backoffMs(count, error instanceof JobPostponed ? POSTPONED : source.retry);
    for (const item of batch) this.#failed.set(keyOf(item), { count, atMs, untilMs: atMs + delayMs });
    // The cause may be general, such as a full disk, and a whole backlog must not be retried item by item.
    this.#hasBatchFailed ||= batch.length > 1;
    wake(atMs + delayMs);
    if (error instanceof JobPostponed || !isFailure(error, signal)) return;
    const fields = { work: batch[0].name().subject, failures: count, delayMs, error: String(error) };
    logger.warn(`${source.name} failed; will retry`, fields);
  }

  #noteOutage(queue: WorkQueue<T>, { message }: EgressError): void {
    const atMs = this.#options.monotonicMs();
    const { count = 0, untilMs = 0 } = this.#outage ?? {};
    // Items that fail together count once.
    if (atMs < untilMs) return;
    const pauseMs = backoffMs(count + 1, OUTAGE);
    this.#outage = { count: count + 1, atMs, untilMs: atMs + pauseMs };
    const fields = { connection: queue.name, failures: count + 1, pauseMs, reason: message };
    this.#options.logger.warn("an external system is not responding: its tasks are queued", fields);
  }
}

function olderOf<P extends { readonly failedAtMs: number }>(a: P | undefined, b: P): P {
  return a && a.failedAtMs <= b.failedAtMs ? a : b;
}

/** Urgent work has its own group, so it does not wait for a slow attempt at the same item. */
function keyOf({ id, group }: DueWork): string {
  return group === undefined ? id : `${group} ${id}`;
}
