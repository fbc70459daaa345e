// The compiled rules of a caller's policies. `allows` does not allocate, unless it also tries a list without
// its slash, or the policies have deny rules.

import { MatchBudget } from "#lib/base/match-budget.ts";
import type { Factor } from "#sdk/logical/control-group.ts";
import { type Capability, isListOperation } from "#sdk/logical/operation.ts";
import { ROOT_POLICY } from "#sdk/logical/policy-names.ts";
import type { Acl, AclQuestion, ControllingPolicies, DenyScope, ListRule } from "../../model/acl.ts";
import {
  bitOfOperation,
  type CapabilitySet,
  DENY,
  grantsSomething,
  LIST,
  NOTHING,
  READ,
  SCAN,
  SHOWS_NAME,
  SUBSCRIBE,
  SUDO,
  UPDATE,
  wordsOf,
} from "../capability-set.ts";
import { foldCase } from "./deny-index.ts";
import { factorsOf, type Grant, hasCapability } from "./grant.ts";
import { meetsConstraints } from "./meets-constraints.ts";
import { grantsInAnyCase, otherCases } from "./other-cases.ts";
import { ANY_PATH, type RuleOrigin, restrictingPolicies } from "./restricting-policies.ts";
import { lookupOf, RuleLookup } from "./rule-lookup.ts";
import type { AclRules, RulePath, RuleTable } from "./rule-table.ts";
import { isCoveredByAny, unresolvedFactors } from "./unresolved-deny.ts";
import { countUpTo, WildcardIndex } from "./wildcard-index.ts";
import { matchesAfterStem, type WildcardRule } from "./wildcard-rules.ts";

/** Each pattern is parsed again for each event. */
const STEPS_PER_EVENT_TYPE = 1024;

/** Names of the policies that have a rule with this path. */
export type PoliciesWith = (path: RulePath, origin?: RuleOrigin) => readonly string[];

export class CompiledAcl implements Acl {
  readonly isRoot = false;
  readonly #rules: RuleTable;
  readonly #shared: CompiledAcl | undefined;
  readonly #wildcards: WildcardIndex;
  readonly #lookup: RuleLookup;
  /** Whether a rule with `+` and no final `*` has a control group, which also applies to lists. */
  readonly #hasSegmentControls: boolean;
  /** Sorted exact paths that grant something; built when first needed. */
  #openPaths: readonly string[] | undefined;
  /** Weak, since it includes the shared rules and each entity has its own. */
  #stems: WeakRef<readonly string[]> | undefined;
  readonly #policiesWith: PoliciesWith;
  /** Cached by grant, since each rule path has its own. */
  readonly #policiesOf: WeakMap<Grant, readonly string[]>;

