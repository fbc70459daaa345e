// Finds the namespace of a request, which clients name in a header, in the path, or partly in both.
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import type { Request } from "#sdk/logical/request.ts";
import {
  type NamespaceRecord,
  namespaceKey,
  namespaceLocked,
  namespaceRecord,
  UNLOCK_PATH,
} from "../../state/namespace-record.ts";
import type { StateCache } from "../../state/state-cache.ts";
import { pathAndAbove } from "../mount-names.ts";

export type RequestedPlace = Pick<Request, "path"> & {
  readonly namespace?: string;
  readonly namespacePath?: string | undefined;
  readonly givenNamespace?: string | undefined;
};

export interface Place {
  readonly namespace: string;
  readonly namespacePath: string;
  readonly path: string;
}

/** @returns undefined when there is no such namespace. @throws VaultError sealed */
export function locate(cache: StateCache, requested: RequestedPlace): Place | undefined {
  const { path, namespace = ROOT_NAMESPACE, namespacePath, givenNamespace } = requested;
  if (namespacePath !== undefined) return { namespace, namespacePath, path };
  const asked = givenNamespace === undefined ? undefined : namespaceAt(cache, `${givenNamespace}/`, path);
  if (givenNamespace !== undefined && !asked) return undefined;
  let found = asked;
  let start = 0;
  for (let end = path.indexOf("/"); end >= 0; end = path.indexOf("/", start)) {
    const below = namespaceAt(cache, (found?.path ?? "") + path.slice(start, end + 1), path.slice(end + 1));
    if (!below) break;
    found = below;
    start = end + 1;
  }
  return {
    namespace: found?.id ?? ROOT_NAMESPACE,
    namespacePath: found?.path ?? "",
    path: start === 0 ? path : path.slice(start),
  };
}

/** Resolves a path that a request names as a parameter. */
export function placeBelow(cache: StateCache, { namespacePath = "" }: RequestedPlace, path: string): Place {
  const place = locate(cache, { path: namespacePath + path });
  return place ?? { namespace: ROOT_NAMESPACE, namespacePath: "", path };
}

/** The request relative to its namespace; `undefined`: no such namespace. @throws VaultError sealed */
export function inItsNamespace(cache: StateCache, request: Request): Request | undefined {
  const { path, namespacePath, givenNamespace } = request;
  if (namespacePath !== undefined) return request;
  // Almost all requests are for the root, and need no copy.
  const first = path.indexOf("/") + 1;
  if (givenNamespace === undefined && !namespaceAt(cache, path.slice(0, first), path.slice(first)))
    return request;
  const place = locate(cache, request);
  if (!place) return undefined;
  if (place.path !== UNLOCK_PATH) requireUnlocked(cache, place.namespacePath);
  return { ...request, ...place };
}

/** A lock also covers the namespaces below. @returns the path of the namespace whose lock covers `path` */
export function findLock(cache: StateCache, path: string): string | undefined {
  for (const one of pathAndAbove(path))
    if (namespaceAt(cache, one, "")?.unlockKeyHash !== undefined) return one;
  return undefined;
}

/** @throws VaultError namespace_locked */
export function requireUnlocked(cache: StateCache, path: string): void {
  const locked = findLock(cache, path);
  if (locked !== undefined) throw namespaceLocked(locked);
}

const LEASES = "sys/leases";

/**
 * A namespace that is being deleted serves only lease requests, because the deletion may wait for leases.
 * @param path with a trailing slash @param rest the path in that namespace
 */
function namespaceAt(cache: StateCache, path: string, rest: string): NamespaceRecord | undefined {
  const { value } = cache.read(namespaceRecord, namespaceKey(path));
  return value?.isClosing && rest !== LEASES && !rest.startsWith(`${LEASES}/`) ? undefined : value;
}
