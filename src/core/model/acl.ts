// The ACL interface that the pipeline uses. `core/policies` implements it.
import { deniedByPolicy, needsApproval } from "#lib/base/permission-denied.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import type { ApprovalCheck } from "#sdk/logical/control-group.ts";
import type { Fields } from "#sdk/logical/fields/field.ts";
import type { Capability, Operation } from "#sdk/logical/operation.ts";
import type { Parameter, Request } from "#sdk/logical/request.ts";

export interface AclQuestion {
  operation: Operation;
  /** Canonical, with the mount, without leading slash. The path of a list ends in `/`. */
  path: string;
  /** The request's own path, if `path` is another spelling of it. A rule for that may suffice for both. */
  requestedPath?: string | undefined;
  /** The `update` capability also allows this `create`. */
  createsWithUpdate?: true;
  parameters: ReadonlyMap<string, Parameter>;
  /** The parameters have not been read yet, so policy rules about them are skipped. */
  isWithoutBody?: true;
  /** The parameters only name a snapshot and a source. The recovered data is checked once it is read. */
  startsRecovery?: true;
  /** The declared fields, which normalize parameters. Absent: they are compared as sent. */
  fields?: Fields | undefined;
  wrapTtlSeconds: number | undefined;
  needsSudo: boolean;
  /** Absent: the request has no approvals. */
  isApproved?: ApprovalCheck | undefined;
}

/** A policy's `list_scan_response_keys_filter_path`. */
export interface ListFilter {
  readonly text: string;
  /** The path that decides whether a name is listed. `undefined`: it would be too long. */
  pathOf(listPath: string, key: string): string | undefined;
  /** Set if the filter is a delegator's: their ACL, relative to the caller's namespace, must allow it too. */
  readonly delegator?: Acl;
}

export interface ListRule {
  /** `pagination_limit`; 0: none. */
  readonly limit: number;
  /** A name must pass all of them. */
  readonly filters: readonly ListFilter[];
}

/** The names of the caller's policies that have a control group. */
export interface ControllingPolicies {
  readonly all: readonly string[];
  /** Those that have it in a templated rule, which matches other paths for another entity. */
  readonly templated: readonly string[];
}

export interface Acl {
  readonly isRoot: boolean;
  /** Why everything is denied, such as an exceeded limit. Shown to the caller. */
  readonly problem?: string | undefined;
  /** @throws VaultError invalid_request if matching the parameters exceeds its limit */
  allows(question: AclQuestion): boolean;
  /** Names of the policies that grant access to the path, for the audit log. Absent: unknown. */
  grantingPolicies?(path: string): readonly string[];
  /** In Vault's order; `["deny"]` if there are none. */
  capabilities(path: string): Capability[];
  /** Whether the caller may subscribe to these events of `path`. `undefined`: no policy has a rule for it. */
  maySubscribe(path: string, eventType: string): boolean | undefined;
  /** Prefixes of all paths on which there is any capability. Sorted, and none is a prefix of another. */
  readonly pathPrefixes: readonly string[];
  /** Whether there is any capability at or below `prefix`. If so, the mount may be shown to the caller. */
  mayReachBelow(prefix: string): boolean;
  /**
   * Whether a rule explicitly denies the path, or requires approval to read it. If the method is absent, no
   * rule does.
   * @param allowed a rule that also matches this path is ignored: a more specific one has overridden it
   * @param ignoresControlGroups for callers that also ask `lacksApproval`
   */
  denies?(path: string, allowed?: string, ignoresControlGroups?: boolean): boolean;
  /** Whether the path's rule has a control group whose approvals the request lacks. Absent: there is none. */
  lacksApproval?(question: AclQuestion): boolean;
  /** The restrictions of a list or scan that `allows` accepts. Absent: there are none. */
  listRule?(question: AclQuestion): ListRule | undefined;
  /** Absent or `undefined`: no rule has a control group. */
  controllingPolicies?(): ControllingPolicies | undefined;
  /** Whether the request breaks a parameter or wrapping constraint of its rule. Absent: there are none. */
  breaksConstraint?(question: AclQuestion): boolean;
  /**
   * This ACL, with `denies` extended by the deny rules of the grants that a request uses. Absent: no grants.
   * @param suffices whether the request is allowed with only one of the grants
   */
  withGrantDenials?(suffices: (withOne: Acl) => boolean): Acl;
  /**
   * This ACL with the deny rules of only one grant, for each grant that a request uses. Absent: only this.
   */
  perGrant?(): readonly Acl[];
  /** Variants of the path that have a rule and differ only in the case of the last segment. Absent: none. */
  otherCases?(path: string): readonly string[];
  /** The policies whose restrictions on reads a client with `subset` and no entity lacks. Absent: none. */
  restrictingPolicies?(subset: readonly string[], scope?: DenyScope): readonly string[];
}

