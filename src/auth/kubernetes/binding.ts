// Whether a role is bound to a service account. Logins and renewals apply the same rules.
import { MatchBudget } from "#lib/base/match-budget.ts";
import { parseSelector } from "#sdk/framework/kubernetes/label-selector.ts";
import type { Rejection } from "./rejection-log.ts";
import type { Role } from "./role.ts";
import type { ReviewedAccount } from "./service-account.ts";

export type Labels = Readonly<Record<string, string>>;

const selectors = new WeakMap<Role, ReturnType<typeof parseSelector>>();

/**
 * @param labelsOf reads the labels of the account's namespace; "unknown" passes the selector
 * @returns `undefined` if the role is bound to the account
 */
export async function bindingFault(
  role: Role,
  { name, namespace }: ReviewedAccount,
  labelsOf: () => Promise<Labels | "unknown">,
): Promise<Omit<Rejection, "role"> | undefined> {
  const budget = new MatchBudget("the role's bound service accounts");
  if (!role.accountNames.some((pattern) => budget.matchesGlob(pattern, name))) {
    return {
      reason: `the role is not bound to the service account ${name}`,
      remedy: `add ${name} to the role's bound_service_account_names, or run the pod with another service account`,
      message: "service account name not authorized",
    };
  }
  if (role.namespaces.some((pattern) => budget.matchesGlob(pattern, namespace))) return undefined;
  if (await isSelected(role, labelsOf)) return undefined;
  return {
    reason: `the role is not bound to the namespace ${namespace}`,
    remedy: `add ${namespace} to the role's bound_service_account_namespaces, or a label to the namespace`,
    message: "namespace not authorized",
  };
}

async function isSelected(role: Role, labelsOf: () => Promise<Labels | "unknown">): Promise<boolean> {
  if (role.namespaceSelector === "") return false;
  const selects = await selectors.getOrInsertComputed(role, () => parseSelector(role.namespaceSelector));
  if (!selects) return false;
  const labels = await labelsOf();
  return labels === "unknown" || selects(labels);
}
