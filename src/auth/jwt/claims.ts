// Matches a token's claims against a role. Reasons name claims, never their values.
import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";
import { MatchBudget } from "#lib/base/match-budget.ts";

/** @param name of a claim, or a JSON pointer (RFC 6901) when it begins with a slash */
export function claimAt(claims: JsonObject, name: string): JsonValue | undefined {
  if (!name.startsWith("/")) return Object.hasOwn(claims, name) ? claims[name] : undefined;
  let value: JsonValue | undefined = claims;
  for (const part of name.slice(1).split("/")) {
    const member = part.replaceAll("~1", "/").replaceAll("~0", "~");
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, member)) return undefined;
    value = (value as JsonObject)[member];
  }
  return value;
}

type Scalar = string | number | boolean;

/** Providers send a list of one as its only member. `undefined`: neither a scalar nor a list of them. */
export function scalarsOf(value: JsonValue | undefined): readonly Scalar[] | undefined {
  const items = Array.isArray(value) ? value : [value];
  const isScalar = (item: unknown): item is Scalar => ["string", "number", "boolean"].includes(typeof item);
  return items.every(isScalar) ? items : undefined;
}

/** Why the claims do not meet a role's `bound_claims`; `undefined`: they do. */
export function unmetClaim(
  claimOf: (name: string) => JsonValue | undefined,
  bound: JsonObject,
  isGlob: boolean,
): string | undefined {
  const budget = new MatchBudget("the role's bound_claims");
  for (const [name, wanted] of Object.entries(bound)) {
    const actual = claimOf(name);
    if (actual === undefined || actual === null) return `claim "${name}" is missing`;
    const values = scalarsOf(actual);
    if (!values) return `claim "${name}" is not a string, bool, int or list`;
    const present = new Set(values);
    const texts = isGlob ? values.filter((value) => typeof value === "string") : [];
    const matches = (pattern: Scalar): boolean => {
      const text = String(pattern);
      if (present.has(pattern) || (isGlob && present.has(text))) return true;
      return text.includes("*") && texts.some((value) => budget.matchesGlob(text, value));
    };
    if (!scalarsOf(wanted)?.some(matches))
      return `claim "${name}" does not match any associated bound claim values`;
  }
  return undefined;
}
