// Which rules of a policy apply at or below the path of a mount.
import { grantsSomething } from "#core/policies/capability-set.ts";
import type { Rule } from "#core/policies/document/rule.ts";

/** Folders of `sys/` in which a mount's path follows. */
const SYSTEM_FOLDERS = [
  "mounts",
  "internal/ui/mounts",
  "leases/lookup",
  ...["renew", "revoke", "revoke-prefix", "revoke-force"].flatMap((name) => [name, `leases/${name}`]),
].map((folder) => `sys/${folder}/`);
const AUTH = "auth/";
const TEMPLATE = "{{";

/** Whether the rules give every caller the same access to a mount at either path. */
export function treatsAlike(rules: readonly Rule[], from: string, to: string): boolean {
  return foldersOf(from).every(
    (folder) => effects(rules, folder + from).symmetricDifference(effects(rules, folder + to)).size === 0,
  );
}

/** Whether a rule grants something in the mount, or on the `sys/` paths that manage it. */
export function grantsOnMount(rules: readonly Rule[], path: string): boolean {
  return foldersOf(path).some((folder) => grantsBelow(rules, folder + path).length > 0);
}

function foldersOf(mount: string): string[] {
  return ["", ...systemFoldersOf(mount)];
}

export function systemFoldersOf(mount: string): string[] {
  return [...SYSTEM_FOLDERS, ...(mount.startsWith(AUTH) ? ["sys/"] : [])];
}

/** Whether a rule grants something on one name in a folder. A rule for all names is an administrator's. */
export function grantsByName(rules: readonly Rule[], folder: string, name: string): boolean {
  const anyOther = `${folder}${name.startsWith(AUTH) ? AUTH : ""}\0/`;
  const named = grantsBelow(rules, folder + (name.endsWith("/") ? name : `${name}/`));
  return named.some((rule) => remainder(rule, anyOther) === undefined);
}

/** Whether `grantsByName` can be true for any name. */
export function grantsBySomeName(rules: readonly Rule[], folder: string): boolean {
  return grantsBelow(rules, folder).some((rule) => remainder(rule, `${folder}\0/`) === undefined);
}

/** Whether every path that the rule matches is `path` or below it. */
export function isConfinedTo(rule: Rule, path: string): boolean {
  const isExact = !rule.pattern.isPrefix && literalStart(rule) === textOf(rule);
  return (literalStart(rule) + (isExact ? "/" : "")).startsWith(path);
}

/** The rules that grant something at or below `path`. */
export function grantsBelow(rules: readonly Rule[], path: string): Rule[] {
  return rules.filter((rule) => grantsSomething(rule.capabilities) && remainder(rule, path) !== undefined);
}

/** Whether the rule is for all mounts or all auth methods, as `*` and `auth/+/config` are. */
export function isForAnyMount(rule: Rule): boolean {
  return /^(?:auth(?:\/|$))?(?:$|\+)/.test(textOf(rule));
}

/** Whether losing the rule may widen the access of a holder who also has the rules `among`. */
export function restricts(rule: Rule, among: readonly Rule[]): boolean {
  return rule.constraints !== undefined || !grantsSomething(rule.capabilities) || mayOverride(rule, among);
}

export function isSameRule(a: Rule, b: Rule): boolean {
  const [first, second] = [a, b].map((rule) => JSON.stringify({ ...rule, line: 0 }, withCollections));
  return first === second;
}

/** Whether `other` is the same rule, possibly with more capabilities. */
export function isCoveredBy(rule: Rule, other: Rule): boolean {
  const { capabilities } = other;
  return (
    grantsSomething(capabilities) &&
    (rule.capabilities & ~capabilities) === 0 &&
    isSameRule({ ...rule, capabilities }, other)
  );
}

/** Whether the rule may take priority over one of `others` that grants more on the same path. */
function mayOverride(rule: Rule, others: readonly Rule[]): boolean {
  const text = textOf(rule);
  const start = literalStart(rule);
  return others.some((other) => {
    const grantsMore =
      grantsSomething(other.capabilities) &&
      ((other.capabilities & ~rule.capabilities) !== 0 ||
        other.eventTypes?.some((type) => !rule.eventTypes?.includes(type)) === true);
    // Rules with the same pattern are united, and an exact path takes priority over every other pattern.
    const isUnited = textOf(other) === text && other.pattern.isPrefix === rule.pattern.isPrefix;
    const from = literalStart(other);
    const isExact = !other.pattern.isPrefix && from === textOf(other);
    return grantsMore && !isUnited && !isExact && (start.startsWith(from) || from.startsWith(start));
  });
}

function literalStart(rule: Rule): string {
  return textOf(rule).split(/\+|\{\{/)[0] ?? "";
}

function effects(rules: readonly Rule[], path: string): Set<string> {
  const found = new Set<string>();
  for (const rule of rules) {
    const rest = remainder(rule, path);
    if (rest === undefined) continue;
    const text = textOf(rule);
    // A wildcard within the mount's path sets the rule's priority, so only the same pattern is equivalent.
    const priority = text.startsWith(path.slice(0, -1)) ? "" : `${text}*`;
    const { capabilities, constraints, eventTypes } = rule;
    found.add(JSON.stringify([rest, priority, capabilities, constraints, eventTypes], withCollections));
  }
  return found;
}

function withCollections(_name: string, value: unknown): unknown {
  return value instanceof Map || value instanceof Set ? [...value].sort() : value;
}

function textOf({ pattern }: Rule): string {
  return pattern.parts
    .map((part) => (typeof part === "string" ? part : TEMPLATE + JSON.stringify(part).replaceAll("/", "|")))
    .join("");
}

/** What the rule's pattern requires after `path`; `undefined`: it matches nothing at or below it. */
function remainder(rule: Rule, path: string): string | undefined {
  const { isPrefix } = rule.pattern;
  const wanted = textOf(rule).split("/");
  const segments = path.slice(0, -1).split("/");
  for (const [at, segment] of segments.entries()) {
    const one = wanted[at];
    if (one === undefined) return undefined;
    const [literal = ""] = one.split(TEMPLATE);
    // Whether a template matches depends on the caller, so no two paths get the same result.
    if (literal !== one) return segment.startsWith(literal) ? TEMPLATE + path : undefined;
    if (isPrefix && at === wanted.length - 1) return segment.startsWith(one) ? "*" : undefined;
    if (one !== "+" && one !== segment) return undefined;
  }
  return ["", ...wanted.slice(segments.length)].join("/") + (isPrefix ? "*" : "");
}