  /**
   * @param shared the ACL of the same policies without an entity. Its exact and wildcard rules also apply,
   * except at the paths of `rules`
   */
  constructor(rules: RuleTable, policiesWith: PoliciesWith = () => [], shared?: CompiledAcl) {
    this.#rules = rules;
    this.#shared = shared;
    this.#wildcards = new WildcardIndex(rules.wildcards, shared ? shared.#wildcards : undefined);
    this.#lookup = lookupOf(rules, this.#wildcards, shared ? shared.#lookup : undefined);
    this.#hasSegmentControls =
      (shared ? shared.#hasSegmentControls : false) || rules.wildcards.some(isSegmentControl);
    this.#policiesWith = policiesWith;
    this.#policiesOf = shared ? shared.#policiesOf : new WeakMap();
  }

  /** Cached, since audit entries contain them for every request. */
  grantingPolicies(path: string): readonly string[] {
    const grant = this.#lookup.forListing(path, LIST);
    if (!grant || this.#isDeniedByTemplate(path)) return [];
    const known = this.#policiesOf.get(grant);
    if (known) return known;
    const deciding = this.#pathOf(grant);
    const found = deciding ? this.#policiesWith(deciding) : [];
    this.#policiesOf.set(grant, found);
    return found;
  }

  allows(question: AclQuestion): boolean {
    if (question.operation === "help") return true;
    if (this.#isDeniedByTemplate(question.path)) return false;
    const grant = this.#deciding(question);
    return (grant !== undefined && this.#permits(grant, question)) || this.#allowsAsRequested(question);
  }

  /**
   * As in Vault, a rule that spells a case-insensitive name as the request does is enough. It never overrides
   * a deny rule or control group of the stored spelling, or an equally specific rule for any spelling.
   */
  #allowsAsRequested(question: AclQuestion): boolean {
    const { path, requestedPath } = question;
    if (requestedPath === undefined || requestedPath.toLowerCase() !== path.toLowerCase()) return false;
    const requested = { ...question, path: requestedPath };
    const own = this.#deciding(requested);
    // `own` may be an exception to a deny rule that matches the stored spelling only in another case.
    const stored = this.#deciding(question, new RuleLookup(this.#lookup.rules));
    if (!own || own === stored || (stored && !grantsSomething(stored.capabilities))) return false;
    if (this.#lacksApproval(stored, question)) return false;
    return [own, ...grantsInAnyCase(this.rules, requestedPath, own)].every((one) =>
      this.#permits(one, requested),
    );
  }

  #permits(grant: Grant, question: AclQuestion): boolean {
    if (!hasCapability(grant, sufficientBits(question), question.needsSudo)) return false;
    if (this.#lacksApproval(grant, question)) return false;
    if (grant.constraints === undefined) return true;
    return question.isWithoutBody === true || meetsConstraints(grant.constraints, question);
  }

  lacksApproval(question: AclQuestion): boolean {
    return this.#lacksApproval(this.#lookup.forList(question.path), question);
  }

  listRule(question: AclQuestion): ListRule | undefined {
    return this.#deciding(question)?.constraints?.list;
  }

  controllingPolicies(): ControllingPolicies | undefined {
    const all = this.#policiesWith(ANY_PATH, "control-group");
    return all.length > 0
      ? { all, templated: this.#policiesWith(ANY_PATH, "templated-control-group") }
      : undefined;
  }

  maySubscribe(path: string, eventType: string): boolean | undefined {
    const grant = this.#lookup.forList(path);
    if (!grant?.eventTypes || (grant.capabilities & SUBSCRIBE) === NOTHING) return undefined;
    // A filtered list does not reveal every name.
    const showing = grant.capabilities & (grant.constraints?.list?.filters.length ? READ : SHOWS_NAME);
    if (showing === NOTHING || this.#isDeniedByTemplate(path)) return false;
    if (this.#factorsAt(path, grant, showing | SUBSCRIBE).length > 0) return false;
    const budget = new MatchBudget("the policy's subscribe_event_types");
    budget.spend(grant.eventTypes.length * STEPS_PER_EVENT_TYPE);
    return grant.eventTypes.some((type) => budget.matchesGlob(type, eventType));
  }

  /** Matched like a list request, so that the result for a prefix does not depend on its trailing slash. */
  capabilities(path: string): Capability[] {
    let start = 0;
    while (path[start] === "/") start++;
    const requested = path.slice(start);
    if (this.#isDeniedByTemplate(requested)) return ["deny"];
    const listing = (bit: CapabilitySet) =>
      (this.#lookup.forListing(requested, bit)?.capabilities ?? NOTHING) & bit;
    const lists = requested.endsWith("/") ? listing(LIST) | listing(SCAN) : NOTHING;
    return wordsOf((this.#lookup.forList(requested)?.capabilities ?? NOTHING) | lists);
  }

  denies(path: string, allowed?: string, ignoresControlGroups?: boolean): boolean {
    if (this.#isDeniedByTemplate(path)) return true;
    const grant = this.#lookup.forList(path);
    if (!ignoresControlGroups && this.#controlsRead(path, grant, allowed)) return true;
    if (grant?.capabilities !== DENY) return false;
    if (allowed === undefined) return true;
    const rule = this.#wildcardOf(grant);
    return !(rule && allowed.startsWith(rule.stem) && matchesAfterStem(rule, allowed));
  }

  breaksConstraint(question: AclQuestion): boolean {
    if (question.operation === "help" || question.isWithoutBody) return false;
    const constraints = this.#lookup.forList(question.path)?.constraints;
    return constraints !== undefined && !meetsConstraints(constraints, question);
  }

  otherCases(path: string): readonly string[] {
    return otherCases({ rules: this.rules, decidingRule: (one) => this.decidingRule(one) }, path);
  }

  restrictingPolicies(subset: readonly string[], scope?: DenyScope): readonly string[] {
    return restrictingPolicies(this.rules, subset, this.#policiesWith, scope);
  }

  /** The path of the rule that applies; `undefined`: none, or a deny rule whose template has no value. */
  decidingRule(path: string): RulePath | undefined {
    const requested = path.replace(/^\/+/, "");
    const grant = this.#isDeniedByTemplate(requested) ? undefined : this.#lookup.forListing(requested, LIST);
    return grant && this.#pathOf(grant);
  }

  /** Like `decidingRule`, for one operation. */
  ruleFor(question: AclQuestion): RulePath | undefined {
    const grant = this.#isDeniedByTemplate(question.path) ? undefined : this.#deciding(question);
    return grant && this.#pathOf(grant);
  }

  #pathOf(grant: Grant): RulePath | undefined {
    return this.#rules.pathOf(grant) ?? (this.#shared ? this.#shared.#pathOf(grant) : undefined);
  }

  #wildcardOf(grant: Grant): WildcardRule | undefined {
    const own = this.#rules.wildcards.find((rule) => rule.grant === grant);
    return own ?? (this.#shared ? this.#shared.#wildcardOf(grant) : undefined);
  }

  /** Includes the shared rules. Not cached: the copy would take as much memory as sharing saves. */
  get rules(): AclRules {
    const own = this.#rules.listed;
    if (!this.#shared) return own;
    const { exact, wildcards } = this.#shared.#rules.listed;
    return {
      ...own,
      exact: new Map([...exact, ...own.exact]),
      wildcards: wildcards.filter(this.#wildcards.keeps).concat(own.wildcards),
    };
  }

  get pathPrefixes(): readonly string[] {
    const known = this.#stems?.deref();
    if (known) return known;
    const stems = pathPrefixesOf(this.rules);
    this.#stems = new WeakRef(stems);
    return stems;
  }

  mayReachBelow(prefix: string): boolean {
    const here = this.#lookup.forList(prefix);
    if (here && grantsSomething(here.capabilities)) return true;
    if (this.#opensBelow(prefix) || this.#wildcards.reachesBelow(prefix)) return true;
    return this.#shared ? this.#shared.#opensBelow(prefix, this.#rules) : false;
  }

  /** Whether an exact path that begins with `prefix` grants something. */
  #opensBelow(prefix: string, replaced?: RuleTable): boolean {
    this.#openPaths ??= openPathsOf(this.#rules.listed.exact);
    for (let at = countUpTo(this.#openPaths, prefix, String); ; at++) {
      const path = this.#openPaths[at];
      if (!path?.startsWith(prefix)) return false;
      if (!replaced?.exact(path)) return true;
    }
  }

  #deciding(question: AclQuestion, lookup = this.#lookup): Grant | undefined {
    const { operation, path, needsSudo } = question;
    return isListOperation(operation)
      ? lookup.forListing(path, sufficientBits(question), needsSudo)
      : lookup.find(path);
  }

  #lacksApproval(grant: Grant | undefined, question: AclQuestion): boolean {
    const { operation, path, needsSudo, isApproved } = question;
    if (operation === "help") return false;
    const factors = this.#factorsAt(path, grant, sufficientBits(question) | (needsSudo ? SUDO : NOTHING));
    return factors.length > 0 && isApproved?.(factors) !== true;
  }

  /** Factors that also control `allowed` do not count: the request for that path has met them. */
  #controlsRead(path: string, grant: Grant | undefined, allowed: string | undefined): boolean {
    const factors = this.#factorsAt(path, grant, READ);
    if (factors.length === 0 || allowed === undefined) return factors.length > 0;
    const met = new Set(this.#factorsAt(allowed, this.#lookup.forList(allowed), READ));
    return factors.some((factor) => !met.has(factor));
  }

  /** Those of the path's rule, and of the rules that would override it if they denied the path. */
  #factorsAt(path: string, grant: Grant | undefined, used: CapabilitySet): readonly Factor[] {
    const own = factorsOf(grant, used);
    const { unresolvedControls } = this.#rules;
    const ofFolder = this.#folderControl(path, grant);
    return unresolvedControls.length === 0 && !ofFolder
      ? own
      : [...own, ...factorsOf(ofFolder, used), ...unresolvedFactors(unresolvedControls, path, used)];
  }

  /** A rule with `+` and a control group that matches the path only without its slash. */
  #folderControl(path: string, deciding: Grant | undefined): Grant | undefined {
    if (!this.#hasSegmentControls || !path.endsWith("/")) return undefined;
    const bare = path.slice(0, -1);
    if (this.#lookup.exact(path) || this.#lookup.exact(bare)) return undefined;
    const rule = this.#wildcards.find(bare);
    return rule && rule.grant !== deciding && isSegmentControl(rule) ? rule.grant : undefined;
  }

  #isDeniedByTemplate(path: string): boolean {
    const { unresolvedDenies } = this.#rules;
    return unresolvedDenies.length > 0 && isCoveredByAny(unresolvedDenies, foldCase(path));
  }
}

/** Any of these capabilities allows the operation, and a control group on any of them holds it. */
function sufficientBits({ operation, createsWithUpdate }: AclQuestion): CapabilitySet {
  return operation === "help" ? NOTHING : bitOfOperation(operation) | (createsWithUpdate ? UPDATE : NOTHING);
}

function isSegmentControl({ isPrefix, grant }: WildcardRule): boolean {
  return !isPrefix && grant.constraints?.factors !== undefined;
}

function openPathsOf(exact: ReadonlyMap<string, Grant>): readonly string[] {
  return [...exact]
    .filter(([, grant]) => grantsSomething(grant.capabilities))
    .map(([path]) => path)
    .sort();
}

/** The literal prefixes of granting rules, up to their first wildcard. */
function pathPrefixesOf({ exact, wildcards }: AclRules): string[] {
  const open = wildcards.filter(({ grant }) => grantsSomething(grant.capabilities));
  return outermost([...openPathsOf(exact), ...open.map(({ stem }) => stem)]);
}

/** Sorted, without stems that extend another. */
export function outermost(stems: readonly string[]): string[] {
  let last: string | undefined;
  return stems.toSorted().filter((stem) => {
    if (last !== undefined && stem.startsWith(last)) return false;
    last = stem;
    return true;
  });
}

/** A constant list, since audit entries cache its text. */
const ONLY_ROOT = [ROOT_POLICY];

export const ROOT_ACL: Acl = {
  isRoot: true,
  allows: () => true,
  grantingPolicies: () => ONLY_ROOT,
  capabilities: (): Capability[] => ["root"],
  maySubscribe: () => true,
  pathPrefixes: [""],
  mayReachBelow: () => true,
};

/** For callers with an unreadable policy, which may have denied anything: only help is allowed. */
export const CLOSED_ACL: Acl = {
  isRoot: false,
  allows: (question) => question.operation === "help",
  capabilities: (): Capability[] => ["deny"],
  maySubscribe: () => false,
  pathPrefixes: [],
  mayReachBelow: () => false,
};
