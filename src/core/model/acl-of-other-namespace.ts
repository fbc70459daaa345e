// A token's ACL for a request in another namespace. It covers the token's namespace and its descendants,
// whichever namespace the request's path is relative to.
import type { Capability } from "#sdk/logical/operation.ts";
import type { Acl, AclQuestion, ListRule } from "./acl.ts";

class AclOfOtherNamespace implements Acl {
  readonly #acl: Acl;
  readonly #own: string;
  readonly #requested: string;

  /**
   * @param own path of the token's namespace, with a trailing slash; "": the root
   * @param requested path of the request's namespace, in the same form
   */
  constructor(acl: Acl, own: string, requested: string) {
    this.#acl = acl;
    this.#own = own;
    this.#requested = requested;
  }

  get isRoot(): boolean {
    return this.#acl.isRoot && this.#requested.startsWith(this.#own);
  }

  get problem(): string | undefined {
    return this.#acl.problem;
  }

  allows(question: AclQuestion): boolean {
    const path = this.#pathInOwn(question.path);
    const requestedPath = question.requestedPath && this.#pathInOwn(question.requestedPath);
    return path !== undefined && this.#acl.allows({ ...question, path, requestedPath });
  }

  grantingPolicies(path: string): readonly string[] {
    const own = this.#pathInOwn(path);
    return own === undefined ? [] : (this.#acl.grantingPolicies?.(own) ?? []);
  }

  capabilities(path: string): Capability[] {
    const own = this.#pathInOwn(path);
    return own === undefined ? ["deny"] : this.#acl.capabilities(own);
  }

  maySubscribe(path: string, eventType: string): boolean | undefined {
    const own = this.#pathInOwn(path);
    return own === undefined ? false : this.#acl.maySubscribe(own, eventType);
  }

  get pathPrefixes(): readonly string[] {
    return this.#acl.pathPrefixes.flatMap((prefix) => {
      const full = this.#own + prefix;
      if (full.startsWith(this.#requested)) return full.slice(this.#requested.length);
      return this.#requested.startsWith(full) ? "" : [];
    });
  }

  mayReachBelow(prefix: string): boolean {
    const full = this.#requested + prefix;
    if (full.startsWith(this.#own)) return this.#acl.mayReachBelow(full.slice(this.#own.length));
    return this.#own.startsWith(full) && this.#acl.pathPrefixes.length > 0;
  }

  denies(path: string, allowed?: string, ignoresControlGroups?: boolean): boolean {
    const own = this.#pathInOwn(path);
    if (own === undefined) return false;
    return this.#acl.denies?.(own, allowed && this.#pathInOwn(allowed), ignoresControlGroups) === true;
  }

  breaksConstraint(question: AclQuestion): boolean {
    const path = this.#pathInOwn(question.path);
    return path !== undefined && this.#acl.breaksConstraint?.({ ...question, path }) === true;
  }

  lacksApproval(question: AclQuestion): boolean {
    const path = this.#pathInOwn(question.path);
    return path !== undefined && this.#acl.lacksApproval?.({ ...question, path }) === true;
  }

  listRule(question: AclQuestion): ListRule | undefined {
    const path = this.#pathInOwn(question.path);
    return path === undefined ? undefined : this.#acl.listRule?.({ ...question, path });
  }

  perGrant(): readonly Acl[] {
    return this.#acl.perGrant?.().map((one) => aclIn(one, this.#own, this.#requested)) ?? [this];
  }

  /** @returns undefined for a path outside of the token's namespace */
  #pathInOwn(path: string): string | undefined {
    const full = this.#requested + path;
    return full.startsWith(this.#own) ? full.slice(this.#own.length) : undefined;
  }
}

/** The ACL with paths relative to the namespace at `requested`. */
export function aclIn(acl: Acl, own: string, requested: string): Acl {
  return own === requested ? acl : new AclOfOtherNamespace(acl, own, requested);
}
