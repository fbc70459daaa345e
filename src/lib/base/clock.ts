/** Time, read in one place and passed as a dependency. */
export interface Clock {
  /** Unix time; may jump. For display, and for times that external systems check. */
  wallMs(): number;
  /** Never decreases, and is comparable between the threads of a process. */
  monotonicMs(): number;
}

/** Log time may differ from the wall clock (docs/decisions/time.md). */
export interface WallTime {
  /** Converts a log time for a response, or for a timestamp that decides nothing. */
  wallOf(logTimeMs: number): number;
}

/** Waits, at most until `signal` aborts. Never rejects. Passed as a dependency, so tests control time. */
export type Pause = (ms: number, signal?: AbortSignal) => Promise<void>;

/** Abort reason for a pause. Without a reason, `abort` creates an exception with a costly stack. */
export const PAUSE_ABORTED = "over";
