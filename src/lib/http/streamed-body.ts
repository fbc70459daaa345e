// Bodies that are streamed to a handler, or never read. An upload may take any time, but each chunk must
// arrive in time. Node's whole-request timeout applies until a handler reads the first chunk, because the
// client may still be unauthenticated.
import type { IncomingMessage, ServerResponse } from "node:http";
import { constants, type Http2ServerRequest } from "node:http2";
import type { Socket } from "node:net";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import type { Deadlines } from "./deadlines.ts";
import { hasBody } from "./read-body.ts";

/** Requests whose per-chunk timeout replaces Node's whole-request timeout. */
const limited = new WeakSet<IncomingMessage>();

/**
 * @param silence limits the wait for each chunk
 * @throws VaultError timed_out, or invalid_request if the client aborts, from the iterator
 */
export function streamedBody(incoming: IncomingMessage, silence: Deadlines): AsyncIterable<Uint8Array> {
  // A handler that stops reading still responds, so the connection must stay open.
  const chunks: AsyncIterator<Uint8Array> = incoming.iterator({ destroyOnReturn: false });
  return {
    [Symbol.asyncIterator]: () => ({
      next() {
        limitsItself(incoming);
        return silence.within(chunks.next().catch(brokenOff), bodyTimedOut);
      },
      return: async () => (await chunks.return?.()) ?? { done: true, value: undefined },
    }),
  };
}

export function limitsItself(incoming: IncomingMessage): void {
  limited.add(incoming);
}

export function hasOwnLimits(incoming: IncomingMessage): boolean {
  return limited.has(incoming);
}

export function bodyTimedOut(): VaultError {
  return new VaultError("timed_out", "the request took too long to arrive");
}

function brokenOff(): never {
  throwInvalid("the request body ended early");
}

/** A remainder up to this size is skipped, and the connection stays open. */
const MAX_PASSED_OVER_BYTES = 65_536;
/** Closing immediately would reset the connection, and a client still sending would lose the response. */
const LINGER_MS = 2000;

/** Call before responding to a request whose body has not fully arrived, as after a rejection. */
export function leaveUnread(incoming: IncomingMessage, outgoing: ServerResponse): void {
  if (incoming.complete || !hasBody(incoming)) return;
  const { stream } = incoming as unknown as Partial<Http2ServerRequest>;
  if (stream) outgoing.once("finish", () => stream.close(constants.NGHTTP2_NO_ERROR));
  // The rest of an upload has no time limit, so it is not skipped.
  else if (!isShort(incoming) || hasOwnLimits(incoming)) closeAfterwards(incoming, outgoing);
}

/** Reads no further request from the connection and closes it after the response. */
export function closeAfterwards(incoming: IncomingMessage, outgoing: ServerResponse): void {
  outgoing.shouldKeepAlive = false;
  const { socket } = incoming;
  // Node calls it after the last response of a connection.
  socket.destroySoon = () => linger(socket);
  if (incoming.listenerCount("data") === 0) incoming.resume();
}

function linger(socket: Socket): void {
  socket.end();
  const deadline = setTimeout(() => socket.destroy(), LINGER_MS);
  socket.once("close", () => clearTimeout(deadline));
}

function isShort({ headers }: IncomingMessage): boolean {
  const declared = headers["content-length"];
  return declared !== undefined && Number(declared) <= MAX_PASSED_OVER_BYTES;
}
