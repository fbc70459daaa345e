// The path of a rule: literal text, `+` for one whole segment, and `*` as the last character for any
// remainder. In other places both characters are literal.
import { isUnknownTemplate, splitTemplate, type TemplatePart, templateText } from "./path-template.ts";
import { POLICY_LIMITS } from "./policy-limits.ts";
import { quoted } from "./reject-policy.ts";

export interface PathPattern {
  /** Without leading slash and without a final `*`, split at its templates. */
  readonly parts: readonly TemplatePart[];
  /** Ends in `*`: matches every path with this prefix. */
  readonly isPrefix: boolean;
  readonly isTemplate: boolean;
  /** Was written with a leading `/v1/`, which no request path has. */
  readonly isUrl?: boolean;
  /** Values of its templates may contain slashes. */
  readonly allowsSlashes?: boolean;
}

type PatternOrFault = { readonly pattern: PathPattern } | { readonly fault: string };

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
  return { pattern: { parts, isPrefix, isTemplate, ...(written.startsWith("/v1/") && { isUrl: true }) } };
}

/** As in the policy, except for a leading slash and spaces in templates. */
export function patternText({ parts, isPrefix }: PathPattern): string {
  return parts.map(templateText).join("") + (isPrefix ? "*" : "");
}

/** Why a valid pattern does not match the paths that it appears to. */
export function mistakeIn({ parts, isPrefix, isUrl }: PathPattern): string | undefined {
  const unknown = parts.find(isUnknownTemplate);
  if (unknown) return `unknown template ${quoted(unknown.text)}: correct it`;
  const text = parts.map((part) => (typeof part === "string" ? part : "x")).join("");
  if (text.includes("*"))
    return "'*' is a wildcard only as the last character of a path: use '+' for one whole segment";
  if (/[^/+]\+(?:\/|$)|(?:^|\/)\+[^/+\d]/.test(text)) return "'+' is a wildcard only as a whole segment";
  if (/\{[^/{}]*,[^/{}]*\}/.test(text)) return "braces are no list of names: write one rule for each";
  if (/^\s/.test(text) || (!isPrefix && /\s$/.test(text))) return "begins or ends with a space: remove it";
  if (isUrl) return "is the path of a URL: remove /v1/";
  if (/^\/|\/\/|(?:^|\/)\.\.?(?:\/|$)|\p{Cc}/u.test(isPrefix ? `${text}x` : text))
    return "matches nothing: request paths have no control characters, and no empty, '.' or '..' segments";
  return undefined;
}
