// The permissions of a user's own policies, together with those of the access grants in force.
import type { Capability } from "#sdk/logical/operation.ts";
import { type LiveGrant, nameOfGrant } from "../../model/access-grant.ts";
import type { Acl, AclQuestion, ControllingPolicies, ListRule } from "../../model/acl.ts";
import { bitsOfWords, grantsSomething, NOTHING, wordsOf } from "../capability-set.ts";
import type { Reason } from "../reason.ts";
import { type CompiledAcl, outermost } from "./compiled-acl.ts";

export class AclWithGrants implements Acl {
  readonly isRoot = false;
  readonly own: CompiledAcl;
  readonly granted: readonly LiveGrant[];
  /** The grants that can each authorize the current request. */
  readonly #used: readonly LiveGrant[];

  constructor(own: CompiledAcl, granted: readonly LiveGrant[], used: readonly LiveGrant[] = []) {
    this.#used = used;
    this.own = own;
    this.granted = granted;
  }

  allows(question: AclQuestion): boolean {
    return this.own.allows(question) || this.granted.some(({ acl }) => acl.allows(question));
  }

  grantingPolicies(path: string): readonly string[] {
    return [...this.own.grantingPolicies(path), ...this.reasonsAt(path).map(({ policy }) => policy)];
  }

  capabilities(path: string): Capability[] {
    return wordsOf(this.#all.reduce((bits, acl) => bits | bitsAt(acl, path), NOTHING));
  }

  /** The grants that allow something at the path. */
  reasonsAt(path: string): Reason[] {
    return this.granted.flatMap(({ grant, acl }) => {
      const bits = bitsAt(acl, path);
      if (bits === NOTHING) return [];
      return [{ policy: nameOfGrant(grant), path, line: 0, capabilities: wordsOf(bits) }];
    });
  }

  maySubscribe(path: string, eventType: string): boolean | undefined {
    return this.own.maySubscribe(path, eventType);
  }

  get pathPrefixes(): readonly string[] {
    return outermost(this.#all.flatMap((acl) => acl.pathPrefixes));
  }

  mayReachBelow(prefix: string): boolean {
    return this.#all.some((acl) => acl.mayReachBelow(prefix));
  }

  denies(path: string, allowed?: string, ignoresControlGroups?: boolean): boolean {
    if (this.own.denies(path, allowed, ignoresControlGroups)) return true;
    return (
      this.#used.length > 0 &&
      this.#used.every(({ acl }) => acl.denies?.(path, allowed, ignoresControlGroups))
    );
  }

  breaksConstraint(question: AclQuestion): boolean {
    return this.own.breaksConstraint(question);
  }

  lacksApproval(question: AclQuestion): boolean {
    if (this.own.lacksApproval(question)) return true;
    return this.#used.length > 0 && this.#used.every(({ acl }) => acl.lacksApproval?.(question));
  }

  /** Each of the ACLs that allow the list would suffice, so one without restrictions lifts them. */
  listRule(question: AclQuestion): ListRule | undefined {
    const rules = this.#all.filter((acl) => acl.allows(question)).map((acl) => acl.listRule?.(question));
    if (rules.includes(undefined)) return undefined;
    return rules.find((rule) => rule?.filters.length === 0) ?? rules[0];
  }

  controllingPolicies(): ControllingPolicies | undefined {
    return this.own.controllingPolicies();
  }

  otherCases(path: string): readonly string[] {
    return this.#all.flatMap((acl) => acl.otherCases?.(path) ?? []);
  }

  /** Grants do not combine: if none of them allows the request alone, none applies. */
  withGrantDenials(suffices: (withOne: Acl) => boolean): Acl {
    const used = this.granted.filter((one) => suffices(new AclWithGrants(this.own, [one], [one])));
    return used.length > 0 ? new AclWithGrants(this.own, this.granted, used) : this.own;
  }

  perGrant(): readonly Acl[] {
    if (this.#used.length <= 1) return [this];
    return this.#used.map((one) => new AclWithGrants(this.own, this.granted, [one]));
  }

  get #all(): readonly Acl[] {
    return [this.own, ...this.granted.map(({ acl }) => acl)];
  }
}

function bitsAt(acl: Acl, path: string): number {
  const bits = bitsOfWords(acl.capabilities(path));
  return grantsSomething(bits) ? bits : NOTHING;
}
