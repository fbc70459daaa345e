// Access that one caller has delegated to another: an access grant, or the source of a broker service. It
// allows its scope, intersected with the delegator's own current permissions. Any deny rule wins.
import type { Delegator, Scope } from "#sdk/logical/delegator.ts";
import type { Capability } from "#sdk/logical/operation.ts";
import type { Check } from "#storage/consensus.ts";
import type { Acl, AclQuestion, ListFilter, ListRule } from "./acl.ts";
import { allListRules } from "./list-rule.ts";

export interface Delegation {
  readonly by: Delegator;
  readonly gives: Scope;
  /** Log time. Absent: it does not expire. */
  readonly untilMs?: number;
  /**
   * The namespace of the grant, relative to the recipient's: "", or with a trailing slash. A delegator who
   * may write policies there may delegate any permission. Absent: only permissions that they hold.
   */
  readonly within?: string;
  /** The ID of that namespace, unless it is the recipient's. A new one at the same path does not count. */
  readonly withinId?: string;
}

/** The entity that a grant is stored in. */
export interface Delegate {
  readonly entityId: string;
  readonly namespace: string;
  readonly namespacePath: string;
}

/** How much of a delegation's scope its delegator can still delegate. */
export type Reach = "all" | "part" | "none";

export interface EffectiveAccess {
  readonly acl: DelegatedAcl;
  /** The records that it derives from. A write that it allows requires them to be unchanged. */
  readonly authPreconditions: readonly Check[];
}

interface DelegatedAclParts {
  readonly scope: Acl;
  /** Both ACLs exclude delegations, and are relative to the recipient's namespace. */
  readonly delegator: Acl;
  readonly recipient: Acl;
  readonly within: string | undefined;
}

export class DelegatedAcl implements Acl {
  readonly isRoot = false;
  readonly scope: Acl;
  readonly #parts: DelegatedAclParts;

  constructor(parts: DelegatedAclParts) {
    this.scope = parts.scope;
    this.#parts = parts;
  }

  allows(asked: AclQuestion): boolean {
    // Each spelling needs its own rule, since the recipient's deny rules are matched only as written.
    const question = { ...asked, requestedPath: undefined };
    if (this.lacksApproval(question)) return false;
    if (!this.scope.allows(question) || this.denies(question.path)) return false;
    return this.#parts.delegator.allows(question) || this.#mayGiveAll;
  }

  /** One delegator must not replace a control group, and its groups may belong to another namespace. */
  lacksApproval(question: AclQuestion): boolean {
    const { scope, delegator, recipient } = this.#parts;
    const unapproved = { ...question, isApproved: undefined };
    return [scope, delegator, recipient].some((acl) => acl.lacksApproval?.(unapproved));
  }

  /** The recipient may be allowed to read more, but must not see names that the delegator cannot list. */
  listRule(question: AclQuestion): ListRule | undefined {
    const { delegator } = this.#parts;
    const given = delegator.listRule?.(question);
    const filters = given?.filters.map(
      (filter): ListFilter => ({
        text: filter.text,
        pathOf: (listPath, key) => filter.pathOf(listPath, key),
        delegator,
      }),
    );
    return allListRules([this.scope.listRule?.(question), given && { ...given, filters: filters ?? [] }]);
  }

  grantingPolicies(path: string): readonly string[] {
    return this.#parts.delegator.grantingPolicies?.(path) ?? [];
  }

  capabilities(path: string): Capability[] {
    if (this.denies(path)) return ["deny"];
    const held = this.#parts.delegator.capabilities(path);
    const isAll = held.includes("root") || this.#mayGiveAll;
    const shared = this.scope.capabilities(path).filter((one) => isAll || held.includes(one));
    return shared.length > 0 ? shared : ["deny"];
  }

  /** Event subscriptions are not delegated. */
  maySubscribe(): undefined {
    return undefined;
  }

  get pathPrefixes(): readonly string[] {
    return this.scope.pathPrefixes;
  }

  mayReachBelow(prefix: string): boolean {
    return (
      this.scope.mayReachBelow(prefix) && (this.#parts.delegator.mayReachBelow(prefix) || this.#mayGiveAll)
    );
  }

  denies(path: string, allowed?: string, ignoresControlGroups?: boolean): boolean {
    const { scope, delegator, recipient } = this.#parts;
    return [scope, delegator, recipient].some((acl) => acl.denies?.(path, allowed, ignoresControlGroups));
  }

  otherCases(path: string): readonly string[] {
    return [this.scope, this.#parts.delegator].flatMap((acl) => acl.otherCases?.(path) ?? []);
  }

  get #mayGiveAll(): boolean {
    const { delegator, within } = this.#parts;
    return within !== undefined && mayWritePolicies(delegator, within);
  }
}

/** Only a rule for all names matches the name `*`, and no list of allowed values contains this one. */
const ANY_POLICY: AclQuestion["parameters"] = new Map([["policy", "\u0000"]]);

/**
 * A caller who may write any text to any policy can obtain every permission. @param within as in `Delegation`
 */
export function mayWritePolicies(acl: Acl, within = ""): boolean {
  return acl.allows({
    operation: "update",
    path: `${within}sys/policies/acl/*`,
    parameters: ANY_POLICY,
    wrapTtlSeconds: undefined,
    needsSudo: false,
  });
}
