/** Time, read in one place and passed as a dependency. */
export interface Clock {
  /**
   * Milliseconds since the Unix epoch; may jump. For display, a cluster's first log time, and what others
   * judge by their own clocks.
   */
  wallMs(): number;
  /** Milliseconds that only grow, comparable between the threads of a process. */
  monotonicMs(): number;
}

/** Waits, at most until `signal` aborts. Never rejects. Passed as a dependency, so tests control time. */
export type Pause = (ms: number, signal?: AbortSignal) => Promise<void>;

/** Ends a pause of which nobody hears. An abort without a reason makes an exception with a stack. */
export const PAUSE_ENDED = "over";
