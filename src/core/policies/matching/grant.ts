// The combined grant of all rules that a caller's policies have for one path.
import type { Factor } from "#sdk/logical/control-group.ts";
import { allListRules } from "../../model/list-rule.ts";
import { type CapabilitySet, DENY, NOTHING, SUDO, unite } from "../capability-set.ts";
import type { Constraints, ParameterValue, ParameterValues } from "../document/rule.ts";

export interface Grant {
  readonly capabilities: CapabilitySet;
  readonly constraints: Constraints | undefined;
  readonly eventTypes?: readonly string[];
}

const NO_FACTORS: readonly Factor[] = [];

export function hasCapability({ capabilities }: Grant, anyOf: CapabilitySet, needsSudo: boolean): boolean {
  return (capabilities & anyOf) !== NOTHING && (!needsSudo || (capabilities & SUDO) !== NOTHING);
}

/** The factors that control any of these capabilities. */
export function factorsOf(grant: Grant | undefined, used: CapabilitySet): readonly Factor[] {
  return grant?.constraints?.factors?.filter(({ capabilities }) => (capabilities & used) !== 0) ?? NO_FACTORS;
}

/** Any deny wins. Merges all grants in one pass, since pairwise copying takes quadratic time. */
export function mergeGrants(grants: readonly Grant[]): Grant {
  const capabilities = grants.map((grant) => grant.capabilities).reduce(unite);
  if (capabilities === DENY) return { capabilities, constraints: undefined };
  const eventTypes = grants.flatMap((grant) => grant.eventTypes ?? []);
  return {
    capabilities,
    constraints: mergeConstraints(grants.flatMap((grant) => grant.constraints ?? [])),
    ...(eventTypes.length > 0 && { eventTypes }),
  };
}

function mergeConstraints(all: readonly Constraints[]): Constraints | undefined {
  if (all.length <= 1) return all[0];
  const list = allListRules(all.map((one) => one.list));
  const factors = all.flatMap((one) => one.factors ?? []);
  const denying = all.flatMap((one) => one.denying ?? (one.denied.size > 0 ? one : []));
  return {
    // As in OpenBao, the filter of the first policy applies.
    ...(list && { list: { limit: list.limit, filters: list.filters.slice(0, 1) } }),
    ...(factors.length > 0 && { factors }),
    allowed: mergeValues(all.flatMap(({ allowed }) => [...allowed])),
    ...(all.some((one) => one.matchesExactly) && { matchesExactly: true }),
    denied: mergeValues(all.flatMap(({ denied }) => [...denied])),
    ...(denying.length > 0 && { denying }),
    required: new Set(all.flatMap(({ required }) => [...required])),
    minWrappingTtlSeconds: all.map((one) => one.minWrappingTtlSeconds).reduce(smallerBound),
    maxWrappingTtlSeconds: all.map((one) => one.maxWrappingTtlSeconds).reduce(smallerBound),
  };
}

/** Merged by parameter. An empty list means any value, and wins. */
export function mergeValues(
  entries: readonly (readonly [string, readonly ParameterValue[]])[],
): ParameterValues {
  const merged = new Map<string, ParameterValue[]>();
  for (const [name, values] of entries) {
    const other = merged.get(name);
    if (other === undefined || values.length === 0) merged.set(name, [...values]);
    else if (other.length > 0) for (const value of values) other.push(value);
  }
  return merged;
}

/** 0 means no bound. */
function smallerBound(a: number, b: number): number {
  return a === 0 || b === 0 ? a + b : Math.min(a, b);
}
