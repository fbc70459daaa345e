/** Limits of a policy. Each is checked before the work that it limits. */
export const POLICY_LIMITS = {
  /** UTF-16 units of the text: half of what one log entry holds. */
  maxTextLength: 512 * 1024,
  maxRules: 10_000,
  /** Nesting of objects and lists. */
  maxDepth: 16,
  /** Length of a rule's path; equal to the limit for request paths. */
  maxPathLength: 32_768,
  /** Rules of all policies of one caller. */
  maxRulesOfSet: 50_000,
  /** Stored size of all policies of one caller. */
  maxBytesOfSet: 32 * 1024 * 1024,
  /** Path segments of all policies of one caller. A compiled segment is much larger than its text. */
  maxSegmentsOfSet: 1_000_000,
  /** Total length of the values of all templates for one caller, in UTF-16 units. */
  maxTemplateValuesOfSet: 8_000_000,
} as const;
