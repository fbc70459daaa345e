// Whether deny rules can take away anything that other rules grant, for any identity. It errs toward yes.
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { DENY, grantsSomething } from "../capability-set.ts";
import type { Rule } from "../document/rule.ts";
import { overlap } from "./restricting-policies.ts";
import { type WildcardRule, wildcardRule } from "./wildcard-rules.ts";

/** Stands for a template. Request paths cannot contain it. */
const ANY = "\0";
/** Every token can use these mounts, in descendant namespaces too: some of their paths need no policy. */
const CORE_MOUNTS = ["sys/", "auth/token/", "identity/"];
const NESTED_CORE_MOUNT = /\/(?:sys|auth|identity|\+)\//;
/** One KV secret. With three segments after `data/`, it could be a config release that others inherit. */
const SECRET = /^[^/]+\/data\/(?!(?:[^/]+\/){2}[^/]+\/?$)/;

/**
 * A deny rule also acts on paths that it does not match (`alsoDeniedBy`, list rows, inheritance), but only
 * in its own mount. So it counts if the holder can use that mount at all, unless it names a single secret.
 */
export async function mayDeny(
  added: readonly Rule[],
  held: readonly Rule[],
  hasChildNamespaces: boolean,
): Promise<boolean> {
  const granted = held.filter(({ capabilities }) => grantsSomething(capabilities)).flatMap(reachOf);
  const mounts = granted.map(widestMountOf);
  const pause = timeSlices();
  for (const deny of added.filter(({ capabilities }) => capabilities === DENY).flatMap(reachOf)) {
    if (reachesCoreMount(deny, hasChildNamespaces)) return true;
    const isRestricting =
      !deny.isPrefix && SECRET.test(deny.text)
        ? granted.some((grant) => overlap(deny, grant))
        : mounts.some((mount) => overlap(deny, mount));
    if (isRestricting) return true;
    await pause();
  }
  return false;
}

function reachesCoreMount(deny: WildcardRule, hasChildNamespaces: boolean): boolean {
  // Any prefix may name a namespace.
  if (hasChildNamespaces && (deny.isPrefix || NESTED_CORE_MOUNT.test(deny.text))) return true;
  return CORE_MOUNTS.some((mount) => overlap(deny, wildcardRule(mount, true, deny.grant)));
}

/** All paths that share the rule's first segment. */
function widestMountOf(rule: WildcardRule): WildcardRule {
  const end = rule.text.indexOf("/");
  return end < 0 ? rule : wildcardRule(rule.text.slice(0, end + 1), true, rule.grant);
}

/** Covers every template value, and the spellings that authorization also checks: case and a final slash. */
function reachOf(rule: Rule): WildcardRule[] {
  const { parts, isPrefix, isTemplate, allowsSlashes } = rule.pattern;
  const written = parts.map((part) => (typeof part === "string" ? part : ANY)).join("");
  const lower = written.toLowerCase();
  const reach = (text: string, isOpen: boolean): WildcardRule => wildcardRule(text, isOpen, rule);
  if (isTemplate && allowsSlashes) return [reach(lower.slice(0, lower.indexOf(ANY)), true)];
  const text = lower
    .split("/")
    .map((segment) => (segment.includes(ANY) ? "+" : segment))
    .join("/");
  if (isPrefix) return [reach(text, true)];
  const bare = withoutLastSlashes(text);
  return [reach(bare, false), reach(`${bare}/`, false)];
}
