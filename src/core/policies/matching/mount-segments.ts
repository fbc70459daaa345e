// Naming a mount or one of KV v2's operations selects no particular secret, so it does not make a rule more
// specific than one with `+` there. Policies are also checked offline, so mounts are inferred from paths.
import { covers, type WildcardRule, wildcardRule } from "./wildcard-rules.ts";

/** The segments that KV v2 puts between its mount and a secret's path. */
const KV_API = new Set(["data", "metadata", "detailed-metadata", "subkeys", "delete", "undelete", "destroy"]);

/**
 * What `rule` means on the mount and operation that `other` names: beside `kv/data/*`, `+/+/prod/*` means
 * `kv/data/prod/*`. It stays as it is if it covers `other`, which then is more specific in any case.
 */
export function onMountOf(other: WildcardRule, rule: WildcardRule): WildcardRule {
  if (rule.pieces.length === 0 || covers(rule, other)) return rule;
  const [written, named] = [rule.text.split("/"), other.text.split("/")];
  const filled = written.map((segment, at) => (segment === "+" && named[at]) || segment);
  // A `+` below all that `other` names matches the operations too, if `other` names a nested mount.
  const mayBeOperation = (segment: string, at: number) =>
    KV_API.has(segment) || (segment === "+" && !named[at]);
  const operation = filled.slice(0, -1).findIndex((segment, at) => at > 0 && mayBeOperation(segment, at));
  const end = filled[0] === "auth" ? 2 : Math.max(operation + 1, 1);
  return wildcardRule([...filled.slice(0, end), ...written.slice(end)].join("/"), rule.isPrefix, rule.grant);
}
