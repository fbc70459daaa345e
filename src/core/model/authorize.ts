// The authorization decision. Client requests, sub-requests and the rows of summaries all go through it.
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { deniedByPolicy, PERMISSION_DENIED, permissionDenied } from "#lib/base/permission-denied.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { oneError, VaultError } from "#lib/base/vault-error.ts";
import type { Factor } from "#sdk/logical/control-group.ts";
import { isKvType } from "#sdk/logical/kv-type.ts";
import { isListOperation, type Operation } from "#sdk/logical/operation.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import { isCoreMount } from "../state/mount-entry.ts";
import { type Acl, type AclQuestion, type ListRule, respelled } from "./acl.ts";
import { equivalentFilters, equivalentPath, withoutOwnSegment } from "./equivalent-paths.ts";
import { allListRules, hasFiltersOf } from "./list-rule.ts";
import type { Principal } from "./principal.ts";
import type { Route } from "./route.ts";
import { accessOf, findDeclared } from "./tokenless-access.ts";

/** In these engines `a/` is a folder, never the secret `a`. */
function keepsSlashes(type: string): boolean {
  return isKvType(type) || type === "cubbyhole";
}

export interface AccessCheck {
  readonly request: Request;
  readonly route: Route | undefined;
  readonly principal: Principal | undefined;
  /** As policies see it: an update of something that does not exist is a create. */
  readonly operation: Operation;
}

/** @throws VaultError permission_denied; invalid_request for a path of the root namespace in another one */
export function authorize(check: AccessCheck): void {
  if (!isAuthorized(check)) throw rejectionOf(check);
}

export function rejectionOf(check: AccessCheck): VaultError {
  const denied = deniedPath(check);
  if (denied !== undefined) return denial(check, denied);
  return new VaultError("invalid_request", "operation only available in the root namespace");
}

export function isAuthorized(check: AccessCheck): boolean {
  return deniedPath(check) === undefined && isInItsNamespace(check);
}

/** The factors whose approvals the request needs. `undefined`: it is denied even with them. */
export function requiredFactors(check: AccessCheck): Factor[] | undefined {
  const required = new Set<Factor>();
  const isApproved = (factors: readonly Factor[]): boolean => {
    for (const factor of factors) required.add(factor);
    return true;
  };
  return isAuthorized({ ...check, request: { ...check.request, isApproved } }) ? [...required] : undefined;
}

/** How policies restrict an authorized list or scan, in any spelling of its path. */
export function listRuleOf(check: AccessCheck): ListRule | undefined {
  return isListOperation(check.operation) ? listRuleIn(actingPrincipal(check)?.acl, check) : undefined;
}

function listRuleIn(acl: Acl | undefined, check: AccessCheck): ListRule | undefined {
  const { request, route, operation } = check;
  if (!acl?.listRule || !isListOperation(operation)) return undefined;
  const question = questionOf(check);
  const others = (route && otherSpellings(route, request.path, operation)) ?? [];
  const rules = [request.path, ...others].map((path) => acl.listRule?.({ ...question, path }));
  return allListRules([...rules, equivalentFilters(acl, route, question)]);
}

/** The principal for the handler. If only grants allow the request, their delegators' deny rules apply. */
export function actingPrincipal(check: AccessCheck): Principal | undefined {
  const { principal, request } = check;
  if (!principal?.hasGrants) return principal;
  // If a grant lifts a list's filter, permissions that show fewer names must not lift its deny rules.
  const applied = listRuleIn(principal.acl, check);
  return principal.actingIn(
    request.namespacePath ?? "",
    (one) => deniedPath(check, one) === undefined && hasFiltersOf(applied, listRuleIn(one.acl, check)),
  );
}

function denial({ request, route, principal, operation }: AccessCheck, path: string): VaultError {
  if (accessOf(route, request) === "node") return permissionDenied("only cluster members may use this path");
  const problem = principal?.acl.problem;
  if (problem) return new VaultError("permission_denied", oneError(`${PERMISSION_DENIED}: ${problem}`));
  return deniedByPolicy(`no ${request.recovery ? "recover" : operation} on ${path}`);
}

