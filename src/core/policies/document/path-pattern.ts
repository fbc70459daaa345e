// The path of a rule: literal text, `+` for one whole segment, and `*` as the last character for any
// remainder. In other places both characters are literal.
import { isUnknownTemplate, splitTemplate, type TemplatePart } from "./path-template.ts";
import { POLICY_LIMITS } from "./policy-limits.ts";

export interface PathPattern {
  /** Without leading slash and without a final `*`, split at its templates. */
  readonly parts: readonly TemplatePart[];
  /** Ends in `*`: matches every path with this prefix. */
  readonly isPrefix: boolean;
  readonly isTemplate: boolean;
  /** Values of its templates may contain slashes. */
  readonly allowsSlashes?: boolean;
}

type PatternOrFault =
  { readonly pattern: PathPattern; readonly warning: string | undefined } | { readonly fault: string };

/** Reads a path as written in a policy. */
export function parsePathPattern(written: string): PatternOrFault {
  if (written.length > POLICY_LIMITS.maxPathLength) {
    return { fault: `path is longer than ${POLICY_LIMITS.maxPathLength} characters` };
  }
  if (written.includes("+*")) return { fault: "invalid use of wildcards ('+*' is forbidden)" };
  const path = written.startsWith("/") ? written.slice(1) : written;
  const isPrefix = path.endsWith("*");
  const text = isPrefix ? path.slice(0, -1) : path;
  const parts = splitTemplate(text);
  if ("fault" in parts) return { fault: `failed to validate policy templating: ${parts.fault}` };
  const isTemplate = parts.some((part) => typeof part !== "string");
  return { pattern: { parts, isPrefix, isTemplate }, warning: warningOf(text, parts) };
}

/** Warns about patterns that are valid but probably a mistake. */
function warningOf(text: string, parts: readonly TemplatePart[]): string | undefined {
  if (parts.some(isUnknownTemplate))
    return "unknown template: the rule grants nothing, and a deny or control group in it applies to every value";
  if (text.includes("*"))
    return "'*' is a wildcard only as the last character of a path; it is taken literally here";
  if (text.includes("//") || text.startsWith("/"))
    return "matches nothing: request paths never contain an empty segment";
  return undefined;
}
