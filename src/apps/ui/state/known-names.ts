// Suggests existing names in form fields.

import { namesAt } from "../api/read.ts";
import { fill, t } from "../texts/texts.ts";
import { isAllowed } from "./capabilities.ts";
import { useLoaded } from "./use-loaded.ts";

/**
 * @param list API path; `undefined` for no suggestions
 * @returns `undefined` while the names are loading, without `list`, or without permission
 */
export function useKnownNames(list: string | undefined): readonly string[] | undefined {
  const { value } = useLoaded(async () => {
    if (list === undefined || !(await isAllowed(list.replace(/\/$/, ""), ["list"]))) return undefined;
    // The policy root cannot be assigned to users and roles.
    return (await namesAt(list)).filter((name) => list !== POLICY_NAMES || name !== "root");
  }, [list]);
  return value;
}

export const POLICY_NAMES = "sys/policies/acl";

/** Warns about missing policies, since the server accepts them without a warning. */
export function unknownPolicies(
  known: readonly string[] | undefined,
  names: readonly string[],
): string | undefined {
  const unknown = names.filter((name) => known && !known.concat("root").includes(name.toLowerCase()));
  if (unknown.length === 0) return undefined;
  return fill(t.unknownPolicies, { names: unknown.join(", ") });
}
