// The state store as the apply loop uses it: callbacks instead of promises, so that the simulator can run the
// loop in virtual time. On any failure the owner stops the process, and no callback follows.
import type { StagedState } from "../../ordered-log.ts";
import type { RawRecord, StateWrite } from "../../state/applied-state.ts";
import type { StateMachine } from "../../state/state-machine.ts";

/** Records of one moment, in pages; an empty page is the end. */
export interface StateScan {
  next(done: (page: readonly RawRecord[]) => void): void;
}

/** The record as the log holds it. */
export interface RestoreEntry {
  readonly index: number;
  readonly term: number;
  readonly data: Uint8Array;
}

export interface StatePort {
  getRaw(key: string): Uint8Array | undefined;

  /** Atomic; readers see it when `done` is called. Need not be durable. */
  write(batch: readonly StateWrite[], done: () => void): void;

  /** Everything written before is durable when `done` is called. */
  flush(done: () => void): void;

  /**
   * Verifies the checksums of what was on disk at the start, which is much faster than a scan of all records.
   * `done` gets whether the data is intact, as far as checksums can tell.
   */
  check(done: (isSound: boolean) => void): void;

  /**
   * All raw records but the state machine's own, as they are now, unaffected by later writes.
   * @param isUrgent whether a caller waits for the scan; otherwise it yields most of the time to other work
   */
  scan(isUrgent: () => boolean): StateScan;

  /** Executes an entry that replaces this state with an archive, durably, atomically and permanently. */
  restore(entry: RestoreEntry, done: (machine: StateMachine) => void): void;

  /** Replaces this store's content with the staged one, durably, atomically and permanently. */
  install(staged: StagedState, done: (machine: StateMachine) => void): void;
}
