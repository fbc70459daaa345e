// Operations on the list restrictions of policies.
import type { Request } from "#sdk/logical/request.ts";
import type { ListRule } from "./acl.ts";

/** The largest page that the policy allows. */
export const MAX_PAGE = "max";

/** The request's `limit`. 0: none, or `max`. NaN: it is not a count. */
export function requestedLimit(parameters: Request["parameters"]): number {
  const given = parameters.get("limit") ?? MAX_PAGE;
  if (given === MAX_PAGE || given === "") return 0;
  return typeof given === "string" && /^\+?\d+$/.test(given) ? Number(given) : Number.NaN;
}

/** The restrictions of all rules together. */
export function allListRules(rules: readonly (ListRule | undefined)[]): ListRule | undefined {
  const present = rules.filter((rule) => rule !== undefined);
  if (present.length <= 1) return present[0];
  const limits = present.flatMap(({ limit }) => limit || []);
  return {
    limit: limits.length > 0 ? limits.reduce((one, other) => Math.min(one, other)) : 0,
    filters: present.flatMap(({ filters }) => filters),
  };
}

/** Whether `rule` has every filter of `other`, and so shows no name that `other` hides. */
export function hasFiltersOf(rule: ListRule | undefined, other: ListRule | undefined): boolean {
  return (other?.filters ?? []).every(({ text, delegator }) =>
    rule?.filters.some((one) => one.text === text && one.delegator === delegator),
  );
}
