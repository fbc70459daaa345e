/** A client's operation on one register. No two writes share a value; 0 means absent. */
export interface Operation {
  readonly client: number;
  readonly key: string;
  readonly kind: "read" | "write" | "cas";
  /** The value that a check-and-set requires. */
  readonly expected: number;
  /** The value that was read or written. */
  readonly value: number;
  /** Position in the order of all request starts and ends. */
  readonly begunAt: number;
  /** Infinity if the outcome is unknown. */
  readonly endedAt: number;
}
