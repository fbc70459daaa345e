// A connection of the load, whatever its protocol: one request under way at a time.
import type { RequestParts } from "./request-parts.ts";

/** A request made beforehand: a bench must not measure its own string building. */
export interface PreparedRequest {
  parts: RequestParts;
  bytes: Buffer;
}

export interface LoadClient {
  /** The last response asked the client to reconnect. */
  readonly isDismissed: boolean;
  /** @returns the status of the answer */
  send(request: PreparedRequest): Promise<number>;
  close(): void;
}
