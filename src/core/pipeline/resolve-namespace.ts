// Resolves the namespace in which a request is served.
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Route } from "../model/route.ts";
import { accessOf } from "../model/tokenless-access.ts";
import type { AttemptDependencies } from "./attempt.ts";
import { noHandler } from "./authorize-request.ts";

export interface PlacingDependencies
  extends Pick<
    AttemptDependencies,
    "tokens" | "logTimeMs" | "findRoute" | "findNodeRoute" | "requireUnlocked"
  > {
  /** The request relative to its namespace. `undefined`: there is no such namespace. */
  locate(request: Request): Request | undefined;
}

const ABOUT_ITSELF: ReadonlySet<string> = new Set([
  "auth/token/lookup-self",
  "auth/token/renew-self",
  "auth/token/revoke-self",
]);

/** Unauthenticated node paths accept any namespace, for clients that always send one. @throws VaultError */
export function resolveNamespace(dependencies: PlacingDependencies, request: Request): Request {
  const located = dependencies.locate(request);
  if (located) return withOwnToken(dependencies, located);
  const route = dependencies.findNodeRoute(request.path);
  if (route && accessOf(route, request) === "none") return request;
  const place = `${request.givenNamespace}/`;
  throw new VaultError(
    "unsupported_path",
    `${noHandler(place + request.path)} namespace not found: ${place}`,
  );
}

/** Clients may manage their own token from any namespace, because they often do not know its namespace. */
export function withOwnToken({ tokens, locate, logTimeMs }: PlacingDependencies, request: Request): Request {
  if (!ABOUT_ITSELF.has(request.path)) return request;
  const place = tokens.placeOf(request.token, logTimeMs());
  if (!place || place.namespace === request.namespace) return request;
  const { givenNamespace, namespacePath, ...unplaced } = request;
  const path = (place.namespacePath ?? "") + request.path;
  return locate({ ...unplaced, namespace: ROOT_NAMESPACE, path }) ?? request;
}

/**
 * Routes a request whose namespace was resolved on an earlier state.
 * @returns undefined also if that namespace has been deleted @throws VaultError namespace_locked
 */
export function currentRoute(
  { locate, findRoute }: PlacingDependencies,
  request: Request,
): Route | undefined {
  const { givenNamespace, namespacePath = "", ...unplaced } = request;
  const located = locate({ ...unplaced, namespace: ROOT_NAMESPACE, path: namespacePath + request.path });
  return located?.namespace === request.namespace ? findRoute(request.namespace, request.path) : undefined;
}

export function isLocked({ requireUnlocked }: PlacingDependencies, { namespacePath }: Request): boolean {
  try {
    if (namespacePath) requireUnlocked?.(namespacePath);
    return false;
  } catch (error) {
    if (error instanceof VaultError) return true;
    throw error;
  }
}
