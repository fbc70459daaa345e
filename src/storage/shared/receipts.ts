// Proves from a node's own log what became of a request that it forwarded (docs/decisions/receipts.md).
// A receipt is a ticket's ID, followed by the response if the request is complete, or by the use of a token
// that it has consumed. An ID is the Raft ID of the node that issued it (8 bytes) and 12 random bytes.
import { ByteReader } from "#lib/base/byte-reader.ts";
import { setUint64At } from "#lib/base/bytes.ts";
import type { IssuedTicket, Verdict } from "#lib/base/ticket-verdict.ts";
import type { EntryEvents, EventRingReader } from "./event-ring.ts";
import type { NodeStatus } from "./node-status.ts";

const TICKET_ID_BYTES = 20;
/** Precedes a use of a token. A response has a random nonce there. */
export const TOKEN_USE_MARK: Uint8Array = new Uint8Array(12);
/** The receipts of about 12,000 KV writes. */
export const RECEIPT_RING_BYTES = 4 * 1024 * 1024;
/** A ring drops a record that exceeds a quarter of its size. This leaves room for the headers of both. */
export const MAX_RECEIPT_BYTES = RECEIPT_RING_BYTES / 4 - 32;

interface Inquiry {
  readonly ticket: IssuedTicket;
  readonly isAwaited: () => boolean;
  readonly done: (verdict: Verdict) => void;
  /** What its receipts say so far. */
  latest?: Verdict;
  /** The ring was searched up to here. */
  position: number;
}

export interface ReceiptsOptions {
  readonly self: () => number;
  readonly ring: EventRingReader;
  readonly status: Pick<NodeStatus, "get">;
  readonly fillRandom: (bytes: Uint8Array) => void;
  /** Calls back after a few milliseconds. */
  readonly shortly: (callback: () => void) => void;
}

export function isReceiptFor(node: number, receipt: Uint8Array): boolean {
  return receipt.length >= TICKET_ID_BYTES && new ByteReader(receipt).u64() === node;
}

export class Receipts {
  readonly #options: ReceiptsOptions;
  /** By ticket ID. They share one search, because a lost leader leaves many. */
  readonly #inquiries = new Map<string, Inquiry>();

  constructor(options: ReceiptsOptions) {
    this.#options = options;
  }

  issue(): IssuedTicket {
    const { self, ring, status, fillRandom } = this.#options;
    const id = new Uint8Array(TICKET_ID_BYTES);
    fillRandom(id);
    setUint64At(id, 0, self());
    return { id, position: ring.end.position, term: status.get("term") };
  }

  /** Calls `done` once the log has a verdict, or `isAwaited` is false. */
  inquire(ticket: IssuedTicket, isAwaited: Inquiry["isAwaited"], done: Inquiry["done"]): void {
    if (this.#inquiries.size === 0) this.#options.shortly(() => this.#check());
    this.#inquiries.set(ticket.id.toHex(), { ticket, isAwaited, done, position: ticket.position });
  }

  #check(): void {
    const { ring, status, shortly } = this.#options;
    // Read before the ring, which then has all receipts of earlier terms.
    const appliedTerm = status.get("appliedTerm");
    const from = this.#inquiries
      .values()
      .filter(({ position }) => ring.holds(position))
      .reduce((first, { position }) => Math.min(first, position), ring.end.position);
    const page = ring.read(from, Number.POSITIVE_INFINITY);
    for (const receipt of page?.entries ?? []) this.#note(receipt);
    const settled: [Inquiry, Verdict][] = [];
    for (const [id, inquiry] of this.#inquiries) {
      const hasGap = !page || inquiry.position < from;
      const verdict = verdictOf(inquiry, { hasGap, isTermOver: appliedTerm > inquiry.ticket.term });
      inquiry.position = page?.next ?? from;
      if (!verdict) continue;
      this.#inquiries.delete(id);
      settled.push([inquiry, verdict]);
    }
    if (this.#inquiries.size > 0) shortly(() => this.#check());
    for (const [{ done }, verdict] of settled) done(verdict);
  }

  #note({ bytes }: EntryEvents): void {
    const inquiry = this.#inquiries.get(bytes.subarray(0, TICKET_ID_BYTES).toHex());
    if (inquiry && inquiry.latest?.kind !== "committed")
      inquiry.latest = meaningOf(bytes.slice(TICKET_ID_BYTES));
  }
}

function meaningOf(content: Uint8Array): Verdict {
  if (content.length === 0) return { kind: "incomplete" };
  const isUse = TOKEN_USE_MARK.every((byte, at) => content[at] === byte);
  return isUse
    ? { kind: "token-use", use: content.subarray(TOKEN_USE_MARK.length) }
    : { kind: "committed", response: content };
}

function verdictOf(
  { latest, isAwaited }: Inquiry,
  { hasGap, isTermOver }: { hasGap: boolean; isTermOver: boolean },
): Verdict | undefined {
  if (latest?.kind === "committed") return latest;
  if (!hasGap && !isTermOver && isAwaited()) return undefined;
  if (isTermOver && !hasGap) return latest ?? { kind: "not-committed" };
  return { kind: latest ? "incomplete" : "unknown" };
}
