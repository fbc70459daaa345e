// The list as operators read it: its order, titles and pages of the manual. Pure.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { CONDITIONS, kindOf } from "./catalog.ts";
import { type Condition, distinct, sentenceOf } from "./condition.ts";
import { remedyFor, type Situation } from "./remedies.ts";

const BAD_CHANGE = CONDITIONS["configuration-not-applied"].page;

/** @param shown the conditions of the situation, without what the caller may not see */
export function describeConditions(shown: readonly Condition[], situation: Situation): JsonObject[] {
  // Conditions with hidden names can look alike. In this order, a failure is the one that remains.
  return distinct(inOrder(shown)).map((condition) => {
    const { name, severity, node = "", mount = "", subject = "", sinceMs, cause } = condition;
    const { title = name, page = "operate/troubleshooting.md#conditions" } = kindOf(name) ?? {};
    const { text, action, fallback = "" } = remedyFor(condition, situation);
    return {
      name,
      title,
      severity,
      category: isSetup(condition) ? "setup" : "incident",
      node,
      mount,
      subject,
      start_time: formatRfc3339(sinceMs - (sinceMs % 1000)),
      cause: sentenceOf(cause),
      remedy: text,
      action,
      fallback_action: fallback,
      manual: `docs/${action === "roll-back" ? BAD_CHANGE : page}`,
    };
  });
}

function isSetup({ name }: Condition): boolean {
  return kindOf(name)?.isSetup === true;
}

/** Failures, warnings and setup advice, each with the oldest first. A cause moves before its consequence. */
function inOrder(conditions: readonly Condition[]): Condition[] {
  const rank = (one: Condition): number => (isSetup(one) ? 2 : Number(one.severity === "warn"));
  const sorted = conditions.toSorted((a, b) => rank(a) - rank(b) || a.sinceMs - b.sinceMs);
  const listed = new Set<Condition>();
  const list = (condition: Condition): void => {
    if (listed.has(condition)) return;
    for (const other of sorted) if (canCause(other.name, condition.name)) list(other);
    listed.add(condition);
  };
  sorted.forEach(list);
  return [...listed];
}

export function canCause(cause: string, consequence: string): boolean {
  const names = [cause, ...(kindOf(cause)?.effects ?? [])];
  return kindOf(consequence)?.follows?.some((one) => names.includes(one)) === true;
}
