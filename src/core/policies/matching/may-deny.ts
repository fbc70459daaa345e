// Whether deny rules can take away anything that other rules grant, for any identity. It errs toward yes.
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { DENY, grantsSomething } from "../capability-set.ts";
import type { Rule } from "../document/rule.ts";
import { overlap } from "./restricting-policies.ts";
import { type WildcardRule, wildcardRule } from "./wildcard-rules.ts";

/** Stands for a template. Request paths cannot contain it. */
const ANY = "\0";
/** Access requests need no policy, so only a deny rule prevents them. */
const ACCESS_REQUESTS = "identity/access/own";
/** Handlers of the first path also obey deny rules for the second (`requireNoneDenied`). */
const EQUIVALENTS = [
  ["sys/mounts/auth/*", "sys/auth/*"],
  ["identity/mfa/method/+", "identity/mfa/method/*"],
] as const;
/** These act in descendant namespaces, and obey the deny rules for them. */
const CROSS_NAMESPACE = [
  "sys/remount",
  "sys/namespaces/*",
  ...["sys/capabilities", "auth/token/lookup", "auth/token/renew", "auth/token/revoke"].flatMap((path) => [
    path,
    `${path}-accessor`,
  ]),
  "auth/token/revoke-orphan",
];

interface Reach extends WildcardRule {
  /** The path is as written, so its priority is known. */
  readonly isLiteral: boolean;
}

export async function mayDeny(added: readonly Rule[], held: readonly Rule[]): Promise<boolean> {
  const granted = held.filter(({ capabilities }) => grantsSomething(capabilities)).flatMap(reachOf);
  const isGranted = (path: string): boolean => granted.some((grant) => covers(grant, path));
  const indirect = [
    ACCESS_REQUESTS,
    ...EQUIVALENTS.filter(([own]) => isGranted(own)).map(([, other]) => other),
  ];
  const crossesNamespaces = CROSS_NAMESPACE.some(isGranted);
  const pause = timeSlices();
  for (const deny of added.filter(({ capabilities }) => capabilities === DENY).flatMap(reachOf)) {
    if (indirect.some((path) => covers(deny, path))) return true;
    // Any prefix may name a namespace.
    if (crossesNamespaces && (deny.isPrefix || /\/(?:sys|auth|\+)\//.test(deny.text))) return true;
    if (granted.some((grant) => restricts(deny, grant))) return true;
    await pause();
  }
  return false;
}

/** Whether the rule matches some path of the pattern, which may end in `*`. */
function covers(rule: Reach, pattern: string): boolean {
  return overlap(rule, wildcardRule(pattern.replace("*", ""), pattern.endsWith("*"), rule.grant));
}

function restricts(deny: Reach, grant: Reach): boolean {
  if (!deny.stem.startsWith(grant.stem) && !grant.stem.startsWith(deny.stem)) return false;
  const isOutranked =
    deny.isPrefix && deny.isLiteral && grant.isLiteral && grant.stem.length > deny.stem.length;
  return !isOutranked && overlap(deny, grant);
}

/** Covers every template value, and the spellings that authorization also checks: case and a final slash. */
function reachOf(rule: Rule): Reach[] {
  const { parts, isPrefix, isTemplate, allowsSlashes } = rule.pattern;
  const written = parts.map((part) => (typeof part === "string" ? part : ANY)).join("");
  const lower = written.toLowerCase();
  const reach = (text: string, isOpen: boolean): Reach => ({
    ...wildcardRule(text, isOpen, rule),
    isLiteral: !isTemplate && lower === written,
  });
  if (isTemplate && allowsSlashes) return [reach(lower.slice(0, lower.indexOf(ANY)), true)];
  const text = lower
    .split("/")
    .map((segment) => (segment.includes(ANY) ? "+" : segment))
    .join("/");
  if (isPrefix) return [reach(text, true)];
  const bare = withoutLastSlashes(text);
  return [reach(bare, false), reach(`${bare}/`, false)];
}
