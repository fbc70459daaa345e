// Allows only what both ACLs allow, so that omitting a policy never removes one of its restrictions.
import type { Capability } from "#sdk/logical/operation.ts";
import type { Acl, AclQuestion, ControllingPolicies, DenyScope, ListRule } from "./acl.ts";
import { allListRules } from "./list-rule.ts";

export class LimitedAcl implements Acl {
  readonly limited: Acl;
  readonly full: Acl;

  constructor(limited: Acl, full: Acl) {
    this.limited = limited;
    this.full = full;
  }

  get isRoot(): boolean {
    return this.limited.isRoot;
  }

  allows(question: AclQuestion): boolean {
    return this.limited.allows(question) && this.full.allows(question);
  }

  grantingPolicies(path: string): readonly string[] {
    return this.limited.grantingPolicies?.(path) ?? [];
  }

  capabilities(path: string): Capability[] {
    const full = this.full.capabilities(path);
    const shared = this.limited.capabilities(path).filter((one) => full.includes(one));
    return shared.length > 0 ? shared : ["deny"];
  }

  maySubscribe(path: string, eventType: string): boolean | undefined {
    return this.full.maySubscribe(path, eventType) && this.limited.maySubscribe(path, eventType);
  }

  get pathPrefixes(): readonly string[] {
    return this.limited.pathPrefixes;
  }

  mayReachBelow(prefix: string): boolean {
    return this.limited.mayReachBelow(prefix) && this.full.mayReachBelow(prefix);
  }

  restrictingPolicies(subset: readonly string[], scope?: DenyScope): readonly string[] {
    return [
      ...new Set([this.limited, this.full].flatMap((acl) => acl.restrictingPolicies?.(subset, scope) ?? [])),
    ];
  }

  otherCases(path: string): readonly string[] {
    return [this.limited, this.full].flatMap((acl) => acl.otherCases?.(path) ?? []);
  }

  breaksConstraint(question: AclQuestion): boolean {
    return [this.limited, this.full].some((acl) => acl.breaksConstraint?.(question));
  }

  lacksApproval(question: AclQuestion): boolean {
    return [this.limited, this.full].some((acl) => acl.lacksApproval?.(question));
  }

  listRule(question: AclQuestion): ListRule | undefined {
    return allListRules([this.limited, this.full].map((acl) => acl.listRule?.(question)));
  }

  controllingPolicies(): ControllingPolicies | undefined {
    return this.full.controllingPolicies?.();
  }

  denies(path: string, allowed?: string, ignoresControlGroups?: boolean): boolean {
    return [this.limited, this.full].some((acl) => acl.denies?.(path, allowed, ignoresControlGroups));
  }
}
