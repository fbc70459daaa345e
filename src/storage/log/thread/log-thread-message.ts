import type { LogStateDump } from "../log-state.ts";

export type LogThreadRequest =
  /** Unsealed records (`draftWrites`). Their buffers are transferred. */
  | { readonly kind: "write"; readonly records: readonly Uint8Array[] }
  /** See `SegmentedLog.leave`. It gets no response. */
  | { readonly kind: "leave"; readonly segment: number }
  | { readonly kind: "close" };

/** Duration and size of one group, for metrics and for election timeouts that adapt to the disk. */
export interface GroupTiming {
  readonly requests: number;
  readonly records: number;
  readonly bytes: number;
  /** From the start of the group until it was durable; the last part of it in fdatasync. */
  readonly totalMicros: number;
  readonly syncMicros: number;
}

/** One request's share of a durable group. */
export interface DurableWrite {
  readonly positions: Float64Array;
  /** The sealed records. Their buffers are transferred back. */
  readonly records: readonly Uint8Array[];
}

export type LogThreadResponse =
  /** Sent once, first: the log is open in this state. `discarded` names damage that it got past. */
  | { readonly kind: "opened"; readonly state: LogStateDump; readonly discarded?: string | undefined }
  /** The oldest pending write requests are durable, one element each. */
  | { readonly kind: "durable"; readonly writes: readonly DurableWrite[]; readonly timing: GroupTiming }
  /** Last: nothing further will be durable, and the process must exit. */
  | { readonly kind: "failed"; readonly reason: string }
  | { readonly kind: "closed" };