/** The spelling of the request's path that the principal may not use, if there is one. */
function deniedPath(check: AccessCheck, principal = actingPrincipal(check)): string | undefined {
  const { request, route, operation } = check;
  const { path } = request;
  const access = accessOf(route, request);
  if (principal?.kind === "delegated" && dependsOnCaller(route)) return path;
  if (access === "none") return undefined;
  if (!principal || access === "node") return path;
  const question = questionOf(check, access);
  if (access === "self") return isSelfServiceAllowed(principal, request, question) ? undefined : path;
  if (operation === "recover" && !request.recovery) question.startsRecovery = true;
  if (
    !principal.acl.allows(question) &&
    !isPermittedByOtherPath(principal.acl, question, declaredPath(check))
  )
    return path;
  if (!route?.match || operation === "help") return undefined;
  const original = equivalentPath(route, path, operation);
  if (
    original !== undefined &&
    principal.acl.denies?.(original, path) &&
    principal.acl.allows({ ...question, path: withoutOwnSegment(path, original) })
  )
    return original;
  return otherSpellings(route, path, operation)?.find(
    (other) => !principal.acl.allows(respelled(question, other)),
  );
}

function questionOf(check: AccessCheck, access = accessOf(check.route, check.request)): AclQuestion {
  const { request, operation } = check;
  const declared = declaredPath(check);
  const question: AclQuestion = {
    operation: request.recovery ? "recover" : operation,
    path: request.path,
    parameters: request.parameters,
    fields: declared?.takesAnyParameter ? undefined : declared?.fields,
    wrapTtlSeconds: request.wrapTtlSeconds,
    needsSudo: access === "sudo",
    isApproved: declared?.needsNoApproval ? () => true : request.isApproved,
  };
  if (request.isWithoutBody) question.isWithoutBody = true;
  if (question.operation === "create" && declared?.createsWithUpdate) question.createsWithUpdate = true;
  return question;
}

function declaredPath({ request, route, operation }: AccessCheck): AnyPath<unknown> | undefined {
  return operation === "help" || !findDeclared(route, request) ? undefined : route?.match?.path;
}

/** What these mounts return depends on the caller, so a delegator could never read the same data. */
function dependsOnCaller(route: Route | undefined): boolean {
  if (!route) return false;
  const { kind, type } = route.mount.entry;
  return isCoreMount(kind, type) || type === "cubbyhole";
}

/**
 * Other paths that name the same object, which policies must allow too. `users/AdMiN` is the user `admin`
 * (GHSA-fg5x-7whg-6c28), and so is `users/admin/`.
 */
function otherSpellings(
  { mount, match, relative }: Route,
  path: string,
  operation: Operation,
): string[] | undefined {
  const stored = match?.normalizedPath === undefined ? undefined : mount.entry.path + match.normalizedPath;
  const ignoresSlash =
    path.endsWith("/") &&
    relative !== "" &&
    !isListOperation(operation) &&
    !(keepsSlashes(mount.entry.type) && match?.path.pattern.endsWith("*"));
  if (!ignoresSlash) return stored === undefined ? undefined : [stored];
  return [path, ...(stored === undefined ? [] : [stored])].map(withoutLastSlashes);
}

function isPermittedByOtherPath(
  acl: Acl,
  question: AclQuestion,
  declared: AnyPath<unknown> | undefined,
): boolean {
  const path = declared?.alsoPermittedBy;
  if (path === undefined || (question.operation !== "update" && question.operation !== "delete"))
    return false;
  if (acl.denies?.(question.path, undefined, true) || acl.lacksApproval?.(question)) return false;
  return acl.allows({ ...question, operation: "update", path });
}

/**
 * No policy is needed, but deny rules and constraints apply, and a token is confined to its namespace and
 * descendants.
 */
function isSelfServiceAllowed(
  { acl, entry }: Principal,
  { path, namespacePath = "" }: Request,
  question: AclQuestion,
): boolean {
  return (
    namespacePath.startsWith(entry.namespacePath ?? "") &&
    [path, withoutLastSlashes(path)].every((one) => {
      const spelled = { ...question, path: one };
      if (acl.denies?.(one, undefined, true)) return false;
      return !acl.breaksConstraint?.(spelled) && !acl.lacksApproval?.(spelled);
    })
  );
}

/** Paths that need no policy are served in every namespace, for clients that always send one. */
function isInItsNamespace({ request, route, operation }: AccessCheck): boolean {
  if (request.namespace === ROOT_NAMESPACE || !route?.match || route.match.path.inNamespaces) return true;
  const { kind, type } = route.mount.entry;
  if (kind !== "secret" || type !== "system") return true;
  const access = accessOf(route, request);
  return access === "none" || access === "self" || operation === "help" || !findDeclared(route, request);
}
