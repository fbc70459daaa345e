// Buffers the bodies of HTTP/1.1 requests that wait for approval. An unread body pauses the socket, which
// hides a disconnect, so an approval would send requests that their clients have abandoned.
import type { IncomingMessage } from "node:http";
import { hasBody } from "#lib/http/read-body.ts";
import { BrokerRejection } from "./broker-rejection.ts";

const MAX_BODY_MIB = 8;
const MAX_TOTAL_MIB = 128;
const MIB = 2 ** 20;

export class WaitingBodies {
  readonly #reserved = new Map<IncomingMessage, number>();
  #totalBytes = 0;

  /** Call repeatedly during the wait. @param reason why the request waits. @throws BrokerRejection */
  hold(incoming: IncomingMessage, reason: BrokerRejection): void {
    // HTTP/2 reports a canceled stream even if its body is unread.
    if (incoming.httpVersionMajor !== 1 || !hasBody(incoming) || incoming.complete) return;
    const reject = (limit: string): never => {
      throw new BrokerRejection(reason.status, `${reason.message}; ${limit}, so retry after approval`);
    };
    if (incoming.readableLength >= MAX_BODY_MIB * MIB)
      reject(`the body exceeds the limit of ${MAX_BODY_MIB} MiB for a waiting request`);
    if (this.#reserved.has(incoming)) return;
    const bytes = Math.min(Number(incoming.headers["content-length"] ?? Infinity), MAX_BODY_MIB * MIB);
    if (this.#totalBytes + bytes > MAX_TOTAL_MIB * MIB)
      reject(`the bodies of waiting requests exceed the limit of ${MAX_TOTAL_MIB} MiB`);
    this.#reserved.set(incoming, bytes);
    this.#totalBytes += bytes;
    // Asking for more than has arrived consumes nothing, and makes the stream buffer that much.
    incoming.read(MAX_BODY_MIB * MIB);
  }

  release(incoming: IncomingMessage): void {
    this.#totalBytes -= this.#reserved.get(incoming) ?? 0;
    this.#reserved.delete(incoming);
  }
}
