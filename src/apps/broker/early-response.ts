// A host may accept an upload before it has read it. A client that has the whole response may stop sending
// or exit, so the end of such a response waits until the upload has reached the host.
import type { IncomingMessage } from "node:http";
import { Transform } from "node:stream";
import type { WireResponse } from "#lib/client/transport.ts";

const STALL_MS = 10_000;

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
