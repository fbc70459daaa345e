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

/**
 * The leader did not respond. `not-executed`: the request had no effect and may be retried. `unknown`: it may
 * have reached the leader.
 */
export class ForwardError extends Error {
  readonly outcome: "not-executed" | "unknown";

  constructor(outcome: ForwardError["outcome"], reason: string) {
    super(reason);
    this.name = "ForwardError";
    this.outcome = outcome;
  }
}
