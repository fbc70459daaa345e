// A host may respond to an upload before it has read it. A client that has the whole response may stop
// sending or exit, so the end of a success response waits until the upload has reached the host.
import type { IncomingMessage, ServerResponse } from "node:http";
import { Transform } from "node:stream";
import type { WireResponse } from "#lib/client/transport.ts";
import { leaveUnread } from "#lib/http/streamed-body.ts";

const STALL_MS = 10_000;
const DISCARD_MS = 30_000;

/**
 * Call before responding. Some HTTP/1.1 clients, such as Python's, read the response only after they have
 * sent the whole body, and would lose it if the connection closed earlier.
 */
export function discardRest(incoming: IncomingMessage, outgoing: ServerResponse): void {
  leaveUnread(incoming, outgoing);
  if (incoming.httpVersionMajor !== 1 || incoming.complete || outgoing.shouldKeepAlive) return;
  const { socket } = incoming;
  const close = socket.destroySoon.bind(socket);
  // Node calls it after the last response of a connection.
  socket.destroySoon = () => {
    if (incoming.complete) return close();
    const deadline = setTimeout(close, DISCARD_MS).unref();
    socket.once("close", () => clearTimeout(deadline));
    incoming.unpipe().resume().once("end", close);
  };
}

/** @returns a wait until the upload completes, fails or stalls; `undefined` if there is no need to wait */
export function uploadWait(
  { status, headers, uploaded }: WireResponse,
  source: IncomingMessage,
): (() => Promise<void>) | undefined {
  // In a bidirectional stream, the client may keep sending until the response is complete.
  const isStream = [headers, source.headers].every((one) => one["content-length"] === undefined);
  if (uploaded === undefined || (status === 200 && isStream)) return undefined;
  return async () => {
    const stalled = Promise.withResolvers<void>();
    const timer = setTimeout(stalled.resolve, STALL_MS).unref();
    const onProgress = () => timer.refresh();
    source.on("data", onProgress);
    await Promise.race([uploaded, stalled.promise]);
    source.off("data", onProgress);
    clearTimeout(timer);
  };
}

/** @param length of the body, if declared. Then its last chunk completes the response */
export function withDelayedEnd(wait: () => Promise<void>, length = Infinity): Transform {
  let bytes = 0;
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      bytes += chunk.length;
      if (bytes < length) done(null, chunk);
      else void wait().then(() => done(null, chunk));
    },
    flush(done) {
      if (bytes < length) void wait().then(() => done());
      else done();
    },
  });
}
