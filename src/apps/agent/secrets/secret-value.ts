// The states of a secret's value, and the pure transitions between them.
import type { VaultResponse, VaultSecret } from "#lib/templates/vault/dependency.ts";
import { leasedSecretOf } from "./leases.ts";

/** A certificate from an earlier run. A refresh checks it instead of requesting another. */
export interface Reuse {
  /** Hexadecimal, with colons. */
  readonly serial: string;
  /** When it must be replaced, by the monotonic clock. */
  readonly untilMs: number;
  /** Set until the server has confirmed the issuers: the destinations whose files supplied them. */
  readonly issuersFrom?: readonly string[] | undefined;
}

export interface Content {
  readonly response: VaultResponse;
  readonly reuse?: Reuse | undefined;
}

export type Value = Readonly<
  | { kind: "missing"; response?: undefined; reuse?: undefined }
  // From an earlier run. Templates get it only after an attempt to renew or check it.
  | ({ kind: "candidate"; from: "file" | "cache" } & Content)
  // A cached candidate that failed its renewal or check. Templates do not get it, even during an outage.
  | { kind: "rejected"; response: VaultResponse; reuse?: undefined }
  | ({ kind: "current" } & Content)
  // Its lease belongs to an earlier token. Templates still get it, but it is neither renewed nor saved.
  | { kind: "replacing"; response: VaultResponse; reuse?: undefined }
>;

export type ValueEvent =
  | { kind: "received"; content: Content }
  | { kind: "rejected" }
  | { kind: "request failed"; remainingLeaseMs: number }
  | { kind: "new token" };

export const MISSING: Value = { kind: "missing" };

export function nextValue(value: Value, event: ValueEvent): Value {
  if (event.kind === "received") return { ...event.content, kind: "current" };
  if (value.kind === "missing" || value.kind === "replacing") return value;
  const { kind, response, reuse } = value;
  switch (event.kind) {
    case "rejected":
      if (kind === "current") return { kind, response };
      return isFromServer(value) ? { kind: "rejected", response } : MISSING;
    case "request failed":
      return kind === "candidate" && event.remainingLeaseMs > 0
        ? { kind: "current", response, reuse }
        : value;
    case "new token":
      // The server revokes a lease with its token, even that of a certificate.
      if (leasedSecretOf(response) === undefined) return value;
      return kind === "current" ? { kind: "replacing", response } : MISSING;
  }
}

/** What templates get. */
export function usableResponse({ kind, response }: Value): VaultResponse | undefined {
  return kind === "current" || kind === "replacing" ? response : undefined;
}

/** @returns undefined unless the value has a lease of the current token */
export function ownLease({ kind, response }: Value): VaultSecret | undefined {
  return kind === "replacing" ? undefined : leasedSecretOf(response);
}

/** Whether a request has returned or confirmed the value, in this run or an earlier one. */
export function isFromServer(value: Value): boolean {
  return value.kind === "candidate" ? value.from === "cache" : value.kind !== "missing";
}