/**
 * For the path of a deny rule: the prefix below which it also restricts reads of other paths.
 * `undefined`: there is none.
 */
export type DenyScope = (rulePath: string) => string | undefined;

export function requireAllowed(acl: Acl | undefined, question: AclQuestion): void {
  if (acl?.allows(question)) return;
  throw deniedByPolicy(`no ${question.operation} on ${question.path}`);
}

/**
 * Checks the request again with the name as stored: `users/AdMiN` is the user `admin`, and would otherwise
 * bypass a deny rule for it (GHSA-fg5x-7whg-6c28).
 */
export function requireStoredPath(
  call: { readonly acl: Acl | undefined; readonly request: Request; readonly needsSudo: boolean },
  path: string,
  fields?: Fields,
): void {
  const { acl, request } = call;
  if (path === request.path) return;
  const question = { ...questionAt(request, request.path), fields, needsSudo: call.needsSudo };
  requireAllowed(acl, respelled(question, path));
}

/**
 * `sys/mounts/auth/NAME/tune` changes what `sys/auth/NAME/tune` protects with `sudo`. The capability counts
 * on either path: Vault's CLI and Terraform use the first, and policies usually grant it on the second.
 */
export function requireSudoToTune(
  { acl, request }: { readonly acl: Acl | undefined; readonly request: Request },
  authPath: string,
  fields: Fields,
): void {
  const paths = [`sys/mounts/${authPath}tune`, `sys/${authPath}tune`];
  if (paths.some((path) => acl?.allows({ ...questionAt(request, path), fields, needsSudo: true }))) return;
  throw deniedByPolicy(`no sudo on ${paths.join(" or ")}`);
}

/** The same question for another spelling of its path. */
export function respelled(question: AclQuestion, path: string): AclQuestion {
  const requestedPath = path.endsWith("/") ? question.path : withoutLastSlashes(question.path);
  return { ...question, path, requestedPath };
}

export function questionAt(request: Request, path: string): AclQuestion {
  const { parameters, wrapTtlSeconds, isWithoutBody, isApproved } = request;
  const operation = request.recovery ? "recover" : request.operation;
  const question = { operation, path, parameters, wrapTtlSeconds, isApproved, needsSudo: false };
  return isWithoutBody ? { ...question, isWithoutBody } : question;
}

/** For case-insensitive names without one stored spelling: the rule for each spelling applies. */
export function requireEveryCase(call: Parameters<typeof requireStoredPath>[0], fields: Fields): void {
  const path = withoutLastSlashes(call.request.path);
  for (const other of call.acl?.otherCases?.(path) ?? []) requireStoredPath(call, other, fields);
}

/** For objects that have several paths: a deny rule or control group for any of `paths` applies. */
export function requireNoneDenied(
  { acl, request }: { readonly acl: Acl | undefined; readonly request: Request },
  paths: readonly string[],
): void {
  const isDenied = (one: Acl, path: string) => one.denies?.(path, request.path, true);
  const isBlocked = (one: Acl, path: string) =>
    isDenied(one, path) || one.lacksApproval?.(questionAt(request, path));
  const blocked = acl && firstDenied(acl, (one) => paths.find((path) => isBlocked(one, path)));
  if (!acl || blocked === undefined) return;
  throw isDenied(acl, blocked)
    ? deniedByPolicy(`${blocked} is denied`)
    : needsApproval(`${blocked} needs approval`);
}

/**
 * For a request that reaches several paths. One grant must pass them all, or two grants would cancel each
 * other's deny rules.
 * @param find returns a path that the given ACL denies
 */
export function firstDenied(acl: Acl, find: (one: Acl) => string | undefined): string | undefined {
  const found = (acl.perGrant?.() ?? [acl]).map(find);
  return found.includes(undefined) ? undefined : found[0];
}
