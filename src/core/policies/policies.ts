// The policy service of one thread: compiles a caller's ACL, and supplies the preconditions of its writes.

import { setImmediate as nextTurn } from "node:timers/promises";
import type { LogFields } from "#lib/base/logger.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import type { GivenPaths, Scope } from "#sdk/logical/delegator.ts";
import { ROOT_POLICY } from "#sdk/logical/policy-names.ts";
import type { Check } from "#storage/consensus.ts";
import type { Acl } from "../model/acl.ts";
import type { TemplateContext } from "../model/caller-identity.ts";
import { canWaitForPolicies, PoliciesLoading } from "../model/policies-loading.ts";
import type { PolicySubject } from "../model/policy-subject.ts";
import type { StateCache } from "../state/state-cache.ts";
import { AclCache, type CachedAcl } from "./acl-cache.ts";
import { fixedPolicy } from "./built-in-policies.ts";
import { bitOfWord, NOTHING } from "./capability-set.ts";
import { CompileBudget } from "./compile-budget.ts";
import type { Rule } from "./document/rule.ts";
import { bytesOfPolicy, bytesOfRules, bytesOfTable } from "./matching/acl-size.ts";
import { AclWithGrants } from "./matching/acl-with-grants.ts";
import { compileAcl, compiledRules, mergeRules, rulesOfGrant } from "./matching/compile-acl.ts";
import { CLOSED_ACL, CompiledAcl, ROOT_ACL } from "./matching/compiled-acl.ts";
import { mayMatch } from "./matching/may-match.ts";
import { RuleTable } from "./matching/rule-table.ts";
import { type LibraryOptions, PolicyLibrary } from "./policy-library.ts";
import { type PolicyRecord, policyKey, policyRecord } from "./policy-record.ts";
import { PolicySet } from "./policy-set.ts";
import { type Deciding, type Reason, reasonsIn, rulesIn } from "./reason.ts";

export interface PoliciesOptions extends LibraryOptions {
  cache: StateCache;
  /** Log time, which decides whether a policy has expired. */
  logTimeMs(): number;
}

interface Compiled extends CachedAcl {
  readonly authPreconditions: readonly Check[];
  /** `undefined`: the ACL is the same for all entities. */
  readonly templated: PolicySet | undefined;
  /** The same policies with templates filled in for one identity. Compiled again only after a change. */
  readonly forIdentities: WeakMap<TemplateContext, Acl>;
}

const NEVER = Number.POSITIVE_INFINITY;
const NO_CHECKS: readonly Check[] = [];
/** Policies up to this total size are parsed and compiled in one turn. */
const BYTES_AT_ONCE = 128 * 1024;
/** Heap sizes: a set's references to a policy, a name without a policy, and an ACL without its rules. */
const BYTES_PER_POLICY = 40;
const BYTES_PER_UNKNOWN_NAME = 128;
const BYTES_PER_ACL = 2048;

export class Policies {
  readonly #options: PoliciesOptions;
  readonly #library: PolicyLibrary;
  readonly #sets = new AclCache<Compiled>();
  readonly #scopes = new WeakMap<GivenPaths, CompiledAcl>();
  readonly #budget = new CompileBudget();
  #authPreconditions = NO_CHECKS;
  #changes = 0;
  /** Loads run one at a time: the slices of concurrent loads would add up in each turn. */
  #loads: Promise<unknown> = Promise.resolve();

