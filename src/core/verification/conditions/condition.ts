// A live condition, and what a caller may see of it.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { CONDITIONS, type ConditionName, type Severity } from "./catalog.ts";

/** What a rule has found. */
export interface Finding {
  readonly name: ConditionName;
  readonly severity: Severity;
  /** A sentence without its capital letter and period. */
  readonly cause: string;
  readonly remedy: string;
  readonly node?: string | undefined;
  /** Its path from the root namespace. */
  readonly mount?: string | undefined;
  /** Tells apart the findings of one name at one place, such as those of two audit devices. */
  readonly subject?: string | undefined;
  /** Wall time; absent if the facts do not tell. */
  readonly sinceMs?: number | undefined;
}

export interface Condition extends Finding {
  readonly sinceMs: number;
}

/** `live` reads no mount's data. */
export type ConditionScope = "live" | "all";

/** Members exchange it as JSON, so a condition carries its own texts: a later version may have new names. */
export function finding(name: ConditionName, details: Partial<Omit<Finding, "name">> = {}): Finding {
  const { severity, meaning, remedy } = CONDITIONS[name];
  return { name, severity, remedy, cause: meaning, ...details };
}

function keyOf({ name, node, mount, subject }: Finding): string {
  return JSON.stringify([name, node, mount, subject]);
}

/** Keeps the first of each key. */
export function distinct(conditions: readonly Condition[]): Condition[] {
  return Array.from(Map.groupBy(conditions, keyOf).values(), ([first]) => first as Condition);
}

/** Gives each finding the time at which it was first seen, until it is absent once. */
export class Starts {
  #known: ReadonlyMap<string, number> = new Map();

  follow(findings: readonly Finding[], nowMs: number): Condition[] {
    const conditions = findings.map((one) => ({
      ...one,
      sinceMs: this.#known.get(keyOf(one)) ?? Math.min(one.sinceMs ?? nowMs, nowMs),
    }));
    this.#known = new Map(conditions.map((one) => [keyOf(one), one.sinceMs]));
    return conditions;
  }
}

export function withoutDetails({ name, severity, remedy, sinceMs }: Condition): Condition {
  return { name, severity, remedy, sinceMs, cause: CONDITIONS[name]?.meaning ?? "the details are hidden" };
}

/** Failures first, then the oldest, which is most likely the cause of the others. */
export function describeConditions(conditions: readonly Condition[]): JsonObject[] {
  const rank = ({ severity }: Condition): number => (severity === "fail" ? 0 : 1);
  return distinct(conditions)
    .sort((a, b) => rank(a) - rank(b) || a.sinceMs - b.sinceMs)
    .map(({ name, severity, node = "", mount = "", subject = "", sinceMs, cause, remedy }) => ({
      name,
      severity,
      node,
      mount,
      subject,
      start_time: formatRfc3339(sinceMs - (sinceMs % 1000)),
      cause: sentenceOf(cause),
      remedy,
    }));
}

export function sentenceOf(clause: string): string {
  return `${clause.charAt(0).toUpperCase()}${clause.slice(1).replace(/\.$/, "")}.`;
}
