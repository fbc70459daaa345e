// What an upgrade or an import means for existing policies, judged by their texts alone.
import { VaultError } from "#lib/base/vault-error.ts";
import { DENY, grantsSomething } from "./capability-set.ts";
import { asWritten, problemsOf } from "./document/ineffective-rules.ts";
import { parsePolicy } from "./document/parse-policy.ts";
import { nameProblem } from "./document/policy-name.ts";
import { quoted } from "./document/reject-policy.ts";
import type { Rule } from "./document/rule.ts";
import { compileAcl } from "./matching/compile-acl.ts";
import { foldCase, foldedRule, isException } from "./matching/deny-index.ts";
import { byPriority, overlap, type WildcardRule, wildcardRule } from "./matching/wildcard-rules.ts";

export interface PolicyFinding {
  readonly policy: string;
  /** Names the line and the rule. */
  readonly reason: string;
}

interface NamedRule extends WildcardRule {
  readonly policy: string;
  readonly rule: Rule;
}

/** Texts by policy name. Those that do not parse are skipped. */
type PolicyTexts = Iterable<readonly [string, string]>;

/** The policies that still load, but whose next write fails. */
export function policiesRejectedAtWrite(texts: PolicyTexts): PolicyFinding[] {
  return parsed(texts).flatMap(([policy, rules]) =>
    problemsOf(rules)
      .filter(({ restrictsLess }) => restrictsLess)
      .map(({ line, message }) => `line ${line}: ${message}`)
      .concat(nameProblem(policy) ?? [])
      .map((reason) => ({ policy, reason })),
  );
}

/**
 * The deny rules that take away access which priority and case-sensitive matching would leave. A token may
 * have any of the policies together. Paths whose case appears in no rule cannot be foreseen.
 * @param texts of one namespace
 */
export function policiesThatDenyMore(texts: PolicyTexts): PolicyFinding[] {
  const all = parsed(texts).flatMap(([policy, rules]) =>
    rules.map((rule): NamedRule => ({ ...asWritten(rule), policy, rule })),
  );
  const granting = all.filter(({ rule }) => grantsSomething(rule.capabilities));
  return all
    .filter(({ rule }) => rule.capabilities === DENY)
    .flatMap((deny) => {
      const ownFirst = granting.filter(({ policy }) => policy === deny.policy).concat(granting);
      const hiding = ownFirst.find((one) => winsOnlyByPriority(...aligned(one, deny)));
      const other = hiding ?? ownFirst.find((one) => differsInCase(...aligned(one, deny)));
      if (!other) return [];
      const effect = hiding ? "takes effect despite" : "also denies its path in any other case, despite";
      const owner =
        other.policy === deny.policy ? "" : ` for tokens that also have the policy ${other.policy}`;
      const reason = `line ${deny.rule.line}: the deny rule ${shown(deny)} ${effect} ${shown(other)}${owner}`;
      return { policy: deny.policy, reason };
    });
}

/** @param authPaths of the enabled auth methods, with their trailing slashes */
export function policiesThatLackSudo(texts: PolicyTexts, authPaths: readonly string[]): PolicyFinding[] {
  const tuning = authPaths.map((path) => [`sys/mounts/auth/${path}tune`, `sys/auth/${path}tune`] as const);
  return parsed(texts).flatMap(([policy, rules]) => {
    const acl = compileAcl(rules, undefined);
    const lacksSudo = (paths: readonly [written: string, ...string[]]): boolean =>
      acl.capabilities(paths[0]).includes("update") &&
      !paths.some((path) => acl.capabilities(path).includes("sudo"));
    return [
      lacksSudo(["identity/entity/merge"]) && "identity/entity/merge needs sudo",
      tuning.some(lacksSudo) &&
        "tuning an auth method needs sudo and update on sys/auth/NAME/tune or sys/mounts/auth/NAME/tune",
    ].flatMap((reason) => (reason ? { policy, reason } : []));
  });
}

export function policiesWithAliasMetadata(texts: PolicyTexts): PolicyFinding[] {
  const reason = "templates read the alias metadata of the token's own login, instead of the last one";
  return [...texts]
    .filter(([, text]) => /identity\.entity\.aliases\.[^.}]+\.(custom_)?metadata\./.test(text))
    .map(([policy]) => ({ policy, reason }));
}

/** Whether priority alone would prefer `granting` where `deny` now applies. */
function winsOnlyByPriority(granting: WildcardRule, deny: WildcardRule): boolean {
  return byPriority(granting, deny) < 0 && overlap(granting, deny) && !isException(granting, deny);
}

function differsInCase(granting: WildcardRule, deny: WildcardRule): boolean {
  const [foldedGrant, foldedDeny] = [foldedRule(granting), foldedRule(deny)];
  if (!overlap(foldedGrant, foldedDeny) || isException(foldedGrant, foldedDeny)) return false;
  const literal = deny.text.replaceAll(/\{\{.*?\}\}/g, "");
  return literal !== foldCase(literal) || !overlap(granting, deny);
}

/** Gives a segment with a template the text that the other rule has there, as some identity could. */
function aligned(granting: NamedRule, deny: NamedRule): [WildcardRule, WildcardRule] {
  const filled = (one: WildcardRule, other: WildcardRule): WildcardRule => {
    if (!one.text.includes("{{")) return one;
    const texts = other.text.split("/");
    const segments = one.text.split("/").map((segment, at) => {
      const text = texts[at];
      return segment.includes("{{") && text && text !== "+" ? text : segment;
    });
    return wildcardRule(segments.join("/"), one.isPrefix, one.grant);
  };
  const first = filled(granting, deny);
  return [first, filled(deny, first)];
}

function shown({ text, isPrefix }: WildcardRule): string {
  return quoted(isPrefix ? `${text}*` : text);
}

function parsed(texts: PolicyTexts): (readonly [string, readonly Rule[]])[] {
  return [...texts].flatMap(([name, text]) => {
    try {
      return [[name, parsePolicy(text).rules] as const];
    } catch (error) {
      if (error instanceof VaultError) return [];
      throw error;
    }
  });
}
