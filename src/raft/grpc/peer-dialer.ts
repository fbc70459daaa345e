// Opens connections to peers: a port, because another layer decides which certificates to trust.
import type { Duplex } from "node:stream";

/**
 * `refused`: no process listens there; `unreachable`: no response in time; `not-trusted`: the responding
 * process is not that peer; `unknown-peer`: its address is not known.
 */
export type DialFailure = "refused" | "unreachable" | "not-trusted" | "unknown-peer";

export class DialError extends Error {
  readonly failure: DialFailure;

  constructor(failure: DialFailure, reason: string) {
    super(reason);
    this.name = "DialError";
    this.failure = failure;
  }
}

export interface PeerDialer {
  /** An HTTP/2 connection to this very peer, within a bounded time. Rejects with a DialError. */
  dial(peer: number): Promise<Duplex>;
}
