// Decides whether a listener needs another certificate.
import { sameBytes } from "#lib/base/bytes.ts";
import { type ListenerCertificate, leafOf, namesOf } from "./certificate-file.ts";
import type { IssuingAuthority } from "./issuing-authority.ts";

export interface RequiredCertificate {
  readonly names: readonly string[];
  /** The CA that issues it. */
  readonly authority: Pick<IssuingAuthority, "certificate" | "isRevoked">;
}

/** Renewal after this part of a certificate's life, as ACME clients do, and earlier by a random part. */
const RENEWED_AT = 2 / 3;
const SPREAD = 1 / 20;
/** If less than this part of its life remains, a failed renewal is an error. */
const URGENT_AT = 5 / 6;

/**
 * Why the certificate must be replaced now; `undefined`: not yet.
 * @param spread 0 to 1, so that not all nodes renew at once
 */
export function renewalReason(
  current: ListenerCertificate,
  required: RequiredCertificate,
  { nowMs, spread }: { readonly nowMs: number; readonly spread: number },
): string | undefined {
  const leaf = leafOf(current);
  const [authority] = current.authorities;
  if (!authority || !sameBytes(authority, required.authority.certificate))
    return "the issuing CA has changed";
  if (required.authority.isRevoked(leaf.serialNumber)) return "it was revoked";
  const names = namesOf(leaf);
  if (!required.names.every((name) => names.includes(name))) return "it is missing a requested name";
  return partOfLife(current, nowMs) >= RENEWED_AT - spread * SPREAD ? "it expires soon" : undefined;
}

export function isUrgent(current: ListenerCertificate, nowMs: number): boolean {
  return partOfLife(current, nowMs) >= URGENT_AT;
}

function partOfLife(current: ListenerCertificate, nowMs: number): number {
  const { madeAtMs } = current;
  return (nowMs - madeAtMs) / (leafOf(current).notAfterMs - madeAtMs);
}
