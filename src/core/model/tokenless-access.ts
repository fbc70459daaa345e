// Access without a token. This file alone decides which requests need no token:
// - a path that declares `access: "none"`, for all of its operations or for one: health, unsealing, logins;
// - a path that declares `tokenParameter`, for requests without that parameter: a wrapping token unwraps its
// own response;
// - a path that a plugin declares as unauthenticated (special-paths.ts): its logins and public data;
// - a path that declares `opening`, on a listener whose configuration enables that opening;
// - a path that declares `access: "node"` or `servesNodes`, for requests of cluster members.
// A sealed node cannot check tokens, so it serves only paths that declare `whenSealed: "serve"`
// (pipeline.ts).
// Every other call needs a valid token (authorize.ts). test/unit/core/model/tokenless-access.test.ts
// lists all open paths.
import { Secret } from "#lib/base/secret.ts";
import { jsonOf } from "#sdk/logical/fields/scalars.ts";
import type { Access, AnyPath, ListenerOpening, OperationDeclaration } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import { concernsSnapshot } from "#sdk/logical/snapshot-requests.ts";
import { accessOfPlugin } from "#sdk/logical/special-paths.ts";
import type { Route } from "./route.ts";

type ListenerOpenings = ReadonlySet<ListenerOpening>;

/** The access that the request needs. A snapshot always requires a token and a policy. */
export function accessOf(route: Route | undefined, request: Request): Access {
  const access = declaredAccess(route, request);
  if (request.isFromNode && (access === "node" || acceptsNodes(route?.match?.path))) return "none";
  if (access !== "none" && access !== "self") return access;
  return request.recovery || concernsSnapshot(request) ? "token" : access;
}

export function acceptsNodes(path: AnyPath<unknown> | undefined): boolean {
  return path?.servesNodes === true || path?.opening !== undefined;
}

/** The operation's own access, else the path's. */
function declaredAccess(route: Route | undefined, request: Request): Access {
  const ownTokenUnless = route?.match?.path.tokenParameter;
  if (ownTokenUnless !== undefined && !request.parameters.has(ownTokenUnless)) return "none";
  const plugin = route?.mount.entry.plugin;
  if (route && plugin) return accessOfPlugin(plugin.paths, route.relative);
  return findDeclared(route, request)?.access ?? route?.match?.path.access ?? "token";
}

/** The request with its caller's token, which a path may take as a parameter too. */
export function withCallerToken(request: Request, route: Route | undefined): Request {
  const name = route?.match?.path.callerToken;
  const given = name === undefined || request.token ? undefined : request.parameters.get(name);
  if (given === undefined) return request;
  return { ...request, token: Secret.ofText(String(jsonOf(given))) };
}

/** Whether the request's token is checked, and so must be valid. */
export function identifiesCaller(route: Route | undefined, request: Request): boolean {
  const isOffered = route?.match?.path.optionalAuth === true && request.token !== undefined;
  return isOffered || accessOf(route, request) !== "none";
}

export function isOpened(path: AnyPath<unknown> | undefined, openings: ListenerOpenings): boolean {
  return path?.opening !== undefined && openings.has(path.opening);
}

/** The declaration of the request's operation. A create runs the update handler, and help has none. */
export function findDeclared(
  route: Route | undefined,
  { operation }: Pick<Request, "operation">,
): OperationDeclaration<unknown, Record<string, never>> | undefined {
  if (operation === "help") return undefined;
  if (operation === "recover") return route?.match?.path.recover ?? route?.match?.path.operations.update;
  return route?.match?.path.operations[operation === "create" ? "update" : operation];
}
