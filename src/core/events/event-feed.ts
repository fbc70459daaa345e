// Delivers the events of this node's ring to the subscribers of this thread. Each subscriber has its own
// position in the ring; those at the same position share decoding and filtering. A subscriber that is too
// slow is disconnected with the cursor of the first event that it missed.
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Clock, Pause } from "#lib/base/clock.ts";
import type { EventRingReader } from "#storage/shared/event-ring.ts";
import type { Acl } from "../model/acl.ts";
import { type Cursor, tooOld, writeCursor } from "./cursor.ts";
import { type EventMessage, type MessageOrigin, messagesOf } from "./event-message.ts";
import { type EventBatch, EventPage, type IsHidden } from "./event-page.ts";
import type { Subscription } from "./subscription.ts";

export interface Subscriber {
  readonly subscription: Subscription;
  /** Current permissions, relative to the root namespace. @throws VaultError: invalid token, or sealed */
  rights(): Acl;
  /** @returns false if the subscriber accepts no more events until `resume` is called */
  take(batch: EventBatch): boolean;
  /** Called after a while without events. */
  idle(cursor: string): void;
  /** Closes the subscription. @param cursor of the first event that was not delivered */
  end(error: unknown, cursor: string): void;
}

export interface EventFeedOptions {
  readonly ring: EventRingReader;
  readonly pause: Pause;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly origin: () => MessageOrigin;
  readonly isHidden?: IsHidden;
}

interface Following {
  readonly subscriber: Subscriber;
  /** The cluster epoch whose log `next` refers to. A DR failover reuses its indexes. */
  readonly lineage: string;
  position: number;
  next: Cursor;
  isBlocked: boolean;
  /** Whether the current page takes too long to check in one turn. */
  isSlow?: boolean;
  /** When the subscriber was last sent anything. */
  sentAtMs: number;
}

export interface Subscribed {
  readonly cursor: string;
  /** Signals that the subscriber accepts events again. */
  resume(): void;
  cancel(): void;
}

/** Events are batched for this long, which saves much CPU time. */
const LEAST_COLLECT_MS = 100;
/** Batching grows with the number of subscribers, to keep delivery at about 1% of the thread's time. */
const MAX_COLLECT_MS = 1000;
const COLLECTING_PER_WORK = 100;
/** Other requests wait at most this long for the thread. */
const SLICE_MS = 2;
/** Far above the usual time for a page, whose result subscribers can then share. */
const MAX_CHOICE_MS = 20;
const IDLE_MS = 10_000;
/** Heartbeats are this much later at most. Some load balancers close idle connections after 20 seconds. */
const IDLE_CHECK_MS = 2500;
const PAGE_BYTES = 256 * 1024;
const MAX_PAGES = 8;
/** Limit for this thread. */
const MAX_SUBSCRIBERS = 10_000;

export class EventFeed {
  readonly #options: EventFeedOptions;
  readonly #all = new Set<Following>();
  readonly #pages = new Map<number, EventPage>();
  #wake = new AbortController();
  #isRunning = false;
  /** Events before this position are being delivered. */
  #until = 0;
  /** Events are collected until this time. */
  #collectedAtMs = 0;

  constructor(options: EventFeedOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#all.size;
  }

  get isFull(): boolean {
    return this.#all.size >= MAX_SUBSCRIBERS;
  }

  /** Whether the ring still contains all events since `from`. */
  holds(from: Cursor): boolean {
    return this.#options.ring.positionOf(from.index) !== undefined;
  }

