export interface LinkLimits {
  /** The peer must have agreed to a new stream within this time. */
  readonly helloMs: number;
  /** The same after repeated failures, and for the side that accepts the stream. */
  readonly maxHelloMs: number;
  readonly pingMs: number;
  /** A connection silent for this long is closed. */
  readonly silenceMs: number;
  /** Messages beyond this backlog are dropped; Raft resends them. */
  readonly maxBufferedBytes: number;
  /** Messages of one turn are put into frames of about this size. */
  readonly frameBytes: number;
  /** The largest frame that is accepted: one entry of the largest size, with some margin. */
  readonly maxFrameBytes: number;
}

const MIB = 1024 * 1024;

export const DEFAULT_LINK_LIMITS: LinkLimits = {
  helloMs: 5000,
  maxHelloMs: 40_000,
  pingMs: 1000,
  silenceMs: 3000,
  maxBufferedBytes: 24 * MIB,
  frameBytes: MIB,
  maxFrameBytes: 10 * MIB,
};
