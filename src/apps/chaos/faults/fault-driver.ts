import type { LeaderChange } from "../cluster-watch.ts";
import type { RunHistory } from "../history/run-history.ts";
import type { Requester } from "../requester.ts";

export interface FaultRecord {
  readonly name: string;
  readonly description: string;
  readonly startMs: number;
  endMs: number;
}

export interface DriverContext {
  readonly requester: Requester;
  readonly history: RunHistory;
  /** The leaders observed so far. It grows during the run. */
  readonly leaders: readonly LeaderChange[];
  /** Aborted on Ctrl-C. */
  readonly interrupted: AbortSignal;
  /** Records a fault that starts now. Disposing of the result records its end. */
  readonly begin: (name: string, description: string) => Disposable;
  /** Reports a defect that no client can see as a violation. */
  readonly fail: (problem: string) => void;
}

/** Injects the faults of a run. The load stops when it resolves. @throws ChaosError */
export type FaultDriver = (context: DriverContext) => Promise<void>;
