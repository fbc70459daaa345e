// Work on an external system. A handler may be retried, and runs before leadership is confirmed, so it must
// have no external effects. An external call runs once, after a commit has recorded its intent.
import type { ReadStorageView } from "../storage-view.ts";
import type { ReadCredentials } from "./credentials.ts";

/** The context of one external call. */
export interface ExternalCall {
  /**
   * Aborts on deadline, client disconnect, loss of leadership or seal. Close the connection then; the core
   * handles commands that may still execute.
   */
  readonly signal: AbortSignal;
  /** Pass it to the external system too, for example as `statement_timeout`. */
  remainingMs(): number;
  /** The mount's current data. */
  readonly storage: ReadStorageView;
  readonly cachedStorage: ReadStorageView;
  readonly credentials: ReadCredentials;
}

export type Rejection =
  /**
   * The server rejected the call (missing privilege, invalid statement) and changed nothing. After six
   * rejections a lease becomes irrevocable.
   */
  | "refused"
  /** Rejected after partial execution. */
  | "half done"
  /** An account with this name exists but does not belong to the lease. Nothing is dropped. */
  | "taken"
  /** The account may not have replicated to this server yet; the call is retried until it would have. */
  | "not yet known"
  /** The account must be dropped again: its cleanup has failed, or a server restart would restore it. */
  | "not kept";

/**
 * The external system's rejection. Clients see the message, so it must hold no secret. Any other error (an
 * `EgressError`, an abort) means no response: the call is retried indefinitely and the server's queue pauses.
 */
export class RejectedCallError extends Error {
  readonly rejection: Rejection;

  constructor(rejection: Rejection, message: string, options?: { cause?: unknown }) {
    super(message, options);
    this.name = "RejectedCallError";
    this.rejection = rejection;
  }
}
