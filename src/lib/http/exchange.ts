// One request and its answer, as any program of this server sees them.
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
  /** Each in a `Set-Cookie` header of its own: they cannot be joined. */
  cookies?: readonly string[] | undefined;
}

/** Answers one request. @throws VaultError for every refusal */
export type ExchangeHandler = (exchange: Exchange) => MaybePromise<HttpResponse>;