  constructor(options: PoliciesOptions) {
    this.#options = options;
    // The library limits the policies that it holds, but ACLs can keep others alive.
    this.#library = new PolicyLibrary(options, ({ bytes, parsed, segments }) =>
      options.cache.charge(bytesOfPolicy(bytes, parsed?.rules.length ?? 0, segments)),
    );
    options.cache.onRelease(() => this.#sets.clear());
    options.cache.onChange("policy", (key) => this.#changed(key));
  }

  /**
   * The ACL of a caller's policies. Names without a policy grant nothing.
   * @param namespace to which the policies belong
   * @param names normalized
   * @param templates the caller's identity; a new object after each change
   * @throws VaultError sealed; PoliciesLoading inside `withoutBlocking`
   */
  aclFor(namespace: string, names: readonly string[], templates?: TemplateContext): Acl {
    this.#authPreconditions = NO_CHECKS;
    if (names.includes(ROOT_POLICY)) return this.#rootAcl(names);
    const set = this.#cached(namespace, names) ?? this.#compileAndKeep(namespace, names);
    this.#authPreconditions = set.authPreconditions;
    return templates ? this.#forIdentity(set, names, templates) : set.acl;
  }

  /** Caches the ACL of large policies in slices, so that `aclFor` is fast. @throws VaultError sealed */
  async load({ namespace, policies: names }: Pick<PolicySubject, "namespace" | "policies">): Promise<void> {
    if (this.#cached(namespace, names) || !this.#library.areLargerThan(BYTES_AT_ONCE, namespace, names))
      return;
    const loaded = this.#loads.then(() => this.#loadInSlices(namespace, names));
    this.#loads = loaded.catch(() => undefined);
    await loaded;
  }

  async #loadInSlices(namespace: string, names: readonly string[]): Promise<void> {
    if (this.#cached(namespace, names)) return;
    const changes = this.#changes;
    const pause = timeSlices();
    const set = new PolicySet(namespace, this.#options.logTimeMs());
    for (const name of names) {
      await this.#library.load(namespace, name);
      set.add(name, this.#library.find(namespace, name));
      if (set.problem) break;
      await pause();
    }
    await nextTurn();
    const { table } = set;
    await nextTurn();
    // After a change the set may be outdated. `aclFor` then compiles it again, from the parsed policies.
    if (changes === this.#changes) this.#sets.set(namespace, names, this.#compiled(set, table));
    await nextTurn();
  }

  #cached(namespace: string, names: readonly string[]): Compiled | undefined {
    const known = this.#sets.get(namespace, names);
    return known !== undefined && this.#options.logTimeMs() < known.expiresAtMs ? known : undefined;
  }

  /** The same as `aclFor`, with the subject's access grants. @throws VaultError sealed */
  aclOf({ namespace, policies, templates, grants = [] }: PolicySubject): Acl {
    const own = this.aclFor(namespace, policies, templates);
    return grants.length > 0 && own instanceof CompiledAcl ? new AclWithGrants(own, grants) : own;
  }

  /** The most that a delegation can allow its recipient. @throws VaultError sealed */
  aclOfScope(scope: Scope, { namespace, templates }: Pick<PolicySubject, "namespace" | "templates">): Acl {
    if ("policies" in scope) return this.aclFor(namespace, scope.policies, templates);
    this.#authPreconditions = NO_CHECKS;
    const known = this.#scopes.get(scope);
    if (known) return known;
    const made = compileAcl(compiledRules(scope), undefined);
    this.#scopes.set(scope, made);
    return made;
  }

  #forIdentity(set: Compiled, names: readonly string[], templates: TemplateContext): Acl {
    const { acl: shared, templated, forIdentities } = set;
    if (!templated || !(shared instanceof CompiledAcl)) return shared;
    const known = forIdentities.get(templates);
    if (known) return known;
    if (canWaitForPolicies() && this.#budget.isUsedUp)
      throw new PoliciesLoading(JSON.stringify(names), () => this.#budget.available());
    const acl = this.#compileForIdentity(templated, shared, templates);
    forIdentities.set(templates, acl);
    return acl;
  }

  /** The default policy has templates, so without sharing each entity would compile all its paths. */
  #compileForIdentity(set: PolicySet, shared: CompiledAcl, templates: TemplateContext): Acl {
    const own = set.forEntity(templates);
    if ("problem" in own) return this.#closed(own.problem);
    const rules = mergeRules(own.rules, templates, []);
    // The text is also in the index of policy names.
    const bytes = BYTES_PER_ACL + 2 * own.textLength + bytesOfRules(rules, own.rules.length);
    this.#options.cache.charge(bytes);
    this.#budget.spend(bytes);
    return new CompiledAcl(new RuleTable([rules]), own.policiesWith, shared);
  }

  /** The rules that determine what `aclFor` allows at a path. @returns none: nothing is allowed */
  reasonsFor(holder: PolicySubject, path: string): Reason[] {
    const acl = this.aclOf(holder);
    if (acl instanceof AclWithGrants) {
      const { grants: _, ...own } = holder;
      return [...this.reasonsFor(own, path), ...acl.reasonsAt(path)];
    }
    if (acl.isRoot)
      return [{ policy: ROOT_POLICY, path: "*", line: 1, capabilities: acl.capabilities(path) }];
    const deciding = acl instanceof CompiledAcl ? acl.decidingRule(path) : undefined;
    return deciding ? this.#reasonsIn(holder, deciding) : [];
  }

  /** All rules of the subject's policies, including those that a more specific rule overrides. */
  rulesOf(holder: PolicySubject): Reason[] {
    const { namespace, policies, templates } = holder;
    if (policies.includes(ROOT_POLICY)) return this.reasonsFor({ namespace, policies: [ROOT_POLICY] }, "");
    const acl = this.aclOf(holder);
    // No rule applies, and they may be too large to render.
    if (acl.problem) return [];
    const granted = acl instanceof AclWithGrants ? acl.granted : [];
    return [
      ...policies.flatMap((policy) => {
        const entry = this.#library.find(namespace, policy);
        const isValid = entry?.parsed && this.#options.logTimeMs() < entry.expiresAtMs;
        return isValid ? rulesIn(policy, entry.parsed.rules, templates) : [];
      }),
      ...granted.flatMap(({ grant }) =>
        "policies" in grant.gives
          ? this.rulesOf({ namespace, templates, policies: grant.gives.policies })
          : rulesOfGrant(grant, grant.gives),
      ),
    ];
  }

  /** Whether templated rules can decide if a subject whose entity is unknown has the capability. */
  dependsOnEntity({ namespace, policies }: PolicySubject, path: string, capability: string): boolean {
    const parsed = policies.flatMap((policy) => {
      const entry = this.#library.find(namespace, policy);
      return entry?.parsed && this.#options.logTimeMs() < entry.expiresAtMs ? [entry.parsed] : [];
    });
    const hasRule = (isWanted: (rule: Rule) => boolean, among = parsed): boolean =>
      among.some(({ rules }) => rules.some((rule) => isWanted(rule) && mayMatch(rule.pattern, path)));
    const templated = parsed.filter(({ isTemplated }) => isTemplated);
    const bit = bitOfWord(capability) ?? NOTHING;
    return (
      hasRule(({ pattern }) => pattern.isTemplate, templated) &&
      hasRule(({ capabilities }) => (capabilities & bit) !== NOTHING)
    );
  }

  #reasonsIn({ namespace, policies, templates }: PolicySubject, deciding: Deciding["deciding"]): Reason[] {
    return policies.flatMap((policy) => {
      const entry = this.#library.find(namespace, policy);
      const isValid = entry?.parsed && this.#options.logTimeMs() < entry.expiresAtMs;
      return isValid ? reasonsIn(policy, entry.parsed.rules, { deciding, templates }) : [];
    });
  }

  /** The conditions for writes that the last `aclFor` permitted. Call both without an `await` in between. */
  authPreconditions(): readonly Check[] {
    return this.#authPreconditions;
  }

  /** Whether a policy of that name exists and has not expired. @param name normalized */
  exists(namespace: string, name: string): boolean {
    return this.current(namespace, name) !== undefined;
  }

  /** The policy, unless it has expired. @param name normalized */
  current(namespace: string, name: string): PolicyRecord | undefined {
    const fixed = fixedPolicy(name);
    if (fixed) return fixed;
    const { value } = this.#options.cache.read(policyRecord, policyKey(namespace, name));
    return value && this.#options.logTimeMs() < (value.expiresAtMs ?? NEVER) ? value : undefined;
  }

  #changed(key: string | undefined): void {
    this.#changes++;
    this.#sets.clear();
    this.#library.forgetSizes();
    if (key === undefined) this.#library.clear();
  }

  /** `root` is never assigned together with other policies, so such a set is not trusted. */
  #rootAcl(names: readonly string[]): Acl {
    if (names.length === 1) return ROOT_ACL;
    this.#options.logger.error("denied a request: the root policy cannot be combined with other policies");
    return CLOSED_ACL;
  }

  #compileAndKeep(namespace: string, names: readonly string[]): Compiled {
    const holder = { namespace, policies: names };
    if (
      canWaitForPolicies() &&
      (this.#budget.isUsedUp || this.#library.areLargerThan(BYTES_AT_ONCE, namespace, names))
    )
      throw new PoliciesLoading(JSON.stringify(holder), async () => {
        await this.load(holder);
        await this.#budget.available();
      });
    const set = this.#compile(holder);
    this.#sets.set(namespace, names, set);
    return set;
  }

  #compile({ namespace, policies }: Pick<PolicySubject, "namespace" | "policies">): Compiled {
    const set = new PolicySet(namespace, this.#options.logTimeMs());
    for (const policy of policies) {
      set.add(policy, this.#library.find(namespace, policy));
      if (set.problem) break;
    }
    return this.#compiled(set, set.table);
  }

  #compiled(set: PolicySet, table: RuleTable): Compiled {
    const { authPreconditions, expiresAtMs, ruleCount, isTemplated, problem } = set;
    const ofNames = authPreconditions.reduce(
      (bytes, { key, version }) =>
        bytes + (version > 0 ? BYTES_PER_POLICY : BYTES_PER_UNKNOWN_NAME + 2 * key.length),
      0,
    );
    const bytes = BYTES_PER_ACL + ofNames + bytesOfTable(table, ruleCount);
    this.#options.cache.charge(bytes);
    // Shared rules take no memory, but reading and sorting them takes time.
    this.#budget.spend(bytes + bytesOfPolicy(set.bytes, ruleCount, 0));
    const acl = problem
      ? this.#closed(problem, { policy: set.lastName })
      : new CompiledAcl(table, set.policiesWith);
    const templated = isTemplated && !problem ? set : undefined;
    return { acl, templated, authPreconditions, expiresAtMs, forIdentities: new WeakMap() };
  }

  #closed(problem: string, fields?: LogFields): Acl {
    this.#options.logger.error(`denied a request: ${problem}`, fields);
    return { ...CLOSED_ACL, problem };
  }
}
