// A request and its response, as every listener's handlers see them.
import type { IncomingMessage, ServerResponse } from "node:http";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";

export interface Exchange {
  incoming: IncomingMessage;
  outgoing: ServerResponse;
}

export interface HttpResponse {
  status: number;
  contentType: string | undefined;
  body: Uint8Array | ReadableStream<Uint8Array> | undefined;
  headers?: Readonly<Record<string, string>> | undefined;
  /** Each needs a separate `Set-Cookie` header: they cannot be joined. */
  cookies?: readonly string[] | undefined;
}

/** Serves one request. @throws VaultError to reject it */
export type ExchangeHandler = (exchange: Exchange) => MaybePromise<HttpResponse>;
