// A body over SMALL_BODY_BYTES stays unread until the body budget has room; its time limit starts then. It
// holds that room until the response is sent, since the parsed body takes memory too.

import type { Http2ServerRequest } from "node:http2";
import { andThen, type MaybePromise } from "#lib/base/maybe-promise.ts";
import type { BodyBudget } from "./body-budget.ts";
import type { Exchange } from "./exchange.ts";
import { WINDOW_BYTES } from "./limits.ts";
import {
  type BodyLimit,
  checkDeclaredLength,
  declaredLength,
  readBody,
  SMALL_BODY_BYTES,
} from "./read-body.ts";
import { limitsItself } from "./streamed-body.ts";

export function declaresLargeBody({ incoming }: Pick<Exchange, "incoming">): boolean {
  return (declaredLength(incoming) ?? 0) > SMALL_BODY_BYTES;
}

export function waitForRoom(exchange: Exchange, bytes: number, budget: BodyBudget): MaybePromise<void> {
  const { incoming, outgoing } = exchange;
  if (declaresLargeBody(exchange)) limitsItself(incoming);
  // All requests share the socket of HTTP/2, so its stream tells whether the client is still there.
  const { stream } = incoming as unknown as Partial<Http2ServerRequest>;
  const channel = stream ?? incoming.socket;
  return andThen(
    budget.take(bytes, () => channel.destroyed, Math.min(bytes, stream ? WINDOW_BYTES : SMALL_BODY_BYTES)),
    (release) => {
      if (channel.destroyed) release();
      else outgoing.once("close", release);
    },
  );
}

/** Sends `100 Continue` to a client that is waiting for it. */
export function goOn({ incoming, outgoing }: Exchange): void {
  if (incoming.headers.expect !== undefined) outgoing.writeContinue();
}

/** Reads the whole body, for a handler that needs no earlier checks. @throws VaultError */
export function readInTurn(
  exchange: Exchange,
  limit: BodyLimit,
  budget: BodyBudget,
): MaybePromise<Uint8Array> {
  const { incoming } = exchange;
  checkDeclaredLength(incoming, limit);
  const begin = (bytes: number) => andThen(waitForRoom(exchange, bytes, budget), () => limit);
  const read = () => {
    goOn(exchange);
    return readBody(incoming, { limit, parse: (body) => body, grown: () => begin(limit.bytes) });
  };
  const declared = declaredLength(incoming) ?? 0;
  return declared > SMALL_BODY_BYTES ? andThen(begin(declared), read) : read();
}
