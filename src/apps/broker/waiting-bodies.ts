// Buffers the bodies of HTTP/1.1 requests that wait for the cluster or for approval. An unread body pauses
// the socket, which hides a disconnect, so the proxy would send requests that their clients have abandoned.
import type { IncomingMessage } from "node:http";
import { hasBody } from "#lib/http/read-body.ts";
import { BrokerRejection } from "./broker-rejection.ts";

const MAX_BODY_MIB = 8;
const MAX_TOTAL_MIB = 128;
const MIB = 2 ** 20;
/** The cluster usually responds sooner, and the body then streams with a small buffer. */
const SHORT_WAIT_MS = 100;

export class WaitingBodies {
  readonly #reserved = new Map<IncomingMessage, number>();
  #totalBytes = 0;

  /** Leaves half of the total for approvals. A slow cluster is no reason to reject a large upload. */
  async during<T>(incoming: IncomingMessage, wait: Promise<T>): Promise<T> {
    const timer = setTimeout(() => this.#buffer(incoming, MAX_TOTAL_MIB / 2), SHORT_WAIT_MS);
    try {
      return await wait;
    } finally {
      clearTimeout(timer);
      this.#totalBytes -= this.#reserved.get(incoming) ?? 0;
      this.#reserved.delete(incoming);
    }
  }

  /** Call repeatedly while a wait of `during` is for approval. @throws BrokerRejection above a limit */
  requireBuffered(incoming: IncomingMessage, { status, message }: BrokerRejection): void {
    const limit = this.#buffer(incoming, MAX_TOTAL_MIB);
    if (limit) throw new BrokerRejection(status, `${message}; ${limit}, so retry after approval`);
  }

  /** @returns the limit that prevents it */
  #buffer(incoming: IncomingMessage, totalMib: number): string | undefined {
    // HTTP/2 reports a canceled stream even if its body is unread.
    if (incoming.httpVersionMajor !== 1 || !hasBody(incoming) || incoming.complete) return undefined;
    if (incoming.readableLength >= MAX_BODY_MIB * MIB)
      return `the body exceeds the limit of ${MAX_BODY_MIB} MiB for a waiting request`;
    if (this.#reserved.has(incoming)) return undefined;
    const bytes = Math.min(Number(incoming.headers["content-length"] ?? Infinity), MAX_BODY_MIB * MIB);
    if (this.#totalBytes + bytes > totalMib * MIB)
      return `the bodies of waiting requests exceed the limit of ${totalMib} MiB`;
    this.#reserved.set(incoming, bytes);
    this.#totalBytes += bytes;
    // Asking for more than has arrived consumes nothing, and makes the stream buffer that much.
    incoming.read(MAX_BODY_MIB * MIB);
    return undefined;
  }
}
