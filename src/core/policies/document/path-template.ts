// Templates like `{{identity.entity.id}}` in a rule's path. A value with a wildcard counts as missing, and
// one with a slash unless the policy allows it: otherwise users could widen the rule by such a name
// (CVE-2026-5006).
import type { TemplateContext, TemplateExpression } from "../../model/caller-identity.ts";
import { parseTemplateExpression } from "../../model/template-expression.ts";

/** Vault accepts any text between the braces. Such a template has no value for any caller. */
interface UnknownTemplate {
  readonly of: "unknown";
  readonly text: string;
}

export type TemplatePart = string | TemplateExpression | UnknownTemplate;

export function isUnknownTemplate(part: TemplatePart): part is UnknownTemplate {
  return typeof part !== "string" && part.of === "unknown";
}

/** Why the braces of a path are invalid. */
interface TemplateFault {
  readonly fault: string;
}

const OPEN = "{{";
const CLOSE = "}}";
// Wildcards, separators, and characters that the path of a request cannot contain.
const UNSAFE_VALUE = /[*+/\\{}\p{Cc}]/u;

/** Splits a path at its templates. A path without templates is one part. */
export function splitTemplate(path: string): readonly TemplatePart[] | TemplateFault {
  const parts: TemplatePart[] = [];
  let at = 0;
  for (;;) {
    const opening = path.indexOf(OPEN, at);
    const closing = path.indexOf(CLOSE, at);
    if (opening < 0 && closing < 0) break;
    const end = path.indexOf(CLOSE, opening + OPEN.length);
    const isBalanced = opening >= 0 && closing > opening && end >= 0;
    if (!isBalanced || path.slice(opening + OPEN.length, end).includes(OPEN)) {
      return { fault: "unbalanced templating characters" };
    }
    const text = path.slice(opening + OPEN.length, end).trim();
    if (opening > at) parts.push(path.slice(at, opening));
    parts.push(parseTemplateExpression(text) ?? { of: "unknown", text });
    at = end + CLOSE.length;
  }
  if (at < path.length || parts.length === 0) parts.push(path.slice(at));
  return parts;
}

/** The inverse of `splitTemplate`, for one part. */
export function templateText(part: TemplatePart): string {
  if (typeof part === "string") return part;
  if (part.of === "unknown") return OPEN + part.text + CLOSE;
  const field = "key" in part ? `${part.field}.${part.key}` : part.field;
  if (part.of === "group") return `${OPEN}identity.groups.${part.by}s.${part.group}.${field}${CLOSE}`;
  return `${OPEN}identity.entity.${part.of === "alias" ? `aliases.${part.accessor}.` : ""}${field}${CLOSE}`;
}

/** The path for one caller; `undefined` when a value is missing or unsafe. */
export function renderTemplate(
  parts: readonly TemplatePart[],
  context: TemplateContext | undefined,
  allowsSlashes = false,
): string | undefined {
  let path = "";
  for (const part of parts) {
    if (isUnknownTemplate(part)) return undefined;
    const text = typeof part === "string" ? part : safeValue(context?.valueOf(part), allowsSlashes);
    if (text === undefined) return undefined;
    path += text;
  }
  return path;
}

function safeValue(value = "", allowsSlashes: boolean): string | undefined {
  const segments = allowsSlashes ? value.split("/") : [value];
  return segments.every(isSafe) ? value : undefined;
}

function isSafe(segment: string): boolean {
  return segment !== "" && segment !== "." && segment !== ".." && !UNSAFE_VALUE.test(segment);
}
