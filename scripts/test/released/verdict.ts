// Matches the differences from the previous release with those that were accepted.
import { sha256 } from "#lib/crypto/sha256.ts";

export interface Difference {
  /** `chart` or `metrics`. */
  readonly source: string;
  /** A field of a manifest, or a metric. */
  readonly subject: string;
  readonly error: string;
}

export interface AcceptedDifference extends Difference {
  /** The commit of the release that behaved differently. */
  readonly baseline: string;
  /** What users gain, or why no correct program breaks. */
  readonly reason: string;
}

export interface Verdict {
  readonly breaks: Difference[];
  readonly unused: AcceptedDifference[];
}

/** Stands for an error that is too long to list, such as a whole configuration file. */
function digestOf(error: string): string {
  return sha256(error).toHex().slice(0, 12);
}

/** Entries that share a reason. @param errors or their digests, by subject */
export function inChart(
  baseline: string,
  reason: string,
  errors: Readonly<Record<string, readonly string[]>>,
): AcceptedDifference[] {
  return Object.entries(errors).flatMap(([subject, all]) =>
    all.map((error) => ({ baseline, source: "chart", subject, error, reason })),
  );
}

export function judge(
  found: readonly Difference[],
  accepted: readonly AcceptedDifference[],
  baseline: string,
): Verdict {
  const covers = (entry: AcceptedDifference, { source, subject, error }: Difference): boolean =>
    entry.baseline === baseline &&
    entry.reason !== "" &&
    entry.source === source &&
    entry.subject === subject &&
    (entry.error === error || entry.error === digestOf(error));
  return {
    breaks: found.filter((one) => !accepted.some((entry) => covers(entry, one))),
    unused: accepted.filter((entry) => !found.some((one) => covers(entry, one))),
  };
}
