// A live condition.
import type { NamespaceRef } from "../../model/services.ts";
import { CONDITIONS, type ConditionName } from "./catalog.ts";
import type { Severity } from "./kinds/condition-kind.ts";

/** What a finding names. A caller who may read one of the paths, or list a folder, may see the name. */
export interface NamedObject {
  readonly paths: readonly string[];
  /** Default: the root namespace. */
  readonly namespace?: Required<NamespaceRef>;
}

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
  readonly object?: NamedObject | undefined;
  /** The node's files may not start it again. */
  readonly mayNotReturn?: true;
  /** Wall time; absent if the facts do not tell. */
  readonly sinceMs?: number | undefined;
}

export interface Condition extends Finding {
  readonly sinceMs: number;
}

/** `live` reads no mount's data. */
export type ConditionScope = "live" | "all";

/** Members exchange it, so a condition carries its own texts: a later version may have new names. */
export function finding(name: ConditionName, details: Partial<Omit<Finding, "name">> = {}): Finding {
  const { severity, meaning, remedy } = CONDITIONS[name];
  return { name, severity, remedy, cause: meaning, ...details };
}

export function keyOf({ name, node, mount, subject }: Finding): string {
  return JSON.stringify([name, node, mount, subject]);
}

/** Keeps the first of each key. */
export function distinct<T extends Finding>(conditions: readonly T[]): T[] {
  return Array.from(Map.groupBy(conditions, keyOf).values(), ([first]) => first as T);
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

export function sentenceOf(clause: string): string {
  return `${clause.charAt(0).toUpperCase()}${clause.slice(1).replace(/\.$/, "")}.`;
}
