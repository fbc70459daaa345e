// Services that the tokens use: policies, mounts, login renewal and cubbyholes.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Scope } from "#sdk/logical/delegator.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import type { MountLimits } from "#sdk/logical/mount-context.ts";
import type { Check } from "#storage/consensus.ts";
import type { Acl } from "../model/acl.ts";
import type { TemplateContext } from "../model/caller-identity.ts";
import type { AuthMounts } from "../model/login-records.ts";
import type { PolicySubject } from "../model/policy-subject.ts";
import type { SystemWriteCall } from "../model/system-path.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import type { TokenEntry } from "../state/token-entry.ts";

export interface PolicyService {
  /** @param templates of the caller's entity */
  aclFor(namespace: string, names: readonly string[], templates?: TemplateContext): Acl;
  /** The same, with access grants. */
  aclOf(holder: PolicySubject): Acl;
  aclOfScope(scope: Scope, recipient: Pick<PolicySubject, "namespace" | "templates">): Acl;
  /** The policies behind the last ACL: writes that it permits depend on them. */
  authPreconditions(): readonly Check[];
  /** @param name normalized */
  exists(namespace: string, name: string): boolean;
}

export interface MountService extends AuthMounts {
  limitsOf(entry: MountEntry): MountLimits;
}

/** What the login would grant now. */
export interface RenewedLogin {
  grant: AuthGrant;
  /** Limits of the mount that issued the token. */
  limits: MountLimits;
}

/** Asks the auth method that issued a token whether, and on which terms, it may be renewed. */
export interface LoginRenewal {
  /** `undefined`: the login would no longer succeed, or its mount was disabled. */
  renew(entry: TokenEntry, call: SystemWriteCall): MaybePromise<RenewedLogin | undefined>;
}

export interface CubbyholePrefix {
  /**
   * The storage prefix of the token's cubbyhole, with trailing slash. Without the slash it is a generation
   * key: every cubbyhole write bumps it, so a revocation conflicts with writes that are not applied yet.
   */
  of(entry: TokenEntry): string | undefined;
}
