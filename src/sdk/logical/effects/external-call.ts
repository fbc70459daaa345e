// Work on another server. A handler may run several times, and before it is proved that this node leads, so
// it must not change anything outside. An act runs once, after a commit has recorded what it is about to do.
import type { ReadStorageView } from "../storage-view.ts";
import type { ReadCredentials } from "./credentials.ts";

/** The surroundings of one act. */
export interface ExternalCall {
  /**
   * Aborts at the deadline, when the client is gone, when this node no longer leads, and when it is sealed.
   * Close the connection then: whatever was sent may still be executed, and the core takes care of that.
   */
  readonly signal: AbortSignal;
  /** Milliseconds until the deadline. Give it to the other server too, as `statement_timeout` or the like. */
  remainingMs(): number;
  /** The mount's data as they are now. */
  readonly storage: ReadStorageView;
  readonly cachedStorage: ReadStorageView;
  readonly credentials: ReadCredentials;
}

export type Rejection =
  /**
   * The server says no, as for a missing privilege or a wrong statement, and nothing has changed there. After
   * six refusals a lease is given up as irrevocable.
   */
  | "refused"
  /** The same, after a part was executed. */
  | "half done"
  /** An account of this name exists that is not the lease's own. Nothing is dropped. */
  | "taken"
  /** It does not know the account, and may hear of it from its other servers: it is asked until then. */
  | "not yet known"
  /** The account is dropped, but would be back after a restart of its server: it has to be dropped again. */
  | "not kept";

/**
 * The other server's answer, in a sentence that is shown to clients and holds no secret. Anything else that
 * an act throws (an `EgressError`, an abort) means that no answer came: it is tried again without an end,
 * and the queue of the server pauses.
 */
export class RejectedCallError extends Error {
  readonly rejection: Rejection;

  constructor(rejection: Rejection, message: string, options?: { cause?: unknown }) {
    super(message, options);
    this.name = "RejectedCallError";
    this.rejection = rejection;
  }
}
