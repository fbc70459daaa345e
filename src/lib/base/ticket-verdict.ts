// What forwarding asks storage about a request, and the result (docs/decisions/receipts.md).

export interface IssuedTicket {
  readonly id: Uint8Array;
  /** The only term in which its receipts may be appended. */
  readonly term: number;
  /** The end of the ring when it was issued. */
  readonly position: number;
}

export type Verdict =
  | { readonly kind: "committed"; readonly response: Uint8Array }
  /** It had no effect, and never will. */
  | { readonly kind: "not-committed" }
  /** Its only effect is this use of its token, and it will have no other. */
  | { readonly kind: "token-use"; readonly use: Uint8Array }
  /** It has begun, and its response is not recorded. */
  | { readonly kind: "incomplete" }
  | { readonly kind: "unknown" };
