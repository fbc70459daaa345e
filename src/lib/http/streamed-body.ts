// Bodies that are not read as a whole: uploads that a handler reads in chunks, and bodies that nobody reads.
//
// An upload may take any time, but each chunk must come in time. Node's time limit for the whole request is
// ignored from the first chunk that a handler reads. Until then it holds, because the client may not be
// identified yet.
import type { IncomingMessage, ServerResponse } from "node:http";
import { constants, type Http2ServerRequest } from "node:http2";
import type { Socket } from "node:net";
import { throwInvalidRequest, VaultError } from "#lib/base/vault-error.ts";
import type { Deadlines } from "./deadlines.ts";
import { hasBody } from "./read-body.ts";

/** Requests whose body has time limits of its own, in place of Node's for the whole request. */
const limited = new WeakSet<IncomingMessage>();

/**
 * @param silence limits the time until the next chunk. After it the iterator throws VaultError timed_out; it
 * throws
 *   invalid_request when the client ends the request early
 */
export function streamedBody(incoming: IncomingMessage, silence: Deadlines): AsyncIterable<Uint8Array> {
  // A handler that stops reading still answers, so the connection must stay open.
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
  throwInvalidRequest("the request body ended early");
}

/** A shorter rest of a body is skipped, and the connection stays open. */
const MAX_PASSED_OVER_BYTES = 65_536;
/** To close at once would reset the connection, and a client that still sends would lose the answer. */
const LINGER_MS = 2000;

/** To be called before an answer is written while the body has not arrived, as after a refusal. */
export function leaveUnread(incoming: IncomingMessage, outgoing: ServerResponse): void {
  if (incoming.complete || !hasBody(incoming)) return;
  const { stream } = incoming as unknown as Partial<Http2ServerRequest>;
  if (stream) outgoing.once("finish", () => stream.close(constants.NGHTTP2_NO_ERROR));
  // Nothing limits the time of an upload's rest any more, so it is not skipped.
  else if (!isShort(incoming) || hasOwnLimits(incoming)) closeAfterwards(incoming, outgoing);
}

/** Reads no further request from the connection and closes it after the answer. */
export function closeAfterwards(incoming: IncomingMessage, outgoing: ServerResponse): void {
  outgoing.shouldKeepAlive = false;
  const { socket } = incoming;
  // Node calls it after the last answer of a connection.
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
