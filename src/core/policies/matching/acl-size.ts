// Estimates the heap size of compiled rules, for the limit on cached data.

import type { Grant } from "./grant.ts";
import type { PolicyRules, RuleTable } from "./rule-table.ts";

const BYTES_PER_RULE = 256;
const BYTES_PER_SEGMENT = 64;
const BYTES_PER_PARAMETER = 64;
const BYTES_PER_VALUE = 16;
/** A table's reference to a rule, and its link in the index. */
const BYTES_PER_REFERENCE = 12;

/** A parsed and compiled policy. */
export function bytesOfPolicy(textBytes: number, ruleCount: number, segments: number): number {
  return textBytes + ruleCount * BYTES_PER_RULE + segments * BYTES_PER_SEGMENT;
}

/** Without the rules that it shares with other tables. */
export function bytesOfTable({ merged, denies }: RuleTable, ruleCount: number): number {
  return merged.reduce(
    (bytes, { grant }) => bytes + BYTES_PER_RULE + bytesOfGrant(grant),
    (ruleCount + denies.length) * BYTES_PER_REFERENCE,
  );
}

/** Without the text of the paths. @param ruleCount before rules of the same path were merged */
export function bytesOfRules(rules: PolicyRules, ruleCount: number): number {
  let bytes = (ruleCount + rules.denies.length) * BYTES_PER_RULE;
  for (const { grant } of rules.exact.values()) bytes += bytesOfGrant(grant);
  for (const { grant, pieces } of rules.wildcards)
    bytes += bytesOfGrant(grant) + pieces.length * BYTES_PER_SEGMENT;
  for (const { segmentCount } of rules.unresolvedDenies) bytes += segmentCount * BYTES_PER_SEGMENT;
  for (const { paths } of rules.unresolvedControls) bytes += paths.segmentCount * BYTES_PER_SEGMENT;
  return bytes;
}

/** Merging copies these lists. */
function bytesOfGrant({ constraints, eventTypes }: Grant): number {
  const ofEvents = (eventTypes?.length ?? 0) * BYTES_PER_VALUE;
  if (!constraints) return ofEvents;
  const { allowed, denied, required, factors = [] } = constraints;
  return [...allowed.values(), ...denied.values()].reduce(
    (bytes, values) => bytes + BYTES_PER_PARAMETER + values.length * BYTES_PER_VALUE,
    ofEvents + BYTES_PER_RULE + required.size * BYTES_PER_PARAMETER + factors.length * BYTES_PER_VALUE,
  );
}
