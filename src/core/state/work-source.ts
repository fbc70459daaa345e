// A kind of queued leader work. A source lists its due items and performs them. `WorkRunner` decides when.
import type { Backoff } from "#lib/base/backoff.ts";
import type { KeyArea } from "#storage/key-areas.ts";
import type { Work, WorkGuard } from "./work-guard.ts";

export interface DueWork extends Work {
  /** Shared by items that tend to be slow together, such as the leases of a role. Others overtake them. */
  readonly group?: string;
  /** Starts even if its queue is full or its external system is down. It must be listed first. */
  readonly isUrgent?: boolean;
  /** Gives the item up if it has crashed a leader. Without this, such an item is retried. */
  readonly abandon?: (() => Promise<void>) | undefined;
}

/** Items that share a limit and an external system. No queue delays another. */
export interface WorkQueue<T> {
  readonly id: string;
  /** Of the connection to that system. */
  readonly name?: string;
  /** The due items, in the order in which they should start. */
  pages(): AsyncIterable<readonly T[]> | Iterable<readonly T[]>;
}

export interface WorkRound extends Pick<WorkGuard, "isSuspect"> {
  /** Whether this node has just begun or resumed the work, so that what it remembers may be outdated. */
  readonly isFirst: boolean;
}

export interface WorkSource<T extends DueWork> {
  /** For the log, such as "a job". */
  readonly name: string;
  readonly everyMs: number;
  /** A change to these records starts a round early. */
  readonly watches?: { readonly area: KeyArea; readonly key?: string };
  /** How many calls of `perform` may run together, and how many items each may get. */
  readonly limits: { readonly perQueue: number; readonly perGroup?: number; readonly batch?: number };
  readonly retry: Backoff;
  queues(round: WorkRound): Promise<readonly WorkQueue<T>[]>;
  /**
   * Must be safe to repeat, and leaves an item due if it throws.
   * @param items from one page
   * @throws EgressError if the queue's external system does not respond
   */
  perform(items: readonly [T, ...T[]], signal: AbortSignal): Promise<void>;
  /** Does the part of an item that cannot wait while its group is slow. */
  anticipate?(item: T): Promise<void>;
}
