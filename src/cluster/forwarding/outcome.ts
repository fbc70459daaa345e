/** The member that requests are forwarded to. */
export interface Leader {
  /** Raft ID. */
  readonly id: number;
  /** "" while it is not known. */
  readonly apiAddress: string;
  /** It has no cluster port, so clients are redirected to it. */
  readonly isRedirectOnly?: boolean;
  /** No leader is known, and this voter may be it. */
  readonly isGuess?: boolean;
}

/** A response from the leader. The client gets it unchanged. */
export class RelayedResponse {
  readonly status: number;
  readonly contentType: string | undefined;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array | undefined;

  constructor(response: Pick<RelayedResponse, "status" | "contentType" | "headers" | "body">) {
    this.status = response.status;
    this.contentType = response.contentType;
    this.headers = response.headers;
    this.body = response.body;
  }
}

/** The client is told to send the request to the leader itself (307). */
export class Redirection {
  /** Scheme and authority, without a path. */
  readonly apiAddress: string;

  constructor(apiAddress: string) {
    this.apiAddress = apiAddress;
  }
}

/** A 0.7.0 leader takes no forwarded uploads. Nothing was sent. */
export class UploadDeclined extends Error {}

/**
 * The leader did not report a result. The outcomes:
 * - `not-executed`: the request was not sent, or was declined. It may be retried.
 * - `not-committed`: the leader was lost, and the log proves that the request had no effect.
 * - `unknown`: it may have reached the leader.
 * - `in-log`: the same, but the request has a ticket.
 */
export class ForwardError extends Error {
  readonly outcome: "not-executed" | "not-committed" | "unknown" | "in-log";
  /** Set if the leader responded. Its 409 goes to the client if the log proves nothing more. */
  readonly response: RelayedResponse | undefined;

  constructor(outcome: ForwardError["outcome"], reason: string, response?: RelayedResponse) {
    super(reason);
    this.name = "ForwardError";
    this.outcome = outcome;
    this.response = response;
  }
}