  /** @param from absent: only new events. @throws VaultError gone */
  follow(subscriber: Subscriber, from?: Cursor): Subscribed {
    const { ring } = this.#options;
    const { end } = ring;
    const position = from ? ring.positionOf(from.index) : end.position;
    if (position === undefined) throw tooOld();
    const next = from ?? { index: end.index + 1, skip: 0 };
    const sentAtMs = this.#options.clock.monotonicMs();
    const { lineage } = this.#options.origin();
    const following: Following = { subscriber, lineage, position, next, isBlocked: false, sentAtMs };
    this.#all.add(following);
    void this.#run();
    this.#wake.abort();
    const cursorOf = (): string => this.#cursorOf(following);
    return {
      get cursor() {
        return cursorOf();
      },
      resume: () => {
        if (!following.isBlocked) return;
        following.isBlocked = false;
        this.#wake.abort();
      },
      cancel: () => {
        this.#all.delete(following);
        if (this.#all.size === 0) this.#wake.abort();
      },
    };
  }

  /** Call when `isHidden` may decide differently: pages cache its results. */
  forgetPages(): void {
    this.#pages.clear();
  }

  /** Closes all subscriptions when the node is sealed or stops. */
  close(error: unknown): void {
    for (const following of [...this.#all]) this.#end(following, error);
    this.#wake.abort();
  }

  async #run(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#until = this.#options.ring.end.position;
    while (this.#all.size > 0) {
      await this.#waitForEvents();
      await this.#deliver();
    }
    this.#pages.clear();
    this.#isRunning = false;
  }

  /** Waits for events to deliver, for slow subscribers, or until tokens and connections are checked. */
  async #waitForEvents(): Promise<void> {
    const { ring, pause, clock } = this.#options;
    if (this.#wake.signal.aborted) this.#wake = new AbortController();
    const wake = this.#wake;
    if ([...this.#all].some((one) => isBehind(one, this.#until))) return;
    if (ring.end.position === this.#until) {
      const check = pause(IDLE_CHECK_MS, wake.signal).then(() => wake.abort());
      await ring.changed(this.#until, wake.signal);
      wake.abort();
      await check;
      this.#collectFor(LEAST_COLLECT_MS);
    } else {
      await pause(this.#collectedAtMs - clock.monotonicMs(), wake.signal);
      if (clock.monotonicMs() >= this.#collectedAtMs) this.#until = ring.end.position;
    }
  }

  #collectFor(ms: number): void {
    this.#collectedAtMs = Math.max(this.#collectedAtMs, this.#options.clock.monotonicMs() + ms);
  }

  /** Delivers one page per turn to each subscriber, until all have the collected events. */
  async #deliver(): Promise<void> {
    const { clock, ring } = this.#options;
    let collectAtMs = clock.monotonicMs() + MAX_COLLECT_MS;
    let workMs = 0;
    for (let isMore = true; isMore;) {
      isMore = false;
      let beganMs = clock.monotonicMs();
      // A subscriber with a slow filter must not hold back new events from the others.
      if (beganMs >= collectAtMs) {
        this.#until = ring.end.position;
        collectAtMs = beganMs + MAX_COLLECT_MS;
      }
      for (const following of this.#all) {
        isMore = this.#serve(following, this.#until) || isMore;
        const tookMs = clock.monotonicMs() - beganMs;
        if (tookMs < SLICE_MS) continue;
        workMs += tookMs;
        await nextTurn();
        beganMs = clock.monotonicMs();
      }
      workMs += clock.monotonicMs() - beganMs;
      if (isMore) await nextTurn();
    }
    this.#collectFor(Math.min(MAX_COLLECT_MS, workMs * COLLECTING_PER_WORK));
  }

  /** @returns whether the subscriber has more events before `until` */
  #serve(following: Following, until: number): boolean {
    const { subscriber, position, sentAtMs } = following;
    const { ring, clock } = this.#options;
    try {
      if (!ring.holds(position) || following.lineage !== this.#options.origin().lineage) throw tooOld();
      const isWaiting = !isBehind(following, until);
      if (isWaiting && clock.monotonicMs() - sentAtMs < IDLE_MS) return false;
      const acl = subscriber.rights();
      const page = isWaiting ? undefined : this.#pageAt(position);
      this.#notify(following, page ? this.#nextBatch(following, page, acl) : []);
      return isBehind(following, until);
    } catch (error) {
      this.#end(following, error);
      return false;
    }
  }

  /**
   * Regular expressions and slow checks run for one time slice; the rest of the page follows in later turns.
   * Regular expressions see only events that the subscriber may receive, so that neither an error nor a
   * delay reveals other events.
   */
  #nextBatch(following: Following, page: EventPage, acl: Acl): EventBatch {
    const { subscription } = following.subscriber;
    const { clock } = this.#options;
    const lateMs = clock.monotonicMs() + MAX_CHOICE_MS;
    const isLate = (): boolean => clock.monotonicMs() > lateMs;
    const chosen = following.isSlow ? undefined : page.choose(subscription, acl, isLate);
    following.isSlow = chosen === undefined;
    const unseen = withoutSeen(chosen ?? page.messages, following.next);
    if (chosen && !subscription.hasPatterns) {
      this.#advance(following, page);
      return unseen;
    }
    const deadlineMs = clock.monotonicMs() + SLICE_MS;
    const batch: EventMessage[] = [];
    for (const message of unseen) {
      const isChosen = chosen !== undefined || page.selects(message, subscription, acl);
      if (isChosen && subscription.passesFilter(message)) batch.push(message);
      if (clock.monotonicMs() < deadlineMs) continue;
      following.next = message.cursor;
      return batch;
    }
    this.#advance(following, page);
    return batch;
  }

  #advance(following: Following, { next, messages }: EventPage): void {
    following.position = next;
    following.isSlow = false;
    const last = messages.at(-1);
    if (last && last.index >= following.next.index) following.next = last.cursor;
  }

  #notify(following: Following, batch: EventBatch): void {
    const { subscriber, sentAtMs } = following;
    const nowMs = this.#options.clock.monotonicMs();
    if (batch.length === 0 && nowMs - sentAtMs < IDLE_MS) return;
    following.sentAtMs = nowMs;
    if (batch.length > 0) following.isBlocked = !subscriber.take(batch);
    else subscriber.idle(this.#cursorOf(following));
  }

  #pageAt(position: number): EventPage {
    const known = this.#pages.get(position);
    if (known) return known;
    const read = this.#options.ring.read(position, PAGE_BYTES);
    if (!read) throw tooOld();
    const origin = this.#options.origin();
    const messages = read.entries.flatMap((entry) => messagesOf(entry, origin));
    const page = new EventPage(messages, read.next, this.#options.isHidden);
    // A page at the end of the ring is not cached, since entries may follow.
    if (read.next === position) return page;
    this.#pages.set(position, page);
    const oldest = this.#pages.keys().next();
    if (this.#pages.size > MAX_PAGES && !oldest.done) this.#pages.delete(oldest.value);
    return page;
  }

  /** Advances when the subscriber is caught up, so that an idle subscriber's cursor does not expire. */
  #cursorOf({ lineage, position, next }: Following): string {
    const { end } = this.#options.ring;
    const isAtEnd = end.position === position && end.index >= next.index;
    return writeCursor(isAtEnd ? { index: end.index + 1, skip: 0 } : next, lineage);
  }

  #end(following: Following, error: unknown): void {
    if (!this.#all.delete(following)) return;
    following.subscriber.end(error, this.#cursorOf(following));
  }
}

/** Whether the subscriber has more events before `until`. */
function isBehind({ isBlocked, position }: Following, until: number): boolean {
  return !isBlocked && position < until;
}

/** A cursor may point into the middle of an entry, or to one that this node has not applied yet. */
function withoutSeen(batch: EventBatch, next: Cursor): EventBatch {
  const isNew = ({ index, at }: EventMessage): boolean =>
    index > next.index || (index === next.index && at >= next.skip);
  const [first] = batch;
  return first === undefined || isNew(first) ? batch : batch.filter(isNew);
}
