// Signs CRLs (RFC 5280 §5). Entries are kept as DER, so that adding one does not re-encode a long list.
import { EXTENSIONS } from "./certificate.ts";
import { extension } from "./extensions.ts";
import { type Signer, signed } from "./signer.ts";
import { explicit, implicit, integer, sequence, TAGS, time } from "./write-der.ts";

const CRL_NUMBER = "2.5.29.20";
const REASON_CODE = "2.5.29.21";
const DELTA_INDICATOR = "2.5.29.27";
const VERSION_2 = integer(1);
/** Reason codes never written: unspecified (0), unassigned (7) and removeFromCRL (8) (§5.3.1). */
const UNUSED_REASONS: readonly number[] = [0, 7, 8];

export interface RevokedEntry {
  readonly serialNumber: Uint8Array;
  readonly revokedAtMs: number;
  /** 0: not given. */
  readonly reason?: number;
  /** DER of further extensions. */
  readonly extensions?: readonly Uint8Array[];
}

/** DER of one entry. */
export function writeRevokedEntry(entry: RevokedEntry): Uint8Array {
  const { serialNumber, revokedAtMs, reason = 0, extensions = [] } = entry;
  const hasReason = !UNUSED_REASONS.includes(reason);
  const all = hasReason
    ? [extension(REASON_CODE, integer(reason, TAGS.enumerated)), ...extensions]
    : extensions;
  return sequence(integer(serialNumber), time(revokedAtMs), ...(all.length > 0 ? [sequence(...all)] : []));
}

export interface RevocationListContent {
  /** DER of the issuer's name. */
  readonly issuer: Uint8Array;
  readonly issuerKeyId: Uint8Array;
  readonly thisUpdateMs: number;
  readonly nextUpdateMs: number;
  /** DER of the entries, one after another. */
  readonly entries: Uint8Array;
  readonly number: number;
  /** For a delta CRL, the number of its base CRL. */
  readonly baseNumber?: number | undefined;
  /** DER of further extensions. */
  readonly extensions?: readonly Uint8Array[];
}

/** @returns DER */
export function signRevocationList(content: RevocationListContent, signer: Signer): Promise<Uint8Array> {
  const {
    issuer,
    issuerKeyId,
    thisUpdateMs,
    nextUpdateMs,
    entries,
    number,
    baseNumber,
    extensions = [],
  } = content;
  const all = sequence(
    extension(EXTENSIONS.authorityKeyId, sequence(implicit(0, issuerKeyId))),
    extension(CRL_NUMBER, integer(number)),
    ...(baseNumber === undefined ? [] : [extension(DELTA_INDICATOR, integer(baseNumber), true)]),
    ...extensions,
  );
  const body = sequence(
    VERSION_2,
    signer.algorithm,
    issuer,
    time(thisUpdateMs),
    time(nextUpdateMs),
    // The field is absent from a list without entries (§5.1.2.6).
    ...(entries.length === 0 ? [] : [sequence(entries)]),
    explicit(0, all),
  );
  return signed(signer, body);
}
