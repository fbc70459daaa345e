// Resolves a request's operation, authorizes it and parses its fields. Every attempt does all of this again.
import { needsApproval, PERMISSION_DENIED } from "#lib/base/permission-denied.ts";
import { oneError, throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import type { Factor } from "#sdk/logical/control-group.ts";
import { isListOperation, isReadOperation, type Operation } from "#sdk/logical/operation.ts";
import { type AnyPath, type OperationDeclaration, reads } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import { concernsSnapshot, SNAPSHOT_PARAMETERS } from "#sdk/logical/snapshot-requests.ts";
import { hasHelp, helpOf } from "../help/path-help.ts";
import { type AccessCheck, isAuthorized, rejectionOf, requiredFactors } from "../model/authorize.ts";
import { MAX_PAGE } from "../model/list-rule.ts";
import type { Principal } from "../model/principal.ts";
import { NO_PARAMETERS, readFields } from "../model/read-fields.ts";
import type { Route } from "../model/route.ts";
import { requireReadableInSnapshot } from "../model/snapshot-reads.ts";
import { accessOf, findDeclared } from "../model/tokenless-access.ts";

export interface AuthorizedRequest {
  route: Route;
  path: AnyPath<unknown>;
  declaration: OperationDeclaration<unknown, Record<string, never>>;
  operation: Operation;
  fields: Record<string, unknown>;
  hasUnknownParameters: boolean;
  warnings: string[];
  /** Set if the request must be held until these factors approve it. */
  factors: readonly Factor[] | undefined;
}

/** Vault's text: clients look for "no handler for route". */
export function noHandler(path: string): string {
  return `no handler for route "${path}". route entry not found.`;
}

function undeclared(route: Route | undefined, request: Request): VaultError {
  if (!route) return new VaultError("unsupported_path", noHandler(request.path));
  if (!route.match) return new VaultError("unsupported_path", oneError("unsupported path"));
  // Like Vault, sends no message for paths that a sealed node serves.
  if (route.match.path.whenSealed === "serve") return new VaultError("unsupported_operation", "");
  const reason = "unsupported operation";
  return new VaultError(
    "unsupported_operation",
    accessOf(route, request) === "none" ? reason : oneError(reason),
  );
}

interface AuthorizationInput {
  route: Route | undefined;
  request: Request;
  principal: Principal | undefined;
  /** While sealed, tokens cannot be checked, and only paths that need none are served. */
  isSealed: boolean;
  /** False: the request updates something that does not exist, which is a create. */
  exists: boolean;
}

/** @throws VaultError for what is not declared, not permitted, or malformed: in that order */
export function authorizeRequest({
  request,
  route,
  principal,
  isSealed,
  exists,
}: AuthorizationInput): AuthorizedRequest {
  const operation: Operation = exists ? request.operation : "create";
  // Authorization comes first, so that callers who are denied cannot learn which paths exist
  // (CVE-2020-25594).
  const check = { request, route, principal, operation };
  const factors = isSealed || isAuthorized(check) ? undefined : factorsToAwait(check);
  requireApprovedOperation(request, operation);
  if (operation === "help" && hasHelp(route)) return authorizedHelp(route);
  if (route?.snapshot) requireReadableInSnapshot(route, request);
  const found = findDeclared(route, request);
  if (!found || !route?.match) throw undeclared(route, request);
  const { captured, path } = route.match;
  const { values, hasUnknown, warnings } = readFields({
    fields: path.fields,
    parameters: path.takesAnyParameter ? NO_PARAMETERS : parametersFor(route, request),
    captured,
    isPatch: operation === "patch",
    anyCase: path.anyCase,
    printable: path.printable,
    keepsOthers: path.keepsOthers,
    keepsItems: request.isImport,
    takesBounds: path.takesBounds === true && !isReadOperation(operation) && operation !== "delete",
  });
  return {
    route,
    path,
    declaration: found,
    operation,
    fields: values,
    hasUnknownParameters: hasUnknown,
    warnings,
    factors,
  };
}

/** An approval to create an object must not change one that was created since, or the reverse. */
function requireApprovedOperation({ approvedOperation, path }: Request, operation: Operation): void {
  if (approvedOperation === undefined || approvedOperation === operation) return;
  const change = operation === "create" ? "no longer exists" : "now exists";
  throwInvalid(`the request was approved as ${approvedOperation}, but ${path} ${change}: send it again`);
}

/** For a request that is not authorized. @throws VaultError unless approvals would authorize it */
function factorsToAwait(check: AccessCheck): readonly Factor[] {
  const { request, route } = check;
  const factors = requiredFactors(check);
  if (!factors) throw rejectionOf(check);
  const path = route?.match?.path;
  const isStream = path?.rawBody !== undefined || path?.opensStream === true;
  const isOfNode = path?.runsOn === "asked" || path?.whenSealed === "serve";
  const needsToken = path?.usesOwnToken === true || path?.tokenParameter !== undefined;
  const canWait = !isStream && !isOfNode && !needsToken && !concernsSnapshot(request);
  if (request.parentId === undefined && canWait) return factors;
  const reason = `${request.path} needs the approval of a control group, which this kind of request cannot await`;
  if (request.depth) throw needsApproval(reason);
  throw new VaultError("permission_denied", oneError(`${PERMISSION_DENIED}: ${reason}`), { cause: reason });
}

/** Help runs like a read without the path's own rules: no lockout, no parameters. */
function authorizedHelp(route: Route): AuthorizedRequest {
  return {
    route,
    path: { pattern: "", fields: {}, operations: {}, summary: "Help." },
    declaration: reads(async () => ({ data: await helpOf(route), bare: true })),
    operation: "help",
    fields: {},
    hasUnknownParameters: false,
    warnings: [],
    factors: undefined,
  };
}

/** Neither the snapshot's ID nor `limit=max` is a parameter of the path. */
function parametersFor({ snapshot }: Route, { operation, parameters }: Request): Request["parameters"] {
  const isLargestPage = isListOperation(operation) && parameters.get("limit") === MAX_PAGE;
  if (!snapshot && !isLargestPage) return parameters;
  const own = new Map(parameters);
  if (snapshot) own.delete(SNAPSHOT_PARAMETERS.read);
  if (isLargestPage) own.delete("limit");
  return own;
}
