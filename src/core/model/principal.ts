// The identity that a request is authorized as. In a server, only the token service creates one
// (`npm run check` enforces this), and no method widens its permissions.
import type { Caller } from "#sdk/logical/request.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Acl } from "./acl.ts";
import { aclIn } from "./acl-of-other-namespace.ts";
import type { EffectiveAccess } from "./delegation.ts";
import { LimitedAcl } from "./limited-acl.ts";

/**
 * - `token`: the bearer of a valid token.
 * - `credential`: a client that an engine has authenticated, such as by an Apollo key. Never root.
 * - `delegated`: a caller who uses the permissions of another user.
 * - `import`: a Vault import. It has all permissions, and exists only in a staged core that no client
 * reaches.
 */
export type PrincipalKind = "token" | "credential" | "delegated" | "import";

/** A record that a write requires to be unchanged at commit. */
interface Precondition {
  readonly key: string;
  readonly version: number;
}

export interface PrincipalParts {
  readonly kind: PrincipalKind;
  readonly entry: TokenEntry;
  /** The token's record. Undefined for a batch token, and for a principal without a token. */
  readonly stored: Precondition | undefined;
  readonly caller: Caller;
  /** Relative to the namespace of the request. */
  readonly acl: Acl;
  /** `acl` without delegated access, which the caller may not pass on. Default: `acl`. */
  readonly ownAcl?: Acl;
  /** Other records that the permissions depend on: policies, entity, the parent of a batch token. */
  readonly authPreconditions: readonly Precondition[];
}

interface HomeAcl {
  readonly acl: Acl;
  readonly ownAcl: Acl;
  readonly namespacePath: string;
}

export class Principal implements PrincipalParts {
  readonly kind: PrincipalKind;
  readonly entry: TokenEntry;
  readonly stored: Precondition | undefined;
  readonly caller: Caller;
  readonly acl: Acl;
  readonly ownAcl: Acl;
  readonly authPreconditions: readonly Precondition[];
  /** Also makes the type nominal: a copy such as `{ ...principal, acl }` is not a principal. */
  readonly #home: HomeAcl;

  /** @param home defaults to `parts.acl` in the namespace of `parts.entry` */
  constructor(parts: PrincipalParts, home?: HomeAcl) {
    this.kind = parts.kind;
    this.entry = parts.entry;
    this.stored = parts.stored;
    this.caller = parts.caller;
    this.acl = parts.acl;
    this.ownAcl = parts.ownAcl ?? parts.acl;
    this.authPreconditions = parts.authPreconditions;
    this.#home = home ?? {
      acl: this.acl,
      ownAcl: this.ownAcl,
      namespacePath: parts.entry.namespacePath ?? "",
    };
  }

  /** The same principal for a request in another namespace, where its cubbyhole is out of reach. */
  in(namespacePath: string): Principal {
    const home = this.#home;
    if (namespacePath === home.namespacePath && this.acl === home.acl) return this;
    const acl = aclIn(home.acl, home.namespacePath, namespacePath);
    const ownAcl = home.ownAcl === home.acl ? acl : aclIn(home.ownAcl, home.namespacePath, namespacePath);
    return new Principal({ ...this, acl, ownAcl, caller: { ...this.caller, cubbyholeId: undefined } }, home);
  }

  get hasGrants(): boolean {
    return this.#home.acl.withGrantDenials !== undefined;
  }

  /**
   * The same principal for one request. Unless its own permissions allow the request, the deny rules of the
   * grants that do also apply to whatever else the request reaches.
   */
  actingIn(namespacePath: string, allows: (narrowed: Principal) => boolean): Principal {
    const { acl, ownAcl } = this.#home;
    const using = (one: Acl): Principal => new Principal({ ...this, acl: one, ownAcl }).in(namespacePath);
    if (!acl.withGrantDenials || allows(using(ownAcl))) return this;
    return using(acl.withGrantDenials((withOne) => allows(using(withOne))));
  }

  /** The same principal, confined to what `other` also allows. `other` is relative to its own namespace. */
  limitedBy(other: Acl, namespacePath: string): Principal {
    const { acl, ownAcl } = this.#home;
    return new Principal({ ...this, acl: new LimitedAcl(acl, other), ownAcl }).in(namespacePath);
  }

  /** The same principal after its token has been charged a use. */
  afterUse(entry: TokenEntry, stored: Precondition | undefined): Principal {
    return new Principal({ ...this, entry, stored }, this.#home);
  }

  /** The same principal, whose writes also require these records to be unchanged. */
  requiring(more: readonly Precondition[]): Principal {
    return new Principal({ ...this, authPreconditions: [...this.authPreconditions, ...more] }, this.#home);
  }

  /**
   * This caller in its own namespace, with the permissions of a delegation instead of its own. Leases and
   * audit entries still belong to the caller.
   */
  delegatedBy({ acl, authPreconditions }: EffectiveAccess): Principal {
    const { ownAcl } = this.#home;
    return new Principal({
      ...this,
      kind: "delegated",
      // The delegator's permissions do not include the recipient's cubbyhole or identity templates.
      caller: { ...this.caller, cubbyholeId: undefined, identityValue: () => undefined },
      acl,
      ownAcl,
      authPreconditions: [...this.authPreconditions, ...authPreconditions],
    });
  }
}
